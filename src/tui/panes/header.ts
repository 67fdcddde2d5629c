/** The screen's two header rows. The first shows health and the verdict on the history; the second shows leader, throughput and faults. */

import { describeTimer, formatTimeLeft } from '../../events/fault-timers.ts'
import { isStarting } from '../../events/health-intervals.ts'
import { LIVE_CHECK, summariseVerdicts } from '../../events/history-verdicts.ts'
import type { NodeScene, Scene, ThroughputPoint } from '../../events/scene/scene.ts'
import { QUORUMS_FACT, type StatusFact } from '../../protocol/display-types.ts'
import { abbreviateIds, isNode } from '../../protocol/endpoint-ids.ts'
import type { DisplayLabels } from '../../protocol/leader-labels.ts'
import { plural } from '../../util/plural.ts'
import { ellipsize, printable, textWidth, wrapWords } from '../../util/text-width.ts'
import { formatLatencyMs, type OperationRates, opsPerSecond, recentRates } from '../draw/number-format.ts'
import { type SparkValue, sparkline } from '../draw/sparkline.ts'
import { glyphFor, HEALTH_WORST_FIRST } from '../style/glyphs.ts'
import { fitRow, justifyRow, rowWidth, type Span, type Style, type StyledRow, span } from '../style/styled-text.ts'
import { INVARIANTS_VIEW } from '../views/invariants-view.ts'
import { healthBadge } from './health-badge.ts'
import { labTimeSpans } from './shared-status-text.ts'
import { verdictBadges } from './verdict-badge.ts'

export interface HeaderInput {
  readonly scene: Scene
  /** Seconds by which the frozen screen lags behind the cluster; null if it is not frozen. */
  readonly heldSeconds: number | null
  /** Whether a challenge's goal is met. The violation is then a success. */
  readonly isWon?: boolean | undefined
  /** The keys that open the invariants view, if its number key alone does not. */
  readonly proofKeys?: string | undefined
}

/** The text that explains the health state is omitted if fewer terminal cells than this are left for it. */
const MIN_REASON_CELLS = 14
/** The verdict is shortened before the health state and its reason get fewer cells than this. */
const RESERVED_HEALTH_CELLS = 30
/** The mode's label moves to the second row only if that leaves this many cells for the leader and the count of faults. */
const MIN_ACTIVITY_CELLS = 35
const LABEL_GAP = '   '
const SPARKLINE_CELLS = 10
/** Widths reserved for four-digit figures, so that changing values do not shift the layout. */
const RATE_CELLS = '9999 ops/s'.length
const BEHIND_SHOWN_NS = 2e9
const LATENCY_CELLS = 'p50 9999  p99 9999 ms'.length
const GAP_CELLS = '  │  '.length

export function headerRows(input: HeaderInput, columns: number, style: Style): readonly StyledRow[] {
  const { scene, heldSeconds } = input
  const labels = [clusterLabel(scene, heldSeconds, style), ...(heldSeconds === null ? [modeLabel(scene, style)] : [])]
  const verdict = fittingVerdict(input, columns, style)
  // If the reason for the health state does not fit, drop the node count, then move the label down, then drop the predicted health.
  const attempts = [true, false].flatMap((withPrediction) =>
    [...labels, []].map((label) => {
      const end = label.length === 0 || verdict.length === 0 ? [...verdict, ...label] : [...verdict, span(LABEL_GAP), ...label]
      return { label, end, ...healthSpans(scene, withPrediction, columns - rowWidth(end), style) }
    }),
  )
  const fitting = attempts.find(({ whole, row, end }) => whole && rowWidth([...row, ...end]) + 1 < columns) ?? attempts.at(-1)
  if (fitting === undefined) return []
  const first = justifyRow(fitting.row, fitting.end, columns)
  const label = labels.at(-1) ?? []
  const room = columns - rowWidth(label) - LABEL_GAP.length
  if (fitting.label.length > 0 || room < MIN_ACTIVITY_CELLS) return [first, activityRow(scene, columns, style)]
  return [first, justifyRow(activityRow(scene, room, style), label, columns)]
}

