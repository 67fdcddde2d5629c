/** What was typed, what came of it, and what happened meanwhile: a bounded list from which the newest rows are drawn at any width. */

import { ellipsize, printable, textWidth } from '../../lab/execute/text-width.ts'
import { forPeople } from '../../lab/language/answers.ts'
import { leftToHappen } from '../../lab/language/which-command.ts'
import type { LabEvent } from '../../lab/types.ts'
import { aboutCommand, answerTones, errorText, foldedText, LONGEST_COMMAND } from '../answer-rows.ts'
import { answerText } from '../answer-text.ts'
import type { Outcome } from '../pending.ts'
import { type Row, rowWidth, type Span, type Style, span, type Tone } from '../style.ts'
import { barSpans } from './draw/bar.ts'
import { joinedText } from './said-alike.ts'
import { healthTones, sign } from './signs.ts'
import type { Area } from './types.ts'
import { filterOf } from './views/filter.ts'

/** Rows of one item; the rest is counted. */
const MAX_ITEM_ROWS = 400
const BAR_CELLS = 20
const LEAST_BAR_CELLS = 4

export interface CommandItem {
  readonly type: 'command'
  readonly line: string
  readonly sinceMs: number
  /** There once it runs, if it is known how long that takes. */
  readonly run?: { readonly fromMs: number; readonly lengthMs: number }
  readonly outcome: Outcome | null
}

export interface EventItem {
  readonly type: 'event'
  readonly event: LabEvent
  /** Nodes that said the same a moment later, in the order they did. */
  readonly others: readonly string[]
}

export type Item =
  | CommandItem
  | EventItem
  /** `command`: to be copied from the end of it. */
  | { readonly type: 'note'; readonly text: string; readonly command?: string }

export interface TranscriptView {
  /** Rows between the newest row and the last one shown. */
  readonly back: number
  /** Words that all must occur, `!word` must not. */
  readonly filter: string
  readonly nowMs: number
}

/**
 * The rows that end `back` rows before the newest. Answers them and how far back they really are: nobody scrolls beyond the beginning. `hidden`: rows
 * of the newest command, or of its answer, that had no room above them.
 */
export function transcriptRows(
  items: readonly Item[],
  view: TranscriptView,
  area: Area,
  style: Style,
): { readonly rows: readonly Row[]; readonly back: number; readonly hidden: number } {
  const shown = filtered(items, view)
  const wanted = area.rows + view.back
  const blocks: (readonly Row[])[] = []
  let count = 0
  let oldest: Item | undefined
  for (let at = shown.length - 1; at >= 0 && count < wanted; at--) {
    const item = shown[at]
    if (item === undefined) break
    oldest = item
    const rows = itemRows(item, view.nowMs, area.columns, style)
    blocks.push(rows)
    count += rows.length
  }
  const all = blocks.reverse().flat()
  const back = Math.max(0, Math.min(view.back, all.length - area.rows))
  const end = all.length - back
  const from = Math.max(0, end - area.rows)
  const isNewest = oldest?.type === 'command' && oldest === shown.findLast(({ type }) => type === 'command')
  return { rows: all.slice(from, end), back, hidden: isNewest ? from : 0 }
}

/**
 * How far back the rows in sight are once `items` have become `now`: what is read stays where it is, whatever comes below it.
 */
export function heldBack(items: readonly Item[], now: readonly Item[], view: TranscriptView, columns: number, style: Style): number {
  if (view.back === 0 || items === now) return view.back
  const [before, after] = [filtered(items, view), filtered(now, view)]
  const heightOf = (item: Item): number => itemRows(item, view.nowMs, columns, style).length
  let height = 0
  for (const item of before.toReversed()) {
    height += heightOf(item)
    // Below what is in sight, or completed since and therefore another one.
    const at = height <= view.back ? -1 : after.lastIndexOf(item)
    if (at >= 0) return view.back + after.slice(at).reduce((sum, one) => sum + heightOf(one), 0) - height
  }
  return view.back
}

function filtered(items: readonly Item[], { filter }: TranscriptView): readonly Item[] {
  const wants = filterOf(filter)
  return wants === null ? items : items.filter((item) => wants([], itemText(item)))
}

function itemText(item: Item): string {
  switch (item.type) {
    case 'command':
      return `${item.line} ${item.outcome?.type === 'answer' ? answerText(item.line, item.outcome.answer).lines.join(' ') : ''}`
    case 'event':
      return joinedText(item)
    case 'note':
      return `${item.text} ${item.command ?? ''}`
  }
}

interface Drawn {
  readonly columns: number
  readonly style: Style
  readonly rows: readonly Row[]
}

/** What is drawn of an item changes only with the screen: a value of 64 kB is not measured again for every frame. */
const drawn = new WeakMap<Item, Drawn>()

function itemRows(item: Item, nowMs: number, columns: number, style: Style): readonly Row[] {
  if (item.type === 'command' && item.outcome === null) return rowsOf(item, nowMs, columns, style)
  const known = drawn.get(item)
  if (known?.columns === columns && known.style === style) return known.rows
  const rows = rowsOf(item, nowMs, columns, style)
  drawn.set(item, { columns, style, rows })
  return rows
}

