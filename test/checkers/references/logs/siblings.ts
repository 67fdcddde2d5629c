/** References for `nothing-lost`, `versions` and `fresh-reads`. A read sees any of the versions so far, but at least those that it is owed. */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import { possible, type Reference, succeeded } from '../reference.ts'
import { SIBLING_FAULTS, SiblingStore } from './sibling-store.ts'
import { subsetsOf } from './subsets.ts'
import {
  absentTombstones,
  ancestryOf,
  type Graph,
  goesBack,
  hasRead,
  isRead,
  isWrite,
  madeBy,
  recordedGraph,
  reflects,
  seenBy,
  showsWrittenVersions,
  writeEffect,
} from './version-graph.ts'

interface Guarantee {
  readonly freshReads: 'last' | 'all'
  /** Whether a `get` drops each version that another of its versions supersedes. */
  readonly dropsSuperseded: boolean
}

function acknowledgedBefore(operations: readonly HistoryOperation[], position: number): string[] {
  return operations.filter(({ outcome, end }) => outcome === 'ok' && end < position).flatMap((write) => madeBy(write) ?? [])
}

function canReflect(graph: Graph, read: HistoryOperation, names: readonly string[]): boolean {
  return subsetsOf(absentTombstones(graph, read)).some((purged) => reflects(graph, read, names, purged))
}

function showsSuperseded(graph: Graph, read: HistoryOperation): boolean {
  const contexts = graph.filter(({ name }) => seenBy(read).includes(name)).flatMap(({ over }) => over)
  const superseded = ancestryOf(graph, contexts)
  return seenBy(read).some((name) => superseded.has(name))
}

/** With `guesses`, a write that recorded no versions may have superseded any. Otherwise it has superseded none. */
function hasExecution(operations: readonly HistoryOperation[], guarantee: Guarantee, guesses: boolean): boolean {
  const gets = succeeded(operations, 'get')
  const fresh = guarantee.freshReads === 'all' ? gets : gets.slice(-1)
  const owedTo = (read: HistoryOperation): string[] => (fresh.includes(read) ? acknowledgedBefore(operations, read.begin) : [])
  const recorded = recordedGraph(operations)
  const missing = fresh.flatMap((read) => owedTo(read).filter((name) => !ancestryOf(recorded, seenBy(read)).has(name)))
  const write = writeEffect(operations, guesses ? [...new Set(missing)] : [])
  const canRead = (graph: Graph, read: HistoryOperation): boolean =>
    showsWrittenVersions(graph, read) &&
    !(guarantee.dropsSuperseded && read.f === 'get' && showsSuperseded([...graph, ...recorded], read)) &&
    !goesBack(graph, read, owedTo(read)) &&
    canReflect(graph, read, owedTo(read))
  const effective = operations.filter((operation) => isRead(operation) || isWrite(operation))
  return possible<Graph>(effective, [], (graph, operation) => {
    if (hasRead(operation) && !canRead(graph, operation)) return []
    return isWrite(operation) ? write(graph, operation) : [graph]
  })
}

function lacksEvidence(operations: readonly HistoryOperation[], guarantee: Guarantee): boolean {
  const owed = acknowledgedBefore(operations, succeeded(operations, 'get').at(-1)?.begin ?? 0)
  if (owed.length === 0) return true
  if (guarantee.freshReads === 'last' && owed.length < acknowledgedBefore(operations, Number.POSITIVE_INFINITY).length) return true
  // The last read must return a successor, which a guess about an unrecorded write does not prove.
  if (guarantee.freshReads === 'all') return false
  return !hasExecution(operations, guarantee, false) && hasExecution(operations, guarantee, true)
}

/**
 * The manual gives `unknown` if a missing version may have been replaced by a write that recorded no versions. That write must be a delete,
 * whose tombstone may be purged, or the history must name a version that no other write made.
 */
function hasUnrecordedSuccessor(operations: readonly HistoryOperation[]): boolean {
  const recorded = recordedGraph(operations)
  const named = ancestryOf(recorded, [...operations.flatMap(seenBy), ...recorded.map(({ name }) => name)])
  const namesUnclaimed = named.size > recorded.length
  return operations.some((write) => isWrite(write) && madeBy(write) === undefined && (write.f === 'del' || namesUnclaimed))
}

function siblings(guarantee: Guarantee): Reference {
  return {
    name: 'siblings',
    faults: SIBLING_FAULTS,
    store: (random, fault) => new SiblingStore(random, fault),
    hasExecution: (operations) => hasExecution(operations, guarantee, true),
    lacksEvidence: (operations) => lacksEvidence(operations, guarantee),
    mayBeUnknown: (operations) => hasUnrecordedSuccessor(operations) && !hasExecution(operations, guarantee, false),
  }
}

export const noVersionLost = siblings({ freshReads: 'last', dropsSuperseded: false })
export const versions = siblings({ freshReads: 'last', dropsSuperseded: true })
export const freshReads = siblings({ freshReads: 'all', dropsSuperseded: false })