/** Returns the longest wording of the verdict that leaves room for the health state and the start of its reason. */
function fittingVerdict({ scene, isWon, proofKeys = INVARIANTS_VIEW }: HeaderInput, columns: number, style: Style): StyledRow {
  if (isWon) return [span(`${glyphFor('holds', style)} goal met`, 'good')]
  const summary = summariseVerdicts(scene)
  if (summary.state === 'unjudged' && !awaitsCheckCommand(scene)) return []
  const badges = verdictBadges(summary, proofKeys, style)
  const healthCells = Math.min(RESERVED_HEALTH_CELLS, rowWidth(healthSpans(scene, false, columns, style).row) + 1)
  return badges.find((badge) => rowWidth(badge) + healthCells <= columns) ?? badges.at(-1) ?? []
}

/** Whether there are operations that the live check will not judge. It needs no notice, since its verdict follows the first read. */
function awaitsCheckCommand({ throughput, verdicts, commands }: Scene): boolean {
  const required = verdicts?.filter(({ isRequired }) => isRequired) ?? []
  if (required.length > 0) return required.some(({ check }) => check !== LIVE_CHECK)
  // Without `verdicts`, the scene does not say which checks are required, and any command may have been an operation.
  if (verdicts === undefined && commands.length > 0) return true
  return !verdicts?.some(({ check }) => check === LIVE_CHECK) && throughput.some((point) => opsPerSecond(point) > 0)
}

/**
 * Renders the health state and its reason, and with `withPrediction` the expected change. In the result, `whole` is false if the reason was
 * truncated.
 */
function healthSpans(
  scene: Scene,
  withPrediction: boolean,
  cells: number,
  style: Style,
): { readonly row: StyledRow; readonly whole: boolean } {
  const { observed, predicted } = scene
  if (observed === null || isStarting(scene)) return { row: [span(` ${glyphFor('starting', style)} starting `, 'reverse')], whole: true }
  const { row, why } = healthBadge({ observed, predicted, sinceChangeNs: scene.nowNs - (scene.changedNs ?? 0) }, style)
  if (predicted === null || predicted.state === observed.state || observed.state === 'healthy' || why === predicted.why)
    return withReason(row, why, [], cells)
  const isWorse = HEALTH_WORST_FIRST.indexOf(predicted.state) < HEALTH_WORST_FIRST.indexOf(observed.state)
  const expected = isWorse ? `; ${printable(predicted.why)}` : `; it ${predicted.uncertain ? 'may' : 'should'} get better`
  return withReason(row, why, withPrediction ? [span(expected)] : [], cells)
}

/** Puts the reason for the health state between `before` and `after`, truncated at a word boundary to fit. */
function withReason(
  before: StyledRow,
  reason: string,
  after: StyledRow,
  cells: number,
): { readonly row: StyledRow; readonly whole: boolean } {
  const why = printable(reason)
  const room = cells - rowWidth([...before, ...after]) - 2
  if (textWidth(why) <= room) return { row: [...before, span(` ${why}`), ...after], whole: true }
  if (room < MIN_REASON_CELLS) return { row: [...before, ...after], whole: false }
  return { row: [...before, span(` ${ellipsize(`${wrapWords(why, room - 1)[0]}…`, room)}`), ...after], whole: false }
}

function clusterLabel(scene: Scene, heldSeconds: number | null, style: Style): StyledRow {
  if (heldSeconds !== null) return [span(` frozen, ${heldSeconds} s behind; Space resumes `, 'reverse')]
  const servers = scene.nodes.filter(({ id }) => isNode(id)).length
  const dot = ` ${glyphFor('dot', style)} `
  return [...modeLabel(scene, style), span(`${dot}${plural(servers, 'node')}`, 'dim')]
}

function modeLabel({ mode, bug, slowMotion, pace, timing }: Scene, style: Style): StyledRow {
  return [
    ...labTimeSpans(slowMotion?.speed, pace, style),
    ...(bug === 'none' ? [] : [span(`bug=${printable(bug)}`, 'bad'), span(` ${glyphFor('dot', style)} `, 'dim')]),
    ...(timing === undefined ? [] : [span('simulated ', 'accent')]),
    span(mode, 'bold'),
  ]
}

