/** Inserts a student's todo blocks into the answer key. All other text comes from the key. */

import type { ExerciseFence } from '../../course/exercise-block-finder.ts'
import { splitLines } from '../../util/markdown/front-matter.ts'
import type { AnswerKey } from '../answer-key.ts'
import type { SourceLocation } from '../mark-row.ts'

export interface MergedLab {
  readonly text: string
  /** The source location of each line of `text`. Index 0 is line 1. */
  readonly origins: readonly LineOrigin[]
}

export interface LineOrigin extends SourceLocation {
  readonly block: ExerciseFence | null
}

export interface StudentBlocks {
  readonly file: string
  /** The student's solutions by block id. A `lab todo` block without a solution stays empty. */
  readonly bodies: ReadonlyMap<string, ExerciseFence>
  readonly refused: ReadonlyMap<string, string>
}

/** Body of a skipped check block, because an empty block does not parse. */
const PLACEHOLDER_STEP = '> # not judged'

export function mergeIntoKey(
  { source, todos, checks }: Pick<AnswerKey, 'source' | 'todos' | 'checks'>,
  { file, bodies, refused }: StudentBlocks,
): MergedLab {
  const lines = splitLines(source.text)
  const out: string[] = []
  const origins: LineOrigin[] = []
  const add = (text: string, origin: LineOrigin): void => {
    out.push(text)
    origins.push(origin)
  }
  let at = 1
  const copyUpTo = (line: number): void => {
    for (; at < line; at++) add(lines[at - 1] ?? '', { file: source.file, line: at, block: null })
  }
  for (const block of [...todos, ...checks].sort((a, b) => a.fence.line - b.fence.line)) {
    const { fence, kind, id, name } = block
    const end = fence.bodyLine + fence.body.length
    const copyBody = (from: string, body: typeof fence): void => {
      for (const [i, text] of body.body.entries()) {
        // Drop student comments, so that submissions with the same commands produce the same text.
        if (from === file && isCommentOrBlank(text) && !isExpectedOutput(body.body[i + 1])) continue
        add(from === file ? text.replace(/^\s+(?=>)/, '') : text, { file: from, line: body.bodyLine + i, block })
      }
    }
    copyUpTo(fence.bodyLine - 1)
    at = fence.bodyLine
    const studentFence = kind === 'todo' && !refused.has(name) ? bodies.get(id)?.fence : undefined
    const place = studentFence === undefined ? { file: source.file, line: fence.line } : { file, line: studentFence.line }
    const mark = safeFenceMarker(studentFence?.body ?? fence.body)
    add(`${mark}${fence.info}`, { ...place, block: null })
    if (studentFence !== undefined) copyBody(file, studentFence)
    else if (kind === 'check' && refused.has(name)) add(PLACEHOLDER_STEP, { ...place, block })
    else if (kind === 'check') copyBody(source.file, fence)
    add(mark, { ...place, block: null })
    at = end + 1
  }
  copyUpTo(lines.length + 1)
  return { text: out.join('\n'), origins }
}

function isCommentOrBlank(text: string): boolean {
  return /^\s*(?:>\s*#.*)?$/.test(text)
}

/**
 * Whether the line is a command's expected output. A comment directly above such a line is a syntax error, so it is kept for the parser to
 * report.
 */
function isExpectedOutput(text = ''): boolean {
  return !/^\s*(?:>|$)/.test(text)
}

/** Returns a backtick fence longer than any in the body, so that a student cannot close the block and inject lab text. */
function safeFenceMarker(body: readonly string[]): string {
  const longest = body.reduce((max, line) => [...line.matchAll(/`+/g)].reduce((more, [run]) => Math.max(more, run.length), max), 2)
  return '`'.repeat(longest + 1)
}
