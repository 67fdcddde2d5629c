/** Finds faults of a transactional node that Maelstrom lets pass. */
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { canonicalKey, isList, type Json } from '../../util/exact-json.ts'
import { clientNameOf } from '../explain/value-format.ts'
import { witnessOf } from '../operation-helpers.ts'
import type { TransactionKind } from '../transactions/types.ts'
import type { Gap, WorkloadCheckOptions } from './types.ts'
import { finding, nodeOf, recordedNodeOf, showJson } from './workload-operations.ts'

/** A node is said not to replicate only after this many reads missed a write that another node had acknowledged this long before. */
const MIN_MISSED_READS = 5
const MIN_REPLICATION_DELAY_NS = 1e9
/** That delay grows by this many times the network's mean latency, for several hops and the tail of its distribution. */
const LATENCIES_TO_REPLICATE = 10

type Step = readonly Json[]

/** A read of an acknowledged transaction that had not yet written the key. */
interface ExternalRead {
  readonly reader: HistoryOperation
  readonly key: Json
  readonly value: Json
  /** The transaction that wrote the value, or the list's last element. Undefined for an empty key and for a value that nobody wrote. */
  readonly writer: HistoryOperation | undefined
}

/** A read that did not return `write`, which another node had acknowledged before. */
interface MissedWrite extends Omit<ExternalRead, 'writer'> {
  readonly write: HistoryOperation
}

export function findTransactionGaps(
  operations: readonly HistoryOperation[],
  kind: TransactionKind,
  options: WorkloadCheckOptions,
): { gaps: Gap[]; leftOut: string[] } {
  const writers = new Map<string, HistoryOperation>()
  for (const operation of operations) {
    for (const [f, key = null, value = null] of stepsOf(operation.invoke.value)) if (f !== 'r') writers.set(writeId(key, value), operation)
  }
  const acknowledged = operations.filter(({ outcome }) => outcome === 'ok')
  const reads = acknowledged.flatMap((reader) => externalReads(reader, kind, writers))
  const registerGaps = kind === 'rw-register' ? [findUnwrittenValue(acknowledged, writers), findDirtyWrite(reads)] : []
  const hasOneNode = options.nodes?.length === 1 && new Set(acknowledged.map(recordedNodeOf)).size === 1
  const staleRead = hasOneNode ? findStaleRead(acknowledged, kind, writers) : null
  const { gap: isolatedNode, leftOut } = checkReplication(acknowledged, reads, options)
  return { gaps: [findChangedReply(acknowledged), ...registerGaps, staleRead, isolatedNode].filter((gap) => gap !== null), leftOut }
}

function stepsOf(value: unknown): Step[] {
  return Array.isArray(value) ? value.filter(isList) : []
}

function writeId(key: Json, value: Json): string {
  return `${canonicalKey(key)} ${canonicalKey(value)}`
}

/** Returns the value of a register, or the last element of a list. */
function newestValue(read: Json, kind: TransactionKind): Json {
  return kind === 'list-append' && isList(read) ? (read.at(-1) ?? null) : read
}

function externalReads(reader: HistoryOperation, kind: TransactionKind, writers: ReadonlyMap<string, HistoryOperation>): ExternalRead[] {
  const written = new Set<string>()
  const reads: ExternalRead[] = []
  for (const [f, key = null, read = null] of stepsOf(reader.completion?.value)) {
    if (f !== 'r') written.add(canonicalKey(key))
    else if (!written.has(canonicalKey(key))) {
      const value = newestValue(read, kind)
      reads.push({ reader, key, value, writer: writers.get(writeId(key, value)) })
    }
  }
  return reads
}

function findChangedReply(acknowledged: readonly HistoryOperation[]): Gap | null {
  const withoutReadValues = (value: unknown): string =>
    canonicalKey(stepsOf(value).map((step) => (step[0] === 'r' ? step.slice(0, 2) : step)))
  const changed = acknowledged.find(({ invoke, completion }) => withoutReadValues(invoke.value) !== withoutReadValues(completion?.value))
  if (changed === undefined) return null
  const { invoke, completion } = changed
  return {
    why: `${clientNameOf(invoke)} sent ${showJson(stepsOf(invoke.value))} and got back ${showJson(stepsOf(completion?.value))}, but a reply must repeat every step and only fill in the reads`,
    witness: witnessOf([changed]),
  }
}

