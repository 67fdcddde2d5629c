/** Pure editing operations on a line and its cursor. The cursor is a UTF-16 index, always on a grapheme boundary. */

export interface EditBuffer {
  readonly line: string
  readonly cursor: number
}

/** Maximum line length in characters; enough for a command with a 64 kB value. */
const MAX_LINE = 80_000
/** Grapheme boundaries are searched only this many code units around the cursor. Scanning the whole line would make long pastes slow. */
const MAX_GRAPHEME_LENGTH = 64

const graphemes = new Intl.Segmenter(undefined, { granularity: 'grapheme' })

function isLowSurrogate(text: string, at: number): boolean {
  const code = text.charCodeAt(at)
  return code >= 0xdc00 && code <= 0xdfff
}

function isBlank(text: string, at: number): boolean {
  return /\s/.test(text.charAt(at))
}

export function previousGrapheme(line: string, cursor: number): number {
  if (cursor <= 0) return 0
  let from = Math.max(0, cursor - MAX_GRAPHEME_LENGTH)
  if (isLowSurrogate(line, from)) from++
  let last = from
  for (const { index } of graphemes.segment(line.slice(from, cursor))) last = from + index
  return last
}

export function nextGrapheme(line: string, cursor: number): number {
  if (cursor >= line.length) return line.length
  const first = graphemes.segment(line.slice(cursor, cursor + MAX_GRAPHEME_LENGTH)).containing(0)
  return cursor + (first?.segment.length ?? 1)
}

export function previousWordStart(line: string, cursor: number): number {
  let at = cursor
  while (at > 0 && isBlank(line, at - 1)) at--
  while (at > 0 && !isBlank(line, at - 1)) at--
  return at
}

export function nextWordEnd(line: string, cursor: number): number {
  const tail = /^\s*\S*/.exec(line.slice(cursor))
  return cursor + (tail?.[0].length ?? 0)
}

export function insertText({ line, cursor }: EditBuffer, text: string): EditBuffer {
  const clean = text.replace(/\t/g, ' ').replace(/[\x00-\x1f\x7f-\x9f]/g, '')
  let accepted = clean.slice(0, Math.max(0, MAX_LINE - line.length))
  if (accepted.length < clean.length && isLowSurrogate(clean, accepted.length)) accepted = accepted.slice(0, -1)
  return { line: line.slice(0, cursor) + accepted + line.slice(cursor), cursor: cursor + accepted.length }
}

export function removeRange({ line }: EditBuffer, from: number, to: number): EditBuffer {
  return { line: line.slice(0, from) + line.slice(to), cursor: from }
}
