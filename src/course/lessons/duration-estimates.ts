/** Estimates how long a lesson and each of its command blocks take, without running them. */
import type { ParsedCommand } from '../../language/command-ast.ts'
import { innermostCommand } from '../../language/command-classification.ts'
import { type MarkdownPiece, readMarkdown, readSteps } from '../../language/lab-file/lab-file-splitter.ts'
import type { LabBlock } from '../../language/lab-file/lab-file-types.ts'
import { DEFAULT_WITHIN_MS } from '../../language/parser/expectation-parser.ts'
import { unreachable } from '../../protocol/assert.ts'

/** The pause between two commands, so that the student sees each cause before its effect. */
export const PACE_MS = 400
/** Assumed reading speed for study material, about half of that for fiction. */
const WORDS_PER_MINUTE = 130
const CHOOSING_MS = 15_000
/** Time for the student to work out and type one command. */
const TYPING_MS = 10_000
/** Estimated duration of an `expect`. Most expectations already hold when they are first checked. */
const TYPICAL_EXPECT_MS = 150
/** If a lab gives a command a `within` timeout above the default, the command is assumed to take this fraction of that timeout. */
const TIMEOUT_USED_FRACTION = 0.08
const MAX_EXPECT_WAIT_MS = 8_000
/** Estimated duration of a check on the live cluster, which compares all replicas repeatedly. */
const LIVE_CHECK_MS = 1_500
const FRESH_CLUSTER_MS = 1_500
const COMMAND_MS = 40

/** Estimates a block's duration from the times in `wait`, `at` and `for`, and fixed estimates for other commands. */
export function estimateBlockMs({ steps }: LabBlock): number {
  return steps.reduce((sum, { command }) => (command.background ? sum : endTimeMs(command, sum)), 0)
}

function endTimeMs(command: ParsedCommand, sinceMs: number): number {
  if (command.name === 'at') return endTimeMs(innermostCommand(command), Math.max(sinceMs, command.ms))
  return sinceMs + commandMs(command)
}

function commandMs(command: ParsedCommand): number {
  if (command.name === 'wait') return command.ms
  if (command.name === 'reset') return FRESH_CLUSTER_MS
  if (command.name === 'recover') return LIVE_CHECK_MS
  if (command.name !== 'expect') return COMMAND_MS
  const { time } = command.expectation
  if (time === null) return LIVE_CHECK_MS
  if (time.kind === 'for') return time.ms
  const waitMs = time.ms <= DEFAULT_WITHIN_MS ? TYPICAL_EXPECT_MS : Math.min(MAX_EXPECT_WAIT_MS, time.ms * TIMEOUT_USED_FRACTION)
  return waitMs + (time.steadyMs ?? 0)
}

/** Estimates a lesson's duration: `runMs` plus reading time. Uses only the Markdown structure, as a full parse would slow the listing. */
export function estimateLessonMs(text: string, runMs: number): number {
  return readMarkdown(text).reduce((sum, piece) => sum + pieceMs(piece), runMs)
}

function pieceMs(piece: MarkdownPiece): number {
  switch (piece.kind) {
    case 'front':
      return 0
    case 'heading':
    case 'prose':
      return readingMs(piece.text)
    case 'fence': {
      const [word] = piece.info.split(/\s+/)
      if (word === 'lab') return stepsMs(readSteps(piece).steps.map(({ source }) => source.trim()))
      return readingMs(piece.body.join(' ')) + (word === 'predict' ? CHOOSING_MS : 0)
    }
    default:
      return unreachable(piece)
  }
}

function stepsMs(lines: readonly string[]): number {
  const tasks = lines.filter((line) => /^#+\s*you:/i.test(line)).length
  return lines.filter((line) => !line.startsWith('#')).length * PACE_MS + tasks * TYPING_MS
}

/** A reader does not see HTML comments. */
function readingMs(text: string): number {
  return ((text.replace(/<!--.*?(?:-->|$)/gs, '').match(/\S+/g)?.length ?? 0) / WORDS_PER_MINUTE) * 60_000
}