function rowsOf(item: Item, nowMs: number, columns: number, style: Style): readonly Row[] {
  switch (item.type) {
    case 'command':
      return commandRows(item, nowMs, columns, style)
    case 'event':
      return eventRows(item, columns, style)
    case 'note':
      return bounded(foldedText(item.command === undefined ? [item.text] : aboutCommand(item.text, item.command, columns), columns, 'dim'))
  }
}

/** A command completes in place: beside it where there is room, below it where not. */
function commandRows(item: CommandItem, nowMs: number, columns: number, style: Style): readonly Row[] {
  const { line, outcome } = item
  const head = [span(`${sign('prompt', style)} `, 'accent'), span(ellipsize(printable(line), LONGEST_COMMAND), 'bold')]
  if (outcome === null) return [[...head, span('  '), ...waitingSpans(item, nowMs, columns - rowWidth(head) - 2, style)]]
  const { lines, tone, aside } = outcomeText(line, outcome)
  const only = lines.length === 1 ? (lines[0] ?? '') : null
  const arrow = span(`  ${sign('answer', style)} `, 'dim')
  const tail = aside === '' ? [] : [span(`  ${aside}`, 'dim')]
  if (only !== null) {
    const beside = [...head, arrow, span(only, tone), ...tail]
    if (rowWidth(beside) <= columns) return [beside]
    if (textWidth(only) + 2 <= columns)
      return [
        [...head, ...tail],
        [span('  '), span(only, tone)],
      ]
  }
  return bounded([[...head, ...tail], ...foldedText(lines, columns - 2, tone).map((row): Row => [span('  '), ...row])])
}

/** How much is left where that is known, else how long it has taken. */
function waitingSpans({ sinceMs, run }: CommandItem, nowMs: number, room: number, style: Style): readonly Span[] {
  const leftMs = run === undefined ? 0 : run.fromMs + run.lengthMs - nowMs
  if (run !== undefined && leftMs > 0) {
    const left = `${Math.ceil(leftMs / 1000)} s left`
    const cells = Math.min(BAR_CELLS, room - left.length - 1)
    const bar = cells < LEAST_BAR_CELLS ? [] : [...barSpans(1 - leftMs / run.lengthMs, cells, style), span(' ')]
    return [...bar, span(left, 'accent')]
  }
  const seconds = Math.floor((nowMs - sinceMs) / 1000)
  return [span(`${sign('pending', style)}${seconds < 1 ? '' : ` ${seconds} s`}`, 'accent')]
}

function outcomeText(line: string, outcome: Outcome): { readonly lines: readonly string[]; readonly tone: Tone; readonly aside: string } {
  switch (outcome.type) {
    case 'answer': {
      const { lines, aside } = answerText(line, outcome.answer)
      return { lines: outcome.answer.status === 'ok' ? lines : lines.map(forPeople), aside, tone: answerTones[outcome.answer.status] }
    }
    case 'lines':
      return { lines: outcome.lines.map(printable), tone: 'plain', aside: '' }
    case 'error':
      return { lines: [printable(errorText(outcome.error))], tone: 'bad', aside: '' }
    case 'stopped':
      return {
        lines: [outcome.asked ? `unknown stopped: you stopped waiting${leftToHappen(line)}` : 'refused: stopped before it began'],
        tone: 'warn',
        aside: '',
      }
  }
}

/** When and what; those that tell of health carry its sign and colour. */
function eventRows(item: EventItem, columns: number, style: Style): readonly Row[] {
  const { event } = item
  const at = `${(event.time / 1e9).toFixed(1)}s`.padStart(8)
  const text = printable(joinedText(item)).replaceAll('\n', ' ')
  const { mark, tone } = eventLook(event, style)
  const words = foldedText([text], columns - at.length - 3, tone)
  return words.map(
    (row, index): Row =>
      index === 0 ? [span(`${at} `, 'dim'), span(`${mark} `, tone), ...row] : [span(' '.repeat(at.length + 3)), ...row],
  )
}

function eventLook(event: LabEvent, style: Style): { readonly mark: string; readonly tone: Tone } {
  if (event.type === 'health' && event.which === 'observed' && isHealth(event.state))
    return { mark: sign(event.state, style), tone: healthTones[event.state] }
  if (event.type === 'finding' || event.type === 'broken' || event.failed === true) return { mark: sign('unhealthy', style), tone: 'bad' }
  if (event.type === 'fault') return { mark: sign('fault', style), tone: 'warn' }
  if (event.type === 'undone') return { mark: sign('undone', style), tone: 'good' }
  return { mark: sign('dot', style), tone: 'dim' }
}

function isHealth(state: unknown): state is keyof typeof healthTones {
  return state === 'healthy' || state === 'degraded' || state === 'unhealthy'
}

function bounded(rows: readonly Row[]): readonly Row[] {
  if (rows.length <= MAX_ITEM_ROWS) return rows
  return [...rows.slice(0, MAX_ITEM_ROWS - 1), [span(`  and ${rows.length - MAX_ITEM_ROWS + 1} more rows`, 'dim')]]
}
