/** Finds faults of a kafka node that Maelstrom does not look for: in committed offsets, in the order of sends, and in final polls. */
import type { HistoryOperation } from '../../../history/operation-pairing.ts'
import { isObject, parseExact } from '../../../util/exact-json.ts'
import { recordedNodeOf } from '../workload-operations.ts'
import { describeSendOrder, type Gaps } from './anomalies.ts'
import { clientOf, describeEntry, describeKey } from './findings.ts'
import { type KafkaHistory, type LogEntry, type Message, parseOffset } from './kafka-history.ts'

/** A node is said not to share commits only after this many answers missed one that was this old. */
const MIN_MISSED_LISTINGS = 3
const MIN_SHARING_DELAY_NS = 1e9

/** Returns the invocation and the completion of each item in history order. An operation of unknown outcome never completes. */
function inHistoryOrder<T extends { readonly operation: HistoryOperation }>(items: readonly T[]): { item: T; isEnd: boolean }[] {
  const events: { item: T; isEnd: boolean; at: number }[] = []
  for (const item of items) {
    events.push({ item, isEnd: false, at: item.operation.begin })
    if (item.operation.outcome === 'ok') events.push({ item, isEnd: true, at: item.operation.end })
  }
  return events.sort((a, b) => a.at - b.at)
}

/** Returns the acknowledged sends, and those of unknown outcome whose message was polled. */
function appliedSends({ sends, logs }: KafkaHistory): LogEntry[] {
  const polled = [...logs.values()].flatMap(({ ordered }) => ordered)
  const unanswered = polled.flatMap((entry) => {
    const [operation, other] = entry.message.sends
    return operation?.outcome === 'info' && other === undefined ? [{ ...entry, operation }] : []
  })
  return [...sends, ...unanswered]
}

/** A send that begins after another was acknowledged must get a higher offset, whichever clients made them. */
export function checkSendOrder(history: KafkaHistory, gaps: Gaps): void {
  const highest = new Map<string, LogEntry>()
  for (const { item, isEnd } of inHistoryOrder(appliedSends(history))) {
    const earlier = highest.get(item.log.key)
    if (earlier === undefined || item.offset > earlier.offset) {
      if (isEnd) highest.set(item.log.key, item)
    } else if (!isEnd && item.offset < earlier.offset) gaps.add('send-order', () => describeSendOrder(earlier, item))
  }
}

/** Every client of the final phase must reach the end of every log. Maelstrom is content if one of them does. */
export function checkFinalPolls(history: KafkaHistory, gaps: Gaps): void {
  const sends = appliedSends(history)
  const finals = history.acknowledged.filter(({ operation }) => operation.invoke.final)
  for (const operations of Map.groupBy(finals, ({ operation }) => operation.invoke.process).values()) {
    const assign = operations.find((one) => one.f === 'assign')
    const polls = operations.filter((one) => one.f === 'poll')
    const lastPoll = polls.at(-1)?.operation
    if (assign === undefined || lastPoll === undefined) continue
    const seen = new Set<Message>()
    for (const { lists } of polls) for (const entries of lists.values()) for (const { message } of entries) seen.add(message)
    const missed = sends.find(
      ({ log, message, operation }) =>
        !seen.has(message) &&
        message.firstPoll !== null &&
        Math.min(operation.end, message.firstPoll.end) < assign.operation.begin &&
        assign.keys.has(log.key),
    )
    if (missed === undefined) continue
    gaps.add('missed-by-one-client', () => ({
      why: `${clientOf(lastPoll)}'s final polls of ${recordedNodeOf(lastPoll) ?? 'its node'} never returned ${describeEntry(missed)}, which was ${missed.operation.outcome === 'ok' ? 'acknowledged and ' : ''}polled before`,
      operations: [missed.operation, missed.message.firstPoll, assign.operation, ...polls.map(({ operation }) => operation)],
      missed: true,
    }))
  }
}

/** A poll's request to commit an offset of one key. */
interface Commit {
  readonly operation: HistoryOperation
  readonly offset: bigint
  /** The position at which the last of the polled messages was sent, if that is known. The commit cannot be earlier. */
  readonly sentAt?: number
}

/** What `list_committed_offsets` answered for one key. */
interface Listing {
  readonly operation: HistoryOperation
  readonly listed: bigint | null
}

/**
 * Judges the answers to `list_committed_offsets`. Clients also commit offsets lower than earlier ones, and a node may keep the latest or
 * the highest, so an answer is wrong only if it is below every commit that could be the latest, or above every commit. A commit through
 * another node may take effect at any later time, as it does with gossip or `seq-kv`.
 */
export function checkCommittedOffsets({ operations, acknowledged }: KafkaHistory, gaps: Gaps): void {
  const byKey = new Map<string, (Commit | Listing)[]>()
  for (const one of acknowledged) {
    const { operation } = one
    if (one.f === 'poll') {
      for (const [key, entries] of one.lists) {
        // biome-ignore lint/complexity/useMathMinMax: Math.max takes no bigint.
        const offset = entries.reduce((highest, entry) => (entry.offset > highest ? entry.offset : highest), 0n)
        const sentAt = entries.reduce((latest, { message }) => Math.max(latest, message.sends[0]?.begin ?? -1), -1)
        if (entries.length > 0) byKey.getOrInsert(key, []).push({ operation, offset, sentAt })
      }
    } else if (one.f === 'assign') {
      const listed = offsetsInFact(operation, 'committed')
      if (listed !== null)
        for (const key of new Set([...one.keys, ...listed.keys()]))
          byKey.getOrInsert(key, []).push({ operation, listed: listed.get(key) ?? null })
    }
  }
  // A poll that is still pending may have committed anything, so later answers cannot be judged.
  let judgedUntil = Number.POSITIVE_INFINITY
  for (const operation of operations) {
    if (operation.f !== 'poll' || operation.outcome === 'ok') continue
    if (operation.completion === null) judgedUntil = Math.min(judgedUntil, operation.begin)
    // A refused commit counts as possible too: a node may have stored some of its keys before it refused another.
    for (const [key, offset] of offsetsInFact(operation, 'committing') ?? []) byKey.getOrInsert(key, []).push({ operation, offset })
  }
  for (const node of new Set(operations.map(recordedNodeOf))) {
    for (const [key, items] of byKey) {
      const relevant = items.filter((item) => 'offset' in item || isThrough(node, item))
      if (relevant.some((item) => 'listed' in item)) checkListings(key, node, relevant, judgedUntil, gaps)
    }
    checkSharing(node, byKey, gaps)
  }
}

