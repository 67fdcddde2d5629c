/** Measures the clock offset between two processes with NTP-style round trips. */

import type { SetExpr } from '../../language/command-ast.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { OffsetSample } from '../../runtime/node/clock-offset-probe.ts'
import { abortableDelay, type CommandScope, resolveOneNode } from '../context/command-context.ts'
import { Refusal } from '../run/command-outcome.ts'

/** Number of round trips. The fastest one is used, because it has the smallest error bound. */
const SAMPLE_COUNT = 8
const POLL_MS = 25
const TIMEOUT_MS = 5_000

export interface ClockOffset extends OffsetSample {
  readonly from: EndpointId
  readonly of: EndpointId
}

/** Estimates the offset between two processes' clocks. Throws Refusal if no round trip completes. */
export async function measureClockOffset(scope: CommandScope, first: SetExpr, second: SetExpr): Promise<ClockOffset> {
  const from = await resolveOneNode(scope, first, 'offset')
  const of = await resolveOneNode(scope, second, 'offset')
  if (from === of) throw new Refusal(`"offset" compares the clocks of two different processes, but both arguments are ${of}`)
  const { cluster, clock } = scope.run
  const untilNs = clock.nowNs() + TIMEOUT_MS * 1e6
  let samples: readonly OffsetSample[] = []
  for (let fresh = true; samples.length < SAMPLE_COUNT && clock.nowNs() < untilNs && !scope.signal.aborted; fresh = false) {
    samples = ((await cluster.inspect(from, { what: 'offset', of, fresh })) ?? []) as readonly OffsetSample[]
    await abortableDelay(POLL_MS, scope.signal)
  }
  const [best] = [...samples].sort((a, b) => a.delayMs - b.delayMs)
  if (best === undefined) throw new Refusal(`${of} did not answer ${from}, so their clocks cannot be compared`)
  return { from, of, ...best }
}

export function formatClockOffset({ from, of, offsetMs, delayMs }: ClockOffset): string {
  const bound = `give or take ${delayMs / 2} ms: the round trip took ${delayMs} ms`
  if (offsetMs === 0) return `the clocks of ${from} and ${of} are equal, ${bound}`
  return `the clock of ${of} is ${Math.abs(offsetMs)} ms ${offsetMs > 0 ? 'ahead of' : 'behind'} that of ${from}, ${bound}`
}
