/** The checks of a run that Maelstrom does not have: that the nodes wrote only messages, that partitions cut links, and a challenge's figures. */
import type { Verdict } from '../../../checkers/checker.ts'
import { withLeftOut } from '../../../checkers/scope.ts'
import type { HistoryEvent } from '../../../history/event-types.ts'
import { abbreviateIds } from '../../../protocol/endpoint-ids.ts'
import { plural } from '../../../util/plural.ts'
import { type Figures, judgeFigures } from '../glomers-challenges.ts'
import { describeStalls, judgePace } from '../pace.ts'
import type { FigureLimits } from '../test-options.ts'
import type { FaultPeriod } from './fault-periods.ts'
import type { NamedCheck } from './operation-stats.ts'
import type { TestRecord } from './test-record.ts'

/** The mistakes after which Maelstrom never reads a node's output again. */
const FATAL_MISTAKES: readonly string[] = ['bad-line', 'unknown-name']
/** A node that cannot handle partitions often passes if they saw fewer operations than this, and none of them lasted a client's timeout. */
const MIN_OPERATIONS_IN_PARTITIONS = 10
const LONG_PARTITION_NS = 5e9

function verdictOf(verdict: Verdict['verdict'], why: string, operations = 0): Verdict {
  return { verdict, why, witness: [], operations, open: 0, evidence: { observations: operations, lastNs: null } }
}

/** Returns an invalid check if a node wrote a line that is no valid message, or else null. */
export function checkOutput({ problems }: TestRecord): NamedCheck | null {
  const fatal = problems.filter(({ kind }) => FATAL_MISTAKES.includes(kind))
  if (fatal.length === 0) return null
  const lines = fatal.reduce((sum, { count }) => sum + count, 0)
  const nodes = abbreviateIds([...new Set(fatal.map(({ node }) => node))])
  const what = plural(lines, 'line that is not a valid message', 'lines that are not valid messages')
  const why = `${nodes} wrote ${what} to standard output. Maelstrom stops reading a node at the first such line`
  return { name: 'output', verdict: verdictOf('invalid', why), results: { 'bad-line-count': lines } }
}

/** Unknown unless the partitions cut links while the clients were at work. */
export function checkPartitions(history: readonly HistoryEvent[], periods: readonly FaultPeriod[]): NamedCheck {
  const partitions = periods.filter(({ fault }) => fault.kind === 'partition')
  const invocations = history.filter(({ type }) => type === 'invoke')
  let [during, at] = [0, 0]
  for (const { time } of invocations) {
    while ((partitions[at]?.toNs ?? Number.POSITIVE_INFINITY) <= time) at++
    if ((partitions[at]?.fromNs ?? Number.POSITIVE_INFINITY) <= time) during++
  }
  const results = { 'partition-count': partitions.length, 'operation-count': during }
  const check = (verdict: Verdict['verdict'], why: string): NamedCheck => ({
    name: 'partitions',
    verdict: verdictOf(verdict, why, invocations.length),
    results,
  })
  if (partitions.length === 0) return check('unknown', 'no partition cut a link, so this run says nothing about partitions')
  const summary = `${during} of ${plural(invocations.length, 'operation')} began while links were cut`
  const endNs = history.at(-1)?.time ?? 0
  const hasLongOne = partitions.some(({ fromNs, toNs }) => Math.min(toNs, endNs) - fromNs >= LONG_PARTITION_NS)
  if (during >= (hasLongOne ? 1 : MIN_OPERATIONS_IN_PARTITIONS)) return check('valid', summary)
  return check('unknown', `only ${summary}, so this run says little about partitions`)
}

export function checkFigures(figures: Figures, limits: FigureLimits, { pace, options }: TestRecord, operations: number): NamedCheck {
  const { isMet, text } = judgeFigures(figures, limits)
  // A short stall delays the messages under way by its length, so it can explain a narrow miss.
  const less = (ms: number | null): number | null => (ms === null ? null : ms - (pace?.longestStallMs ?? 0))
  const withoutStall = { ...figures, medianLatencyMs: less(figures.medianLatencyMs), maxLatencyMs: less(figures.maxLatencyMs) }
  const isNarrowMiss = pace !== undefined && !isMet && judgeFigures(withoutStall, limits).isMet
  const { labFaults } = judgePace(pace, options)
  const reasons = labFaults.length === 0 && isNarrowMiss ? [describeStalls(pace)] : labFaults
  const leftOut =
    reasons.length === 0 ? [] : [`message counts and latencies are not compared with their limits, because ${reasons.join(', and ')}`]
  const verdict =
    leftOut.length === 0
      ? verdictOf(isMet ? 'valid' : 'invalid', text, operations)
      : withLeftOut(verdictOf('unknown', `${leftOut[0]}; measured: ${text}`, operations), leftOut)
  return { name: 'challenge', verdict, results: { figures: text } }
}
