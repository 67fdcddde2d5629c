/** Derives what a cluster must serve after its faults, from what it served before. */
import { isFinalRead } from '../../../history/final-reads.ts'
import type { HistoryOperation } from '../../../history/operation-pairing.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { ReadResult } from '../../run/checking/final-read-rounds.ts'
import type { Run } from '../../run/run.ts'
import { dataOperations, hasFirstSettings, underPresentSettings, writersBeforeFaults } from './earlier-service.ts'
import { nodeProbesOf, type Probe } from './probes.ts'

/** Bounds the time that a pass takes. */
const MAX_KEYS = 256
/** A working store serves these whatever the key holds. A `cas`, or an operation of the protocol's own, may rightly fail for ever. */
const ALWAYS_SERVED: readonly string[] = ['get', 'put', 'del', 'append']
/** Real servers serve these too, or answer `held`. A user's protocol may let them wait. */
const SERVED_BY_SERVERS: readonly string[] = ['lock', 'push']

export interface Demand {
  readonly probe: Probe
  /** How many nodes must serve it. */
  readonly nodes: number
  /** `node` if the probe stands for all requests of its operation. */
  readonly about: 'node' | 'key'
  /** A node that served the probe before the faults. It may have lost a role to one other node, but not to several. */
  readonly formerServer?: EndpointId
}

export function nodeDemands(run: Run, kinds: readonly ('read' | 'write')[]): readonly Demand[] {
  const probes = nodeProbesOf(run.mode)
  return kinds.flatMap((kind) => {
    const probe = probes[kind]
    const nodes = run.record.recovery.baseline?.get(probe?.f ?? '') ?? 0
    return probe === undefined || nodes === 0 ? [] : [{ probe, nodes, about: 'node' }]
  })
}

/** Returns the demands that these final reads have left open. */
export function missedReadDemands(run: Run, { f, copies, unanswered }: ReadResult): readonly Demand[] {
  const nodes = nodesForEachKey(run, f)
  const failed = nodes > 1 ? copies.filter(({ failure }) => failure?.kind !== 'no-reader') : []
  const missed = new Set([...unanswered, ...failed.flatMap(({ pending }) => [...pending])])
  if (missed.size === 0 || run.mode.data?.mayWait?.includes(f)) return []
  const served = new Set(dataOperations(run).flatMap(({ outcome, key }) => (outcome === 'ok' ? [key] : [])))
  const keys = [...missed].filter((key) => served.has(key)).slice(0, MAX_KEYS)
  return keys.map((key) => ({ probe: probeOf(run, f, key, null), nodes, about: 'key' }))
}

/**
 * Returns a demand for each request that was the last of its operation and key and got no service, and then a write for each other key.
 * A `put` writes the value that the key has, so that a resumed run finds the data that the history shows.
 */
export function keyDemands(run: Run, isChaos: boolean): readonly Demand[] {
  const all = dataOperations(run)
  const operations = underPresentSettings(run, all)
  const required = requiredOperations(run, operations)
  const latest = new Map(operations.filter(({ f }) => required.includes(f)).map((one) => [`${one.f} ${one.key}`, one]))
  const values = currentValues(all)
  const served = new Set(operations.flatMap(({ outcome, key }) => (outcome === 'ok' ? [key] : [])))
  const promised = mustAnswerOf(run)
  const mayChangeData = isChaos || (run.mode.driver !== undefined && run.settings['keep-data'] !== 'on')
  const writers = writersBeforeFaults(run)
  const putNodes = nodesForEachPut(run, writers)
  const failedFirst = [...latest.values()].sort((a, b) => Number(a.outcome === 'ok') - Number(b.outcome === 'ok'))
  const demands = failedFirst.flatMap(({ f, key, outcome, invoke }): Demand[] => {
    if (key === null || !(served.has(key) || promised.includes(f))) return []
    const nodes = f === 'put' ? putNodes : hasFirstSettings(run) ? nodesForEachKey(run, f) : 1
    const current = f === 'put' ? values.get(key) : undefined
    if (current !== undefined) return [{ probe: probeOf(run, f, key, current), nodes, about: 'key' }]
    const isRepeated = f === 'get' ? outcome !== 'ok' : mayChangeData && (outcome !== 'ok' || f !== 'del')
    return isRepeated ? [{ probe: probeOf(run, f, key, typeof invoke.value === 'string' ? invoke.value : null), nodes, about: 'key' }] : []
  })
  return [...demands.slice(0, MAX_KEYS), ...formerWriterDemands(demands, writers)]
}

