/** Finds the versions and values in reads that no write produced. Every check of recorded versions forbids them. */
import { isEarlierWrite } from '../../history/earlier-run-writes.ts'
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { describeOperation, describeRead, timeOf, titledViolation } from '../explain/violation-phrases.ts'
import { EXPLAINED, invalid, type Judgement, judgeEach, undecided } from '../judgement.ts'
import { type CausalRead, causalReadsOf, readsIn } from './causal-reads.ts'
import { possibleMakersOf, type VersionGraph, type VersionRead, valueOfVersion } from './version-graph.ts'

/** The most assignments of a key's unrecorded versions to its unanswered writes that the search keeps. */
const MAX_ASCRIPTIONS = 256

type Reason = 'nobody' | 'refused' | 'later' | 'circular' | 'other-value'

interface Phantom {
  readonly why: Reason
  readonly name: string
}

/** Says which write made each version that no write recorded. Each write makes one version. */
type Ascription = ReadonlyMap<string, HistoryOperation>

/** The refused writes, by the names of their versions. */
export type FailedWrites = ReadonlyMap<string, HistoryOperation>

export interface Phantoms {
  readonly count: number
  /** Explains the first one. */
  readonly judgement: Judgement
}

export function failedWritesOf(operations: readonly HistoryOperation[]): FailedWrites {
  const failed = new Map<string, HistoryOperation>()
  for (const operation of operations) {
    const made = operation.completion?.lineage?.made
    if (operation.outcome === 'fail' && made !== undefined) failed.set(made, operation)
  }
  return failed
}

export function judgePhantoms(graphs: Iterable<VersionGraph>, failedWrites: FailedWrites): Judgement {
  return judgeEach(graphs, (graph) => phantomsOf(graph, failedWrites).judgement)
}

export function phantomsOf(graph: VersionGraph, failedWrites: FailedWrites): Phantoms {
  const ascriptions = new Ascriptions(graph)
  let [count, judgement] = [0, EXPLAINED]
  for (const causal of causalReadsOf(graph)) {
    const recorded = findRecordedPhantoms(graph, failedWrites, causal)
    const phantoms = recorded.length > 0 ? recorded : ascriptions.narrow(causal)
    const [phantom] = phantoms
    if (phantom === undefined) continue
    if (recorded.length === 0 && !ascriptions.isExhaustive) {
      if (count === 0) judgement = undecided(`${graph.key}: too many unanswered writes may have made the version ${phantom.name}`)
      continue
    }
    if (count === 0) judgement = explain(graph, failedWrites, causal, phantom)
    count += phantoms.length
  }
  return { count, judgement }
}

function findRecordedPhantoms({ versions }: VersionGraph, failedWrites: FailedWrites, { read, deadline, circular }: CausalRead): Phantom[] {
  return read.seen.flatMap((name): Phantom[] => {
    const version = versions.get(name)
    if (version === undefined) return failedWrites.has(name) ? [{ why: 'refused', name }] : []
    if (version.write.begin > deadline) return [{ why: 'later', name }]
    return name === circular ? [{ why: 'circular', name }] : []
  })
}

/** The ascriptions that explain all reads so far. */
class Ascriptions {
  isExhaustive = true
  readonly #graph: VersionGraph
  /** A lagging replica may return versions of an earlier run, which predate the history. */
  readonly #hadEarlierRun: boolean
  #possible: readonly Ascription[] = [new Map()]

  constructor(graph: VersionGraph) {
    const writes = [...[...graph.versions.values()].map(({ write }) => write), ...graph.nameless]
    this.#graph = graph
    this.#hadEarlierRun = writes.some(({ invoke }) => isEarlierWrite(invoke))
  }

