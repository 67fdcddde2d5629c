/** The dashboard's list panes: message rates by type, the log of faults and health changes, and active faults. */
import { ruleTitle } from '../../events/rule-titles.ts'
import type { DashboardScene, FaultLogLine } from '../../lab/attach/attach-protocol.ts'
import { horizontalBar } from '../../tui/draw/sparkline.ts'
import { formatElapsed } from '../../tui/draw/time-format.ts'
import { timerRow } from '../../tui/panes/shared-status-text.ts'
import type { Area } from '../../tui/screen/types.ts'
import { glyphFor, healthTones } from '../../tui/style/glyphs.ts'
import { fitRow, type Style, type StyledRow, span, type Tone } from '../../tui/style/styled-text.ts'
import { printable, textWidth } from '../../util/text-width.ts'

export function ruledRows(name: string, area: Area, style: Style, rows: (area: Area) => readonly StyledRow[]): readonly StyledRow[] {
  const rule = style.ascii ? '-' : '─'
  const left = `${rule}${rule} `
  const right = ` ${rule.repeat(Math.max(0, area.columns - left.length - name.length - 1))}`
  const head = fitRow([span(left, 'dim'), span(name, 'bold'), span(right, 'dim')], area.columns)
  return [head, ...rows({ columns: area.columns, rows: area.rows - 1 })]
}

const MAX_TYPE_CELLS = 22

export function messageRateRows({ rates }: Pick<DashboardScene, 'rates'>, { columns, rows }: Area, style: Style): readonly StyledRow[] {
  if (rates.length === 0) return [[span('none in the last seconds', 'dim')]].slice(0, rows)
  const [, maxRate] = rates[0] ?? ['', 1]
  const shown = rates.slice(0, rows)
  const nameCells = Math.min(MAX_TYPE_CELLS, Math.max(...shown.map(([type]) => textWidth(printable(type)))))
  const rateCells = Math.max(...shown.map(([, rate]) => formatRate(rate).length))
  const cells = Math.max(0, columns - nameCells - rateCells - 2)
  return shown.map(([type, rate], at) => [
    ...fitRow([span(printable(type).padEnd(nameCells))], nameCells),
    span(` ${formatRate(rate).padStart(rateCells)} `, 'bold'),
    span(horizontalBar(rate / maxRate, cells, style), TYPE_TONES[at % TYPE_TONES.length] ?? 'plain'),
  ])
}

const TYPE_TONES: readonly Tone[] = ['hue0', 'hue1', 'hue2', 'hue3', 'hue4', 'hue5']

export function formatRate(rate: number): string {
  return rate >= 10 || rate === 0 ? String(Math.round(rate)) : rate.toFixed(1)
}

export function faultLogRows({ log }: Pick<DashboardScene, 'log'>, { columns, rows }: Area, style: Style): readonly StyledRow[] {
  if (log.length === 0) return [[span('nothing has happened yet', 'dim')]].slice(0, rows)
  const shown = log.slice(-Math.max(0, rows))
  const timeCells = Math.max(0, ...shown.map(({ atNs }) => formatElapsed(atNs).length))
  return shown.map((line) => {
    const { mark, tone, words } = formatLogLine(line, style)
    return fitRow([span(`${formatElapsed(line.atNs).padStart(timeCells)} `, 'dim'), span(`${mark} `, tone), ...words], columns)
  })
}

function formatLogLine(
  { kind, text }: FaultLogLine,
  style: Style,
): { readonly mark: string; readonly tone: Tone; readonly words: StyledRow } {
  const safeText = printable(text)
  switch (kind) {
    case 'fault':
      return { mark: glyphFor(kind, style), tone: 'warn', words: [span(safeText, 'bold')] }
    case 'undone':
      return { mark: glyphFor(kind, style), tone: 'good', words: [span(safeText, 'bold')] }
    case 'finding':
      return { mark: glyphFor('unhealthy', style), tone: 'bad', words: [span('finding ', 'bad'), span(safeText)] }
    case 'healthy':
    case 'degraded':
    case 'unhealthy':
      return { mark: glyphFor(kind, style), tone: healthTones[kind], words: [span(kind, healthTones[kind]), span(` ${safeText}`)] }
  }
}

export function activeFaultRows(
  scene: Pick<DashboardScene, 'faults' | 'moreFaults' | 'timers' | 'nowNs' | 'broken' | 'rules' | 'unjudged'>,
  area: Area,
  style: Style,
): readonly StyledRow[] {
  const { faults, moreFaults, timers = [], nowNs, broken, rules, unjudged } = scene
  const holding = rules - unjudged
  const rows: StyledRow[] = [
    ...broken.map(
      ({ name, why }): StyledRow => [span(`${glyphFor('unhealthy', style)} ${printable(ruleTitle(name))}: `, 'bad'), span(printable(why))],
    ),
    ...faults.map((text): StyledRow => [span(`${glyphFor('fault', style)} ${printable(text)}`, 'warn')]),
    ...(moreFaults > 0 ? [[span(`  ${moreFaults} more`, 'dim')]] : []),
    ...timers.map((timer) => timerRow(timer, nowNs, area.columns, style)),
  ]
  if (faults.length === 0) rows.push([span('nothing', 'dim')])
  if (broken.length === 0 && holding > 0) {
    const words = unjudged === 0 ? `all ${rules} rules hold so far` : `${holding} of ${rules} rules hold, ${unjudged} not checked yet`
    rows.push([span(`${glyphFor('healthy', style)} `, 'good'), span(words)])
  }
  return rows.slice(0, area.rows).map((row) => fitRow(row, area.columns))
}

/** Each list pane's name in the layout, its title and its renderer. */
export const LIST_PANES = [
  ['messages', 'messages a second', messageRateRows],
  ['faults', 'faults now', activeFaultRows],
  ['log', 'faults and health', faultLogRows],
] as const
