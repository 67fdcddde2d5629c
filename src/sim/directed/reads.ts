/** Reads from copies in primary mode: what a client was shown, judged by the check that labs use. */
import { sessions } from '../../check/sessions.ts'
import type { Verdict } from '../../check/types.ts'
import type { EndpointId } from '../../machine/contract.ts'
import type { ServerStatus } from '../../modes/primary/inspect.ts'
import { MONITOR } from '../../modes/primary/monitor-ids.ts'
import { primary } from '../../modes/primary/primary.ts'
import { readStatus } from '../../modes/primary/view.ts'
import { Violation } from '../monitor.ts'
import { PrimaryMonitor } from '../primary-invariants.ts'
import { Scene } from './scene.ts'

const LIMITS = { timeMs: 10_000, configurations: 100_000 }
const NODES: readonly EndpointId[] = ['n1', 'n2', 'n3']
const REPLICA = 'n3'

/** Two servers that may lead, and a replica that is only there to be read. */
export class Readers extends Scene {
  constructor(seed: number, bug: string, settings: Readonly<Record<string, string>>) {
    const monitor = (ids: readonly EndpointId[]): PrimaryMonitor => new PrimaryMonitor(ids, undefined, false)
    super({ mode: primary, seed, bug, nodes: NODES, settings: { replicas: '1', ...settings }, monitor })
    this.ask('c5', 'put', 'k', 'first')
    this.until('the replica has it', () => this.status(REPLICA)?.last === this.status(this.lead())?.last)
  }

  status(id: EndpointId): ServerStatus | null {
    return readStatus(this.world.nodes.find((node) => node.id === id)?.inspect({ what: 'status' }))
  }

  lead(): EndpointId {
    return NODES.find((id) => this.status(id)?.serves === true) ?? ''
  }

  /** From now on the replica gets nothing more from whoever leads. */
  holdReplica(): void {
    this.world.network.hold(this.lead(), REPLICA)
  }

  judge(): Verdict {
    return sessions.check(this.history, LIMITS)
  }

  mustKeepSessions(): void {
    const { verdict, why } = this.judge()
    if (verdict === 'invalid') throw new Violation('sessions', why)
  }
}

/** A client sees a new value at one server, and then asks the replica, which does not have it. */
export function replicaIsBehind(bug: string, seed: number): void {
  const readers = new Readers(seed, bug, { reads: 'position' })
  readers.holdReplica()
  readers.ask('c1', 'put', 'k', 'second')
  readers.ask('c2', 'get', 'k', null, { via: readers.lead() })
  readers.ask('c2', 'get', 'k', null, { via: REPLICA })
  readers.mustKeepSessions()
}

/** A primary is cut off, and has more entries than its successor; but they are others. A client writes at the successor, and reads at the old one. */
export function oldPrimaryHasMore(bug: string, seed: number): void {
  const readers = new Readers(seed, bug, { reads: 'position' })
  const old = readers.lead()
  readers.cut([old], [...NODES.filter((id) => id !== old), MONITOR])
  // None of them hears an answer.
  for (const client of ['c2', 'c3', 'c4', 'c5']) readers.begin(client, 'put', 'other', client, { via: old })
  readers.until('another one leads', () => readers.lead() !== '' && readers.lead() !== old)
  readers.ask('c1', 'put', 'k', 'second', { via: readers.lead() })
  readers.ask('c1', 'get', 'k', null, { via: old })
  readers.mustKeepSessions()
}
