/** Keeps a bounded sample of the application's output with the time of each line, which the log file lacks. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { LogLine } from '../../driver.ts'

/** Errors have a quota of their own, so that a log of every request does not crowd them out. */
const KEPT_PER_SECOND = 10
/** Bounds the work for an application that floods its output. */
const SCANNED_PER_SECOND = 2_000
const MAX_LINES = 2_000
/** Only the start of a line decides whether it is an error or a repetition. */
const SCANNED_CHARACTERS = 400
const STACK_FRAME = /^(?:[\w-]+ \| )?\s+(?:at |from \/|File ")/
const ERROR_WORDS = /err(?:or|\b)|exception|fatal|panic|fail|refused|reset|timed? ?out|closed|terminat|read.?only|unblocked|giv\w+ up/i

export class TimedLog {
  #lines: LogLine[] = []
  #second = { number: -1, scanned: 0, errors: new Set<string>(), others: new Set<string>() }

  get lines(): readonly LogLine[] {
    return this.#lines
  }

  add(copy: EndpointId, text: string, time: number): void {
    const number = Math.floor(time / 1e9)
    if (number !== this.#second.number) this.#second = { number, scanned: 0, errors: new Set(), others: new Set() }
    const start = text.slice(0, SCANNED_CHARACTERS)
    if (++this.#second.scanned > SCANNED_PER_SECOND || STACK_FRAME.test(start)) return
    const isError = ERROR_WORDS.test(start)
    const shape = start.replace(/\w*\d\w*/g, '0')
    const kept = isError ? this.#second.errors : this.#second.others
    if (kept.size === KEPT_PER_SECOND || kept.has(shape)) return
    kept.add(shape)
    this.#lines.push({ time, copy, text, shape, isError })
    if (this.#lines.length > MAX_LINES) this.#lines = this.#lines.slice(-MAX_LINES / 2)
  }
}
