/**
 * Replaces Ink's `Output` class in the bundle, for speed. The original splits each frame into styled cells, which takes 25 ms on a 200 × 50
 * terminal. Our panes never overlap and are already clipped, so joining strings is enough.
 */
import widestRow from './cached-widest-line.ts'

interface PlacedText {
  readonly x: number
  readonly text: string
}

interface WriteOptions {
  readonly transformers: readonly ((line: string, index: number) => string)[]
}

export default class RowOutput {
  readonly #rows: PlacedText[][]

  constructor({ height }: { readonly width: number; readonly height: number }) {
    this.#rows = Array.from({ length: height }, () => [])
  }

  write(x: number, y: number, text: string, { transformers }: WriteOptions): void {
    if (text === '') return
    for (const [index, line] of text.split('\n').entries()) {
      // The `?.` discards lines that fall below the bottom of the frame.
      this.#rows[y + index]?.push({ x, text: transformers.reduce((current, transform) => transform(current, index), line) })
    }
  }

  clip(): never {
    throw new Error('a pane cannot be clipped here; cut its rows to its area before rendering')
  }

  unclip(): void {}

  get(): { readonly output: string; readonly height: number } {
    return { output: this.#rows.map(joinRow).join('\n'), height: this.#rows.length }
  }
}

function joinRow(pieces: readonly PlacedText[]): string {
  const sorted = pieces.length > 1 ? [...pieces].sort((a, b) => a.x - b.x) : pieces
  let row = ''
  let width = 0
  for (const { x, text } of sorted) {
    row += ' '.repeat(Math.max(0, x - width)) + text
    width = Math.max(width, x) + widestRow(text)
  }
  return row.trimEnd()
}
