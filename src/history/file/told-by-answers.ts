import { BadHistory } from '../bad-history.ts'
import type { Draft, Drafts } from './in-order.ts'

/** Writes that mean nothing without a value. */
const WRITES: ReadonlySet<string> = new Set(['write', 'enqueue', 'add', 'cas'])

/**
 * Some clients choose what they write while they write it: then only the answer of Jepsen's history has the value, and it was asked all the same. Where
 * that is so, a write without an answer may have written anything, and the history is refused: whoever read the value would seem to have read what
 * nobody wrote.
 */
export function valuesFromAnswers({ events, lines }: Drafts, file: string): void {
  if (!events.some(({ type, f, value }) => value === null && type === 'invoke' && WRITES.has(f))) return
  const pending = new Map<number, number>()
  const unclear: number[] = []
  let chosenLate = false
  for (const [at, event] of events.entries()) {
    if (!WRITES.has(event.f)) continue
    if (event.type === 'invoke') {
      if (event.value === null) pending.set(event.process, at)
      continue
    }
    const asked = pending.get(event.process)
    const question = asked === undefined ? undefined : events[asked]
    if (asked === undefined || question === undefined) continue
    pending.delete(event.process)
    if (event.type === 'fail') continue
    if (isTold(event)) {
      question.value = event.value
      chosenLate ||= event.value !== null
    } else unclear.push(asked)
  }
  const [first] = [...unclear, ...pending.values()].sort((a, b) => a - b)
  if (!chosenLate || first === undefined) return
  throw new BadHistory(lines[first] ?? 0, 'a write without a value, and no answer tells it: nobody knows what it wrote', file)
}

/** Where nobody knows whether it happened, words may be an error: `:timeout`. */
function isTold({ type, value }: Draft): boolean {
  return type === 'ok' || typeof value === 'number' || Array.isArray(value)
}
