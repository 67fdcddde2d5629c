/** Checks a store that keeps concurrent versions (siblings) against the clients' records of which write superseded which. */
import type { HistoryEvent } from '../../history/event-types.ts'
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { plural } from '../../util/plural.ts'
import type { Checker, Verdict } from '../checker.ts'
import { describeUnreadKeys, eventsOfOperations, formatPercentOf, nameOfOperation } from '../explain/value-format.ts'
import { describeOperation, describeRead, operationTimeFormatter, timeOf, titledViolation } from '../explain/violation-phrases.ts'
import { judgeEach } from '../judgement.ts'
import { dataOperations } from '../operation-helpers.ts'
import { countKinds, withLeftOut } from '../scope.ts'
import { MEMBERSHIP_OPERATIONS } from '../subhistory-check.ts'
import { failedWritesOf, judgePhantom } from './phantoms.ts'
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

interface VersionViolation {
  readonly key: string
  readonly kind: string
  readonly why: string
  readonly witness: readonly HistoryOperation[]
  readonly missed?: true
}

/**
 * Checks for all version anomalies. With scope `losses`, superseded versions returned as if concurrent (false siblings) are counted but do
 * not make the history invalid.
 */
export function checkVersions(history: readonly HistoryEvent[], scope: 'losses' | 'all'): Verdict {
  const { operations, counts } = dataOperations(history)
  if (!hasLineage(history))
    return {
      verdict: 'unknown',
      why: 'this check needs the version of each value, but the history records no versions',
      witness: [],
      ...counts,
    }
  const failedWrites = failedWritesOf(operations)
  const keys = [...versionGraphs(operations).values()].map((graph) => classifyWrites(graph, failedWrites))
  const tally = tallyOf(keys, operations)
  // A phantom is always an error, whereas a missing write may just be on an unreachable replica.
  const phantom = judgeEach(keys, ({ graph, phantoms }) => judgePhantom(graph, phantoms[0], failedWrites))
  if (phantom.verdict === 'invalid') return { ...phantom, why: `${phantom.why}; ${tally}`, ...counts }
  const violation = firstViolation(keys, scope)
  if (violation !== null) {
    const why = `${violation.why}; ${tally}`
    return { ...violation, verdict: 'invalid', why, witness: eventsOfOperations(violation.witness), ...counts }
  }
  const written = keys.filter(({ acknowledged }) => acknowledged.length > 0)
  const unknown = whyUnknown(written)
  if (unknown !== null) return { verdict: 'unknown', why: unknown, witness: [], ...counts }
  const unversioned = operations.flatMap(({ f, outcome, completion }) =>
    outcome === 'ok' && completion?.lineage === undefined && f !== 'get' && !MEMBERSHIP_OPERATIONS.includes(f) ? [f] : [],
  )
  const leftOut = unversioned.length === 0 ? [] : [`no version was recorded for ${countKinds(unversioned)}`]
  return withLeftOut<Verdict>({ verdict: 'valid', why: `${tally}, on ${plural(written.length, 'key')}`, witness: [], ...counts }, leftOut)
}

function whyUnknown(written: readonly WriteOutcomes[]): string | null {
  if (written.length === 0) return 'no write was acknowledged, so none could be lost'
  const unread = written.filter((key) => key.unread).map(({ graph }) => graph.key)
  if (unread.length > 0) return describeUnreadKeys(unread)
  const vague = written.find((key) => key.vague !== null)
  if (vague?.vague == null) return null
  const { key } = vague.graph
  return `${key}: ${nameOfOperation(vague.vague)} was never answered, so the check cannot tell whether it replaced the missing value or the value was lost`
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
    [sum((key) => key.phantoms.length), 'phantom'],
    [operations.filter(({ outcome }) => outcome === 'info').length, 'of unknown outcome'],
  ]
  for (const [count, label] of more) if (count > 0) parts.push(`${count} ${label}${count > 1 && /sibling|phantom/.test(label) ? 's' : ''}`)
  return parts.join('; ')
}

function firstViolation(keys: readonly WriteOutcomes[], scope: 'losses' | 'all'): VersionViolation | null {
  for (const find of [findLostWrite, findResurrection]) {
    for (const key of keys) {
      const violation = find(key)
      if (violation !== null) return violation
    }
  }
  if (scope === 'losses') return null
  for (const { graph } of keys) {
    for (const read of graph.reads) {
      const violation = findFalseSibling(graph, read)
      if (violation !== null) return violation
    }
  }
  return null
}

function findLostWrite({ graph, last, lost: [lost] }: WriteOutcomes): VersionViolation | null {
  if (lost === undefined || last === null) return null
  const read = firstReadMissing(graph, lost, last)
  const at = operationTimeFormatter([lost.write, read.operation])
  const stays = read === last ? '' : ', and so did every later read'
  const nothing = read.operation.completion?.value === null ? 'and nobody had deleted it' : 'which had not replaced it'
  const why = `${describeOperation(lost.write)} was confirmed at ${at(lost.write)}, but ${describeRead(read.operation)} at ${at(read.operation)}, ${nothing}${stays}`
  const witness = [...writersOf(graph, read), lost.write, read.operation]
  return { key: graph.key, ...titledViolation('lost', graph.key, why), witness, missed: true }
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

function findResurrection({ graph, last, undone: [undone] }: WriteOutcomes): VersionViolation | null {
  if (undone === undefined || last === null) return null
  const resurrected = last.seen.find((name) => findAncestors(graph, [undone.name], [name]).size > 0) ?? ''
  const path = pathBetween(graph, [undone.name], resurrected).map(({ write }) => write)
  const value = path.at(-1)
  const at = operationTimeFormatter([undone.write, last.operation])
  const why =
    `${describeOperation(undone.write)}, confirmed at ${at(undone.write)}, had deleted ${value === undefined ? resurrected : `what ${describeOperation(value)} wrote`}, but ` +
    `${describeRead(last.operation)} at ${at(last.operation)}`
  const witness = [...writersOf(graph, last), ...path, last.operation]
  return { key: graph.key, ...titledViolation('back', graph.key, why), witness, missed: true }
}

/** Finds two siblings in one read of which one supersedes the other. True siblings are concurrent. */
function findFalseSibling(graph: VersionGraph, read: VersionRead): VersionViolation | null {
  if (read.seen.length < 2) return null
  const [over] = findAncestors(graph, read.seen, read.seen)
  if (over === undefined) return null
  const path = pathBetween(graph, read.seen, over).map(({ write }) => write)
  const newer = path[0]
  const older = path.at(-1)
  if (newer === undefined || older === undefined) return null
  const how = path.some(({ f }) => f === 'del') ? 'had deleted' : 'had replaced'
  const why = `${describeRead(read.operation)} at ${timeOf(read.operation)}, but ${describeOperation(newer)} ${how} what ${describeOperation(older)} wrote`
  return { key: graph.key, ...titledViolation('replaced', graph.key, why), witness: [...path, read.operation] }
}

function writersOf(graph: VersionGraph, read: VersionRead): HistoryOperation[] {
  return read.seen.flatMap((name) => graph.versions.get(name)?.write ?? [])
}
