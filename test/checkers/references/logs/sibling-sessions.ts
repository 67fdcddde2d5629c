/**
 * The session guarantees of Terry et al. (1994) for siblings. A read sees any set of versions that includes its session's past, and with
 * each version the past of the session that wrote it.
 */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import { possible, type Reference } from '../reference.ts'
import { lacksAnsweredSession, lacksSession, refusedAllWrites } from './session-evidence.ts'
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

/** A version that a client has written or read, and the position of that answer. */
type Learned = readonly [client: string | undefined, end: number, name: string]

interface State {
  readonly graph: Graph
  readonly learned: readonly Learned[]
}

function pastOf({ learned }: State, client: string | undefined, position: number): string[] {
  return learned.filter(([who, end]) => who === client && end < position).map(([, , name]) => name)
}

function learn({ graph, learned }: State, { invoke, end }: HistoryOperation, names: readonly string[]): State {
  return { graph, learned: [...learned, ...names.map((name): Learned => [invoke.client, end, name])].sort((a, b) => a[1] - b[1]) }
}

function owedTo(state: State, read: HistoryOperation, purged: readonly string[]): string[] {
  const owed = ancestryOf(state.graph, [...seenBy(read), ...purged, ...pastOf(state, read.invoke.client, read.begin)])
  for (const name of owed) {
    const version = state.graph.find((other) => other.name === name)
    if (version !== undefined) for (const earlier of pastOf(state, version.client, version.begin)) owed.add(earlier)
  }
  return [...owed]
}

function readEffect(state: State, read: HistoryOperation): State[] {
  if (!showsWrittenVersions(state.graph, read) || goesBack(state.graph, read, owedTo(state, read, []))) return []
  return subsetsOf(absentTombstones(state.graph, read))
    .filter((purged) => reflects(state.graph, read, owedTo(state, read, purged), purged))
    .map((purged) => learn(state, read, [...seenBy(read), ...purged]))
}

const acknowledged = (write: HistoryOperation): string[] => (write.outcome === 'ok' ? [madeBy(write) ?? []].flat() : [])

/** The versions that some read is owed and lacks, unless a write without recorded versions has superseded them. */
function missingVersions(operations: readonly HistoryOperation[]): string[] {
  const reads = operations.filter(hasRead)
  const recorded = recordedGraph(operations)
  const write = writeEffect(operations, [])
  // Each possible name of an unrecorded version brings the past of its session with it.
  const guessed = operations.filter((other) => isWrite(other) && madeBy(other) === undefined).flatMap((other) => write([], other).flat())
  const state = operations.reduce<State>((before, next) => learn(before, next, [...seenBy(next), ...acknowledged(next)]), {
    graph: [...recorded, ...guessed.reverse()],
    learned: [],
  })
  const lackedBy = (read: HistoryOperation): string[] => {
    const shown = ancestryOf(recorded, seenBy(read))
    const owed = owedTo(state, read, []).filter((name) => !shown.has(name))
    return owed.length === 0 ? [] : owedTo(state, read, absentTombstones(state.graph, read)).filter((name) => !shown.has(name))
  }
  return [...new Set(reads.flatMap(lackedBy))]
}

/** The manual gives `unknown` if no read was answered. A `resolve` that does not record what it saw is no evidence of one. */
const recordsRead = (operation: HistoryOperation): boolean =>
  hasRead(operation) && (operation.f !== 'resolve' || operation.completion?.lineage?.seen !== undefined)

export const siblingSessions: Reference = {
  name: 'siblings',
  faults: SIBLING_FAULTS,
  store: (random, fault) => new SiblingStore(random, fault),
  hasExecution(operations) {
    const write = writeEffect(operations, missingVersions(operations))
    const effective = operations.filter((operation) => isRead(operation) || isWrite(operation))
    const afterWrite = (state: State, operation: HistoryOperation): State[] =>
      write(state.graph, operation).map((graph) => learn({ ...state, graph }, operation, acknowledged(operation)))
    return possible<State>(effective, { graph: [], learned: [] }, (state, operation) => {
      const afterRead = hasRead(operation) ? readEffect(state, operation) : [state]
      return isWrite(operation) ? afterRead.flatMap((next) => afterWrite(next, operation)) : afterRead
    })
  },
  lacksEvidence: (operations) => !refusedAllWrites(operations) && (!operations.some(hasRead) || lacksSession(operations)),
  // The checker does not work out what a write without recorded versions can have replaced.
  isInexact: true,
  mayBeUnknown: (operations) => lacksAnsweredSession(operations) || !operations.some(recordsRead),
}
