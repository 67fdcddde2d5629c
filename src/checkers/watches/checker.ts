/**
 * Checks watches against the guarantees of https://etcd.io/docs/v3.5/learning/api_guarantees/: ordered, unique, reliable, atomic and
 * resumable. Events may be delayed without bound, so a watch owes nothing beyond the last revision that it has delivered.
 */
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { WATCH, type WatchEvent } from '../../models/watches.ts'
import { partitionPoint } from '../../util/binary-search.ts'
import { plural } from '../../util/plural.ts'
import type { Checker, Verdict } from '../checker.ts'
import { formatHistoryValue } from '../explain/value-format.ts'
import { describeClient } from '../explain/violation-phrases.ts'
import { EXPLAINED, invalid, type Judgement, judgeAll, judgeEach, undecided, vacuous, valid } from '../judgement.ts'
import { countsOf, dataOperations, witnessOf } from '../operation-helpers.ts'
import { withLeftOut } from '../scope.ts'
import {
  type Delivery,
  nextRevisionOf,
  type RecordedWatch,
  type RecordedWrite,
  recordedWatches,
  recordedWrites,
} from './recorded-watches.ts'

/** An event that is known to have happened, with the write or the watch that shows it. */
type KnownEvent = Pick<Delivery, 'event' | 'operation'>

export const watchesChecker: Checker = {
  name: 'watches',
  of: 'watches',
  needs: ['watch'],
  operations: [WATCH],
  drains: 'watches',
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
    const judgement = withOpenings(judge(watches, writes), watches, operations)
    return withLeftOut<Verdict>({ ...judgement, ...countsOf(judged) }, leftOut)
  },
}

function judge(watches: readonly RecordedWatch[], writes: readonly RecordedWrite[]): Judgement {
  const known = new Map<string, KnownEvent>()
  for (const { key, value, revision, operation } of writes)
    if (revision !== undefined && revision > 0 && value !== undefined)
      known.set(idOf({ revision, key }), { event: { revision, key, value }, operation })
  const origins = judgeAll(
    () => judgeEach(watches, judgeOrder),
    () => judgeOrigins(watches, writes, known),
  )
  if (origins.verdict !== 'valid') return origins
  const all = [...known.values()].sort((a, b) => a.event.revision - b.event.revision)
  let undelivered = 0
  const gaps = judgeEach(
    Map.groupBy(watches, ({ prefix }) => prefix),
    ([prefix, related]) => {
      const events = all.filter(({ event }) => event.key.startsWith(prefix))
      const reached = related.reduce((latest, watch) => Math.max(latest, nextRevisionOf(watch), watch.compaction?.revision ?? 0), 0)
      undelivered += events.length - countBefore(events, reached)
      return judgeEach(related, (watch) =>
        judgeAll(
          () => judgeGaps(watch, events),
          () => judgeEnd(watch),
        ),
      )
    },
  )
  return gaps.verdict === 'valid' ? summarize(watches, undelivered) : gaps
}

