/** Executes `undo`, and lets the fault commands record how each fault is reversed. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { CommandScope } from '../../context/command-context.ts'
import { type CommandOutcome, ok, refused } from '../../run/command-outcome.ts'
import type { FaultedValue, FaultLayer } from '../../run/fault-layers.ts'
import type { NetworkEdit } from '../../run/network-edits.ts'
import type { InjectedFault, Reversal } from '../../run/undo-stack.ts'
import { faultRecord } from './fault-records.ts'

export async function executeUndo({ run }: CommandScope): Promise<CommandOutcome> {
  const fault = run.injected.undoStack.peek()
  if (fault === undefined) {
    if (run.injected.chaos !== null) return refused('cannot undo a single fault while chaos is running. Type "chaos stop"')
    return refused(run.faults().length === 0 ? 'there is no fault to undo' : 'none of your faults can be undone separately. Type "recover"')
  }
  run.injected.undoStack.remove(fault)
  if ('reverse' in fault) return ok(`undid ${fault.text}: ${(await fault.reverse())?.text ?? 'it had just ended'}`)
  const earlier = run.injected.undoStack.peek()
  const next = earlier === undefined ? '' : `; the next undo applies to ${earlier.text}`
  return refused(`cannot undo "${fault.text}": ${fault.whyIrreversible}${next}`)
}

/** Only the user's faults are recorded, because chaos ends its own. */
export function recordForUndo({ run, author, timeLimit }: CommandScope, fault: InjectedFault): void {
  if (author !== 'person') return
  run.injected.undoStack.push(fault)
  if ('reverse' in fault) timeLimit?.begun.push(fault)
}

interface NodeFault<T> {
  readonly text: string
  /** Which value of a process the fault changes. */
  readonly name: FaultedValue
  /** That value before the fault, for each process that the fault has hit. */
  readonly before: ReadonlyMap<EndpointId, T>
  read(id: EndpointId): T
  /** Ends the fault on the processes on which it is still in force. The map has the value to restore on each. */
  reverse(previous: ReadonlyMap<EndpointId, T>): Promise<Reversal>
}

/** Records a fault that has just taken effect on some nodes. */
export function recordNodeFault<T>(scope: CommandScope, { text, name, before, read, reverse }: NodeFault<T>): void {
  const { run, author } = scope
  if (author !== 'person') return
  const { layers } = run.injected.undoStack
  const own = [...before].map(([id, previous]): [EndpointId, FaultLayer<T>] => [id, { previous, injected: read(id) }])
  for (const [id, layer] of own) layers.add(name, id, layer)
  const exists = (id: EndpointId): boolean => run.processViews().some((view) => view.id === id)
  const inForce = (): typeof own => own.filter(([id, layer]) => exists(id) && layers.top(name, id, read(id)) === layer)
  const forget = (): void => {
    for (const [id, layer] of own) layers.remove(name, id, layer)
  }
  recordForUndo(scope, {
    text,
    isActive: () => inForce().length > 0,
    forget,
    reverse: () =>
      run.turns.runExclusive([...before.keys()], async () => {
        const previous = new Map(inForce().map(([id, layer]) => [id, layer.previous]))
        forget()
        return previous.size === 0 || run.ending.aborted ? null : reverse(previous)
      }),
  })
}

export interface NetworkRepair {
  readonly name: 'heal' | 'release' | 'link'
  /** The whole command that comes nearest to ending only this fault. */
  readonly command: string
}

/** Records a network fault. It is reversed in one update, so the other faults do not end even for a moment. */
export function recordNetworkFault(scope: CommandScope, text: string, edit: NetworkEdit, repair: NetworkRepair): void {
  const { run, session, timeLimit } = scope
  const { network } = run.injected.undoStack
  edit.isAwaited = timeLimit !== undefined
  recordForUndo(scope, {
    text,
    isActive: () => network.hasEffect(edit),
    forget: () => network.takeBack(edit),
    async reverse() {
      await run.sceneTracker.sampleCopiesInPartition()
      const hadEffect = network.hasEffect(edit)
      network.takeBack(edit)
      if (!hadEffect) return null
      // A lab that says `expect not used heal` must also notice a heal by `undo` or `for=`.
      session.noteUsed(repair.name)
      await run.applyNetwork(faultRecord('undo', [], text))
      const left = run.plan.describe()
      if (left.length > 0) return { text: `still active: ${left.join('; ')}`, command: repair.command }
      return { text: 'all links open', command: repair.name === 'heal' ? 'heal' : repair.command }
    },
  })
}