function findUnwrittenValue(acknowledged: readonly HistoryOperation[], writers: ReadonlyMap<string, HistoryOperation>): Gap | null {
  for (const reader of acknowledged) {
    for (const [f, key = null, value = null] of stepsOf(reader.completion?.value)) {
      if (f !== 'r' || value === null || writers.has(writeId(key, value))) continue
      return {
        why: `${clientNameOf(reader.invoke)} read ${showJson(value)} from key ${showJson(key)}, which nobody wrote`,
        witness: witnessOf([reader]),
      }
    }
  }
  return null
}

/**
 * Finds a read that returned nothing, or a value that had been replaced, after a write of its own
 * transaction or an acknowledged one. Weak models allow this for replicas, but a single node has none.
 */
function findStaleRead(
  acknowledged: readonly HistoryOperation[],
  kind: TransactionKind,
  writers: ReadonlyMap<string, HistoryOperation>,
): Gap | null {
  const byEnd = acknowledged.toSorted((a, b) => a.end - b.end)
  /** For each key: of the writers that have ended, the one that began last. */
  const newest = new Map<string, HistoryOperation>()
  let ended = 0
  for (const reader of acknowledged) {
    for (let writer = byEnd[ended]; writer !== undefined && writer.end < reader.begin; writer = byEnd[++ended]) {
      for (const [f, key = null] of stepsOf(writer.invoke.value)) {
        const name = canonicalKey(key)
        if (f !== 'r' && writer.begin > (newest.get(name)?.begin ?? -1)) newest.set(name, writer)
      }
    }
    const written = new Set<string>()
    for (const [f, key = null, returned = null] of stepsOf(reader.completion?.value)) {
      const name = canonicalKey(key)
      if (f !== 'r') written.add(name)
      const latest = written.has(name) ? reader : newest.get(name)
      if (f !== 'r' || latest === undefined) continue
      const value = newestValue(returned, kind)
      const source = writers.get(writeId(key, value))
      const isReplaced = source?.outcome === 'ok' && source.end < latest.begin
      if (value !== null && !isReplaced) continue
      const read = `${clientNameOf(reader.invoke)} read ${showJson(returned)} from key ${showJson(key)}`
      if (latest === reader) return finding(`${read}, although the same transaction had written a newer value`, source, reader)
      return finding(
        `${read}, although the cluster has only one node, which had already acknowledged a newer value`,
        source,
        latest,
        reader,
      )
    }
  }
  return null
}

/**
 * Finds G0 in registers: two transactions wrote the same two keys, and each won one of them. A reader that began after both had ended
 * shows this. All three must have used one node, because elsewhere a write may simply not have arrived yet.
 */
function findDirtyWrite(reads: readonly ExternalRead[]): Gap | null {
  const settled = reads.flatMap(({ reader, key, writer }) =>
    writer !== undefined && writer.end < reader.begin && nodeOf(writer) === nodeOf(reader) ? [{ reader, key, writer }] : [],
  )
  for (const [reader, own] of Map.groupBy(settled, (read) => read.reader)) {
    if (own.length < 2) continue
    const winners = new Map(own.map((read) => [canonicalKey(read.key), read]))
    /** For each writer: the other writers that overwrote it, each with a key where it did. */
    const overwrittenBy = new Map<HistoryOperation, Map<HistoryOperation, Json>>()
    for (const writer of new Set(own.map((read) => read.writer))) {
      const others = new Map<HistoryOperation, Json>()
      overwrittenBy.set(writer, others)
      for (const [f, key = null] of stepsOf(writer.invoke.value)) {
        const winner = f === 'r' ? undefined : winners.get(canonicalKey(key))?.writer
        if (winner === undefined || winner === writer) continue
        others.set(winner, key)
        const wonKey = overwrittenBy.get(winner)?.get(writer)
        // Writers that did not overlap cannot have mixed their writes. The read is then stale, which weak models allow.
        if (wonKey === undefined || writer.end < winner.begin || winner.end < writer.begin) continue
        const [a, b, c] = [writer, winner, reader].map(({ invoke }) => clientNameOf(invoke))
        return {
          why: `G0 (dirty write): ${a} and ${b} both wrote the keys ${showJson(wonKey)} and ${showJson(key)}, and after both had ended ${c} read ${a}'s value of the first and ${b}'s of the second`,
          witness: witnessOf([writer, winner, reader]),
        }
      }
    }
  }
  return null
}

