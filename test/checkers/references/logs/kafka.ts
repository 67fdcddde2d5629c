/**
 * The reference for Maelstrom's `kafka`. A send appends to its key's log at a higher offset. A poll continues at its process's position and
 * may stop anywhere, but a final poll reaches the end. An assign lists any offset up to one above the highest commit. Once its own
 * node has taken a commit, it lists at least that node's latest, or a commit of another node.
 */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import { attempted, possible, type Reference, resultOf, succeeded } from '../reference.ts'
import { type Entry, KAFKA_FAULTS, KafkaStore, type Polled } from './kafka-store.ts'
import { lacksFinalRead } from './maelstrom-nodes.ts'

interface State {
  readonly log: readonly Entry[]
  /** The highest offset that was committed. */
  readonly committed: number
  /** The latest and the lowest offset that each node has taken. */
  readonly nodes: Readonly<Record<string, { readonly latest: number; readonly lowest: number }>>
}

const requestOf = ({ invoke }: HistoryOperation): readonly [f: string, key: string, message: number] =>
  (invoke.value as [[string, string, number]])[0]
const polledBy = (poll: HistoryOperation): Polled => resultOf<[[string, Polled]]>(poll)[0][1]
const listedBy = ({ completion }: HistoryOperation): Record<string, number> => JSON.parse(String(completion?.facts?.committed ?? '{}'))

/** Replays the client's own bookkeeping up to this poll. A key that is assigned anew starts at 0. */
function positionOf(operations: readonly HistoryOperation[], poll: HistoryOperation, key: string): number {
  const earlier = succeeded(operations, 'poll', 'assign').filter(
    ({ invoke, end }) => invoke.process === poll.invoke.process && end < poll.begin,
  )
  return earlier.reduce((position, operation) => {
    const { f, invoke } = operation
    if (f === 'assign') return invoke.final || !(invoke.value as string[]).includes(key) ? 0 : position
    return Math.max(position, ...(polledBy(operation)[key] ?? []).map(([offset]) => offset + 1))
  }, 0)
}

function hasExecutionFor(key: string, operations: readonly HistoryOperation[]): boolean {
  const sends = attempted(operations, 'send').filter((send) => requestOf(send)[1] === key)
  const isListing = (assign: HistoryOperation): boolean =>
    !assign.invoke.final && ((assign.invoke.value as string[]).includes(key) || key in listedBy(assign))
  // A poll that never ended may have committed anything.
  const unfinished = attempted(operations, 'poll').find(({ completion }) => completion === null)
  const listings = succeeded(operations, 'assign').filter(
    (assign) => isListing(assign) && assign.end < (unfinished?.begin ?? Number.POSITIVE_INFINITY),
  )
  const polls = succeeded(operations, 'poll')
  const polled = succeeded(operations, 'poll').flatMap((poll) => polledBy(poll)[key] ?? [])
  const listed = listings.flatMap((assign) => listedBy(assign)[key] ?? [])

  const send = (state: State, operation: HistoryOperation): State[] => {
    const message = requestOf(operation)[2]
    const guesses = [...polled.filter((entry) => entry[1] === message).map(([offset]) => offset), ...listed]
    const offsets = operation.outcome === 'ok' ? [resultOf<[[string, string, Entry]]>(operation)[0][2][0]] : guesses
    const highest = state.log.at(-1)?.[0] ?? -1
    return offsets.filter((offset) => offset > highest).map((offset) => ({ ...state, log: [...state.log, [offset, message]] }))
  }
  const poll = (state: State, operation: HistoryOperation): State[] => {
    const commit = (entries: readonly Entry[]): State => {
      const last = entries.at(-1)
      if (last === undefined) return state
      const committed = Math.max(state.committed, last[0])
      const node = String(operation.invoke.node)
      const lowest = Math.min(last[0], state.nodes[node]?.lowest ?? last[0])
      return { ...state, committed, nodes: { ...state.nodes, [node]: { latest: last[0], lowest } } }
    }
    const position = positionOf(operations, operation, key)
    const rest = state.log.filter(([offset]) => offset >= position)
    const entries = polledBy(operation)[key] ?? []
    const isDrain = operation.invoke.final === true && key in polledBy(operation)
    return String(isDrain ? rest : rest.slice(0, entries.length)) === String(entries) ? [commit(entries)] : []
  }
  const floor = (state: State, operation: HistoryOperation): State[] => {
    const offset = listedBy(operation)[key]
    const { [String(operation.invoke.node)]: own, ...others } = state.nodes
    if (offset === undefined) return own === undefined ? [state] : []
    const least = Math.min(own?.latest ?? 0, ...Object.values(others).map(({ lowest }) => lowest))
    return least <= offset ? [state] : []
  }
  const ceiling = (state: State, operation: HistoryOperation): State[] =>
    (listedBy(operation)[key] ?? 0) <= state.committed + 1 ? [state] : []
  // Maelstrom takes a message for lost if the final phase does not return it, even if its polls fail.
  const finalBegin = succeeded(operations, 'assign').findLast(({ invoke }) => invoke.final)?.begin ?? -1
  if (sends.some((one) => one.end < finalBegin && !polled.some(([, message]) => message === requestOf(one)[2]))) return false
  // A commit that is under way may show in one listing and not in the next, so each bound gets an order of its own.
  return [floor, ceiling].every((list) =>
    possible<State>([...sends, ...polls, ...listings], { log: [], committed: -1, nodes: {} }, (state, operation) => {
      if (operation.f === 'assign') return list(state, operation)
      return operation.f === 'send' ? send(state, operation) : poll(state, operation)
    }),
  )
}

export const kafka: Reference = {
  name: 'send poll assign',
  faults: KAFKA_FAULTS,
  store: (random, fault) => new KafkaStore(random, fault),
  hasExecution: (operations) => ['j', 'k'].every((key) => hasExecutionFor(key, operations)),
  lacksEvidence(operations) {
    const sent = operations.filter(({ f }) => f === 'send').map((send) => requestOf(send)[2])
    const polled = succeeded(operations, 'poll').flatMap((poll) => Object.values(polledBy(poll)).flat())
    // The manual makes a message that nobody sent both an error and a reason for `unknown`.
    const isInvented = polled.some(([, message]) => !sent.includes(message))
    const listings = operations.filter(({ f, invoke }) => f === 'assign' && !invoke.final)
    const refusesListings = listings.length > 0 && succeeded(listings, 'assign').length === 0
    const isUnpolled = succeeded(operations, 'send').some((send) => !polled.some(([, message]) => message === requestOf(send)[2]))
    return lacksFinalRead(operations, 'poll') || isInvented || refusesListings || isUnpolled
  },
}
