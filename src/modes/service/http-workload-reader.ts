/** Reads the keys `write` and `read` of a service file. */

import { plainValueOf } from '../../application/app-yaml.ts'
import { parseRead, parseWrite } from '../../application/http-requests.ts'
import { RequestError } from '../../protocol/answer-statements.ts'
import type { HttpWorkload } from '../../protocol/mode.ts'
import type { Field } from '../../util/yaml-reader.ts'

/** Returns the requests that the service's own nodes answer; undefined if the file describes none. */
export function readHttpWorkload(fields: ReadonlyMap<string, Field>): HttpWorkload | undefined {
  const [write, read] = [fields.get('write'), fields.get('read')]
  if (write === undefined) return read?.fail('the key "read" needs the key "write", such as write: POST /orders/{id}')
  const other = ['client', 'operations', 'check', 'app'].find((key) => fields.has(key))
  if (other !== undefined)
    write.fail(
      other === 'app'
        ? 'in a file with an "app" section, the keys "write" and "read" belong in that section. Move them there'
        : `the keys "write" and "${other}" cannot be used together, because "write" replaces the client program. Remove ${other}`,
    )
  return {
    isApplication: false,
    write: readRequest('write', parseWrite, write),
    read: read === undefined ? null : readRequest('read', parseRead, read),
  }
}

function readRequest<T>(key: string, parse: (given: unknown) => T, field: Field): T {
  try {
    return parse(plainValueOf(field))
  } catch (error) {
    if (error instanceof RequestError) return field.fail(`${key} ${error.message}`)
    throw error
  }
}
