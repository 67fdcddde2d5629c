/** Checks a store that keeps concurrent versions (siblings) against the clients' records of which write superseded which. */
import type { HistoryEvent } from '../../history/event-types.ts'
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { plural } from '../../util/plural.ts'
import type { Checker, Verdict } from '../checker.ts'
import { describeUnreadKeys, formatPercentOf, nameOfOperation } from '../explain/value-format.ts'
import { describeOperation, describeRead, operationTimeFormatter, timeOf, titledViolation } from '../explain/violation-phrases.ts'
import { EXPLAINED, invalid, type Judgement, judgeAll, judgeEach, undecided, vacuous, valid } from '../judgement.ts'
import { dataOperations } from '../operation-helpers.ts'
import { countKinds, withLeftOut } from '../scope.ts'
import { MEMBERSHIP_OPERATIONS } from '../subhistory-check.ts'
import { failedWritesOf } from './phantoms.ts'
import {
  findAncestors,
  hasLineage,
  pathBetween,
  SIBLING_OPERATIONS,
  searchAncestors,
  type VersionGraph,
  type VersionRead,
  versionGraphs,
  type WrittenVersion,
} from './version-graph.ts'
import { classifyWrites, type WriteOutcomes } from './write-outcomes.ts'

/**
 * Detects four anomalies. A lost write is neither in the final read nor superseded. A resurrected value was deleted but is returned. A
 * phantom is returned but was never written. A false sibling is returned beside a version that supersedes it, as if the two were
 * concurrent; this is harmless, and is caused by vector clock truncation or by a retry at another coordinator.
 */
export const versionsChecker: Checker = {
  name: 'versions',
  needs: SIBLING_OPERATIONS,
  wantsReads: 'every-key',
  help: 'for keys with siblings: no write is lost, and no read returns a value that was deleted, replaced or never written',
  check: (history) => checkVersions(history, 'all'),
}

/**
 * Checks for all version anomalies. With scope `losses`, superseded versions returned as if concurrent (false siblings) are counted but do
 * not make the history invalid.
 */
export function checkVersions(history: readonly HistoryEvent[], scope: 'losses' | 'all'): Verdict {
  const { operations, counts } = dataOperations(history)
  if (!hasLineage(history))
    return { ...undecided('this check needs the version of each value, but the history records no versions'), ...counts }
  const failedWrites = failedWritesOf(operations)
  const keys = [...versionGraphs(operations).values()].map((graph) => classifyWrites(graph, failedWrites))
  const tally = tallyOf(keys, operations)
  const written = keys.filter(({ acknowledged }) => acknowledged.length > 0)
  const judgement = judgeAll(
    // A phantom is always an error, whereas a missing write may just be on an unreachable replica.
    () => judgeEach(keys, ({ phantoms }) => phantoms.judgement),
    () => judgeEvidence(written),
    () => judgeEach(keys, judgeLosses),
    () => judgeEach(keys, judgeDeletes),
    () => judgeEach(scope === 'all' ? keys : [], ({ graph }) => judgeEach(graph.reads, (read) => judgeSiblings(graph, read))),
  )
  if (judgement.verdict === 'invalid') return { ...judgement, why: `${judgement.why}; ${tally}`, ...counts }
  if (judgement.verdict === 'unknown') return { ...judgement, ...counts }
  const unversioned = operations.flatMap(({ f, outcome, completion }) =>
    outcome === 'ok' && completion?.lineage === undefined && f !== 'get' && !MEMBERSHIP_OPERATIONS.includes(f) ? [f] : [],
  )
  const leftOut = unversioned.length === 0 ? [] : [`no version was recorded for ${countKinds(unversioned)}`]
  return withLeftOut<Verdict>({ ...valid(`${tally}, on ${plural(written.length, 'key')}`), ...counts }, leftOut)
}

function judgeEvidence(written: readonly WriteOutcomes[]): Judgement {
  if (written.length === 0) return vacuous('no write was acknowledged, so none could be lost')
  const unread = written.filter((key) => key.unread).map(({ graph }) => graph.key)
  return unread.length > 0 ? undecided(describeUnreadKeys(unread)) : EXPLAINED
}

