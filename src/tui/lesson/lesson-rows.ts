/**
 * Renders a lesson up to the student's position: text, finished command blocks with their results, and answers. The next block is dimmed.
 */

import { currentPartIndex } from '../../course/lessons/player/position.ts'
import type { PlayState } from '../../course/lessons/player/state.ts'
import type { LabPart } from '../../language/lab-file/lab-file-types.ts'
import { glyphFor } from '../style/glyphs.ts'
import { rowWidth, type Style, type StyledRow, span } from '../style/styled-text.ts'
import { type BlockRows, blockRows } from './block-rows.ts'
import { blockMark } from './lesson-glyphs.ts'
import { hangingIndent, inlineRows, markdownRows } from './markdown-rows.ts'
import { predictionAnswerRows, predictionRows } from './question-rows.ts'

export interface LessonRows {
  readonly rows: readonly StyledRow[]
  /** Index of the first row of new text, which follows the last finished command block or answered question. */
  readonly firstNewRow: number
  /** Whether the rows just above `firstNewRow` show the result of a block. */
  readonly followsBlock: boolean
  /** Row of the running or most recent command; null if none has run. */
  readonly focus: number | null
}

const MARGIN = '  '

/** Renders the lesson so far. `roomy` allows decorative rows. `open` gives each check its own row instead of one summary row. */
export function lessonRows(
  state: PlayState,
  columns: number,
  style: Style,
  { roomy, open }: { roomy: boolean; open: boolean },
): LessonRows {
  const current = currentPartIndex(state)
  const rows: StyledRow[] = []
  let firstNewRow = 0
  let followsBlock = false
  let focus: number | null = null
  for (const [at, part] of state.lesson.parts.entries()) {
    if (at > current) break
    if (rows.length > 0 && !(part.kind !== 'heading' && state.lesson.parts[at - 1]?.kind === 'heading')) rows.push([])
    const begin = rows.length
    const block = part.kind === 'lab' ? labBlockRows(state, part, at, { columns, style, open }) : null
    rows.push(...(block?.rows ?? partRows(state, part, at, at === current, columns, style)))
    if (part.kind === 'heading' && part.level === 1 && roomy) rows.push(ruleBelow(rows.slice(begin), columns, style))
    if (block !== null && block.focus !== null) focus = begin + block.focus
    if (at < current && (part.kind === 'lab' || part.kind === 'predict')) {
      firstNewRow = rows.length
      followsBlock = part.kind === 'lab'
    }
    if (part.kind === 'lab') rows.push(...revealedAnswerRows(state, at, columns, style))
  }
  return { rows, firstNewRow, followsBlock, focus }
}

function partRows(state: PlayState, part: LabPart, at: number, isCurrent: boolean, columns: number, style: Style): readonly StyledRow[] {
  const width = Math.max(1, columns - MARGIN.length)
  switch (part.kind) {
    case 'heading':
      return headingRows(state, at, part.text, columns, style)
    case 'prose':
      return hangingIndent(MARGIN, markdownRows(part.text, width, style)).map((row) =>
        row.length === 1 && row[0]?.text === MARGIN ? [] : row,
      )
    case 'predict':
      return predictionRows(state, at, isCurrent, columns, style)
    case 'lab':
      return []
  }
}

function labBlockRows(
  { phase, blocks }: PlayState,
  block: Extract<LabPart, { kind: 'lab' }>,
  at: number,
  options: { columns: number; style: Style; open: boolean },
): BlockRows {
  const shown = phase.kind === 'turn' && phase.at === at && phase.shown ? phase.line : null
  return blockRows(block, blocks.get(at), { ...options, shown })
}

function headingRows(state: PlayState, at: number, text: string, columns: number, style: Style): readonly StyledRow[] {
  const mark = sectionMark(state, at)
  const head = mark === null ? span(MARGIN) : span(`${glyphFor(mark.sign, style)} `, mark.tone)
  const titleRows = inlineRows(text, Math.max(1, columns - MARGIN.length), { ...style, colour: true }, 'bold')
  return titleRows.map((row, i): StyledRow => [i === 0 ? head : span(MARGIN), ...row])
}

function ruleBelow(rows: readonly StyledRow[], columns: number, style: Style): StyledRow {
  return [span((style.ascii ? '=' : '━').repeat(Math.min(columns, Math.max(0, ...rows.map(rowWidth)))), 'dim')]
}

/** Returns the status mark for a section heading: failed if a command block failed, an arrow if current, a tick if all passed. */
function sectionMark(state: PlayState, at: number): ReturnType<typeof blockMark> {
  const { parts } = state.lesson
  const next = parts.findIndex((part, i) => i > at && part.kind === 'heading')
  const blocks = [...parts.keys()].filter((i) => i > at && (next < 0 || i < next) && parts[i]?.kind === 'lab')
  const current = currentPartIndex(state)
  const statuses = blocks.map((i) => state.blocks.get(i)?.status)
  const failure = statuses.find((status) => status === 'failed' || status === 'unknown' || status === 'environment')
  if (failure !== undefined) return blockMark(failure)
  if (current > at && (next < 0 || current < next) && current < parts.length) return { sign: 'chosen', tone: 'accent' }
  return blocks.length > 0 && statuses.every((status) => status === 'passed') ? blockMark('passed') : null
}

function revealedAnswerRows(state: PlayState, at: number, columns: number, style: Style): readonly StyledRow[] {
  const { parts } = state.lesson
  const before = parts.findLastIndex((part, i) => i < at && part.kind === 'lab')
  const due = [...state.revealed].filter((place) => place > before && place < at).sort((a, b) => a - b)
  return due.flatMap((place) => {
    const part = parts[place]
    return part?.kind === 'predict' ? [[], ...predictionAnswerRows(part, state.predictions.get(place) ?? -1, columns, style)] : []
  })
}
