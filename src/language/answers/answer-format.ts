/** Formats a command's answer as the lines that are printed and that lab files match against. */

import { UPDATE_COMMANDS } from '../../protocol/mode-commands.ts'
import { alignColumns } from '../../util/aligned-columns.ts'
import { type AnswerFailure, failureAsPrinted, failureForScreen } from '../../util/answer-failure.ts'
import { escapeControls } from '../../util/control-characters.ts'
import { showRead, showValue } from '../../util/quoted-text.ts'
import { formatDuration } from '../../util/units.ts'
import type { Answer } from '../answer-types.ts'

const DEFAULT_TIMEOUT_MS = 3000

/**
 * Formats an answer as lines. `get` shows the bare value; `add`, `mul` and `append` show `ok NEWVALUE`; other commands show their output.
 * `timeoutMs` appears in the text of an unknown outcome that has no other reason.
 */
export function formatAnswer(answer: Answer, command: string, timeoutMs = DEFAULT_TIMEOUT_MS): string[] {
  const failure = answerFailure(answer, command, timeoutMs)
  if (failure !== null) return [failureAsPrinted(failure), ...linesBelowFailure(answer, command)]
  return command === 'exec' ? programLines([answer.value ?? 'ok']) : formatOk(answer, command)
}

/** Like `formatAnswer`, with a failure in the words of the interactive screen. */
export function formatAnswerForScreen(answer: Answer, command: string): string[] {
  const failure = answerFailure(answer, command)
  return failure === null ? formatAnswer(answer, command) : [failureForScreen(failure), ...linesBelowFailure(answer, command)]
}

/** Returns the parts of the answer's first line; null if the answer is `ok`. */
export function answerFailure({ status, code, text }: Answer, command: string, timeoutMs = DEFAULT_TIMEOUT_MS): AnswerFailure | null {
  if (status === 'ok') return null
  if (status === 'refused') return { status, reason: stripControls(text ?? 'not possible in the current state') }
  const [firstLine = ''] = (text ?? '').split('\n')
  if (command === 'exec') return { status, code, reason: escapeControls(stripControls(firstLine)) }
  if (command === 'check') return { status, code, reason: stripControls(firstLine), ...(code === 'check' && { isVerdict: true }) }
  if (status === 'fail') return { status, code, reason: stripControls(text ?? 'it certainly did not happen') }
  const reason = stripControls(text ?? `no answer in ${formatDuration(timeoutMs)}; it may still happen`)
  return { status, code: code ?? 'timeout', reason }
}

/** Returns the lines of the answer's table; null if it has none. */
export function formatAnswerTable({ table }: Pick<Answer, 'table'>): string[] | null {
  return table === undefined ? null : alignColumns(table)
}

function formatOk(answer: Answer, command: string): string[] {
  const { value = null, text } = answer
  if (command === 'get') return [showRead(answer)]
  if (value !== null && UPDATE_COMMANDS.includes(command) && answer.verbatim !== true) return [`ok ${showValue(value)}`]
  // A mode's own operation formats its result itself, except that blanks at its ends must be visible.
  if (value !== null && answer.isReport !== true && !value.includes('\n') && value !== value.trim()) return [showValue(value)]
  if (value !== null) return value.split('\n')
  return [text === undefined || text === '' ? 'ok' : `ok ${stripControls(text)}`]
}

/** Returns a program's output, or the counterexample of a verdict. */
function linesBelowFailure({ status, text = '', quotes = [] }: Answer, command: string): string[] {
  if (status === 'refused') return []
  if (command === 'exec') return programLines(quotes)
  return command === 'check' ? text.split('\n').slice(1).map(stripControls) : []
}

/** Blank lines are left out, since a lab file cannot expect one. */
function programLines(outputs: readonly string[]): string[] {
  const lines = outputs.flatMap((output) => output.split('\n'))
  return lines.filter((line) => line.trim() !== '').map(escapeControls)
}

/** Replaces control characters with spaces, so that a message stays on one line. */
function stripControls(text: string): string {
  return text.replace(/[\u0000-\u001f\u007f]+/g, ' ')
}
