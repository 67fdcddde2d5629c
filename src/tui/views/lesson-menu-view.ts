/**
 * The answer of `learn` as a menu. Its scroll offset is the index of the selected lesson, so every key that scrolls moves the selection.
 */
import type { LessonMenu } from '../../language/answer-types.ts'
import type { ViewState } from '../screen/types.ts'
import { glyphFor } from '../style/glyphs.ts'
import { type StyledRow, span } from '../style/styled-text.ts'
import { wrapToRows } from '../transcript/command-result-rows.ts'
import type { CommandItem } from '../transcript/transcript-items.ts'
import { parseRowFilter } from './row-filter.ts'
import { type Sheet, type SheetRequest, sheetTitle } from './scrollable-view-layout.ts'

interface MenuLine {
  readonly text: string
  /** Null for a heading or other text. */
  readonly lesson: string | null
}

export function menuOf(item: CommandItem | null): LessonMenu | undefined {
  return item?.outcome?.type === 'answer' ? item.outcome.answer.menu : undefined
}

/** Returns null if the answer is no menu, or if the filter leaves no lesson. */
export function selectedLesson(item: CommandItem | null, { scroll, filter }: ViewState): string | null {
  const lessons = matchingLines(item, filter).flatMap(({ lesson }) => lesson ?? [])
  return lessons[Math.min(scroll, lessons.length - 1)] ?? null
}

export function lessonMenuSheet(item: CommandItem, { state, area, style }: SheetRequest): Sheet {
  const body: StyledRow[] = []
  const choices: number[] = []
  const selected = selectedLesson(item, state)
  for (const { text, lesson } of matchingLines(item, state.filter)) {
    if (lesson !== null) choices.push(body.length)
    const isSelected = lesson !== null && lesson === selected
    const rows = wrapToRows([text], area.columns - 1, isSelected ? 'reverse' : 'plain')
    body.push(...rows.map((row, at) => [span(isSelected && at === 0 ? glyphFor('chosen', style) : ' ', 'accent'), ...row]))
  }
  return { head: [sheetTitle(item.line, ['choose a lesson'], style)], body, foot: [], choices }
}

function matchingLines(item: CommandItem | null, filter: string): readonly MenuLine[] {
  const { menu, value } = item?.outcome?.type === 'answer' ? item.outcome.answer : {}
  if (menu === undefined) return []
  const lessonAt = new Map(menu.entries.map(({ line, lesson }) => [line, lesson]))
  const matches = parseRowFilter(filter)
  const lines = (value ?? '').split('\n').map((text, line) => ({ text, lesson: lessonAt.get(line) ?? null }))
  return lines.filter(({ text }) => matches?.([], text) ?? true)
}
