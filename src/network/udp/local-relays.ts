/**
 * The relays that run in this thread. On a simulated computer the lab shares this module with its relay, and so can read the trace without
 * a message between threads, which would take virtual time and change the run. On the real computer the lab finds no relay here.
 */
import type { SharedClock } from '../../util/io/run-clock.ts'
import { perComputer } from '../../util/per-computer.ts'
import type { Relay } from './relay.ts'

type LocalRelay = Pick<Relay, 'pastTrace'>

const relays = perComputer(() => ({ byKey: new Map<string, LocalRelay>() }))

export function addLocalRelay(clock: SharedClock, relay: LocalRelay): void {
  relays.byKey.set(keyOf(clock), relay)
}

export function findLocalRelay(clock: SharedClock): LocalRelay | undefined {
  return relays.byKey.get(keyOf(clock))
}

export function removeLocalRelay(clock: SharedClock): void {
  relays.byKey.delete(keyOf(clock))
}

/** Each run has its own clock, which both its lab and its relay know. */
function keyOf({ startNs, speedFile }: SharedClock): string {
  return `${startNs} ${speedFile}`
}
