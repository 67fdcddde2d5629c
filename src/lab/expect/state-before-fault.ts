/** Reconstructs the cluster before the latest fault, to tell a claim about that state from a claim about the fault's effect. */
import type { ClusterInspector, NodeView } from '../../protocol/mode.ts'
import { clusterPortOf } from '../run/cluster-inspector.ts'
import type { RunPort } from '../run/run-interface.ts'

/** For this long after a fault, the answer of a running process stands for its state before the fault. */
const UNNOTICED_NS = 250e6

/** The user's latest fault, or several that were injected in a row. */
export interface RecentFault {
  /** When the last of them took effect. */
  readonly atNs: number
  /** The processes before the first of them, with their cached statuses. */
  readonly nodes: readonly NodeView[]
  readonly helpers: readonly NodeView[]
  /** The faults that were in force before the first of them, as `Run.faults` describes them. */
  readonly earlier: readonly string[]
}

export function isUnnoticed({ clock }: RunPort, { atNs }: RecentFault): boolean {
  return clock.nowNs() - atNs < UNNOTICED_NS
}

/** Call before a fault is injected. Sends no query, which would delay the fault. */
export function stateBeforeFault(run: RunPort, previous: RecentFault | null): Omit<RecentFault, 'atNs'> {
  return previous !== null && isUnnoticed(run, previous)
    ? previous
    : { nodes: run.views(), helpers: run.cluster.helperViews(), earlier: run.faults() }
}

/** Returns the fault anew if a repair has left some of it in force, and null otherwise. */
export function afterRepair(run: RunPort, fault: RecentFault | null): RecentFault | null {
  return fault !== null && run.faults().some((text) => !fault.earlier.includes(text)) ? { ...fault } : null
}

/** Whether a claim that holds now is known to have been true before the fault. `hasOperated` says that a client has sent a request since. */
export async function heldBeforeFault(
  run: RunPort,
  fault: RecentFault,
  hasOperated: boolean,
  holdsOn: (cluster: ClusterInspector) => Promise<boolean>,
): Promise<boolean> {
  const present = clusterPortOf(run)
  const isRecent = isUnnoticed(run, fault)
  const presentView = (id: string): NodeView | undefined => [...run.views(), ...run.cluster.helperViews()].find((view) => view.id === id)
  const hasStoppedAny = [...fault.nodes, ...fault.helpers].some(({ id, state }) => presentView(id)?.state !== state)
  if (isRecent && !hasOperated && !hasStoppedAny) return true
  // A cached status may lack the last operations before the fault.
  const updated = (view: NodeView): NodeView => {
    const now = presentView(view.id)
    return isRecent && !hasOperated && now?.state === 'live' ? now : view
  }
  const [nodes, helpers] = [fault.nodes.map(updated), fault.helpers.map(updated)]
  let isKnown = true
  const holds = await holdsOn({
    ...present,
    nodes: () => nodes,
    helpers: () => helpers,
    refresh: async () => nodes,
    async inspect(id, query) {
      const earlier = [...nodes, ...helpers].find((view) => view.id === id)
      isKnown &&= isRecent && earlier?.state === presentView(id)?.state
      return isKnown ? present.inspect(id, query) : null
    },
  })
  return holds && isKnown
}