function summarize(watches: readonly RecordedWatch[], undelivered: number): Judgement {
  const delivered = watches.reduce((sum, { deliveries }) => sum + deliveries.length, 0)
  if (delivered === 0) return vacuous('no watch delivered an event, so nothing can be judged')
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

/** No event may come twice, after a later one, or apart from the others of its revision. */
function judgeOrder(watch: RecordedWatch): Judgement {
  const seen = new Map<string, Delivery>()
  return judgeEach(watch.deliveries.entries(), ([at, delivery]) => {
    const { event, list, operation } = delivery
    const [first, before] = [seen.get(idOf(event)), watch.deliveries[at - 1]]
    if (first !== undefined) return broken('not unique', watch, `got ${describeEvent(event)} twice`, [first.operation, operation])
    seen.set(idOf(event), delivery)
    if (before === undefined) return EXPLAINED
    const shown = [before.operation, operation]
    if (event.revision < before.event.revision)
      return broken('not ordered', watch, `got ${describeEvent(event)} after revision ${before.event.revision}`, shown)
    if (event.revision === before.event.revision && list !== before.list)
      return broken('not atomic', watch, `got the events of revision ${event.revision} in two responses`, shown)
    return EXPLAINED
  })
}

/** Each event must be one that its watch asked for, and have a write of its own. Adds the events to `known`. */
function judgeOrigins(watches: readonly RecordedWatch[], writes: readonly RecordedWrite[], known: Map<string, KnownEvent>): Judgement {
  const sourceId = (key: string, value: RecordedWrite['value']): string => JSON.stringify(value === undefined ? [key] : [key, value])
  // Appends are tried first, because an append fits few values and an add fits any number.
  const rank = ({ operation }: RecordedWrite): number => Number(operation.f !== 'append')
  const unplaced = Map.groupBy(
    writes.filter(({ revision, value }) => revision === undefined || value === undefined).sort((a, b) => rank(a) - rank(b)),
    ({ key, value }) => sourceId(key, value),
  )
  const computing = Map.groupBy(
    writes.filter(({ value }) => value === undefined),
    ({ key }) => key,
  )
  const deliveries = watches.flatMap((watch) => watch.deliveries.map((delivery) => ({ watch, ...delivery })))
  return judgeEach(
    deliveries.sort((a, b) => a.operation.end - b.operation.end),
    ({ watch, event, operation }) => {
      const wrong = (why: string, ...shown: readonly HistoryOperation[]): Judgement =>
        broken('wrong event', watch, `got ${describeEvent(event)}, ${why}`, [...shown, operation])
      if (!event.key.startsWith(watch.prefix) || event.revision < watch.start) return wrong('which it did not ask for')
      const other = known.get(idOf(event))
      if (other !== undefined && other.event.value !== event.value)
        return wrong(`but the change at that revision was ${describeEvent(other.event)}`, other.operation)
      if (other !== undefined) return other.operation.begin < operation.end ? EXPLAINED : wrong('which no client had written')
      known.set(idOf(event), { event, operation })
      const isEarlier = (write: RecordedWrite): boolean => write.operation.begin < operation.end
      const fits = (write: RecordedWrite): boolean => isEarlier(write) && mayCompute(write, event.value)
      const unused = unplaced.get(sourceId(event.key, undefined)) ?? []
      if (removeFirst(unplaced.get(sourceId(event.key, event.value)) ?? [], isEarlier) || removeFirst(unused, fits)) return EXPLAINED
      // An earlier event may have used this event's write, although an unused one fits it too.
      if (!unused.some(isEarlier) || !computing.get(event.key)?.some(fits)) return wrong('which no client had written')
      return undecided(`${describeWatch(watch)} got ${describeEvent(event)}, and it is not known which write made which event`)
    },
  )
}

/** Returns whether there was a write to remove. */
function removeFirst(writes: RecordedWrite[], fits: (write: RecordedWrite) => boolean): boolean {
  const at = writes.findIndex(fits)
  if (at !== -1) writes.splice(at, 1)
  return at !== -1
}

/** Whether a write whose result is not recorded can have given its key this value. */
function mayCompute({ operation: { f, invoke } }: RecordedWrite, value: string | null): boolean {
  if (f === 'append') return value?.endsWith(String(invoke.value)) === true
  return f === 'add' || f === 'mul' ? value !== null && !Number.isNaN(Number(value)) : true
}

/** A watch may pass over no event. `events` are the known events of its prefix, by revision. */
function judgeGaps(watch: RecordedWatch, events: readonly KnownEvent[]): Judgement {
  const { deliveries, start, opening } = watch
  const delivered = new Set(deliveries.map(({ event }) => idOf(event)))
  return judgeEach(events.slice(countBefore(events, start), countBefore(events, nextRevisionOf(watch))), ({ event, operation }) => {
    const at = delivered.has(idOf(event)) ? -1 : countBefore(deliveries, event.revision)
    const next = deliveries[at]
    if (next === undefined) return EXPLAINED
    const isPartial = next.event.revision === event.revision
    if (next.after === 'unknown' && !isPartial)
      return undecided(`${describeWatch(watch)} has a gap, but one of its responses is unknown and may have held the missing events`)
    const rule = isPartial ? 'not atomic' : next.after === 'resumed' ? 'not resumable' : 'not reliable'
    const what = `${next.after === 'resumed' ? 'resumed and ' : ''}got ${describeEvent(next.event)}, but not ${describeEvent(event)}`
    return broken(rule, watch, what, [deliveries[at - 1]?.operation ?? opening, operation, next.operation])
  })
}

/** Compaction may end a watch only if it has discarded a revision that the watch has not passed. */
function judgeEnd(watch: RecordedWatch): Judgement {
  const { compaction, deliveries, opening } = watch
  const needed = nextRevisionOf(watch)
  if (compaction === null || compaction.revision > needed) return EXPLAINED
  const what = `was ended by a compaction at revision ${compaction.revision}, although the revisions that it needed, from ${needed} on, were not compacted`
  return broken('not resumable', watch, what, [deliveries.at(-1)?.operation ?? opening, compaction.operation])
}

function countBefore(sorted: readonly KnownEvent[], revision: number): number {
  return partitionPoint(sorted.length, (at) => (sorted[at]?.event.revision ?? 0) < revision)
}

function broken(rule: string, watch: RecordedWatch, what: string, shown: readonly HistoryOperation[]): Judgement {
  return { ...invalid(`${rule}: ${describeWatch(watch)} ${what}`, shown), kind: rule }
}

/** Adds to a witness the `start` of each watch in it, without which its responses cannot be read. */
function withOpenings(judgement: Judgement, watches: readonly RecordedWatch[], operations: readonly HistoryOperation[]): Judgement {
  if (judgement.verdict !== 'invalid') return judgement
  const events = new Set(judgement.witness)
  const shown = new Set(operations.filter(({ invoke }) => events.has(invoke)))
  for (const { opening, responses } of watches.toReversed()) if (responses.some((response) => shown.has(response))) shown.add(opening)
  return { ...judgement, witness: witnessOf([...shown]) }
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
