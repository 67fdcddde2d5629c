/** Shows the source of a handler. */

import { dirname, resolve } from 'node:path'
import type { HandlerCall } from '../../events/step-types.ts'
import { packagePath } from '../../package.ts'
import type { Mode } from '../../protocol/mode.ts'
import { readBounded } from '../../util/io/bounded-read.ts'

const LINES_BEFORE = 2
const MAX_LINES = 60

/** Returns the lines from just before the handler to its end, which is the next line with the same indentation. */
export function sourceLines({ source = '', cause }: HandlerCall, mode: Mode): string[] {
  const [, file, line] = /^(.*?):(\d+)(?::\d+)?$/.exec(source) ?? []
  if (file === undefined) return [`${cause}: no handler of the protocol ran`]
  const paths =
    mode.source === undefined ? [packagePath(file)] : [resolve(file), resolve(dirname(mode.source.path), file), packagePath(file)]
  const lines = paths.map(readLines).find((found) => found !== null)
  if (lines === undefined) return [`${source} cannot be read${mode.source === undefined ? "; it is in Splitbrain's repository" : ''}`]
  const first = Number(line) - 1
  const indentOf = (text = ''): number => text.search(/\S/)
  const isEnd = (text: string, at: number): boolean =>
    at > first && indentOf(text) >= 0 && indentOf(text) <= indentOf(lines[first]) && !/[{(]$/.test(text)
  const end = isComplete(lines[first] ?? '') ? first : lines.findIndex(isEnd)
  const last = Math.min(first + MAX_LINES, end === -1 ? lines.length : end)
  const from = Math.max(0, first - LINES_BEFORE)
  const numbered = lines
    .slice(from, last + 1)
    .map((text, at) => `${from + at === first ? '>' : ' '}${String(from + at + 1).padStart(4)}  ${text}`.trimEnd())
  return [source, ...numbered]
}

/** Whether a line closes all brackets that it opens, and no arrow continues it. */
function isComplete(line: string): boolean {
  return line.match(/[{(]/g)?.length === line.match(/[})]/g)?.length && /[,}]\s*$/.test(line)
}

function readLines(path: string): string[] | null {
  try {
    return readBounded(path)
      .toString()
      .replace(/^\ufeff/, '')
      .split(/\r\n|\r|\n/)
  } catch {
    return null
  }
}
