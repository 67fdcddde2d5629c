/** Applies the nemesis's schedule to a run, through the same fault plan and supervisor as the prompt's commands. */
import type { Fault } from '../../history/event-types.ts'
import { faultRecord } from '../../lab/commands/faults/fault-records.ts'
import { abortableDelay } from '../../lab/context/command-context.ts'
import type { Run } from '../../lab/run/run.ts'
import type { NodeView } from '../../protocol/mode.ts'
import type { TestOptions } from '../test-options.ts'
import { faultSchedule, type NemesisAction, recoveryFrom } from './fault-schedule.ts'
import type { PartitionShape } from './partition-shapes.ts'

/** The states in which each action applies to a node. A node in another state is skipped, since `kill` and `pause` may overlap. */
const APPLICABLE_STATES: Readonly<Record<'kill' | 'restart' | 'sleep' | 'wake', readonly NodeView['state'][]>> = {
  kill: ['live', 'asleep'],
  restart: ['dead'],
  sleep: ['live'],
  wake: ['asleep'],
}

/** Injects faults until the time limit. The faults that are active then stay. */
export async function runNemesis(run: Run, options: TestOptions, signal: AbortSignal): Promise<void> {
  const startMs = performance.now()
  for (const { atMs, action } of faultSchedule({ ...options, nodes: run.cluster.ids })) {
    if (atMs > 0) await abortableDelay(startMs + atMs - performance.now(), signal)
    // Restarts take time, so a dense schedule can fall behind. What is still due at the time limit is left out.
    if (signal.aborted || performance.now() - startMs >= options.timeLimitS * 1000) return
    await apply(run, action)
  }
}

export async function endAllFaults(run: Run, { nemesis }: TestOptions): Promise<void> {
  for (const fault of nemesis) await apply(run, recoveryFrom(fault, run.cluster.ids))
}

async function apply(run: Run, action: NemesisAction): Promise<void> {
  const announce = (type: 'fault' | 'undone', { text }: Fault): void => run.events.emit(type, `nemesis: ${text}`, { command: text })
  if (action.kind === 'partition' || action.kind === 'heal') {
    if (action.kind === 'heal' && run.plan.describe().length === 0) return
    if (action.kind === 'partition' && action.shape.blocked.size === 0)
      return run.events.emit('note', 'nemesis: a single node has no link that a partition could cut')
    run.plan.heal()
    const fault = action.kind === 'heal' ? faultRecord('heal') : partition(run, action.shape)
    await run.applyNetwork(fault)
    return announce(action.kind === 'heal' ? 'undone' : 'fault', fault)
  }
  const { kind, nodes } = action
  const targets = run.views().flatMap(({ id, state }) => (nodes.includes(id) && APPLICABLE_STATES[kind].includes(state) ? [id] : []))
  if (targets.length === 0) return
  await run.cluster[kind](targets)
  const fault = faultRecord(kind, targets)
  run.recordFault(fault)
  announce(kind === 'kill' || kind === 'sleep' ? 'fault' : 'undone', fault)
}

function partition({ plan, cluster }: Run, { kind, sides, blocked }: PartitionShape): Fault {
  if (sides !== null) {
    plan.partition(sides)
    return faultRecord('partition', sides.flat(), sides.map((side) => side.join(' ')).join(' | '))
  }
  for (const [node, senders] of blocked) plan.cut(senders, [node], true)
  const misses = [...blocked].map(([node, senders]) => `${node} does not hear ${senders.join(' ')}`)
  return faultRecord('partition', cluster.ids, `${kind}: ${misses.length > 5 ? 'each node hears a different majority' : misses.join(', ')}`)
}