/**
 * Renders leader, throughput and faults. If space is short, drops the sparklines, then the quorum sizes, and then the numbers. Faults are
 * always shown, at least as a count.
 */
function activityRow(scene: Scene, columns: number, style: Style): StyledRow {
  const leaderPart = leaderSpans(scene)
  const otherFacts = scene.facts?.filter(({ name }) => name !== QUORUMS_FACT) ?? null
  const withoutQuorums = leaderSpans({ ...scene, facts: otherFacts })
  const gap = span(`  ${style.ascii ? '|' : '│'}  `, 'dim')
  const joinParts = (parts: readonly StyledRow[]): StyledRow =>
    parts.filter((part) => part.length > 0).flatMap((part, at) => (at === 0 ? part : [gap, ...part]))
  const faultVariants = faultParts(scene, style)
  const shortestFaults = faultVariants.at(-1) ?? []
  const throughputOptions = throughputVariants(scene, style)
  const leaderVariants = [leaderPart, withoutQuorums]
  const rows = leaderVariants.flatMap((leader) =>
    faultVariants.flatMap((faults) => throughputOptions.map(({ parts, spare }) => ({ row: joinParts([leader, ...parts, faults]), spare }))),
  )
  const withoutNumbers = leaderVariants.map((leader) => ({ row: joinParts([leader, shortestFaults]), spare: 0 }))
  // With quorums, the first other fact says how many replicas are reached. The rest give way to the throughput, rather than be cut off.
  const hasQuorums = scene.facts?.some(({ name }) => name === QUORUMS_FACT) === true
  const firstFact = leaderSpans({ ...scene, facts: otherFacts?.slice(0, 1) ?? null })
  const brief = hasQuorums
    ? throughputOptions.map(({ parts, spare }) => ({ row: joinParts([firstFact, ...parts, shortestFaults]), spare }))
    : []
  const fitting = [...rows, ...withoutNumbers, ...brief].find(({ row, spare }) => rowWidth(row) + spare <= columns)
  return fitting?.row ?? fitRow(joinParts([shortestFaults, withoutQuorums]), columns)
}

function faultParts(scene: Scene, style: Style): readonly StyledRow[] {
  if (scene.faults.length === 0) return [[]]
  return faultLabels(scene, ` ${glyphFor('dot', style)} `).map((label) => [span(`${glyphFor('fault', style)} ${printable(label)}`, 'warn')])
}

/** Returns the wordings of the faults, longest first. Each has the countdown of the next fault to end. */
function faultLabels({ faults, timers = [], nowNs }: Scene, dot: string): readonly string[] {
  const count = plural(faults.length, 'fault')
  const [next] = timers
  if (next === undefined) return [faults.join(dot), count]
  const left = formatTimeLeft(next, nowNs)
  if (faults.length === 1 && timers.length === 1) return [`${faults[0]}, ends in ${left}`, `${count}, ends in ${left}`]
  const all = [...faults, ...timers.map((timer) => describeTimer(timer, nowNs))]
  return [all.join(dot), `${count}${dot}${describeTimer(next, nowNs)}`, `${count}, next ends in ${left}`]
}

/** Renders the leader and its term, or the mode's cluster-wide status values if the mode has no single leader. */
function leaderSpans(scene: Scene): StyledRow {
  const { facts, leader, term, leaderLabels, observed, nodes } = scene
  if (facts !== null)
    return facts.filter(({ phrase }) => phrase !== '').flatMap((fact, at) => [span(at === 0 ? ' ' : '  '), ...factSpans(fact)])
  const terms = term === null ? [] : [span(`  ${printable(leaderLabels.term)} `, 'dim'), span(String(term), 'bold')]
  if (leader === null) return observed === null ? [] : [span(` no ${printable(leaderLabels.lead)}`, 'warn'), ...terms]
  const others = nodes.filter(({ id, state, weight }) => id !== leader && isNode(id) && state === 'live' && weight === 'lead')
  const current = nodes.filter(({ id, state, weight }) => id === leader && state === 'live' && weight === 'lead')
  if (current.length > 0 && others.length > 0) return severalLeadersSpans([...current, ...others], leaderLabels)
  return [span(` ${printable(leaderLabels.lead)} `, 'dim'), span(leader, 'bold'), ...terms]
}

