/** Samples a `World` from a running cluster, for a protocol's view, subjects, queries and guarantees. */

import type { InspectQuery } from '../../protocol/machine.ts'
import type { ClusterInspector, NodeView } from '../../protocol/mode.ts'
import type { Id, Role, World } from '../../protocol/public/types.ts'
import { parseData } from '../data-text.ts'
import { DurableState } from '../durable-state.ts'
import { frozenCopy } from '../frozen-data.ts'
import { hasLied } from '../lies.ts'
import { copyPlain } from '../plain-data.ts'
import { clocksFrom } from '../process-clocks.ts'
import { ProtocolMistake } from '../protocol-errors.ts'
import { isClientId, type Program, roleOf } from '../resolved-definition.ts'
import { type ObservedProcess, toWorld } from '../rules-and-workload.ts'
import { initialState } from '../run-handler.ts'
import { typedSettings } from '../settings.ts'
import { MAX_STATE_CHARS, type SampledState, type StateReport } from './inspected-machine.ts'
import { memoryOf, type RecoveredDisk, type RunMemory } from './run-memory.ts'
import { READS_CLOCK } from './snapshot-caveats.ts'

export interface WorldSample {
  readonly world: World
  /** Set if a state is over the size limit. `world` then shows that process as down, and should not be used. */
  readonly tooLarge: string | null
  /** Set if the state of a process is a guess, because the process did not answer or its disk is damaged. */
  readonly uncertain: string | null
}

interface ProcessSample extends Partial<Omit<WorldSample, 'world'>> {
  readonly process: ObservedProcess
}

export function stateQuery(about: 'state' | 'version', maxChars = MAX_STATE_CHARS): InspectQuery {
  return { what: 'mode', about, args: maxChars === MAX_STATE_CHARS ? {} : { maxChars: String(maxChars) } }
}

/** Asks a process for its state or version. An answer also tells the run's memory whether events of that process are missing. */
export async function askState(
  cluster: ClusterInspector,
  id: Id,
  about: 'state' | 'version',
  maxChars?: number,
): Promise<StateReport | null> {
  const wasLive = processStateOf(cluster, id) === 'live'
  const report = (await cluster.inspect(id, stateQuery(about, maxChars))) as StateReport | null
  if (about === 'version' || isClientId(id)) return report
  const memory = memoryOf(cluster)
  if (report !== null) {
    const incarnation = Number.parseInt(report.version, 10)
    memory.confirmCount(id, incarnation, report.emitted ?? 0)
    memory.backlog.onState(id, incarnation, report.json?.length ?? 0)
  } else if (wasLive && processStateOf(cluster, id) === 'dead') memory.backlog.onAnswerCut(id)
  return report
}

export function processStateOf(cluster: ClusterInspector, id: Id): NodeView['state'] | undefined {
  return [...cluster.nodes(), ...(cluster.helpers?.() ?? [])].find((view) => view.id === id)?.state
}

export function worldOf(
  program: Program,
  cluster: Pick<ClusterInspector, 'settings' | 'signatures'> & { nodes(): readonly { readonly id: Id }[] },
  processes: readonly ObservedProcess[],
  events: World['events'],
  onClockRead?: () => void,
): World {
  const addClocks = clocksFrom(() => {
    onClockRead?.()
    throw new ProtocolMistake(READS_CLOCK.why)
  })
  const observed = processes.map((process) => addClocks({ ...process, hasLied: hasLied(cluster.settings, process.id) }))
  return toWorld(program, {
    nodes: cluster.nodes().map(({ id }) => id),
    settings: typedSettings(program, cluster.settings),
    signatures: cluster.signatures,
    processes: () => observed,
    events,
  })
}

/**
 * Asks every process for its state. A dead process shows the disk that it would recover, and its initial memory. For `display`, the clients
 * used at the prompt are included, and a paused process shows its last sampled memory. For a `check`, which old memory could mislead, a
 * paused process looks as if it had crashed.
 */
export async function sampleWorld(
  program: Program,
  cluster: ClusterInspector,
  purpose: 'display' | 'check' = 'display',
): Promise<WorldSample> {
  const memory = memoryOf(cluster)
  const nodes = cluster.nodes().map(({ id }) => id)
  const ids = [...nodes, ...program.helpers, ...(purpose === 'display' ? (cluster.clients?.() ?? []) : [])]
  const samples = await Promise.all(
    ids.flatMap((id) => {
      const role = roleOf(program, id)
      return role === undefined ? [] : [sampleProcess(cluster, id, role, purpose)]
    }),
  )
  const processes = samples.map(({ process }) => (purpose === 'check' ? frozenCopy(process) : process))
  return {
    world: worldOf(program, cluster, processes, (type) => memory.distinct(type)),
    tooLarge: samples.find(({ tooLarge }) => tooLarge)?.tooLarge ?? null,
    uncertain: samples.find(({ uncertain }) => uncertain)?.uncertain ?? null,
  }
}

async function sampleProcess(cluster: ClusterInspector, id: Id, role: Role, purpose: 'display' | 'check'): Promise<ProcessSample> {
  const memory = memoryOf(cluster)
  const report = await askState(cluster, id, 'state')
  if (typeof report?.json === 'string') {
    const state: SampledState = parseData(report.json)
    memory.lastStates.set(id, state)
    return { process: { ...state, id, up: true } }
  }
  const last = memory.lastStates.get(id)
  const initial = initialState(role)
  const down = { disk: initial.durable.disk, ...last, id, up: false, memory: initial.memory }
  if (report !== null) return { process: down, tooLarge: `the state of ${id} is over ${MAX_STATE_CHARS / 1e6} MB` }
  const state = processStateOf(cluster, id)
  const isUp = purpose === 'display' && (state === 'live' || state === 'asleep')
  const process = isUp ? { ...down, ...last, up: true } : down
  if (state !== 'dead' && state !== 'asleep') return { process, uncertain: `${id} does not answer` }
  const log = (await cluster.stoppedLog?.(id)) ?? null
  if (log === null) return { process, uncertain: `the disk of ${id} cannot be read` }
  return { process: { ...process, disk: recoverDisk(memory, role, log).disk } }
}

/** Returns the processes as a resumed run found them: down, with the disks of the earlier run. Undefined in any other run. */
export function initialWorld(program: Program, cluster: ClusterInspector): Omit<WorldSample, 'tooLarge'> | undefined {
  const memory = memoryOf(cluster)
  const logs = [...memory.initialLogs]
  if (logs.length === 0) return undefined
  const processes = logs.flatMap(([id, log]) => {
    const role = roleOf(program, id)
    return role === undefined ? [] : [{ id, up: false, disk: recoverDisk(memory, role, log ?? []).disk, memory: initialState(role).memory }]
  })
  const [damaged] = logs.find(([, log]) => log === null) ?? []
  const uncertain = damaged === undefined ? null : `the data that ${damaged} stored in the earlier run cannot be read`
  return { world: worldOf(program, cluster, processes, () => []), uncertain }
}

export function recoverDisk(memory: RunMemory, role: Role, log: readonly Uint8Array[]): RecoveredDisk {
  let recovered = memory.disks.get(log)
  if (recovered === undefined) {
    const { durable } = initialState(role)
    const state = new DurableState(durable)
    state.recover(log)
    recovered = { disk: durable.disk, tip: state.tip }
    memory.disks.set(log, recovered)
  }
  // Copy the disk, because the protocol's function may change what it is given, for example by sorting it.
  return { ...recovered, disk: copyPlain(recovered.disk, 'disk') }
}
