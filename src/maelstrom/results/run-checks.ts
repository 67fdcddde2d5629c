/** The checks of a run that Maelstrom does not have: that the nodes kept to the protocol, that the run tested them, and a challenge's figures. */
import type { Verdict } from '../../checkers/checker.ts'
import type { Gap } from '../../checkers/maelstrom/types.ts'
import { withLeftOut } from '../../checkers/scope.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import { abbreviateIds } from '../../protocol/endpoint-ids.ts'
import { plural } from '../../util/plural.ts'
import { type Figures, judgeFigures } from '../glomers-challenges.ts'
import { describeStalls, judgePace } from '../pace.ts'
import type { FigureLimits, TestOptions } from '../test-options.ts'
import type { FaultPeriod } from './fault-periods.ts'
import type { NamedCheck } from './operation-stats.ts'
import type { TestRecord } from './test-record.ts'

/** The mistakes after which Maelstrom never reads a node's output again. */
const FATAL_MISTAKES: readonly string[] = ['bad-line', 'unknown-name']

function verdictOf(verdict: Verdict['verdict'], why: string, operations: number): Verdict {
  return { verdict, why, witness: [], operations, open: 0, evidence: { observations: operations, lastNs: null } }
}

/** Finds the output lines that are no valid messages, and the replies of the wrong form. */
export function findProtocolErrors({ problems, malformed }: TestRecord): Gap[] {
  const replies = malformed.map(({ f, why, count }) => ({
    why: `${plural(count, 'reply', 'replies')} to ${f} had the wrong form; the first: ${why}`,
    witness: [],
  }))
  const fatal = problems.filter(({ kind }) => FATAL_MISTAKES.includes(kind))
  if (fatal.length === 0) return replies
  const lines = fatal.reduce((sum, { count }) => sum + count, 0)
  const nodes = abbreviateIds([...new Set(fatal.map(({ node }) => node))])
  const what = plural(lines, 'line that is not a valid message', 'lines that are not valid messages')
  return [
    { why: `${nodes} wrote ${what} to standard output. Maelstrom stops reading a node at the first such line`, witness: [] },
    ...replies,
  ]
}

/** Returns what the options asked for and the run did not test, one clause each. */
export function findUntested(history: readonly HistoryEvent[], periods: readonly FaultPeriod[], { nemesis, nodes }: TestOptions): string[] {
  const requests = history.filter(({ type, final }) => type === 'invoke' && final !== true)
  if (requests.length === 0) return ['the workload sent no request']
  // A single node has no link that a partition could cut.
  if (!nemesis.includes('partition') || nodes.length === 1) return []
  const partitions = periods.filter(({ fault }) => fault.kind === 'partition')
  const isTested = partitions.some(({ fromNs, toNs }) => requests.some(({ time }) => fromNs <= time && time < toNs))
  return isTested ? [] : ['no operation began while a partition cut a link']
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
