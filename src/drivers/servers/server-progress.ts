/** Keeps the latest lines of each server's log, for `await log`. The relay keeps the turns of their traffic. */
import type { TcpRelay } from '../../network/tcp/tcp-relay.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { EventTrail, type ReadonlyTrail, type TimedEntry } from '../../util/event-trail.ts'
import type { ServerLogLine, ServerProgress } from '../driver.ts'

const KEPT_LINES = 5_000

export class ServerProgressRecord implements ServerProgress {
  readonly #relay: Pick<TcpRelay, 'turnsBetween'>
  readonly #logs = new Map<EndpointId, EventTrail<ServerLogLine>>()

  constructor(relay: Pick<TcpRelay, 'turnsBetween'>) {
    this.#relay = relay
  }

  logOf(id: EndpointId): EventTrail<ServerLogLine> {
    return this.#logs.getOrInsertComputed(id, () => new EventTrail(KEPT_LINES))
  }

  turnsBetween(a: EndpointId, b: EndpointId): ReadonlyTrail<TimedEntry> {
    return this.#relay.turnsBetween(a, b)
  }
}
