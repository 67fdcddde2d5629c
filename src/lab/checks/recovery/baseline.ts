/**
 * Counts the nodes that serve before a lab's first fault. A node that refuses by design gives the same kind of answer as a broken one, so
 * only this comparison tells them apart. It is a count and not a list, because a role such as the leader's may move to another node.
 */

import { withNestedCommands } from '../../../language/command-ast-queries.ts'
import { typedNameOf } from '../../../language/command-classification.ts'
import { hasEffect } from '../../../language/command-effect.ts'
import type { LabRun } from '../../../language/lab-file/lab-file-types.ts'
import { READ } from '../../../models/id-workload.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { clientAt } from '../../run/checking/final-read-rounds.ts'
import type { Run } from '../../run/run.ts'
import { countWorking, nodeProbesOf, type Probe, type ProbeAnswer, sendProbe } from './probes.ts'

/** How long a new service is asked again while no node serves, since its health probe may succeed before its first election. */
const START_MS = 5_000
const PAUSE_MS = 100
/** A protocol's followers may ignore reads, and each lab then begins this much later. */
const PROTOCOL_TIMEOUT_MS = 250

export type BaselineKind = 'reads' | 'reads-and-writes'

/** Returns null if the lab file needs no baseline. */
export function baselineKindOf(labRun: LabRun): BaselineKind | null {
  if (!needsBaseline(labRun)) return null
  return seesAllData(labRun) ? 'reads' : 'reads-and-writes'
}

/** Whether the lab has a command after which the cluster must recover. `restart` is a repair that also stops a running node. */
function needsBaseline({ parts, challenge }: LabRun): boolean {
  // A challenge must repeat exactly, with only the student's requests.
  if (challenge !== undefined) return false
  const commands = parts.flatMap((part) => (part.kind === 'lab' ? part.steps.flatMap(({ command }) => withNestedCommands(command)) : []))
  return commands.some((command) => hasEffect(command, 'fault', 'repair', 'chaos', 'membership'))
}

/** Whether the lab could notice a write that is not its own, in a server's log or through a command that lists or counts the data. */
function seesAllData({ parts }: LabRun): boolean {
  const steps = parts.flatMap((part) => (part.kind === 'lab' ? part.steps : []))
  return steps.some(({ command, expected }) =>
    withNestedCommands(command).some((inner) => {
      const isListing = hasEffect(inner, 'look') || typedNameOf(inner) === READ
      return inner.name === 'await-log' || inner.name === 'exec' || inner.name === 'act' || (isListing && expected.length > 0)
    }),
  )
}

/** Call it before the lab's first command on this cluster. A later write of the lab's own could flush one that the fault is to lose. */
export async function takeBaseline(run: Run, kind: BaselineKind, signal: AbortSignal): Promise<void> {
  if (run.record.recovery.baseline !== null) return
  const baseline = new Map<string, number>()
  run.record.recovery.baseline = baseline
  const { read, write: offeredWrite } = nodeProbesOf(run.mode)
  const write = kind === 'reads' ? undefined : offeredWrite
  if (read === undefined && write === undefined) return
  if (run.mode.driver === undefined) {
    if (read === undefined) return
    const answers = await askAll(run, read, run.cluster.ids, PROTOCOL_TIMEOUT_MS)
    baseline.set(read.f, countWorking(answers))
    run.record.recovery.haveAllNodesServed = areAllServed(run, answers)
    return
  }
  const endMs = run.clock.nowMs() + START_MS * run.options.patience
  const probes = [write, read].filter((probe) => probe !== undefined)
  let nodes = run.cluster.ids
  // Two rounds must agree: a node may still be joining, and a store may accept only the first write of a key.
  for (let round = 1; !signal.aborted; round++) {
    let hasChanged = false
    let hasServed = false
    for (const probe of probes) {
      const answers = await askAll(run, probe, nodes)
      const count = countWorking(answers)
      hasChanged ||= count !== baseline.get(probe.f)
      hasServed ||= count > 0
      baseline.set(probe.f, count)
      if (write === undefined) run.record.recovery.haveAllNodesServed = areAllServed(run, answers)
      // A node that ignores requests costs only one timeout. If all ignore the first, the client program may have been slow to start.
      const responsive = nodes.filter((_, at) => answers[at]?.kind !== 'silent')
      if (responsive.length > 0 || round > 1 || probe !== probes[0]) nodes = responsive
    }
    const isOver = run.clock.nowMs() >= endMs || nodes.length === 0
    if (round > 1 && (isOver || (hasServed && !hasChanged))) break
    if (!hasServed) await run.clock.delay(PAUSE_MS, signal)
  }
  if (write !== undefined && run.mode.operations.includes('del')) await askAll(run, { ...write, f: 'del', value: null }, nodes)
}

function areAllServed({ cluster }: Run, answers: readonly ProbeAnswer[]): boolean {
  return answers.filter(({ kind }) => kind === 'served').length === cluster.ids.length
}

function askAll(run: Run, probe: Probe, nodes: readonly EndpointId[], timeoutMs?: number): Promise<ProbeAnswer[]> {
  return Promise.all(nodes.map((node, at) => sendProbe(run, clientAt(at), probe, node, timeoutMs)))
}
