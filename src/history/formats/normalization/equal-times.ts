/** Orders events with equal times. A clock is too coarse to tell which came first, so their operations are concurrent. */
import { isClient } from '../../../protocol/endpoint-ids.ts'
import type { HistoryEvent } from '../../event-types.ts'
import { processLabel } from '../../process-label.ts'

type TimedEvent = { -readonly [Field in keyof Pick<HistoryEvent, 'type' | 'time' | 'process' | 'client'>]: HistoryEvent[Field] }

/** Whether an operation starts at the time at which the previous line's ends. A lab writes its lines in the true order. */
export function mayStartInTie({ type, time, client = '' }: TimedEvent, previous: Pick<TimedEvent, 'type' | 'time'> | undefined): boolean {
  return type === 'invoke' && time === previous?.time && previous.type !== 'invoke' && !isClient(client)
}

/**
 * Changes `order`, which lists the positions of the events by time. Among equal times, invocations come first and completions last. A client
 * that ends one operation and starts the next keeps its order in between.
 *
 * No order makes two such clients concurrent. If the lines are in the order of time, theirs decides, and `firstFreeProcess` is null. Otherwise
 * each further client continues under a new process number.
 */
export function orderTies(
  events: readonly TimedEvent[],
  order: Uint32Array,
  timeless: ReadonlySet<number>,
  firstFreeProcess: number | null,
): void {
  const renumbered = new Map<number, number>()
  let nextProcess = firstFreeProcess
  const eventAt = (at: number): TimedEvent => events[at] as TimedEvent

  for (const tie of tiesOf(events, order, timeless)) {
    const answered = new Set<number>()
    const inOrder = new Set<number>()
    const processes = new Map(Array.from(tie, (at) => [at, eventAt(at).process]))
    for (const [at, process] of processes) {
      const event = eventAt(at)
      if (event.type !== 'invoke') answered.add(process)
      else if (answered.has(process) && !inOrder.has(process)) {
        if (nextProcess === null || inOrder.size === 0) inOrder.add(process)
        else renumbered.set(process, nextProcess++)
      }
      if (!renumbered.has(process)) continue
      event.client ??= processLabel(process)
      event.process = renumbered.get(process) as number
    }
    const rankOf = (at: number): number => {
      if (inOrder.has(processes.get(at) as number)) return 1
      return eventAt(at).type === 'invoke' ? 0 : 2
    }
    tie.sort((a, b) => rankOf(a) - rankOf(b) || a - b)
  }
}

/** Yields views of `order`, each with the events of one time. */
function* tiesOf(events: readonly TimedEvent[], order: Uint32Array, timeless: ReadonlySet<number>): Generator<Uint32Array> {
  let start = 0
  for (let end = 1; end <= order.length; end++) {
    const [first, next] = [order[start] as number, order[end] ?? -1]
    if (events[next]?.time === events[first]?.time && !timeless.has(first) && !timeless.has(next)) continue
    yield order.subarray(start, end)
    start = end
  }
}