function tallyOf(keys: readonly WriteOutcomes[], operations: readonly HistoryOperation[]): string {
  const sum = (count: (key: WriteOutcomes) => number) => keys.reduce((total, key) => total + count(key), 0)
  const acknowledged = sum((key) => key.acknowledged.length)
  const kinds = new Set(keys.flatMap((key) => key.acknowledged.map(({ write }) => write.f)))
  const noun = kinds.size === 1 ? `${[...kinds][0]}s` : 'writes'
  const lost = sum((key) => key.lost.length + key.undone.length)
  const parts = [
    `${lost === 0 ? 'none' : lost} of ${acknowledged} acknowledged ${noun} lost${lost === 0 ? '' : `, ${formatPercentOf(lost, acknowledged)}`}`,
  ]
  const more: [number, string][] = [
    [sum((key) => key.undone.length), 'resurrected'],
    [sum((key) => key.leftovers.filter(({ deleted }) => !deleted).length), 'false sibling'],
    [sum((key) => key.leftovers.filter(({ deleted }) => deleted).length), 'deleted sibling'],
    [sum((key) => key.phantoms.count), 'phantom'],
    [operations.filter(({ outcome }) => outcome === 'info').length, 'of unknown outcome'],
  ]
  for (const [count, label] of more) if (count > 0) parts.push(`${count} ${label}${count > 1 && /sibling|phantom/.test(label) ? 's' : ''}`)
  return parts.join('; ')
}

function violation(title: 'lost' | 'back' | 'replaced', key: string, sentence: string, proof: readonly HistoryOperation[]): Judgement {
  const { kind, why } = titledViolation(title, key, sentence)
  return { ...invalid(why, proof), kind, key, ...(title !== 'replaced' && { missed: true }) }
}

function judgeLosses({ graph, last, vague, lost: [lost] }: WriteOutcomes): Judgement {
  if (vague !== null)
    return undecided(
      `${graph.key}: ${nameOfOperation(vague)} was never answered, so the check cannot tell whether it replaced the missing value or the value was lost`,
    )
  if (lost === undefined || last === null) return EXPLAINED
  const read = firstReadMissing(graph, lost, last)
  const at = operationTimeFormatter([lost.write, read.operation])
  const stays = read === last ? '' : ', and so did every later read'
  const nothing = read.operation.completion?.value === null ? 'and nobody had deleted it' : 'which had not replaced it'
  const why = `${describeOperation(lost.write)} was confirmed at ${at(lost.write)}, but ${describeRead(read.operation)} at ${at(read.operation)}, ${nothing}${stays}`
  return violation('lost', graph.key, why, [...writersOf(graph, read), lost.write, read.operation])
}

const MAX_LOOKBACK_READS = 200

function firstReadMissing(graph: VersionGraph, { name, write }: WrittenVersion, last: VersionRead): VersionRead {
  let since = last
  for (const read of graph.reads.slice(-MAX_LOOKBACK_READS).reverse()) {
    if (read.operation.begin < write.end || read.seen.includes(name)) return since
    const { found, vague } = searchAncestors(graph, read.seen, [name])
    if (vague || found.has(name)) return since
    since = read
  }
  return since
}

function judgeDeletes({ graph, last, undone: [undone] }: WriteOutcomes): Judgement {
  if (undone === undefined || last === null) return EXPLAINED
  const resurrected = last.seen.find((name) => findAncestors(graph, [undone.name], [name]).size > 0) ?? ''
  const path = pathBetween(graph, [undone.name], resurrected).map(({ write }) => write)
  const value = path.at(-1)
  const at = operationTimeFormatter([undone.write, last.operation])
  const why =
    `${describeOperation(undone.write)}, confirmed at ${at(undone.write)}, had deleted ${value === undefined ? resurrected : `what ${describeOperation(value)} wrote`}, but ` +
    `${describeRead(last.operation)} at ${at(last.operation)}`
  return violation('back', graph.key, why, [...writersOf(graph, last), ...path, last.operation])
}

/** True siblings are concurrent, so of those in one read none may supersede another. */
function judgeSiblings(graph: VersionGraph, read: VersionRead): Judgement {
  const [over] = read.seen.length < 2 ? [] : findAncestors(graph, read.seen, read.seen)
  if (over === undefined) return EXPLAINED
  const path = pathBetween(graph, read.seen, over).map(({ write }) => write)
  const [newer, older] = [path[0], path.at(-1)]
  if (newer === undefined || older === undefined) return EXPLAINED
  const how = path.some(({ f }) => f === 'del') ? 'had deleted' : 'had replaced'
  const why = `${describeRead(read.operation)} at ${timeOf(read.operation)}, but ${describeOperation(newer)} ${how} what ${describeOperation(older)} wrote`
  return violation('replaced', graph.key, why, [...path, read.operation])
}

function writersOf(graph: VersionGraph, read: VersionRead): HistoryOperation[] {
  return read.seen.flatMap((name) => graph.versions.get(name)?.write ?? [])
}
