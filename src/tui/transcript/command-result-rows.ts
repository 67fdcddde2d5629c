/** Formats command results, errors and plain text as screen rows. */
import type { Answer } from '../../language/answer-types.ts'
import { messageOf } from '../../util/error-message.ts'
import { chopToWidth, printable, textWidth, wrapLine } from '../../util/text-width.ts'
import { isUsageError } from '../session/lab-interface.ts'
import { type StyledRow, span, type Tone } from '../style/styled-text.ts'

export const answerTones: Readonly<Record<Answer['status'], Tone>> = { ok: 'good', fail: 'bad', unknown: 'warn', refused: 'warn' }

/** Longer commands are truncated on screen, so that they do not push their result out of view. */
export const MAX_COMMAND_CELLS = 300

export function wrapToRows(lines: readonly string[], columns: number, tone: Tone = 'plain'): readonly StyledRow[] {
  const cells = Math.max(8, columns)
  return lines
    .flatMap((line) => printable(line).split('\n'))
    .flatMap((line) => wrapLine(line, cells))
    .flatMap((text) => chopToWidth(text, cells))
    .map((text) => [span(text, tone)])
}

/** Puts a shell command after its label if both fit, or else on its own line, so that the command can be copied in one piece. */
export function labelCommand(label: string, command: string, columns: number): readonly string[] {
  const oneLine = `${label} ${command}`
  return textWidth(oneLine) <= columns ? [oneLine] : [label, command]
}

/** Formats a command's error. A usage error is shown as it is; any other is reported as a failure of the lab. */
export function commandErrorText(error: unknown): string {
  if (isUsageError(error)) return error.beside ?? error.message
  return `the lab failed: ${messageOf(error)}`
}