/** Renders `two leaders: n2 (term 2), n1 (term 1)`. With more leaders, the terms would not fit. */
function severalLeadersSpans(leaders: readonly NodeScene[], { lead, term }: DisplayLabels): StyledRow {
  const several = lead.replace(/(?<![aeiou])y$/, 'ie').concat('s')
  if (leaders.length > 2) return [span(printable(` ${leaders.length} ${several}: ${abbreviateIds(leaders.map(({ id }) => id))}`), 'warn')]
  const names = leaders.map(({ id, facts }) => {
    const value = facts.find(({ name }) => name === term)?.value
    return value === undefined ? id : `${id} (${term} ${value})`
  })
  return [span(printable(` two ${several}: ${names.join(', ')}`), 'warn')]
}

function factSpans({ name, value, phrase, warn }: StatusFact): StyledRow {
  if (phrase !== undefined) return [span(printable(phrase), warn === true ? 'warn' : 'dim')]
  return [span(`${printable(name)} `, 'dim'), span(printable(value), warn === true ? 'warn' : 'bold')]
}

interface ThroughputVariant {
  readonly parts: readonly StyledRow[]
  /** Extra width to reserve in case the throughput and latency numbers get more digits. */
  readonly spare: number
}

/** Returns renderings of throughput and latency, from the most to the least detailed. */
function throughputVariants({ throughput }: Scene, style: Style): readonly ThroughputVariant[] {
  const newest = throughput.at(-1)
  const recent = recentRates(throughput)
  if (newest === undefined || recent === null) return [{ parts: [], spare: 0 }]
  const last = throughput.slice(-SPARKLINE_CELLS * 2)
  const spark = (values: readonly SparkValue[]): Span => span(`  ${sparkline(values, SPARKLINE_CELLS, style)}`, 'hue0')
  // The figures of a backlog stay for a while, since a load catches up within one sample.
  const late = last.findLast(({ behind, atNs }) => behind !== undefined && newest.atNs - atNs < BEHIND_SHOWN_NS)
  const rate = rateSpans(recent, late?.behind?.wantedRate)
  const latency = latencySpans(late ?? newest)
  const growing = latency.length === 0 ? GAP_CELLS + LATENCY_CELLS : Math.max(0, LATENCY_CELLS - rowWidth(latency))
  const spare = Math.max(0, RATE_CELLS - rowWidth(rate)) + growing
  const rates = [...rate, spark(last.map(opsPerSecond))]
  const latencyWithSpark = latency.length === 0 ? [] : [...latency, spark(last.map(({ p99Ms }) => p99Ms))]
  const whole = [
    [rates, latencyWithSpark],
    [rates, latency],
    [rate, latency],
  ].map((parts) => ({ parts, spare }))
  return [...whole, { parts: [rate], spare: 0 }]
}

function rateSpans({ ended, successPercent }: OperationRates, wantedRate = 0): StyledRow {
  const rate = [span(String(ended), 'bold'), span(ended < wantedRate ? ` of ${wantedRate} ops/s` : ' ops/s', 'dim')]
  if (successPercent === null) return rate
  return [...rate, span(', ', 'dim'), span(`${successPercent === 0 ? 'none' : `${successPercent} %`} succeed`, 'warn')]
}

function latencySpans({ p50Ms, p99Ms, behind }: ThroughputPoint): StyledRow {
  if (p50Ms === null || p99Ms === null) return []
  if (behind !== undefined)
    return [
      span('p99 ', 'dim'),
      span(formatLatencyMs(p99Ms)),
      span(' ms, ', 'dim'),
      span(`${formatLatencyMs(behind.dueP99Ms)} ms since due`, 'warn'),
    ]
  return [span('p50 ', 'dim'), span(formatLatencyMs(p50Ms)), span('  p99 ', 'dim'), span(formatLatencyMs(p99Ms)), span(' ms', 'dim')]
}
