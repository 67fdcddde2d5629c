/** Chooses the lines of a copy's output that become events. The log file has all of it; the screen and the report get a bounded share. */

import { StringDecoder } from 'node:string_decoder'
import { printableOutput } from '../../../secrets/program-output.ts'
import type { Secrets } from '../../../secrets/secrets.ts'

/** A token bucket: this many lines pass at once, and then one for each interval. */
const BURST_LINES = 6
const LINE_INTERVAL_MS = 2_000
const MAX_LINE_CHARACTERS = 200
/** How much of an unfinished line is kept. It exceeds MAX_LINE_CHARACTERS by far, so that a secret is masked before the line is cut. */
const MAX_PENDING_CHARACTERS = 4_096

export class AppOutput {
  readonly #secrets: Secrets
  readonly #show: (line: string) => void
  readonly #onOverflow: () => void
  readonly #onLine: (line: string) => void
  readonly #decoder = new StringDecoder()
  #pending = ''
  #tokens = BURST_LINES
  #refilledAtMs: number | null = null
  #isOverflowing = false

  /** `onOverflow` is called when lines begin to be left out, and again only after a quiet period. `onLine` gets every line, unmasked. */
  constructor(secrets: Secrets, show: (line: string) => void, onOverflow: () => void, onLine: (line: string) => void = () => {}) {
    this.#onLine = onLine
    this.#secrets = secrets
    this.#show = show
    this.#onOverflow = onOverflow
  }

  add(chunk: Buffer, nowMs: number): void {
    this.#tokens = Math.min(BURST_LINES, this.#tokens + (nowMs - (this.#refilledAtMs ?? nowMs)) / LINE_INTERVAL_MS)
    this.#refilledAtMs = nowMs
    if (this.#tokens === BURST_LINES) this.#isOverflowing = false
    const lines = (this.#pending + this.#decoder.write(chunk)).split('\n')
    this.#pending = (lines.pop() ?? '').slice(0, MAX_PENDING_CHARACTERS)
    for (const line of lines) {
      if (line.trim() === '') continue
      this.#onLine(line.slice(0, MAX_PENDING_CHARACTERS))
      if (this.#tokens < 1) {
        if (!this.#isOverflowing) this.#secrets.whenKnown(this.#onOverflow)
        this.#isOverflowing = true
        continue
      }
      this.#tokens--
      this.#secrets.whenKnown(() => {
        const text = printableOutput(line.slice(0, MAX_PENDING_CHARACTERS), this.#secrets).trimEnd()
        this.#show(text.length > MAX_LINE_CHARACTERS ? `${text.slice(0, MAX_LINE_CHARACTERS)}…` : text)
      })
    }
  }
}
