/** Captures the active faults of a running lab as a `FaultState`. */
import type { Run } from '../../../lab/run/run.ts'
import type { NodeView } from '../../../protocol/mode.ts'
import type { FaultState, NodeFaultState } from './fault-state-diff.ts'

/** The most recent `chaos start` and `load start` commands, kept so that chaos and load can be restarted the same way. */
export interface LastStartCommands {
  readonly chaos: string
  readonly load: string
}

export function captureFaultState(run: Run, starts: LastStartCommands): FaultState {
  return {
    cluster: run.folder.path,
    nodes: run.processViews().map((view) => captureNode(run, view)),
    network: run.plan.commands(),
    chaos: run.injected.chaos === null ? null : starts.chaos,
    load: run.load.running ? starts.load : null,
    loadRate: run.load.rate,
    transactions: [...run.history.recorder.openTransactions].map(([client, open]) => ({ client, ...open })),
    // The nodes' lies are hidden settings, which `set` cannot undo.
    settings: Object.fromEntries(
      Object.entries(run.settings).filter(([name]) => !run.views().some(({ id }) => run.mode.faults?.lies?.settingOf(id) === name)),
    ),
  }
}

function captureNode(run: Run, { id, state, lie }: NodeView): NodeFaultState {
  return { id, state: steadyState(state), lie, lost: run.lostForGood(id), ...run.cluster.clockOf(id), ...run.cluster.diskOf(id) }
}

/** Treats a starting or restarting node as live. */
function steadyState(state: NodeView['state']): NodeFaultState['state'] {
  return state === 'dead' || state === 'asleep' ? state : 'live'
}
