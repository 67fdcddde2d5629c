/** Parses what a user states about the answers of an application: `success`, `ids` and `pages`. */
import { messageOf } from '../util/error-message.ts'
import { isRecord, type JsonPath, parseJson, parseJsonPath } from '../util/json-path.ts'

/** A mistake in a `write` or a `read`. Its message is worded to follow that key's name. */
export class RequestError extends Error {}

/** All given conditions must hold. */
export interface Success {
  /** Such as `201` or `2xx`. */
  readonly statuses: readonly string[]
  readonly json: readonly JsonCondition[]
  readonly text: string | undefined
  /** The path of a redirect's target, in which `*` stands for any text. */
  readonly redirect: string | undefined
}

export interface JsonCondition {
  readonly path: JsonPath
  /** Without it, the value must be present, and neither null nor false. */
  readonly comparison?: { readonly isEqual: boolean; readonly value: unknown }
}

/** Selects one value for each record. */
export type Selector = JsonPath | { readonly text: string; readonly pattern: string }

export type Paging =
  | { readonly kind: 'none' }
  | { readonly kind: 'next'; readonly path: JsonPath }
  | { readonly kind: 'cursor'; readonly path: JsonPath; readonly parameter: string }
  | { readonly kind: 'number' | 'offset'; readonly parameter: string }

export const LINES: Selector = { text: 'lines', pattern: '^.+$' }
const ID_FORMS = '"$.orders[*].id" (without filters), as lines, or as a /regular expression/'
const SUCCESS_KEYS = ['status', 'json', 'text', 'redirect']

export function parseSuccess(given: unknown): Success {
  const keys = isRecord(given) ? Object.keys(given) : []
  if (!isRecord(given) || keys.length === 0 || keys.some((key) => !SUCCESS_KEYS.includes(key)))
    throw new RequestError(`expects "success" to have some of the fields ${SUCCESS_KEYS.join(', ')}, as in success: { status: 201 }`)
  const { text, redirect, json = [], status = redirect === undefined ? '2xx' : '3xx' } = given
  const statuses = [status].flat().map(String)
  if (statuses.length === 0 || !statuses.every((one) => /^[2-5](\d\d|xx)$/.test(one)))
    throw new RequestError('expects success.status to be a status such as 201, 2xx or [200, 201]')
  if (text !== undefined && (typeof text !== 'string' || text === ''))
    throw new RequestError('has an invalid success.text: expected a non-empty string to look for in the response, such as "saved"')
  if (redirect !== undefined && (typeof redirect !== 'string' || !redirect.startsWith('/')))
    throw new RequestError('expects success.redirect to be a path without a host, such as /orders/*')
  return { statuses, json: [json].flat().map(parseCondition), text, redirect }
}

function parseCondition(given: unknown): JsonCondition {
  const [, left = given, operator, right = ''] = /^(.*?)(==|!=)(.+)$/.exec(String(given)) ?? []
  const path = pathOf('success.json', left, '$.data.order or $.status == "ok"')
  if (operator === undefined) return { path }
  const parsed = parseJson(right)
  const value = parsed === undefined ? /^(?:'[^']*'|[\w{}-]+)$/.exec(right.trim())?.[0].replaceAll("'", '') : parsed
  if (value === undefined)
    throw new RequestError(
      `expects one JSON value after the operator in success.json, not ${right.trim()}. To combine conditions, write them as a list`,
    )
  return { path, comparison: { isEqual: operator === '==', value } }
}

/** `forms` tells in an error what the key takes. */
export function parseSelector(key: string, given: unknown, forms = ID_FORMS): Selector {
  if (given === LINES.text) return LINES
  const pattern = /^\/(.+)\/$/.exec(String(given))?.[1]
  if (pattern === undefined) return pathOf(key, given, forms)
  try {
    return { text: String(given), pattern: new RegExp(pattern).source }
  } catch (error) {
    throw new RequestError(`cannot use ${key}: ${messageOf(error)}`)
  }
}

export function parsePaging(given: unknown): Paging {
  if (given === 'none') return { kind: 'none' }
  const fields = isRecord(given) && Object.values(given).every((value) => typeof value === 'string') ? given : {}
  const keys = Object.keys(fields).sort().join()
  if (keys === 'next') return { kind: keys, path: pathOf('pages.next', fields.next, '$.links.next') }
  if (keys === 'number' || keys === 'offset') return { kind: keys, parameter: String(fields[keys]) }
  if (keys === 'cursor,parameter')
    return { kind: 'cursor', path: pathOf('pages.cursor', fields.cursor, '$.cursor'), parameter: String(fields.parameter) }
  throw new RequestError(
    'expects "pages" to be none, { number: page }, { offset: skip }, { next: $.links.next } or { cursor: $.cursor, parameter: after }',
  )
}

function pathOf(key: string, given: unknown, example: string): JsonPath {
  const path = typeof given === 'string' ? parseJsonPath(given.trim()) : null
  if (path === null) throw new RequestError(`expects ${key} to be a path such as ${example}, not ${JSON.stringify(given)}`)
  return path
}
