/** Finds the versions and values in reads that no write produced. Every check of recorded versions forbids them. */
import { isEarlierWrite } from '../../history/earlier-run-writes.ts'
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { describeOperation, describeRead, timeOf, titledViolation } from '../explain/violation-phrases.ts'
import { EXPLAINED, invalid, type Judgement, judgeEach } from '../judgement.ts'
import { clientOfVersion, possibleMakersOf, type VersionGraph, type VersionRead, valueOfVersion } from './version-graph.ts'

export interface PhantomVersion {
  readonly read: VersionRead
  readonly why: 'nobody' | 'refused' | 'later' | 'other-value'
  readonly name: string
}

/** The refused writes, by the names of their versions. */
export type FailedWrites = ReadonlyMap<string, HistoryOperation>

export function failedWritesOf(operations: readonly HistoryOperation[]): FailedWrites {
  const failed = new Map<string, HistoryOperation>()
  for (const operation of operations) {
    const made = operation.completion?.lineage?.made
    if (operation.outcome === 'fail' && made !== undefined) failed.set(made, operation)
  }
  return failed
}

export function phantomsOf(graph: VersionGraph, failedWrites: FailedWrites): PhantomVersion[] {
  // A lagging replica may return versions of an earlier run, which predate the history.
  const writes = [...[...graph.versions.values()].map(({ write }) => write), ...graph.nameless]
  const hadEarlierRun = writes.some(({ invoke }) => isEarlierWrite(invoke))
  /** By client: the versions that are ascribed to its writes without a record. */
  const unrecorded = new Map<string, Set<string>>()
  const doubtOf = (name: string, { end }: HistoryOperation): PhantomVersion['why'] | null => {
    const version = graph.versions.get(name)
    if (version !== undefined) return version.write.begin > end ? 'later' : null
    if (failedWrites.has(name)) return 'refused'
    if (hadEarlierRun) return null
    const makers = possibleMakersOf(graph, name).filter(({ begin }) => begin < end)
    const names = unrecorded.get(clientOfVersion(name)) ?? new Set()
    // Each write makes one version.
    if (!names.has(name) && names.size >= makers.length) return 'nobody'
    unrecorded.set(clientOfVersion(name), names.add(name))
    return null
  }
  const findIn = (read: VersionRead, names: readonly string[]): PhantomVersion[] =>
    names.flatMap((name) => {
      const why = doubtOf(name, read.operation)
      return why === null ? [] : [{ read, why, name }]
    })
  const reads = [...graph.reads, ...graph.readToWrite].sort((a, b) => a.operation.end - b.operation.end)
  return reads.flatMap((read) => {
    const { made, seen = [] } = read.operation.completion?.lineage ?? {}
    const found = findIn(read, [...new Set(seen)])
    // A write answers its own value, and not those that it read.
    return found.length > 0 || made !== undefined ? found : findWrongValue(graph, read)
  })
}

/** A read must show the value of each version that it names, and no other. */
function findWrongValue(graph: VersionGraph, read: VersionRead): PhantomVersion[] {
  const { operation, seen } = read
  const shown = new Set<unknown>([operation.completion?.value ?? []].flat())
  const unexplained = new Set(shown)
  let unknownValues = 0
  for (const name of seen) {
    const values = possibleValuesOf(graph, name, operation)
    if (values.includes(undefined)) unknownValues++
    else if (!values.some((value) => value === null || shown.has(value))) return [{ read, why: 'other-value', name }]
    for (const value of values) unexplained.delete(value)
  }
  return unexplained.size > unknownValues ? [{ read, why: seen.length > 0 ? 'other-value' : 'nobody', name: seen[0] ?? 'none' }] : []
}

/** Null stands for a tombstone, and undefined for a value that the history does not tell. */
function possibleValuesOf(graph: VersionGraph, name: string, read: HistoryOperation): unknown[] {
  const version = graph.versions.get(name)
  if (version !== undefined) return [valueOfVersion(version)]
  const makers = possibleMakersOf(graph, name).filter(({ begin }) => begin < read.end)
  if (makers.length === 0) return [undefined]
  return makers.map(({ f, invoke }) => (f === 'del' ? null : f === 'append' ? undefined : (invoke.value ?? undefined)))
}

export function judgePhantoms(graphs: Iterable<VersionGraph>, failedWrites: FailedWrites): Judgement {
  return judgeEach(graphs, (graph) => judgePhantom(graph, phantomsOf(graph, failedWrites)[0], failedWrites))
}

export function judgePhantom(graph: VersionGraph, phantom: PhantomVersion | undefined, failedWrites: FailedWrites): Judgement {
  if (phantom === undefined) return EXPLAINED
  const { read, name } = phantom
  const write = graph.versions.get(name)?.write ?? failedWrites.get(name)
  const sentence = `${describeRead(read.operation)} at ${timeOf(read.operation)}, but ${describePhantom(phantom, write)}`
  const { kind, why } = titledViolation('nobody', graph.key, sentence)
  return { ...invalid(why, write === undefined ? [read.operation] : [write, read.operation]), kind, key: graph.key }
}

function describePhantom({ why, name }: PhantomVersion, write: HistoryOperation | undefined): string {
  const writer = write === undefined ? name : describeOperation(write)
  switch (why) {
    case 'nobody':
      return `this value has the version ${name}, which no client wrote`
    case 'refused':
      return `${writer} had been refused`
    case 'later':
      return `${writer} had not begun yet`
    case 'other-value':
      return `the version of this value belongs to ${writer}, which wrote a different value`
  }
}
