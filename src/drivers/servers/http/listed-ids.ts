/** Finds the ids that this run wrote in one page of a read, at the place that the user has stated. */
import { ID_DIGITS } from '../../../models/id-workload.ts'
import type { Selector } from '../../../protocol/answer-statements.ts'
import { select } from '../../../util/json-path.ts'

export interface Page {
  readonly body: string
  /** Undefined if the body is no JSON. */
  readonly json: unknown
}

/** A whole number of the right length that is no decimal fraction, such as the nanoseconds of a time. */
const ID = new RegExp(String.raw`(?<!\d)(?<!\d\.)\d{${ID_DIGITS}}(?!\d)`, 'g')

export function findIds(text: string, written: ReadonlySet<string>): { readonly id: string; readonly index: number }[] {
  return [...text.matchAll(ID)].map((match) => ({ id: match[0], index: match.index })).filter(({ id }) => written.has(id))
}

export function distinctIds(text: string, written: ReadonlySet<string>): string[] {
  return [...new Set(findIds(text, written).map(({ id }) => id))]
}

/** Returns one text for each record, also for those that this run did not write. */
export function selectRecords({ body, json }: Page, selector: Selector): string[] {
  if ('pattern' in selector) return [...body.matchAll(new RegExp(selector.pattern, 'gm'))].map((match) => match[1] ?? match[0])
  const values = select(json, selector)
  // A path may end at the list itself.
  const records = selector.steps.at(-1) === null ? values : values.flat()
  return records.map((record) => JSON.stringify(record))
}

/** Whether the page has the list that the selector names, even an empty one. */
export function hasList({ json }: Page, selector: Selector): boolean {
  if ('pattern' in selector) return true
  const wildcard = selector.steps.indexOf(null)
  return select(json, { steps: wildcard === -1 ? selector.steps : selector.steps.slice(0, wildcard) }).length > 0
}
