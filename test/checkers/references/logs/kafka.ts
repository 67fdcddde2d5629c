/**
 * The reference for Maelstrom's `kafka`. A send appends to its key's log at a higher offset. A poll continues at its process's position and
 * may stop anywhere, but a final poll reaches the end. An assign lists any offset up to one above the highest commit. Once its own
 * node has taken a commit, it lists at least that node's latest, or a commit of another node.
 *
 * A poll of the history is two requests of the manual, `poll` and then `commit_offsets`, so it takes effect at two moments. Any node may
 * list the commit after the first moment. The client's own node must list it after the second.
 */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import { attempted, possible, type Reference, resultOf, succeeded } from '../reference.ts'
import { type Entry, KAFKA_FAULTS, KafkaStore, type Polled } from './kafka-store.ts'
import { lacksFinalRead } from './maelstrom-nodes.ts'

interface Commit {
  /** The position of the poll's request. */
  readonly poll: number
  readonly node: string
  readonly offset: number
}

interface State {
  readonly log: readonly Entry[]
  /** The commits that clients have sent. */
  readonly sent: readonly Commit[]
  /** The offset of the latest commit that each node has taken. */
  readonly taken: Readonly<Record<string, number>>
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
    const position = positionOf(operations, operation, key)
    const rest = state.log.filter(([offset]) => offset >= position)
    const entries = polledBy(operation)[key] ?? []
    const isDrain = operation.invoke.final === true && key in polledBy(operation)
    if (String(isDrain ? rest : rest.slice(0, entries.length)) !== String(entries)) return []
    const commits = entries.slice(-1).map(([offset]) => ({ poll: operation.begin, node: String(operation.invoke.node), offset }))
    return [{ ...state, sent: [...state.sent, ...commits].sort((a, b) => a.poll - b.poll) }]
  }
  const commit = (state: State, operation: HistoryOperation): State[] =>
    state.sent
      .filter(({ poll }) => poll === Math.floor(operation.begin))
      .map(({ node, offset }) => ({ ...state, taken: { ...state.taken, [node]: offset } }))
  const list = ({ sent, taken }: State, operation: HistoryOperation): boolean => {
    const offset = listedBy(operation)[key]
    const own = String(operation.invoke.node)
    if (offset === undefined) return taken[own] === undefined
    const least = Math.min(taken[own] ?? 0, ...sent.filter(({ node }) => node !== own).map((other) => other.offset))
    const highest = Math.max(-1, ...sent.map((any) => any.offset))
    return least <= offset && offset <= highest + 1
  }
  // Maelstrom takes a message for lost if the final phase does not return it, even if its polls fail.
  const finalBegin = succeeded(operations, 'assign').findLast(({ invoke }) => invoke.final)?.begin ?? -1
  if (sends.some((one) => one.end < finalBegin && !polled.some(([, message]) => message === requestOf(one)[2]))) return false
  // The search tells operations apart by `begin`.
  const commits = polls.filter((one) => polledBy(one)[key]?.length).map((one) => ({ ...one, f: 'commit', begin: one.begin + 0.5 }))
  return possible<State>([...sends, ...polls, ...commits, ...listings], { log: [], sent: [], taken: {} }, (state, operation) => {
    if (operation.f === 'assign') return list(state, operation) ? [state] : []
    if (operation.f === 'commit') return commit(state, operation)
    return operation.f === 'send' ? send(state, operation) : poll(state, operation)
  })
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
