/** Parses the `login` of an application: the requests and commands that run once it is ready. */

import { parseSelector, parseSuccess, RequestError, type Selector, type Success } from '../protocol/answer-statements.ts'
import type { HttpRequestTemplate } from '../protocol/mode.ts'
import { isRecord } from '../util/json-path.ts'
import { fieldsOf, requestOf } from './http-requests.ts'

/** Where a value is in an answer. For a header or a cookie, `selector` picks a part of its text. */
export type ValueSource =
  | { readonly part: 'body'; readonly selector: Selector }
  | { readonly part: 'header' | 'cookie'; readonly name: string; readonly selector: Selector | null }

export interface LoginStep {
  readonly source: HttpRequestTemplate | { readonly command: string }
  /** The values that the step takes from its answer, or from the output of its command. */
  readonly keep: ReadonlyMap<string, ValueSource>
  /** Whether the step is left out when the login runs again. Undefined if the user has not said. */
  readonly isOnce: boolean | undefined
  /** The answers to a write or a read that mean that the login is lost, beside the usual ones. */
  readonly expired: readonly Success[]
}

const COMMON_KEYS = ['keep', 'once', 'expired']
const REQUEST_KEYS = ['request', 'body', 'headers', 'success', 'command', ...COMMON_KEYS]
const MAX_STEPS = 20

/** Takes a request line, an object, or a list of those. Throws RequestError. */
export function parseLogin(given: unknown): readonly LoginStep[] {
  if (!Array.isArray(given)) return [parseStep(given)]
  if (given.length === 0 || given.length > MAX_STEPS) throw new RequestError(`takes from 1 to ${MAX_STEPS} steps`)
  return given.map((step, at) => {
    try {
      return parseStep(step)
    } catch (error) {
      throw error instanceof RequestError ? new RequestError(`step ${at + 1} ${error.message}`) : error
    }
  })
}

function parseStep(given: unknown): LoginStep {
  if (typeof given === 'string' && !/^\s*[A-Za-z]+\s+(\/|https?:)/.test(given))
    throw new RequestError('takes a request such as POST /login. For a command, write { command: ./login.sh }')
  const fields = fieldsOf(given, isRecord(given) && 'command' in given ? ['command', ...COMMON_KEYS] : REQUEST_KEYS)
  const { command, keep = {}, once, expired = [] } = fields
  if (once !== undefined && !['true', 'false'].includes(String(once))) throw new RequestError('expects "once" to be true or false')
  if (command !== undefined && (typeof command !== 'string' || command.trim() === '' || command.includes('\0')))
    throw new RequestError('expects "command" to be a shell command, such as ./login.sh')
  if (!isRecord(keep)) throw new RequestError('expects "keep" to name its values, as in keep: { token: $.token }')
  const sources = new Map(Object.entries(keep).map(([name, source]) => [name, parseValueSource(name, source)]))
  if (command !== undefined && [...sources.values()].some(({ part }) => part !== 'body'))
    throw new RequestError('is a command, which has no headers or cookies to keep. Let it print a line such as TOKEN=abc')
  return {
    source: command === undefined ? requestOf(fields, 'POST /login', true) : { command },
    keep: sources,
    isOnce: once === undefined ? undefined : String(once) === 'true',
    expired: [expired].flat().map(parseExpired),
  }
}

function parseValueSource(name: string, given: unknown): ValueSource {
  if (!/^[A-Za-z_]\w*$/.test(name) || name === 'id')
    throw new RequestError(`cannot keep a value as ${JSON.stringify(name)}: use letters, digits and _, and a name other than id`)
  const [, word, field = '', pattern] = /^(header|cookie):?\s+(\S+)(?:\s+(\/.+\/))?$/i.exec(String(given).trim()) ?? []
  if (word === undefined) return { part: 'body', selector: parseSelector(`keep.${name}`, given, KEEP_FORMS) }
  const selector = pattern === undefined ? null : parseSelector(`keep.${name}`, pattern)
  return { part: word.toLowerCase() === 'header' ? 'header' : 'cookie', name: field, selector }
}

const KEEP_FORMS = '$.token, or a /regular expression/, "header NAME" or "cookie NAME"'

function parseExpired(given: unknown): Success {
  try {
    const condition = parseSuccess(given)
    // An error's text or code identifies it, whichever status carries it.
    const hasStatus = isRecord(given) && ('status' in given || 'redirect' in given)
    return hasStatus ? condition : { ...condition, statuses: ['2xx', '4xx', '5xx'] }
  } catch (error) {
    throw error instanceof RequestError
      ? new RequestError(`has a mistake in "expired", which is written like "success": it ${error.message}`)
      : error
  }
}
