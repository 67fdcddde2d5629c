/**
 * Takes a snapshot of a live run that really existed. This is the double collect of Afek et al., "Atomic Snapshots of Shared Memory": if no
 * process took a step between two rounds of queries, all sampled states held at the moment between the rounds. A process's events precede
 * its answers on the same channel, so the lab then has exactly the events up to that moment.
 */
import type { SkipReason } from '../../protocol/display-types.ts'
import type { ClusterInspector } from '../../protocol/mode.ts'
import type { EmittedEvent, Id, Role } from '../../protocol/public/types.ts'
import { parseData } from '../data-text.ts'
import { type Program, roleOf } from '../resolved-definition.ts'
import type { ObservedProcess } from '../rules-and-workload.ts'
import { initialState } from '../run-handler.ts'
import type { SampledState, StateReport } from './inspected-machine.ts'
import { memoryOf } from './run-memory.ts'
import { askState, processStateOf, recoverDisk, stateQuery } from './sampled-world.ts'
import { type Caveat, caveats, eventCaveatsOf, NEVER_QUIET, silent } from './snapshot-caveats.ts'

export interface SnapshotScope {
  readonly hasClients: boolean
  /** The limit on the size of each state, as JSON. */
  readonly maxChars: number
}

export interface Snapshot {
  readonly processes: readonly ObservedProcess[]
  events(type: string): readonly EmittedEvent[]
  caveatsOfState(id: Id): readonly Caveat[]
  caveatsOfEvents(type: string): readonly Caveat[]
}

/** What one round of queries learns about a process. */
type Sighting = { readonly id: Id } & (
  | { readonly kind: 'running' | 'ended'; readonly report: StateReport }
  | { readonly kind: 'dead' | 'asleep'; readonly log: readonly Uint8Array[] | null }
  | { readonly kind: 'silent' }
)

interface Sample {
  readonly process: ObservedProcess
  readonly caveat?: Caveat | undefined
  /** Only for a stopped process. See `DurableState.tip`. */
  readonly tip?: string
}

/** Returns the result of `use`, or why no snapshot could be taken. The snapshot is valid only during that call, since events keep arriving. */
export async function takeSnapshot<T>(
  program: Program,
  cluster: ClusterInspector,
  scope: SnapshotScope,
  use: (snapshot: Snapshot) => T,
): Promise<T | SkipReason> {
  const memory = memoryOf(cluster)
  const first = await sightAll(program, cluster, scope, 'state')
  const unanswered = first.find(({ kind }) => kind === 'silent')
  if (unanswered !== undefined) return silent(unanswered.id)
  const { revision } = memory.ruleEvents
  const second = await sightAll(program, cluster, scope, 'version')
  if (first.length !== second.length || first.some((sighting, at) => !isUnchanged(sighting, second[at]))) return NEVER_QUIET
  const samples = first.map((sighting) => toSample(program, cluster, scope, sighting))
  const tips = new Map(samples.flatMap(({ process, tip }) => (tip === undefined ? [] : [[process.id, tip] as const])))
  const ofStopped = samples.flatMap(({ tip, caveat }) => (tip === undefined ? [] : (caveat ?? [])))
  return use({
    processes: samples.map(({ process }) => process),
    events: (type) => memory.ruleEvents.of(type, tips),
    caveatsOfState: (id) => samples.flatMap(({ process, caveat }) => (process.id === id ? (caveat ?? []) : [])),
    caveatsOfEvents: (type) => [...eventCaveatsOf(memory, type, revision), ...ofStopped],
  })
}

async function sightAll(
  program: Program,
  cluster: ClusterInspector,
  scope: SnapshotScope,
  about: 'state' | 'version',
): Promise<Sighting[]> {
  const sightServer = async (id: Id): Promise<Sighting> => {
    const report = await askState(cluster, id, about, scope.maxChars)
    if (report !== null) return { id, kind: 'running', report }
    const kind = processStateOf(cluster, id)
    return kind === 'dead' || kind === 'asleep' ? { id, kind, log: (await cluster.stoppedLog?.(id)) ?? null } : { id, kind: 'silent' }
  }
  const sightClients = async (): Promise<Sighting[]> => {
    const answers = (await cluster.inspectClients?.(stateQuery(about, scope.maxChars))) ?? []
    return [
      ...answers.map(({ id, answer }): Sighting => ({ id, kind: 'running', report: answer as StateReport })),
      ...memoryOf(cluster).endedClients.map((client): Sighting => ({ ...client, kind: 'ended' })),
    ]
  }
  const servers = [...cluster.nodes().map(({ id }) => id), ...program.helpers]
  return (await Promise.all([...servers.map(sightServer), scope.hasClients ? sightClients() : []])).flat()
}

function isUnchanged(first: Sighting, second: Sighting | undefined): boolean {
  return first.id === second?.id && first.kind === second.kind && versionOf(first) === versionOf(second)
}

/** An unchanged log is the same array each time. */
function versionOf(sighting: Sighting): unknown {
  if ('report' in sighting) return sighting.report.version
  return 'log' in sighting ? sighting.log : null
}

/** A stopped process looks as a crashed one does in the simulator: it has the disk that it would recover, and its initial memory. */
function toSample(program: Program, cluster: ClusterInspector, { maxChars }: SnapshotScope, sighting: Sighting): Sample {
  const { id, kind } = sighting
  const role = roleOf(program, id) as Role
  if ('report' in sighting && typeof sighting.report.json === 'string') {
    const process = { id, up: true, ...parseData<SampledState>(sighting.report.json) }
    return { process, caveat: kind === 'ended' ? caveats.clientEnded(id) : undefined }
  }
  const log = 'log' in sighting ? sighting.log : null
  const { disk, tip } = recoverDisk(memoryOf(cluster), role, log ?? [])
  const process = { id, up: false, disk, memory: initialState(role).memory }
  if ('report' in sighting) return { process, caveat: caveats.tooLarge(id, maxChars) }
  if (log === null) return { process, tip, caveat: caveats.unreadableDisk(id) }
  if (kind === 'asleep') return { process, tip, caveat: caveats.asleep(id) }
  return { process, tip, caveat: program.definition.faults?.crash === false ? caveats.unpromisedCrash(id) : undefined }
}
