/** Reads the output of one incarnation of a server, for forbidden lines and for the reason of its crash. */
import { stripVTControlCharacters } from 'node:util'
import { type FatalLine, signatureOf } from '../../../protocol/fatal-line.ts'
import { containsGlob } from '../../../util/glob.ts'

/** The reasons for a crash, the most telling first. Redis and Valkey write `is not true` for an assertion, and `Guru Meditation` for a panic. */
const CRASH_REASONS = [
  /assert(?:ion)?\b.{0,300}fail|AssertionError\b(?!\()|' is not true|(?:check|invariant) fail|\bpanic(?:ked)?\b|guru meditation|segmentation fault|SIGSEGV|by signal|\wSanitizer:/i,
  /\bfatal\b|\bcritical\b|BOOT FAILED/i,
  /(?:Error|Exception)(?: \[\w+\])?: /,
]
const ALARMING = /\b(?:critical|panic|panicked|assertion|AssertionError|fatal|crasher|segfault)\b/i
/** A heading such as `=== ASSERTION FAILED ===` is the same for every assertion. */
const HEADING = /=== [A-Z ]+ ===$/
/** A server that has logged on for this long has survived the line. A crash report with a memory test takes seconds. */
const CRASH_REPORT_MS = 10_000
/** How long the stack may take to follow a forbidden line. */
const STACK_MS = 300
const MAX_LINE_CHARACTERS = 16_384
const KEPT_LINES = 5_000
const LINES_BEFORE = 5
/** Half of what GitHub takes for an issue. */
const MAX_EXCERPT_CHARACTERS = 32_000
const MAX_FINDINGS = 10

export interface LogWatchOptions {
  /** See `ServerSystem.fatalPatterns`. */
  readonly patterns: readonly string[] | undefined
  mask(text: string): string
  onLine?(text: string): void
  onFatal(fatal: FatalLine, isUpdate: boolean): void
  onAlarming(line: string): void
}

interface Line {
  readonly text: string
  readonly atMs: number
}

export class LogWatch {
  readonly #options: LogWatchOptions
  /** The unfinished last line of each stream. */
  readonly #rests: string[] = []
  readonly #signatures = new Set<string>()
  #lines: Line[] = []

  constructor(options: LogWatchOptions) {
    this.#options = options
  }

  add(output: string, stream: number): void {
    const texts = `${this.#rests[stream] ?? ''}${output}`.split('\n').map((text) => text.slice(0, MAX_LINE_CHARACTERS))
    this.#rests[stream] = texts.pop() ?? ''
    if (this.#lines.length > 2 * KEPT_LINES) this.#lines = this.#lines.slice(-KEPT_LINES)
    const atMs = performance.now()
    const lines = texts.map((text) => ({ text: stripVTControlCharacters(text).trimEnd(), atMs }))
    for (const line of lines) this.#lines.push(line)
    for (const line of lines) this.#judge(line)
    for (const { text } of lines) this.#options.onLine?.(text)
  }

  /** Call when the output has ended. */
  end(): void {
    for (const [stream, rest] of this.#rests.entries()) if (rest) this.add('\n', stream)
  }

  /** Returns the first fatal line of the log's end. */
  crashReason(): FatalLine | undefined {
    const fromMs = (this.#lines.at(-1)?.atMs ?? 0) - CRASH_REPORT_MS
    const recent = this.#lines.filter(({ text, atMs }) => atMs >= fromMs && !HEADING.test(text))
    const [first] = CRASH_REASONS.flatMap((reason) => recent.find(({ text }) => reason.test(text)) ?? [])
    return first && this.#describe(first)
  }

  #judge(line: Line): void {
    const { patterns, onFatal, onAlarming } = this.#options
    if (patterns?.length === 0 && ALARMING.test(line.text)) onAlarming(line.text)
    if (this.#signatures.size >= MAX_FINDINGS || !patterns?.some((pattern) => containsGlob(pattern, line.text))) return
    const signature = signatureOf(line.text)
    if (this.#signatures.has(signature)) return
    this.#signatures.add(signature)
    onFatal(this.#describe(line), false)
    setTimeout(() => {
      if (this.#lines.includes(line)) onFatal(this.#describe(line), true)
    }, STACK_MS).unref()
  }

  #describe(fatal: Line): FatalLine {
    const { mask } = this.#options
    const at = this.#lines.indexOf(fatal)
    const quoted = this.#lines.slice(Math.max(0, at - LINES_BEFORE), at).map(({ text }) => text)
    let room = MAX_EXCERPT_CHARACTERS
    for (const { text } of this.#lines.slice(at)) {
      room -= text.length + 1
      quoted.push(room < 0 ? '… the log of the node has the rest' : text)
      if (room < 0) break
    }
    const line = mask(fatal.text).trim()
    return { line, signature: signatureOf(line), excerpt: mask(quoted.join('\n')) }
  }
}