  /** Keeps those that explain this read too. If none does, it keeps all, and returns what is wrong. */
  narrow({ read, deadline }: CausalRead): Phantom[] {
    let possible = this.#possible
    const unrecorded = this.#hadEarlierRun ? [] : read.seen.filter((name) => !this.#graph.versions.has(name))
    for (const name of unrecorded) {
      const makers = possibleMakersOf(this.#graph, name).filter(({ begin }) => begin < deadline)
      const extended = possible.flatMap((ascription) => withMakerOf(name, makers, ascription))
      if (extended.length === 0) return [{ why: 'nobody', name }]
      const fitting = extended.filter((ascription) => showsValueOf(read, this.#valueOf(name, ascription)))
      if (fitting.length === 0) return [{ why: 'other-value', name }]
      this.isExhaustive &&= fitting.length <= MAX_ASCRIPTIONS
      possible = fitting.slice(0, MAX_ASCRIPTIONS)
    }
    const phantoms = possible.map((ascription) => findWrongValue(read, (name) => this.#valueOf(name, ascription)))
    if (phantoms.every(({ length }) => length > 0)) return phantoms[0] ?? []
    this.#possible = possible.filter((_, at) => phantoms[at]?.length === 0)
    return []
  }

  /** Null stands for a tombstone, and undefined for a value that the history does not tell. */
  #valueOf(name: string, ascription: Ascription): unknown {
    const version = this.#graph.versions.get(name)
    if (version !== undefined) return valueOfVersion(version)
    const maker = ascription.get(name)
    if (maker === undefined || maker.f === 'append') return undefined
    return maker.f === 'del' ? null : (maker.invoke.value ?? undefined)
  }
}

function withMakerOf(name: string, makers: readonly HistoryOperation[], ascription: Ascription): Ascription[] {
  if (ascription.has(name)) return [ascription]
  const taken = new Set(ascription.values())
  return makers.filter((maker) => !taken.has(maker)).map((maker) => new Map(ascription).set(name, maker))
}

/** Null if the operation is a write, which answers its own value, and not those that it read. */
function valuesShownBy({ operation: { completion } }: VersionRead): unknown[] | null {
  return completion?.lineage?.made === undefined ? [completion?.value ?? []].flat() : null
}

function showsValueOf(read: VersionRead, value: unknown): boolean {
  return value == null || (valuesShownBy(read)?.includes(value) ?? true)
}

/** A read must show the value of each version that it names, and no other. */
function findWrongValue(read: VersionRead, valueAt: (name: string) => unknown): Phantom[] {
  const shown = valuesShownBy(read)
  if (shown === null) return []
  const [all, unexplained] = [new Set(shown), new Set(shown)]
  let unknownValues = 0
  for (const name of read.seen) {
    const value = valueAt(name)
    if (value === undefined) unknownValues++
    else if (value !== null && !all.has(value)) return [{ why: 'other-value', name }]
    unexplained.delete(value)
  }
  if (unexplained.size <= unknownValues) return []
  return [{ why: read.seen.length > 0 ? 'other-value' : 'nobody', name: read.seen[0] ?? 'none' }]
}

function explain(graph: VersionGraph, failedWrites: FailedWrites, causal: CausalRead, { why: reason, name }: Phantom): Judgement {
  const write = graph.versions.get(name)?.write ?? failedWrites.get(name)
  const dependsOnOrder = reason === 'later' || reason === 'circular'
  const reads = (dependsOnOrder ? readsIn(causal) : [causal.read]).map(({ operation }) => operation)
  const first = reads.at(-1) as HistoryOperation
  const writer = write === undefined ? name : describeOperation(write)
  const builtOn = reads.length > 1 ? `, which builds on the version ${name}` : ''
  const sentence = `${describeRead(first)} at ${timeOf(first)}${builtOn}, but ${describePhantom(reason, name, writer)}`
  const { kind, why } = titledViolation('nobody', graph.key, sentence)
  return { ...invalid(why, write === undefined ? reads : [write, ...reads]), kind, key: graph.key }
}

function describePhantom(reason: Reason, name: string, writer: string): string {
  switch (reason) {
    case 'nobody':
      return `this value has the version ${name}, which no client wrote`
    case 'refused':
      return `${writer} had been refused`
    case 'later':
      return `${writer} had not begun yet`
    case 'circular':
      return `${writer} builds on its own result`
    case 'other-value':
      return `the version of this value belongs to ${writer}, which wrote a different value`
  }
}
