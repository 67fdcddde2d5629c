/** Formats a command's answer as the lines that are printed and that lab files match against. */
import { alignColumns } from '../../util/aligned-columns.ts'
import { rephraseForDisplay } from '../../util/answer-phrases.ts'
import { escapeControls } from '../../util/control-characters.ts'
import { showRead, showValue } from '../../util/quoted-text.ts'
import { formatDuration } from '../../util/units.ts'
import type { Answer } from '../answer-types.ts'

/**
 * Formats an answer as lines. `get` shows the bare value; `add`, `mul` and `append` show `ok NEWVALUE`; other commands show their output.
 * `timeoutMs` appears in the text of an unknown outcome that has no other reason.
 */
export function formatAnswer(answer: Answer, command: string, timeoutMs = 3000): string[] {
  if (command === 'exec' && answer.status !== 'refused') return formatProgramOutput(answer)
  switch (answer.status) {
    case 'ok':
      return formatOk(answer, command)
    case 'fail':
      if (command === 'check') return formatVerdicts('fail', answer)
      return [withCode('fail', answer.code, answer.text ?? 'it certainly did not happen')]
    case 'unknown':
      if (command === 'check') return formatVerdicts('unknown', answer)
      return [
        withCode('unknown', answer.code ?? 'timeout', answer.text ?? `no answer in ${formatDuration(timeoutMs)}; it may still happen`),
      ]
    case 'refused':
      return [`refused: ${stripControls(answer.text ?? 'not possible in the current state')}`]
  }
}

/**
 * Rewords an unsuccessful answer for the interactive screen, so that status and code do not read as one phrase: `unknown timeout:`
 * becomes `unknown (timeout):`. A verdict states its own result and needs neither. Later lines may be a program's output, and are kept.
 */
export function rephraseForScreen([first, ...more]: readonly string[]): readonly string[] {
  if (first === undefined) return []
  const line = rephraseForDisplay(first)
    .replace(/^(?:fail|unknown) check: (?=[^:]+: (?:invalid|unknown)$)/, '')
    .replace(/^(fail|unknown) ([\w-]+): /, '$1 ($2): ')
  return [line, ...more]
}

/** Returns the lines of the answer's table; null if it has none. */
export function formatAnswerTable({ table }: Pick<Answer, 'table'>): string[] | null {
  return table === undefined ? null : alignColumns(table)
}

/** The key-value commands that return the new value, which is printed after `ok`. */
export const UPDATE_COMMANDS: readonly string[] = ['add', 'mul', 'append']

function formatOk(answer: Answer, command: string): string[] {
  const { value = null, text } = answer
  if (command === 'get') return [showRead(answer)]
  if (value !== null && UPDATE_COMMANDS.includes(command) && answer.verbatim !== true) return [`ok ${showValue(value)}`]
  // A mode's own operation formats its result itself, except that blanks at its ends must be visible.
  if (value !== null && answer.isReport !== true && !value.includes('\n') && value !== value.trim()) return [showValue(value)]
  if (value !== null) return value.split('\n')
  return [text === undefined || text === '' ? 'ok' : `ok ${stripControls(text)}`]
}

/** Formats the answer to `check`. A verdict other than `valid` keeps its line breaks, because its lines show the counterexample. */
function formatVerdicts(status: string, { code, text = '' }: Answer): string[] {
  const [first = '', ...more] = text.split('\n')
  return [withCode(status, code, first), ...more.map(stripControls)]
}

/** Formats the answer to `exec`. Blank lines are left out, since a lab file cannot expect one. */
function formatProgramOutput({ status, code, text = '', value, quotes = [] }: Answer): string[] {
  const [why = ''] = text.split('\n')
  const output = quotes.flatMap((quote) => quote.split('\n'))
  const lines = status === 'ok' ? (value ?? 'ok').split('\n') : [withCode(status, code, why), ...output]
  return lines.filter((line) => line.trim() !== '').map(escapeControls)
}

function withCode(status: string, code: string | undefined, why: string): string {
  return `${status}${code === undefined ? '' : ` ${code}`}: ${stripControls(why)}`
}

/** Replaces control characters with spaces, so that a message stays on one line. */
function stripControls(text: string): string {
  return text.replace(/[\u0000-\u001f\u007f]+/g, ' ')
}