/** Returns one demand for each node, since a follower that ignores writes costs a timeout for each. */
function formerWriterDemands(demands: readonly Demand[], writers: ReadonlyMap<unknown, ReadonlySet<EndpointId>>): readonly Demand[] {
  const ofNodes = new Map<EndpointId, Demand>()
  for (const demand of demands.filter(({ probe }) => probe.f === 'put'))
    for (const node of writers.get(demand.probe.key) ?? []) ofNodes.set(node, { ...demand, nodes: 1, formerServer: node })
  return [...ofNodes.values()]
}

function probeOf({ mode }: Run, f: string, key: string, value: string | null): Probe {
  const options = f === 'get' ? mode.data?.finalReads?.options : undefined
  return { f, key, value, ...(options !== undefined && { options }) }
}

function mustAnswerOf({ mode, settings, cluster }: Run): readonly string[] {
  return mode.chaos?.(settings, cluster.ids.length).mustAnswer?.operations ?? []
}

/** A user's store may accept only the first write of a key. So it must have promised an answer, or have served the operation twice. */
function requiredOperations(run: Run, operations: readonly HistoryOperation[]): readonly string[] {
  const isRepeatable = (f: string): boolean => {
    const keys = operations.filter((one) => one.f === f && one.outcome === 'ok').map(({ key }) => key)
    return run.mode.source === undefined || new Set(keys).size < keys.length || (run.record.recovery.baseline?.get(f) ?? 0) > 0
  }
  const promised = mustAnswerOf(run)
  const ofKeys = ALWAYS_SERVED.filter((f) => run.mode.data?.mayWait?.includes(f) !== true && (promised.includes(f) || isRepeatable(f)))
  const hasServed = (f: string): boolean => operations.some((one) => one.f === f && one.outcome === 'ok')
  return run.mode.driver === undefined ? ofKeys : [...ofKeys, ...SERVED_BY_SERVERS.filter(hasServed)]
}

/** Returns the value of each key whose last served operation is a final read. */
function currentValues(operations: readonly HistoryOperation[]): ReadonlyMap<string | null, string> {
  const values = new Map<string | null, string>()
  for (const { f, key, outcome, invoke, completion } of operations) {
    if (outcome !== 'ok') continue
    if (f === 'get' && isFinalRead(invoke) && typeof completion?.value === 'string') values.set(key, completion.value)
    else values.delete(key)
  }
  return values
}

/** If only some nodes served the lab's own key, the others may hold other keys, so one node is enough. */
function nodesForEachKey({ record, options }: Run, f: string): number {
  return record.recovery.baseline?.get(f) === options.nodes ? options.nodes : 1
}

/** A server of a built-in mode that answers reads for the whole cluster also passes each write on to the leader. */
function nodesForEachPut(run: Run, writers: ReadonlyMap<unknown, ReadonlySet<EndpointId>>): number {
  const { source, driver, data } = run.mode
  if (source === undefined && driver !== undefined && data?.finalReads?.nodes === 'all') return run.options.nodes
  // Different keys may have different owners, so only the writers of one key are counted together.
  const ofBaseline = hasFirstSettings(run) ? nodesForEachKey(run, 'put') : 1
  return [...writers.values()].reduce((most, { size }) => Math.max(most, size), ofBaseline)
}
