/** The reference for watches. Writes fill a log of revisions, and each watch is a cursor that moves through the log by whole revisions. */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import type { WatchEvent, WatchMessage } from '../../../../src/models/watches.ts'
import { attempted, factOf, possible, type Reference, resultOf, somePair, succeeded } from '../reference.ts'
import { WATCH_FAULTS, WatchStore } from './watch-store.ts'

const WRITES = ['put', 'del', 'cas', 'append', 'add']

type Log = readonly WatchEvent[]

interface Watch {
  readonly client: string | undefined
  readonly prefix: string
  /** Undefined if the history lacks the beginning of the watch. */
  readonly start: number | undefined
  readonly responses: Log[]
  compacted?: number
}

const textOf = ({ revision, key, value }: WatchEvent): string => `${revision} ${key} ${value}`
const textsOf = (events: Log): string => events.map(textOf).sort().join()
const eventsOf = (watch: HistoryOperation): Log =>
  resultOf<WatchMessage[]>(watch).flatMap((message) => ('events' in message ? message.events : []))

function watchesOf(operations: readonly HistoryOperation[]): Watch[] {
  const all: Watch[] = []
  for (const operation of succeeded(operations, 'watch')) {
    const [client, prefix] = [operation.invoke.client, String(operation.key)]
    for (const message of resultOf<WatchMessage[]>(operation)) {
      let watch = all.findLast((other) => other.client === client && other.prefix === prefix)
      if ('start' in message || watch === undefined || watch.compacted !== undefined) {
        watch = { client, prefix, start: 'start' in message ? message.start : undefined, responses: [] }
        all.push(watch)
      }
      if ('events' in message && message.events.length > 0) watch.responses.push(message.events)
      if ('compacted' in message) watch.compacted = message.compacted
    }
  }
  return all
}

/** Whether a cursor over this log gives the watch's responses. */
function replays(log: Log, { prefix, start, responses, compacted }: Watch): boolean {
  let next = start ?? responses[0]?.[0]?.revision ?? 0
  for (const events of responses) {
    const to = events.at(-1)?.revision ?? next
    const due = log.filter(({ revision, key }) => next <= revision && revision <= to && key.startsWith(prefix))
    if (textsOf(events) !== textsOf(due) || events.some(({ revision }, at) => revision !== due[at]?.revision)) return false
    next = to + 1
  }
  return compacted === undefined || compacted > next
}

/** Returns the changes that a write can have made. One of unknown outcome matters only if a watch delivered it. */
function changesOf(write: HistoryOperation, delivered: Log): Log {
  const { f, invoke, outcome } = write
  const isComputed = f === 'add' || f === 'append'
  const given = (f === 'cas' ? (invoke.value as unknown[])[1] : invoke.value) as string | null
  if (outcome === 'ok')
    return [{ revision: factOf(write, 'revision'), key: String(write.key), value: isComputed ? resultOf(write) : given }]
  const fits = (value: string | null): boolean => {
    if (f === 'add') return value !== null && Number.isFinite(Number(value))
    return f === 'append' ? value?.endsWith(String(given)) === true : value === given
  }
  return delivered.filter(({ key, value }) => key === write.key && fits(value))
}

function hasExecution(operations: readonly HistoryOperation[]): boolean {
  const polls = succeeded(operations, 'watch')
  const delivered = polls.flatMap(eventsOf)
  const all = watchesOf(operations)
  const effect = (log: Log, operation: HistoryOperation): Log[] => {
    if (operation.f === 'watch') return eventsOf(operation).every((event) => log.map(textOf).includes(textOf(event))) ? [log] : []
    if (factOf(operation, 'revision') === 0) return [log]
    return changesOf(operation, delivered)
      .filter((change) => !log.some(({ revision, key }) => revision === change.revision && key === change.key))
      .map((change) => [...log, change].sort((a, b) => a.revision - b.revision || a.key.localeCompare(b.key)))
  }
  return possible<Log>([...polls, ...attempted(operations, ...WRITES)], [], effect, (log) => all.every((watch) => replays(log, watch)))
}

/** The manual gives `unknown` if it is unclear which unanswered `add` or `append` made an event. */
function hasAmbiguousEvent(operations: readonly HistoryOperation[]): boolean {
  const unanswered = operations.filter(({ f, outcome }) => outcome === 'info' && (f === 'add' || f === 'append'))
  const delivered = succeeded(operations, 'watch').flatMap(eventsOf)
  return somePair(unanswered, (a, b) => a.key === b.key && changesOf(a, delivered).length > 0)
}

/** The manual gives `unknown` if a response of unknown outcome may have held the events of a gap. A later response must show the gap. */
function mayHaveLostResponse(operations: readonly HistoryOperation[]): boolean {
  const polls = operations.filter(({ f }) => f === 'watch')
  const isFollowedBy = (lost: HistoryOperation, next: HistoryOperation): boolean =>
    lost.outcome === 'info' && next.outcome === 'ok' && lost.invoke.client === next.invoke.client && lost.begin < next.end
  return somePair(polls, isFollowedBy) && !hasExecution(operations)
}

export const watches: Reference = {
  name: 'writes and watches',
  faults: WATCH_FAULTS,
  store: (random, fault) => new WatchStore(random, fault),
  hasExecution,
  lacksEvidence: (operations) => watchesOf(operations).every(({ responses }) => responses.length === 0),
  mayBeUnknown: (operations) => hasAmbiguousEvent(operations) || mayHaveLostResponse(operations),
}
