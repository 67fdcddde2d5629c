/** The dashboard's three title rows (lab, health and verdict, active faults) and its row of key help. */
import { formatTimeLeft } from '../../events/fault-timers.ts'
import { ruleTitle } from '../../events/rule-titles.ts'
import type { AttachHello, DashboardScene } from '../../lab/attach/attach-protocol.ts'
import { isNode } from '../../protocol/endpoint-ids.ts'
import type { HealthState } from '../../protocol/mode.ts'
import { formatElapsed } from '../../tui/draw/time-format.ts'
import { healthBadge } from '../../tui/panes/health-badge.ts'
import { labTimeSpans, leaderAndTerm } from '../../tui/panes/shared-status-text.ts'
import { verdictBadges } from '../../tui/panes/verdict-badge.ts'
import { glyphFor } from '../../tui/style/glyphs.ts'
import { fitRow, justifyRow, rowWidth, type Style, type StyledRow, span } from '../../tui/style/styled-text.ts'
import { formatFaultTolerance } from '../../util/fault-tolerance-label.ts'
import { plural } from '../../util/plural.ts'
import { printable } from '../../util/text-width.ts'

const LONG_HELP_COLUMNS = 110

export interface TitleView {
  readonly hello: AttachHello | null
  readonly scene: DashboardScene | null
  /** The reason why snapshots have stopped; null while they arrive. */
  readonly note: string | null
  /** Seconds since the last snapshot; 0 while snapshots arrive on time. */
  readonly silentSeconds: number
  readonly paused: boolean
}

export function titleRows(view: TitleView, columns: number, style: Style): readonly StyledRow[] {
  const { hello, scene } = view
  const lab = hello === null ? '' : `lab ${hello.pid}${scene === null ? '' : ` ${dot(style)} ${formatElapsed(scene.nowNs)}`}`
  const name: StyledRow = [span('splitbrain top', 'bold'), span(scene === null ? '' : `  ${describeCluster(scene, hello, style)}`)]
  const paused = view.paused ? [span(' paused ', 'reverse'), span(' ')] : []
  const end = [...paused, ...labTimeSpans(scene?.speed, scene?.pace, style), span(lab, 'dim')]
  const verdicts = scene === null ? [] : verdictBadges(scene.verdict, null, style)
  const [health, leader] = [healthSpans(view, style), scene === null ? [] : [span(leaderText(scene, style), 'bold')]]
  const ends = verdicts.map((verdict) => [...verdict, span('   '), ...leader])
  const healthEnd = [...ends, ...verdicts].find((row) => rowWidth([...health, ...row]) < columns) ?? verdicts.at(-1) ?? leader
  return [justifyRow(name, end, columns), justifyRow(health, healthEnd, columns), scene === null ? [] : faultRow(scene, columns, style)]
}

/** The countdown stays whole. If the faults do not fit before it, the prediction is dropped, and then their names are shortened. */
function faultRow(scene: DashboardScene, columns: number, style: Style): StyledRow {
  const faults = faultSpans(scene, style)
  const countdown = countdownSpans(scene)
  const prediction = [span(predictionText(scene, style), 'dim')]
  if (countdown.length === 0 || rowWidth([...faults, ...countdown, ...prediction]) < columns)
    return justifyRow([...faults, ...countdown], prediction, columns)
  return fitRow([...fitRow(faults, Math.max(1, columns - rowWidth(countdown))), ...countdown], columns)
}

function countdownSpans(scene: DashboardScene): StyledRow {
  const { faults, moreFaults, timers = [], nowNs } = scene
  const [next] = timers
  if (next === undefined || brokenRuleOf(scene) !== undefined) return []
  const isOnlyFault = faults.length + moreFaults === 1 && timers.length === 1
  return [span(`, ${isOnlyFault ? 'ends' : 'next ends'} in ${formatTimeLeft(next, nowNs)}`, 'warn')]
}

/** Returns the broken rule that takes the place of the faults in the title. */
function brokenRuleOf({ broken, verdict }: DashboardScene): DashboardScene['broken'][number] | undefined {
  return verdict.state === 'broken' && !verdict.isPromised ? undefined : broken[0]
}

