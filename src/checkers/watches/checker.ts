/**
 * Checks watches against the guarantees of https://etcd.io/docs/v3.5/learning/api_guarantees/: ordered, unique, reliable, atomic and
 * resumable. Events may be delayed without bound, so a watch owes nothing beyond the last revision that it has delivered.
 */
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { WATCH, type WatchEvent } from '../../models/watches.ts'
import { partitionPoint } from '../../util/binary-search.ts'
import { groupBy } from '../../util/group-by.ts'
import { plural } from '../../util/plural.ts'
import type { Checker, Verdict } from '../checker.ts'
import { formatHistoryValue } from '../explain/value-format.ts'
import { describeClient } from '../explain/violation-phrases.ts'
import { countsOf, dataOperations, invalid, type Judgement, undecided, valid } from '../operation-helpers.ts'
import { withLeftOut } from '../scope.ts'
import { type Delivery, type RecordedWatch, type RecordedWrite, recordedWatches, recordedWrites } from './recorded-watches.ts'

/** An event that is known to have happened, with the write or the watch that shows it. */
type KnownEvent = Pick<Delivery, 'event' | 'operation'>

export const watchesChecker: Checker = {
  name: 'watches',
  of: 'watches',
  needs: ['watch'],
  operations: [WATCH],
  help: 'each watch delivers the changes of its keys in order, once each and without a gap, also after it resumes',
  check(history) {
    const { operations } = dataOperations(history)
    const watches = recordedWatches(operations)
    const prefixes = [...new Set(watches.map(({ prefix }) => prefix))]
    const writes = recordedWrites(operations).filter(({ key }) => prefixes.some((prefix) => key.startsWith(prefix)))
    const unplaced = writes.filter(({ operation, revision }) => operation.outcome === 'ok' && revision === undefined).length
    const leftOut = unplaced === 0 ? [] : [`${plural(unplaced, 'write was', 'writes were')} acknowledged without a revision`]
    const judged = [
      ...operations.filter(({ f, outcome }) => f === WATCH && outcome !== 'fail'),
      ...writes.map(({ operation }) => operation),
    ]
    const judgement = judge(watches, writes, leftOut)
    return withLeftOut<Verdict>({ ...judgement, ...countsOf(judged) }, [...new Set(leftOut)])
  },
}

/** Adds to `leftOut` the gaps that cannot be judged. */
function judge(watches: readonly RecordedWatch[], writes: readonly RecordedWrite[], leftOut: string[]): Judgement {
  const known = new Map<string, KnownEvent>()
  for (const { key, value, revision, operation } of writes)
    if (revision !== undefined && revision > 0 && value !== undefined)
      known.set(idOf({ revision, key }), { event: { revision, key, value }, operation })
  const violation = findFirst(watches, findDisorder) ?? findUnexplained(watches, writes, known)
  if (violation !== null) return violation
  const all = [...known.values()].sort((a, b) => a.event.revision - b.event.revision)
  let undelivered = 0
  for (const [prefix, related] of groupBy(watches, ({ prefix }) => prefix)) {
    const events = all.filter(({ event }) => event.key.startsWith(prefix))
    const gap = findFirst(related, (watch) => findGap(watch, events, leftOut) ?? findNeedlessEnd(watch))
    if (gap !== null) return gap
    const reached = related.reduce((latest, watch) => Math.max(latest, nextRevisionOf(watch), watch.compaction?.revision ?? 0), 0)
    undelivered += events.length - countBefore(events, reached)
  }
  const delivered = watches.reduce((sum, { deliveries }) => sum + deliveries.length, 0)
  if (delivered === 0) return undecided('no watch delivered an event, so nothing can be judged')
  const resumed = watches.flatMap(({ deliveries }) => deliveries.filter(({ after }) => after === 'resumed')).length
  const compacted = watches.filter(({ compaction }) => compaction !== null).length
  const clauses = [
    `${plural(watches.length, 'watch', 'watches')} delivered ${plural(delivered, 'event')} in order, once each and without a gap`,
    ...(resumed > 0 ? [`resumed ${resumed === 1 ? 'once' : `${resumed} times`}`] : []),
    ...(compacted > 0 ? [`${compacted} ended because old revisions were compacted`] : []),
    ...(undelivered > 0 ? [`${plural(undelivered, 'later change was', 'later changes were')} not delivered yet, which is allowed`] : []),
  ]
  return valid(clauses.join('; '))
}

/** Finds an event that comes twice, after a later one, or apart from the others of its revision. */
function findDisorder(watch: RecordedWatch): Judgement | null {
  const seen = new Map<string, Delivery>()
  for (const [at, delivery] of watch.deliveries.entries()) {
    const { event, list, operation } = delivery
    const [first, before] = [seen.get(idOf(event)), watch.deliveries[at - 1]]
    if (first !== undefined) return broken('not unique', watch, `got ${describeEvent(event)} twice`, [first.operation, operation])
    seen.set(idOf(event), delivery)
    if (before === undefined) continue
    const shown = [before.operation, operation]
    if (event.revision < before.event.revision)
      return broken('not ordered', watch, `got ${describeEvent(event)} after revision ${before.event.revision}`, shown)
    if (event.revision === before.event.revision && list !== before.list)
      return broken('not atomic', watch, `got the events of revision ${event.revision} in two responses`, shown)
  }
  return null
}

