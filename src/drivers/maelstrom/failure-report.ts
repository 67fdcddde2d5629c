/** Explains why a node exited or did not start, with the likely cause and the node's last output. */
import { describeExit } from '../../util/io/exit-status.ts'
import { quotedLine } from '../../util/quotation.ts'
import { choosesItsFolder, type NodeProgram, relativeArgumentHint } from './node-program.ts'
import { type ProblemDescription, quoteLine } from './problems.ts'

export interface NodeOutput {
  /** The last lines of each stream, oldest first. */
  readonly stdout: readonly string[]
  readonly stderr: readonly string[]
  /** What the node wrote to standard output after its last newline. */
  readonly unfinishedLine: string
  readonly badLines: number
  /** The length of the longest body that was delivered to the node. */
  readonly longestInputLength: number
}

/** The longest line that Maelstrom's Go library can read: `bufio.MaxScanTokenSize`. */
const GO_MAX_LINE_BYTES = 64 * 1024
/** The room that an envelope takes around its body, in bytes (an estimate). */
const ENVELOPE_BYTES = 64
const MAX_SHOWN_LINE_LENGTH = 400
/** Matches the line that names an uncaught error, as Go, Python, Node.js, Java, Ruby and Rust print it. */
const ERROR_LINE = /^(?:panic:|[\w.]*(?:Error|Exception)\b|thread '.*panicked)|\(\w*Error\)$/
/** How many lines of standard error go with an unanswered request. */
const UNANSWERED_LINES = 16
/** How many lines after an error's name are shown. Python prints the stack before the name, and most other languages after it. */
const LINES_AFTER_ERROR = 5

function logLine(line: string): string {
  return quotedLine(quoteLine(line, MAX_SHOWN_LINE_LENGTH))
}

export function unfinishedLineHint(line: string): string {
  return `End each message with a newline, and flush the output. The unfinished line: ${quoteLine(line)}`
}

/** Returns the first line of the report about an exit. */
export function summarizeExit(code: number | null, signal: NodeJS.Signals | null, { stderr }: NodeOutput): string {
  const how = describeExit({ code, signal })
  const line = stderr.findLast((text) => ERROR_LINE.test(text)) ?? stderr.at(-1)
  return line === undefined ? how : `${how}: ${quoteLine(line.trim())}`
}

/** Quotes the end of a node's standard error. Many libraries log every message, so an uncaught error further up is preferred. */
export function describeUnanswered(name: string, stderr: readonly string[]): ProblemDescription {
  const errorAt = stderr.findLastIndex((line) => ERROR_LINE.test(line))
  const shown = (errorAt < 0 ? stderr : stderr.slice(0, errorAt + 1 + LINES_AFTER_ERROR)).slice(-UNANSWERED_LINES)
  const line = quoteLine((stderr.at(errorAt) ?? '').trim())
  return {
    text: `${name} left a request unanswered. The last ${errorAt < 0 ? 'line' : 'error'} in its log: ${line}`,
    stderr: shown.map((text) => logLine(text)),
  }
}

/** Returns the likely causes of an exit, as sentences. */
export function exitHints(code: number | null, program: NodeProgram, output: NodeOutput): string[] {
  const hints = [relativeArgumentHint(program)]
  const saysGoLimit = output.stderr.some((line) => line.includes('token too long'))
  if (saysGoLimit || output.longestInputLength + ENVELOPE_BYTES > GO_MAX_LINE_BYTES) {
    hints.push("It was sent a line of over 64 KiB. Maelstrom's Go library exits on such a line, so Go nodes must send smaller messages.")
  }
  if (
    hints[0] === null &&
    !choosesItsFolder(program) &&
    output.stderr.some((line) => /No such file|Cannot find module|: not found/.test(line))
  ) {
    hints.push(`Nodes run in ${program.cwd}, so a relative path does not start from your folder.`)
  }
  if (code === 0) hints.push('A node must keep reading standard input until it is killed. A wrapper script must start it with exec.')
  return hints.filter((hint) => hint !== null)
}

/** Returns the likely causes of a missing reply to `init`, as sentences. */
export function silenceHints(program: NodeProgram, { stdout, stderr, unfinishedLine, badLines }: NodeOutput): string[] {
  const hints = [relativeArgumentHint(program)]
  if (unfinishedLine !== '') hints.push(unfinishedLineHint(unfinishedLine))
  else if (badLines > 0)
    hints.push('Some of its output lines are not valid messages. Each must be one JSON object with src, dest and body.')
  else if (stdout.length > 0) hints.push("The reply must go to the request's src, with in_reply_to set to the request's msg_id.")
  else {
    hints.push('It wrote nothing to standard output. Flush the output after each message (in Python: print(…, flush=True)).')
    if (stderr.length === 0) hints.push('If the node needs more time to start, raise --init-timeout.')
  }
  return hints.filter((hint) => hint !== null)
}

/** Joins a summary, hints and the node's last output into a report of several lines. */
export function formatReport(summary: string, hints: readonly string[], { stdout, stderr, unfinishedLine }: NodeOutput): string {
  const section = (stream: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : [`Its last ${stream}:`, ...lines.map((line) => `  ${logLine(line)}`)]
  const written = unfinishedLine === '' ? stdout : [...stdout, unfinishedLine]
  return [summary, ...hints, ...section('standard output', written), ...section('standard error', stderr)].join('\n')
}
