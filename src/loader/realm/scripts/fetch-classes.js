/** The classes of the Fetch standard. Node's own come from undici too. Only these files are imported, since the rest is its HTTP client. */
// This file comes first, because request.js uses the converters that it registers.
import 'undici/lib/web/fetch/response.js'
import { FormData } from 'undici/lib/web/fetch/formdata.js'
import { Headers } from 'undici/lib/web/fetch/headers.js'
import { Request } from 'undici/lib/web/fetch/request.js'
import { Response } from 'undici/lib/web/fetch/response.js'

const classes = { FormData, Headers, Request, Response }
// The bundler renames a class that refers to itself.
for (const [name, Class] of Object.entries(classes)) Object.defineProperty(Class, 'name', { value: name })

export default classes