/** Finds an event that the watch did not ask for, or that no write explains. Adds the others to `known`. */
function findUnexplained(
  watches: readonly RecordedWatch[],
  writes: readonly RecordedWrite[],
  known: Map<string, KnownEvent>,
): Judgement | null {
  const sourceId = (key: string, value: RecordedWrite['value']): string => JSON.stringify(value === undefined ? [key] : [key, value])
  const open = groupBy(
    writes.filter(({ revision, value }) => revision === undefined || value === undefined),
    ({ key, value }) => sourceId(key, value),
  )
  return findFirst(watches, (watch) =>
    findFirst(watch.deliveries, ({ event, operation }) => {
      const wrong = (why: string, shown: readonly HistoryOperation[]): Judgement =>
        broken('wrong event', watch, `got ${describeEvent(event)}, ${why}`, [...shown, operation])
      if (!event.key.startsWith(watch.prefix) || event.revision < watch.start) return wrong('which it did not ask for', [watch.opening])
      const other = known.get(idOf(event))
      if (other !== undefined && other.event.value !== event.value)
        return wrong(`but the change at that revision was ${describeEvent(other.event)}`, [other.operation])
      const sources =
        other === undefined || other.operation.f === WATCH
          ? [event.value, undefined].map((value) => open.get(sourceId(event.key, value))?.[0]?.operation)
          : [other.operation]
      if (!sources.some((source) => source !== undefined && source.begin < operation.end)) return wrong('which no client had written', [])
      if (other === undefined) known.set(idOf(event), { event, operation })
      return null
    }),
  )
}

/** Finds an event that the watch passed over. `events` are the known events of its prefix, by revision. */
function findGap(watch: RecordedWatch, events: readonly KnownEvent[], leftOut: string[]): Judgement | null {
  const { deliveries, start, opening } = watch
  const delivered = new Set(deliveries.map(({ event }) => idOf(event)))
  for (const { event, operation } of events.slice(countBefore(events, start), countBefore(events, nextRevisionOf(watch)))) {
    const at = delivered.has(idOf(event)) ? -1 : countBefore(deliveries, event.revision)
    const next = deliveries[at]
    if (next === undefined) continue
    const isPartial = next.event.revision === event.revision
    if (next.after === 'unknown' && !isPartial) {
      leftOut.push(`${describeWatch(watch)} has a gap, but one of its responses is unknown and may have held the missing events`)
      continue
    }
    const rule = isPartial ? 'not atomic' : next.after === 'resumed' ? 'not resumable' : 'not reliable'
    const what = `${next.after === 'resumed' ? 'resumed and ' : ''}got ${describeEvent(next.event)}, but not ${describeEvent(event)}`
    return broken(rule, watch, what, [deliveries[at - 1]?.operation ?? opening, operation, next.operation])
  }
  return null
}

/** Compaction may end a watch only if it has discarded a revision that the watch has not passed. */
function findNeedlessEnd(watch: RecordedWatch): Judgement | null {
  const { compaction, deliveries, opening } = watch
  const needed = nextRevisionOf(watch)
  if (compaction === null || compaction.revision > needed) return null
  const what = `was ended by a compaction at revision ${compaction.revision}, although the revisions that it needed, from ${needed} on, were not compacted`
  return broken('not resumable', watch, what, [deliveries.at(-1)?.operation ?? opening, compaction.operation])
}

function nextRevisionOf({ deliveries, start }: RecordedWatch): number {
  return (deliveries.at(-1)?.event.revision ?? start - 1) + 1
}

function countBefore(sorted: readonly KnownEvent[], revision: number): number {
  return partitionPoint(sorted.length, (at) => (sorted[at]?.event.revision ?? 0) < revision)
}

function findFirst<T>(items: readonly T[], find: (item: T) => Judgement | null): Judgement | null {
  for (const item of items) {
    const found = find(item)
    if (found !== null) return found
  }
  return null
}

function broken(rule: string, watch: RecordedWatch, what: string, shown: readonly HistoryOperation[]): Judgement {
  return { ...invalid(`${rule}: ${describeWatch(watch)} ${what}`, [...new Set(shown)]), kind: rule }
}

function idOf({ revision, key }: Pick<WatchEvent, 'revision' | 'key'>): string {
  return `${revision} ${key}`
}

function describeWatch({ opening, prefix }: RecordedWatch): string {
  return `${describeClient(opening.invoke)}'s watch of ${formatHistoryValue(prefix)}`
}

function describeEvent({ revision, key, value }: WatchEvent): string {
  const change = value === null ? `del ${formatHistoryValue(key)}` : `put ${formatHistoryValue(key)} ${formatHistoryValue(value)}`
  return `revision ${revision} (${change})`
}
