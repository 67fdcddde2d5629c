/** Chooses the terminal's font size from the size of its box. */
import { WIDE_SCREEN_COLUMNS } from '../../../tui/screen/layout.ts'

export interface Size {
  readonly width: number
  readonly height: number
}

const COLUMNS = 80
/** The font does not grow so much that fewer rows fit. */
const ROWS = 30
/** In pixels. Below `MIN_SIZE` the terminal gives up columns instead. */
const MIN_SIZE = 11
const MIN_LESSON_SIZE = 12
const MAX_SIZE = 40
const SIZE_STEP = 0.5

/** `cellAt` returns the size of a character cell at a font size. A wide screen shows a lesson at its full height, beside the lab. */
export function fontSizeFor(box: Size, isLesson: boolean, cellAt: (fontSize: number) => Size): number {
  const largest = (columns: number, smallest: number): number | null => {
    for (let size = MAX_SIZE; size >= smallest; size -= SIZE_STEP) {
      const { width, height } = cellAt(size)
      if (width * columns <= box.width && (height * ROWS <= box.height || size <= MIN_LESSON_SIZE)) return size
    }
    return null
  }
  return (isLesson ? largest(WIDE_SCREEN_COLUMNS, MIN_LESSON_SIZE) : null) ?? largest(COLUMNS, MIN_SIZE) ?? MIN_SIZE
}
