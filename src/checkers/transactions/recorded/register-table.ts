/** Builds the table of the transactions on ordinary keys, in which each version has a number, and orders each key's versions. */
import { formatHistoryValue } from '../../explain/value-format.ts'
import { NONE } from '../../int-column.ts'
import type { VersionOrder } from '../graph/dependencies.ts'
import { Digraph, WW } from '../graph/digraph.ts'
import { FINAL_WRITE, READ, type TransactionTable } from '../transaction-table.ts'
import { valueText } from '../transaction-text.ts'
import type { KeyAccess } from './key-accesses.ts'
import { type KeyVersion, type KeyVersions, mayBeEqual } from './key-versions.ts'
import { type PredicateRead, predicateEdges } from './predicate-edges.ts'
import { buildTable, type RecordedTable, type TableRow, type TableStep } from './recorded-table.ts'
import type { RecordedTransaction } from './recorded-transactions.ts'

interface ResolvedStep {
  readonly isWrite: boolean
  readonly version: KeyVersion
  /** Set for a predicate read. */
  readonly wouldMatch?: KeyAccess['wouldMatch']
}

export interface RegisterSource {
  readonly transactions: readonly RecordedTransaction[]
  /** Which accesses to include. */
  isJudged(access: KeyAccess): boolean
  versionsOf(key: string): KeyVersions
}

/** By unidentified version: the write that it is assumed to be. */
export type VersionChoices = ReadonlyMap<KeyVersion, KeyVersion>

/** A read inside a committed transaction that several writes fit. */
export interface AmbiguousRead {
  readonly transaction: RecordedTransaction
  readonly read: KeyAccess
  readonly version: KeyVersion
}

export interface RegisterTable extends RecordedTable {
  readonly ambiguousReads: readonly AmbiguousRead[]
}

/** Why one version precedes another. An edge's label in the graph of versions is one of these. */
const [BY_REAL_TIME, BY_TIMESTAMP, BY_READ] = [0, 1, 2]

export function registerTable(source: RegisterSource, choices: VersionChoices): RegisterTable {
  const { transactions } = source
  const ambiguousReads: AmbiguousRead[] = []
  const stepsOf = new Map<RecordedTransaction, readonly ResolvedStep[]>()
  /** By version: the earliest position by which a committed transaction had read it. */
  const seenAt = new Map<KeyVersion, number>()
  // A transaction without an answer has committed if a committed one read its write. The loop visits those too, as they are added.
  const committed = new Set(transactions.filter(({ outcome }) => outcome === 'ok'))
  for (const transaction of committed) {
    const steps = resolveSteps(transaction, source, choices, (version, read) => {
      const position = read.operation.end
      // A plain read is on no cycle that the order of versions does not give already, so it is enough that some write fits it.
      if (version.candidates !== undefined && transaction.kind !== 'plain') ambiguousReads.push({ transaction, read, version })
      seenAt.set(version, Math.min(seenAt.get(version) ?? position, position))
      if (version.writer?.outcome === 'info') committed.add(version.writer)
    })
    stepsOf.set(transaction, steps)
  }
  for (const { writer } of seenAt.keys())
    if (writer?.outcome === 'fail' && !stepsOf.has(writer))
      stepsOf.set(
        writer,
        resolveSteps(writer, source, choices, () => {}),
      )

  const numbered: KeyVersion[] = []
  const numbers = new Map<KeyVersion, number>()
  const toStep = ({ isWrite, version }: ResolvedStep): TableStep => {
    if (version.kind !== 'initial' && !numbers.has(version)) numbers.set(version, numbered.push(version) - 1)
    return [isWrite ? 'w' : 'r', version.key, numbers.get(version) ?? null]
  }
  const rows: TableRow[] = []
  const passedOver: { readonly row: number; readonly step: TableStep; readonly wouldMatch: NonNullable<KeyAccess['wouldMatch']> }[] = []
  for (const transaction of transactions) {
    const steps = stepsOf.get(transaction) ?? []
    const isCommitted = committed.has(transaction)
    for (const step of isCommitted ? steps : [])
      if (step.wouldMatch !== undefined) passedOver.push({ row: rows.length, step: toStep(step), wouldMatch: step.wouldMatch })
    const items = steps.filter(({ wouldMatch }) => wouldMatch === undefined)
    if (steps.length > 0) rows.push({ transaction, outcome: isCommitted ? 'ok' : 'fail', steps: items.map(toStep) })
  }
  for (const version of numbered.filter(({ kind }) => kind === 'unidentified'))
    rows.push({ transaction: null, outcome: 'info', steps: [toStep({ isWrite: true, version })] })
  const table = buildTable('rw-register', rows, {
    key: formatHistoryValue,
    value: (number) => describeVersion(typeof number === 'number' ? numbered[number] : undefined),
  })
  const { versions } = table
  const predicateReads = passedOver.map(({ row, step: [, key, number], wouldMatch }): PredicateRead => {
    const keyId = versions.internKey(key)
    return {
      transaction: row,
      version: number === null ? versions.initialVersion.get(keyId) : versions.internVersion(keyId, number),
      matches(id) {
        const version = versions.isInitial(id) ? undefined : numbered[Number(versions.values[id])]
        return wouldMatch(version?.value, version?.writer?.writes)
      },
    }
  })
  const installed = (id: number): Installation | null => {
    if (table.versions.isInitial(id)) return { id, begin: -1, end: -1, isWrite: true, timestamp: undefined }
    const version = numbered[Number(table.versions.values[id])]
    const isWrite = version?.kind === 'final' && version.writer?.outcome !== 'fail'
    if (version === undefined || !(isWrite || version.kind === 'unidentified')) return null
    const end = Math.max(version.begin, Math.min(version.end, seenAt.get(version) ?? version.end))
    return { id, begin: version.begin, end, isWrite, timestamp: version.writer?.timestamp }
  }
  const order = orderVersions(table, installed)
  return { table, rows, order: { ...order, predicateEdges: predicateEdges(table, order, predicateReads) }, ambiguousReads }
}