function describeCluster({ mode, nodes, tolerates, seed, bug, block }: DashboardScene, hello: AttachHello | null, style: Style): string {
  const parts = [
    mode,
    `${formatNodeCount({ nodes })}${tolerates === null ? '' : `, f = ${tolerates}`}`,
    `seed ${seed ?? hello?.seed ?? '?'}`,
    ...(bug === 'none' ? [] : [`bug ${bug}`]),
    ...(block === null ? [] : [printable(block.heading)]),
  ]
  return parts.join(` ${dot(style)} `)
}

function healthSpans({ scene, note, silentSeconds }: TitleView, style: Style): StyledRow {
  if (note !== null) return [span(` ${glyphFor('pending', style)} `, 'reverse'), span(` ${printable(note)}`)]
  if (silentSeconds > 0) return [span(` ${glyphFor('pending', style)} `, 'reverse'), span(` no data from the lab for ${silentSeconds} s`)]
  const state = scene === null ? null : observedHealth(scene)
  if (state === null || scene === null || scene.observed === null) return [span(` ${glyphFor('starting', style)} starting `, 'reverse')]
  const { observed, predicted, nowNs, marks } = scene
  const { row, why } = healthBadge({ observed, predicted, sinceChangeNs: nowNs - (marks.at(-1)?.atNs ?? 0) }, style)
  return [...row, span(` ${printable(why)}`)]
}

/** Returns the observed health, or null while the cluster starts up (recognised as unhealthy with an empty health timeline). */
export function observedHealth({ observed, healthTimeline }: Pick<DashboardScene, 'observed' | 'healthTimeline'>): HealthState | null {
  return observed === null || (observed.state === 'unhealthy' && healthTimeline.length === 0) ? null : observed.state
}

export function formatNodeCount({ nodes }: Pick<DashboardScene, 'nodes'>): string {
  const servers = nodes.filter(({ id }) => isNode(id)).length
  return plural(servers, 'node')
}

function leaderText({ leader, term, leaderLabels, facts }: DashboardScene, style: Style): string {
  if (term !== null) return printable(leaderAndTerm({ leader, term, leaderLabels }).join(', '))
  return (facts ?? []).map(({ name, value }) => `${printable(name)} ${printable(value)}`).join(` ${dot(style)} `)
}

function faultSpans(scene: DashboardScene, style: Style): StyledRow {
  const { faults, moreFaults, faultCount } = scene
  const rule = brokenRuleOf(scene)
  if (rule !== undefined)
    return [span(`${glyphFor('unhealthy', style)} "${printable(ruleTitle(rule.name))}" is broken: ${printable(rule.why)}`, 'bad')]
  if (faults.length === 0) return [span(faultCount === 0 ? 'no faults so far' : 'no active faults', 'dim')]
  const more = moreFaults > 0 ? ` +${moreFaults}` : ''
  return [span(`${glyphFor('fault', style)} faults now: ${faults.map(printable).join('; ')}${more}`, 'warn')]
}

function predictionText({ predicted, observed }: DashboardScene, style: Style): string {
  if (predicted === null) return ''
  const spare = predicted.state === 'unhealthy' || predicted.spare < 0 ? '' : `, ${formatFaultTolerance(predicted.spare, 'broken')}`
  const differs = observed !== null && observed.state !== predicted.state ? `${glyphFor('degraded', style)} ` : ''
  return `${differs}lab predicts ${predicted.state}${predicted.uncertain ? ' (uncertain)' : ''}${spare}`
}

export function keyHelpRow(columns: number, style: Style): StyledRow {
  const [low, half, full] = style.ascii ? ['_', '=', '#'] : ['▂', '▅', '█']
  const legend = [span(low, 'good'), span(' healthy  ', 'dim'), span(half, 'warn'), span(' degraded  ', 'dim'), span(full, 'bad')]
  const keys = columns >= LONG_HELP_COLUMNS ? 'q quits   space freezes the screen   up, down scroll the nodes' : 'q quits  space freezes'
  return justifyRow([span(keys, 'dim')], [...legend, span(' unhealthy', 'dim')], columns)
}

function dot(style: Style): string {
  return style.ascii ? '|' : '·'
}