function isThrough(node: string | undefined, { operation }: Commit | Listing): boolean {
  return recordedNodeOf(operation) === node
}

/** Finds a node that lists only the keys that were committed through itself. Offset 0 proves nothing, since it may stand for no commit. */
function checkSharing(node: string | undefined, byKey: ReadonlyMap<string, readonly (Commit | Listing)[]>, gaps: Gaps): void {
  const misses: { key: string; operations: HistoryOperation[] }[] = []
  for (const [key, items] of byKey) {
    const commits = items.filter((item) => 'offset' in item)
    const ownFrom = commits.reduce(
      (first, commit) => (isThrough(node, commit) ? Math.min(first, commit.operation.begin) : first),
      Number.POSITIVE_INFINITY,
    )
    const commit = commits.find(({ operation, offset }) => operation.outcome === 'ok' && offset > 0n)?.operation
    if (commit?.completion == null) continue
    for (const item of items) {
      if ('offset' in item || !isThrough(node, item) || item.operation.end > ownFrom) continue
      if (item.listed !== null && item.listed > 0n) return
      const ageNs = item.operation.invoke.time - commit.completion.time
      if (ageNs >= MIN_SHARING_DELAY_NS) misses.push({ key, operations: [commit, item.operation] })
    }
  }
  const example = misses.at(-1)
  if (example === undefined || misses.length < MIN_MISSED_LISTINGS) return
  gaps.add('commit-unshared', () => ({
    why: `${node} does not seem to learn the offsets committed through other nodes: it listed none, although it was asked ${misses.length} times at least one second after such a commit, for example for ${describeKey(example)}`,
    operations: example.operations,
    missed: true,
  }))
}

function checkListings(key: string, node: string | undefined, items: readonly (Commit | Listing)[], judgedUntil: number, gaps: Gaps): void {
  const lower = (a: Commit | null, b: Commit): Commit => (a === null || b.offset < a.offset ? b : a)
  /** The acknowledged commits that no later commit has certainly replaced. */
  let candidates: Commit[] = []
  let lowestUncertain: Commit | null = null
  let lastAcknowledged: Commit | null = null
  let highest = -1n
  /** The commits whose polls have begun, and that `highest` does not include yet. */
  let uncounted: Commit[] = []
  /** For each pending listing that began after an acknowledged commit: that commit, and the lowest commit that it may return. */
  const pending = new Map<Listing, { readonly after: Commit; lowest: Commit }>()
  for (const { item, isEnd } of inHistoryOrder(items)) {
    const { operation } = item
    if ('offset' in item && isEnd) {
      if (!isThrough(node, item)) continue
      candidates = candidates.filter((other) => other.operation.end > operation.begin)
      lastAcknowledged = item
    } else if ('offset' in item) {
      if (operation.outcome === 'ok' && isThrough(node, item)) candidates.push(item)
      else lowestUncertain = lower(lowestUncertain, item)
      uncounted.push(item)
      for (const bounds of pending.values()) bounds.lowest = lower(bounds.lowest, item)
    } else if (!isEnd) {
      if (lastAcknowledged !== null)
        pending.set(item, { after: lastAcknowledged, lowest: candidates.reduce(lower, lower(lowestUncertain, lastAcknowledged)) })
    } else if (operation.end < judgedUntil) {
      const bounds = pending.get(item)
      pending.delete(item)
      const { listed } = item
      const isPossible = ({ sentAt = -1 }: Commit): boolean => sentAt < operation.end
      for (const { offset } of uncounted.filter(isPossible)) if (offset > highest) highest = offset
      uncounted = uncounted.filter((commit) => !isPossible(commit))
      const told = `${clientOf(operation)} was told that ${describeKey({ key })} has ${listed === null ? 'no committed offset' : `the committed offset ${listed}`}`
      // One above the highest commit is allowed: it is the next offset to read, and 0 for a key without commits.
      if (listed !== null && listed > highest + 1n)
        gaps.add('commit-invented', () => ({ why: `${told}, but no client had committed such a high offset`, operations: [operation] }))
      else if (bounds !== undefined && (listed === null || listed < bounds.lowest.offset)) {
        gaps.add('commit-lost', () => ({
          why: `${told}, although ${clientOf(bounds.after.operation)}'s commit of offset ${bounds.after.offset} had been acknowledged`,
          operations: [bounds.after.operation, operation],
        }))
      }
    }
  }
}

/** Reads offsets by key from a fact of the completion, where the client stores them as JSON text. */
function offsetsInFact(operation: HistoryOperation, name: 'committed' | 'committing'): Map<string, bigint> | null {
  const text = operation.completion?.facts?.[name]
  const offsets = typeof text === 'string' ? parseExact(text) : null
  return isObject(offsets) ? new Map(Object.entries(offsets).map(([key, offset]) => [key, parseOffset(offset, operation)])) : null
}