function describeVersion(version: KeyVersion | undefined): string {
  if (version === undefined) return 'none'
  if (version.value === undefined) return 'a value'
  return `${formatHistoryValue(version.value)}${version.claimedVersion === undefined ? '' : ` in version ${version.claimedVersion}`}`
}

/** Finds the version of each access. `onRead` is called for each read of another transaction's write. */
function resolveSteps(
  transaction: RecordedTransaction,
  { versionsOf, isJudged }: RegisterSource,
  choices: VersionChoices,
  onRead: (version: KeyVersion, read: KeyAccess) => void,
): ResolvedStep[] {
  const steps: ResolvedStep[] = []
  const latest = new Map<string, KeyVersion>()
  for (const access of transaction.accesses) {
    const { isWrite, key, value, wouldMatch } = access
    if (!isJudged(access)) continue
    const before = latest.get(key)
    const fitsBefore = before !== undefined && mayBeEqual(before.value, value)
    if (!isWrite && (fitsBefore || wouldMatch !== undefined) && before?.writer === transaction) continue
    const version = isWrite ? versionsOf(key).writtenBy(access) : versionsOf(key).readBy(access)
    // A repeated read that may have seen the same version as the first one must not look like a contradiction.
    if (!isWrite && fitsBefore && (before.kind === 'unidentified' || version.kind === 'unidentified')) continue
    const chosen = choices.get(version) ?? version
    if (!isWrite) onRead(chosen, access)
    // A version that nobody may see is an anomaly whether or not it matches, so its read stays an ordinary one.
    const isVisible = chosen.kind !== 'garbage' && chosen.kind !== 'intermediate' && chosen.writer?.outcome !== 'fail'
    if (wouldMatch !== undefined && isVisible) steps.push({ isWrite, version: chosen, wouldMatch })
    else {
      latest.set(key, version)
      steps.push({ isWrite, version: chosen })
    }
  }
  return steps
}

/** The history positions between which the table's version `id` was installed. `isWrite` is false for an unidentified version. */
interface Installation {
  readonly id: number
  readonly begin: number
  readonly end: number
  readonly isWrite: boolean
  readonly timestamp: number | undefined
}

function orderVersions(table: TransactionTable, installed: (id: number) => Installation | null): VersionOrder {
  const { versions } = table
  const graph = new Digraph(versions.keyOf.length)
  const byKey = new Map<number, Installation[]>()
  for (let id = 0; id < versions.keyOf.length; id++) {
    const installation = installed(id)
    if (installation !== null) byKey.getOrInsert(versions.keyOf.get(id), []).push(installation)
  }
  for (const installations of byKey.values()) {
    orderByTimestamp(graph, installations)
    orderByRealTime(graph, installations)
  }
  for (let step = 0; step < table.role.length; step++) {
    const write = table.finalWrite.get(step)
    if (write === NONE || !table.isExternalRead(step)) continue
    const [read, written] = [table.version.get(step), table.version.get(write)]
    if (installed(read)?.timestamp === undefined || installed(written)?.timestamp === undefined) graph.addEdge(read, written, WW, BY_READ)
  }
  return {
    graph,
    countsRead(step) {
      let earlier = table.previousStep.get(step)
      while (table.role.get(earlier) === READ) earlier = table.previousStep.get(earlier)
      return earlier === NONE && table.isCommittedRead(step)
    },
    installerOf: (id) => (table.role.get(versions.writeStep.get(id)) === FINAL_WRITE ? table.liveWriterOf(id) : NONE),
    reasonFor(edge) {
      const [earlier, reason] = [graph.from.get(edge), graph.label.get(edge)]
      if (versions.isInitial(earlier)) return 'the key had no value at first'
      if (reason === BY_TIMESTAMP) return 'its commit timestamp is later'
      return reason === BY_READ ? `it had read ${valueText(table, earlier)} itself` : 'it committed later'
    },
  }
}

function orderByTimestamp(graph: Digraph, installations: readonly Installation[]): void {
  const stamped = installations.filter(({ timestamp }) => timestamp !== undefined).sort((a, b) => (a.timestamp ?? 0) - (b.timestamp ?? 0))
  for (const [index, { id, timestamp }] of stamped.entries()) {
    const previous = stamped[index - 1]
    if (previous !== undefined && previous.timestamp !== timestamp) graph.addEdge(previous.id, id, WW, BY_TIMESTAMP)
  }
}

/** Links each version to those whose commit began after it was installed, unless timestamps order the two or another version lies between. */
function orderByRealTime(graph: Digraph, installations: readonly Installation[]): void {
  const byEnd = installations.toSorted((a, b) => a.end - b.end)
  /** The installed versions that no other installed write is known to follow, in the order of their ends. */
  const frontier = new Set<Installation>()
  let next = 0
  for (const later of installations.filter(({ begin, isWrite }) => isWrite && begin >= 0).sort((a, b) => a.begin - b.begin)) {
    for (let ended = byEnd[next]; ended !== undefined && ended.end < later.begin; ended = byEnd[++next]) {
      for (const earlier of ended.isWrite ? frontier : []) {
        if (earlier.end >= ended.begin) break
        frontier.delete(earlier)
      }
      frontier.add(ended)
    }
    for (const earlier of frontier)
      if (earlier.timestamp === undefined || later.timestamp === undefined || earlier.timestamp === later.timestamp)
        graph.addEdge(earlier.id, later.id, WW, BY_REAL_TIME)
  }
}