/**
 * Finds a node that never returned another node's write, although it was often asked for keys that others had written long before. Such a
 * read counts only if no fault was in force from the write to the read.
 */
function checkReplication(
  acknowledged: readonly HistoryOperation[],
  reads: readonly ExternalRead[],
  { faultPeriods = [], latencyMs = 0 }: WorkloadCheckOptions,
): { gap: Gap | null; leftOut: string[] } {
  const delayNs = MIN_REPLICATION_DELAY_NS + LATENCIES_TO_REPLICATE * latencyMs * 1e6
  const faultFreePeriod = numberFaultFreePeriods(acknowledged, faultPeriods)
  /** The first write through each node, by fault-free period and key. */
  const firstWrites = new Map<string, Map<string | undefined, HistoryOperation>>()
  const writingNodes = new Set<string | undefined>()
  for (const operation of acknowledged) {
    for (const [f, key = null] of stepsOf(operation.invoke.value)) {
      if (f === 'r') continue
      const [period, node] = [faultFreePeriod.get(operation), recordedNodeOf(operation)]
      writingNodes.add(node)
      if (period === undefined) continue
      const byNode = firstWrites.get(writeId(key, period)) ?? new Map<string | undefined, HistoryOperation>()
      if (!byNode.has(node)) firstWrites.set(writeId(key, period), byNode.set(node, operation))
    }
  }
  const unjudged: string[] = []
  for (const [node, own] of Map.groupBy(reads, ({ reader }) => recordedNodeOf(reader))) {
    if (node === undefined || [...writingNodes].every((other) => other === node)) continue
    if (own.some(({ writer }) => writer !== undefined && recordedNodeOf(writer) !== node)) continue
    const missesAfter = (ageNs: number): MissedWrite[] =>
      own.flatMap(({ reader, key, value }) => {
        const writes = firstWrites.get(writeId(key, faultFreePeriod.get(reader) ?? null)) ?? []
        const isOld = ({ completion }: HistoryOperation): boolean => completion !== null && reader.invoke.time - completion.time >= ageNs
        const [, write] = [...writes].find(([other, operation]) => other !== node && isOld(operation)) ?? []
        return write === undefined ? [] : [{ reader, key, value, write }]
      })
    // A node that has missed only recent writes gives no reason for doubt.
    if (missesAfter(MIN_REPLICATION_DELAY_NS).length === 0) continue
    const missed = missesAfter(delayNs)
    const example = missed.findLast(({ value }) => value === null) ?? missed.at(-1)
    if (example === undefined || missed.length < MIN_MISSED_READS) {
      unjudged.push(node)
      continue
    }
    const why = `${node} never returned a value that was written through another node, although ${missed.length} of its reads came at least one second after such a write, for example for key ${showJson(example.key)}: the nodes do not seem to replicate`
    return { gap: { why, witness: witnessOf([example.write, example.reader]), missed: true }, leftOut: [] }
  }
  const clause = `${unjudged.join(' ')} never returned another node's write, but there were too few fault-free reads to judge replication`
  return { gap: null, leftOut: unjudged.length === 0 ? [] : [clause] }
}

/** Gives each operation that began while no fault was in force the number of faults before it. `operations` are in the order of their starts. */
function numberFaultFreePeriods(
  operations: readonly HistoryOperation[],
  faults: NonNullable<WorkloadCheckOptions['faultPeriods']>,
): Map<HistoryOperation, number> {
  const periods = new Map<HistoryOperation, number>()
  let [begun, faultyUntilNs] = [0, 0]
  for (const operation of operations) {
    const { time } = operation.invoke
    for (let fault = faults[begun]; fault !== undefined && fault.fromNs <= time; fault = faults[++begun])
      faultyUntilNs = Math.max(faultyUntilNs, fault.toNs)
    if (time >= faultyUntilNs) periods.set(operation, begun)
  }
  return periods
}
