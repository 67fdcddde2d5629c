/** Parses the `write` and the `read` with which a user describes an application or a service that speaks HTTP. */

import { type Paging, parsePaging, parseSelector, parseSuccess, RequestError } from '../protocol/answer-statements.ts'
import type { HttpRequestTemplate, ReadDescription } from '../protocol/mode.ts'
import { isRecord } from '../util/json-path.ts'
import { quotation } from '../util/quotation.ts'
import { parseDuration } from '../util/units.ts'
import { protectSelections } from './graphql-selections.ts'

type Fields = Readonly<Record<string, unknown>>

const WRITE_KEYS = ['request', 'body', 'headers', 'success']
const READ_KEYS = [...WRITE_KEYS, 'within', 'ids', 'key', 'pages', 'restart', 'command']
const COMMAND_KEYS = ['command', 'ids', 'key', 'within']
const METHODS = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE']
const DEFAULT_CATCH_UP_MS = 10_000
/** A check has three minutes in all. */
const MAX_CATCH_UP_MS = 90_000

/** Returns the method and the path of one write. Other values stay in their braces, since they may be secret. */
export function requestLine({ method, path }: Pick<HttpRequestTemplate, 'method' | 'path'>, id: string): string {
  // A query may hold a key.
  return `${method} ${path.replaceAll('{id}', id).replace(/(?<=\?).+/, quotation)}`
}

/** Adds the id to a write's line if it travels in the body or a header. */
export function withId(line: string, id: string | undefined): string {
  return id === undefined || line.includes(id) ? line : `${line} (id ${id})`
}

/** Takes a request line, or an object. `hasValues`: a login or `setup` may give values for its path. Throws RequestError. */
export function parseWrite(given: unknown, hasValues = false): HttpRequestTemplate {
  const example = 'POST /orders/{id}'
  const request = requestOf(fieldsOf(given, WRITE_KEYS), example, hasValues)
  if (hasId(request)) return request
  throw new RequestError(`needs {id} in its path, body or headers, as in ${example}; each write gets a new id there`)
}

/** Takes the same as `parseWrite`. Throws RequestError. */
export function parseRead(given: unknown, hasValues = false): ReadDescription {
  const fields = fieldsOf(given, isRecord(given) && 'command' in given ? COMMAND_KEYS : READ_KEYS)
  const { command, within, restart = true } = fields
  const catchUpMs = within === undefined ? DEFAULT_CATCH_UP_MS : parseDuration(String(within))
  if (catchUpMs === null || catchUpMs > MAX_CATCH_UP_MS)
    throw new RequestError(`expects "within" to be a duration like 30s, of at most ${MAX_CATCH_UP_MS / 1000}s`)
  const ids = fields.ids === undefined ? null : parseSelector('ids', fields.ids)
  const key = fields.key === undefined ? null : parseSelector('key', fields.key)
  if (key !== null && ids === null) throw new RequestError('needs "ids" when "key" is set, such as ids: "$[*].name"')
  if (command !== undefined) {
    if (typeof command !== 'string' || command.trim() === '' || command.includes('\0'))
      throw new RequestError(`expects "command" to be a shell command, such as psql -Atc 'select id from orders'`)
    return { source: { command }, hasId: false, catchUpMs, ids, key, pages: { kind: 'none' }, needsRestart: false }
  }
  if (!['true', 'false'].includes(String(restart))) throw new RequestError('expects "restart" to be true or false')
  const source = requestOf(fields, 'GET /orders', hasValues)
  const pages = pagingOf(fields, source)
  return { source, hasId: hasId(source), catchUpMs, ids, key, pages, needsRestart: String(restart) === 'true' }
}

function pagingOf({ pages, ids }: Fields, request: HttpRequestTemplate): Paging | null {
  if (pages === undefined) return null
  const paging = parsePaging(pages)
  if (paging.kind === 'none') return paging
  if (hasId(request)) throw new RequestError('reads a single {id}, so it cannot have "pages". Remove that field')
  if (ids === undefined) throw new RequestError('needs "ids" when "pages" is set, such as ids: "$.orders[*].id"')
  if (paging.kind !== 'number') return paging
  // Some applications count their pages from 0, and others from 1.
  if (/^\d+$/.test(new URLSearchParams(request.path.split('?')[1]).get(paging.parameter) ?? '')) return paging
  throw new RequestError(`needs the number of the first page in its request, as in GET /orders?${paging.parameter}=1`)
}

export function fieldsOf(given: unknown, keys: readonly string[]): Fields {
  const fields = isRecord(given) ? given : { request: given }
  const unknown = Object.keys(fields).find((name) => !keys.includes(name))
  if (unknown !== undefined) throw new RequestError(`has the unknown key ${unknown}; available: ${keys.join(', ')}`)
  return fields
}

export function requestOf(fields: Fields, example: string, hasValues: boolean): HttpRequestTemplate {
  const { request, body = null, headers = {}, success } = fields
  if (typeof request !== 'string')
    throw new RequestError(
      `takes a request such as ${example}, or an object with the keys "request", "body" and "headers" (written as JSON on the command line)`,
    )
  const [, word = '', path = ''] = /^\s*(\S+)\s+(\/[!-~]*)\s*$/.exec(request) ?? []
  const method = word.toUpperCase()
  if (!METHODS.includes(method))
    throw new RequestError(
      `takes a method and a path without a host, spaces or accents, such as ${example}, not ${JSON.stringify(request)}`,
    )
  if (body !== null && typeof body !== 'string') throw new RequestError(`takes its body as a text. Put JSON in quotes: '{"id": "{id}"}'`)
  if (!areHeaders(headers)) throw new RequestError('takes headers such as { content-type: application/json }, in ASCII')
  const placeholder = (hasValues ? /\{(?![A-Za-z_]\w*\})[^{}]*\}/ : /\{(?!id\})[^{}]*\}/).exec(path)?.[0]
  if (placeholder !== undefined)
    throw new RequestError(
      `contains the unknown placeholder ${placeholder}. Only {id} is allowed${hasValues ? ', and the names of values' : ''}`,
    )
  return {
    method,
    path,
    headers,
    body: body === null ? null : protectSelections(body),
    success: success === undefined ? null : parseSuccess(success),
  }
}

function hasId({ path, body, headers }: HttpRequestTemplate): boolean {
  return [path, body ?? '', ...Object.values(headers)].some((text) => text.includes('{id}'))
}

function areHeaders(value: unknown): value is Readonly<Record<string, string>> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false
  return Object.entries(value).every(([name, text]) => /^[\w-]+$/.test(name) && typeof text === 'string' && /^[ -~]*$/.test(text))
}
