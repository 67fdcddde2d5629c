/** Decides whether an answer reports success: by the user's statement, or else by the answers to the writes before any fault. */
import { isDeepStrictEqual } from 'node:util'
import type { JsonCondition, Success } from '../../../protocol/answer-statements.ts'
import { isRecord, membersOf, parseJson, select } from '../../../util/json-path.ts'
import { type HttpAnswer, redirectOf } from './exchange.ts'

/** So many answers show which values differ from write to write. More would raise the chance that an error is among them. */
const MAX_EXAMPLES = 5
/** Larger numbers are times or ids, and no result codes. */
const MAX_RESULT_CODE = 999_999
/** One example cannot tell a result code from a counter, so only these usual codes are then compared. */
const SUCCESS_CODES: readonly unknown[] = [0, 200]

export function is2xx({ status }: HttpAnswer): boolean {
  return status >= 200 && status < 300
}

export function meetsSuccess({ statuses, json, text, redirect }: Success, answer: HttpAnswer, id: string): boolean {
  const status = String(answer.status)
  if (!statuses.includes(status) && !statuses.includes(`${status[0]}xx`)) return false
  if (text !== undefined && !answer.body.includes(text.replaceAll('{id}', id))) return false
  if (redirect !== undefined && !redirectsTo(redirect.replaceAll('{id}', id), answer)) return false
  const parsed = parseJson(answer.body)
  return json.every((condition) => parsed !== undefined && holds(condition, parsed, id))
}

function redirectsTo(pattern: string, answer: HttpAnswer): boolean {
  const target = redirectOf(answer)
  const parts = pattern.split('*').map((part) => part.replace(/\W/g, '\\$&'))
  return target !== null && new RegExp(`^${parts.join('.*')}$`).test(target.pathname + target.search)
}

function holds({ path, comparison }: JsonCondition, json: unknown, id: string): boolean {
  const selected = select(json, path)
  return (selected.length === 0 ? [null] : selected).every((found) => {
    if (comparison === undefined) return found !== null && found !== false
    const { value, isEqual } = comparison
    return isEqual === (typeof value === 'string' ? String(found) === value.replaceAll('{id}', id) : isDeepStrictEqual(found, value))
  })
}

/** Whether the JSON has an error in the way of GraphQL, JSON-RPC and the like. This only ever leads to `unknown`. */
export function mayReportError(json: unknown): boolean {
  if (!isRecord(json)) return false
  const isFilled = (value: unknown): boolean => (typeof value === 'object' ? membersOf(value).length > 0 : Boolean(value))
  return isFilled(json.errors) || isFilled(json.error) || json.ok === false || json.success === false
}

/** Replaces the words that differ from record to record: those with a digit, and long tokens. */
export function maskVariableWords(text: string): string {
  return text.replace(/[\w-]+/g, (word) => (/\d|.{20}/.test(word) ? '#' : word))
}

/** What the first 2xx answers to a run's writes have in common. */
export class UsualAnswer {
  /** The first acknowledgement. */
  example: HttpAnswer | undefined
  #first: ReadonlyMap<string, unknown> | undefined
  readonly #varying = new Set<string>()
  #examples = 0

  /** Whether a 2xx answer is an acknowledgement. One that comes before any fault also serves as an example. */
  accepts(answer: HttpAnswer, isBeforeFaults: boolean): boolean {
    const json = parseJson(answer.body)
    if (mayReportError(json)) return false
    const fields = new Map([['status', `${answer.status}`], ...leavesOf(json ?? answer.body, '$')])
    this.example ??= answer
    this.#first ??= fields
    // Created, Accepted and No Content say by themselves what happened.
    if ([201, 202, 204].includes(answer.status)) return true
    const first = this.#first
    if (fields.size !== first.size || [...fields].some(([path, value]) => typeof value !== typeof first.get(path))) return false
    const differing = [...fields.keys()].filter((path) => fields.get(path) !== first.get(path) && !this.#varying.has(path))
    if (isBeforeFaults && this.#examples < MAX_EXAMPLES) {
      this.#examples++
      for (const path of differing) this.#varying.add(path)
      return true
    }
    return differing.every((path) => this.#examples <= 1 && mayBeCounter(first.get(path), fields.get(path)))
  }
}

function mayBeCounter(first: unknown, later: unknown): boolean {
  return typeof first === 'number' && !SUCCESS_CODES.includes(first) && Number(later) > 0
}

function leavesOf(value: unknown, path: string): [string, unknown][] {
  // Repeated words are dropped, since a page may grow by a row with each write.
  if (typeof value === 'string') return [[path, [...new Set(maskVariableWords(value).match(/[\p{L}#]+/gu))].join(' ')]]
  if (typeof value === 'number') return [[path, Math.min(value, MAX_RESULT_CODE)]]
  if (typeof value === 'boolean') return [[path, value]]
  return membersOf(value).flatMap(([name, member]) => leavesOf(member, `${path}.${maskVariableWords(name)}`))
}
