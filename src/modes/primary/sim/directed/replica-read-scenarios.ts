/** Hand-scripted simulations of replica reads in primary mode, judged by the checker of session guarantees. */
import type { Verdict } from '../../../../checkers/checker.ts'
import { sessionsChecker } from '../../../../checkers/versions/session-guarantees.ts'
import type { EndpointId } from '../../../../protocol/machine.ts'
import { DirectedCluster } from '../../../../sim/directed/directed-cluster.ts'
import { Violation } from '../../../../sim/invariants/invariant-checker.ts'
import { MONITOR } from '../../failover/monitor-ids.ts'
import { primary } from '../../mode.ts'
import type { PrimaryNodeStatus } from '../../status-queries.ts'
import { asPrimaryNodeStatus } from '../../view.ts'
import { PrimaryInvariantChecker } from '../invariants.ts'

const LIMITS = { timeMs: 10_000, configurations: 100_000 }
const NODES: readonly EndpointId[] = ['n1', 'n2', 'n3']
const REPLICA = 'n3'

export class ReplicaReadScene extends DirectedCluster {
  constructor(seed: number, bug: string, settings: Readonly<Record<string, string>>) {
    const createChecker = (ids: readonly EndpointId[]): PrimaryInvariantChecker => new PrimaryInvariantChecker(ids, undefined, false)
    super({ mode: primary, seed, bug, nodes: NODES, settings: { replicas: '1', ...settings }, createChecker })
    this.sendAndWait('c5', 'put', 'k', 'first')
    this.until('the replica has it', () => this.status(REPLICA)?.last === this.status(this.primaryId())?.last)
  }

  status(id: EndpointId): PrimaryNodeStatus | null {
    return asPrimaryNodeStatus(this.world.nodes.find((node) => node.id === id)?.inspect({ what: 'status' }))
  }

  primaryId(): EndpointId {
    return NODES.find((id) => this.status(id)?.serves === true) ?? ''
  }

  holdReplica(): void {
    this.world.network.hold(this.primaryId(), REPLICA)
  }

  checkSessions(): Verdict {
    return sessionsChecker.check(this.history, LIMITS)
  }

  assertSessionGuarantees(): void {
    const { verdict, why } = this.checkSessions()
    if (verdict === 'invalid') throw new Violation('sessions', why)
  }
}

/** A client reads a new value at the primary, and then reads from a replica that does not have it yet. */
export function replicaIsBehind(bug: string, seed: number): void {
  const scene = new ReplicaReadScene(seed, bug, { reads: 'position' })
  scene.holdReplica()
  scene.sendAndWait('c1', 'put', 'k', 'second')
  scene.sendAndWait('c2', 'get', 'k', null, { via: scene.primaryId() })
  scene.sendAndWait('c2', 'get', 'k', null, { via: REPLICA })
  scene.assertSessionGuarantees()
}

/** A partitioned old primary has a longer but divergent log. A client writes at the new primary and then reads at the old one. */
export function oldPrimaryHasMore(bug: string, seed: number): void {
  const scene = new ReplicaReadScene(seed, bug, { reads: 'position' })
  const old = scene.primaryId()
  scene.cut([old], [...NODES.filter((id) => id !== old), MONITOR])
  // These writes lengthen the old primary's log and are never acknowledged.
  for (const client of ['c2', 'c3', 'c4', 'c5']) scene.send(client, 'put', 'other', client, { via: old })
  scene.until('another one leads', () => scene.primaryId() !== '' && scene.primaryId() !== old)
  scene.sendAndWait('c1', 'put', 'k', 'second', { via: scene.primaryId() })
  scene.sendAndWait('c1', 'get', 'k', null, { via: old })
  scene.assertSessionGuarantees()
}
