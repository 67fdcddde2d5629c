/** Collects what real servers and their clients have said about themselves, for the result of a lab or a session. */
import type { EventColumns } from '../../history/event-columns.ts'
import type { ClientError, SuiteResult } from '../../report/result.ts'
import type { Run } from '../run/run.ts'

/** A text may hold a key or an id, and so differ for each operation. A text that first occurs after this many others is not counted. */
const MAX_COUNTED_TEXTS = 10_000
const MAX_LISTED_TEXTS = 20

export type ServerResult = Pick<SuiteResult, 'serverVersion' | 'clientErrors'>

export function serverResultOf({ mode, driver, history }: Run): ServerResult {
  if (mode.driver === undefined) return {}
  const { serverVersion } = driver
  const clientErrors = countClientErrors(history.events())
  return { ...(serverVersion !== undefined && { serverVersion }), ...(clientErrors.length > 0 && { clientErrors }) }
}

/** Returns the most frequent error texts of a history, in that order. */
export function countClientErrors(history: EventColumns): readonly ClientError[] {
  const counts = new Map<string, number>()
  for (let at = 0; at < history.length; at++) {
    const text = history.errorTextAt(at)
    if (text === undefined) continue
    if (counts.has(text) || counts.size < MAX_COUNTED_TEXTS) counts.set(text, (counts.get(text) ?? 0) + 1)
  }
  const errors = Array.from(counts, ([text, count]) => ({ text, count }))
  return errors.sort((a, b) => b.count - a.count).slice(0, MAX_LISTED_TEXTS)
}
