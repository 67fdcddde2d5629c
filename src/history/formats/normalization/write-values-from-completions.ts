import { BadHistory } from '../../bad-history-error.ts'
import type { DraftEvent, DraftHistory } from './event-order.ts'

const WRITES: ReadonlySet<string> = new Set(['write', 'enqueue', 'add', 'cas'])

/**
 * Some Jepsen clients choose a write's value while executing it, so only the completion has it. This copies the value to the invocation.
 * Such a history is rejected if a write's value is never reported, because a read of it would look like a phantom.
 */
export function copyWriteValuesToInvokes({ events, lines }: DraftHistory, file: string): void {
  if (!events.some(({ type, f, value }) => value === null && type === 'invoke' && WRITES.has(f))) return
  const pending = new Map<number, number>()
  const unknownValues: number[] = []
  let chosenLate = false
  for (const [at, event] of events.entries()) {
    if (!WRITES.has(event.f)) continue
    if (event.type === 'invoke') {
      if (event.value === null) pending.set(event.process, at)
      continue
    }
    const invokedAt = pending.get(event.process)
    const invocation = invokedAt === undefined ? undefined : events[invokedAt]
    if (invokedAt === undefined || invocation === undefined) continue
    pending.delete(event.process)
    if (event.type === 'fail') continue
    if (hasWrittenValue(event)) {
      invocation.value = event.value
      chosenLate ||= event.value !== null
    } else unknownValues.push(invokedAt)
  }
  const [first] = [...unknownValues, ...pending.values()].sort((a, b) => a - b)
  if (!chosenLate || first === undefined) return
  throw new BadHistory(lines[first] ?? 0, 'a write without a value, and no answer tells it: nobody knows what it wrote', file)
}

/** A string in an `info` completion may be an error such as `:timeout`, so it does not count as the value. */
function hasWrittenValue({ type, value }: DraftEvent): boolean {
  return type === 'ok' || typeof value === 'number' || Array.isArray(value)
}
