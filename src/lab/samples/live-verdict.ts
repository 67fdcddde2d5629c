/**
 * A checker that judges the history so far, again and again while the run goes on, in the thread that also judges it in the end. What was
 * broken in the beginning stays broken whatever follows; that the beginning was right is said with how much of it was looked at. Of a history
 * that grew too long a beginning is judged a last time, and from then on the row says that it speaks of no more than that.
 */
import type { CheckLimits, Verdict } from '../../check/types.ts'
import type { CheckRequest } from '../../check/worker.ts'
import type { InvariantRow } from '../../modes/face.ts'
import { checkInThread } from '../judge/check-thread.ts'

/** What the history's file holds for certain by now. */
export interface Written {
  readonly path: string
  readonly events: number
  readonly bytes: number
}

/** Two of the machine's seconds at most for one look. */
const LIMITS: CheckLimits = { timeMs: 2_000, configurations: 200_000 }
/** Whoever reads something stale sees it soon. */
const EVERY_MS = 1_500
/** A look rests so many times as long as it judged, which takes another twentieth at most: the screen must not cost what the cluster needs. */
const RESTS = 20
/** Of a history of more, only a beginning of no more is judged here: the whole of it once, by whoever asks. */
const MOST_EVENTS = 20_000

/** `begun` is called when it begins to judge: a thread that starts says nothing of how long the history is. */
export type Judge = (request: CheckRequest, begun: () => void) => Promise<Verdict>

export class LiveVerdict {
  readonly #checker: string
  readonly #judge: Judge
  #row: InvariantRow
  /** Bytes of the file: an event may be known before it is written. */
  #judged = 0
  /** The longest beginning that is not too long. */
  #within: Written | null = null
  /** Operations of the beginning that was right. */
  #right: number | null = null
  #running = false
  readonly #nowMs: () => number
  #nextMs: number

  constructor(checker: string, judge: Judge = checkInThread, nowMs: () => number = () => performance.now()) {
    this.#checker = checker
    this.#judge = judge
    this.#nowMs = nowMs
    this.#nextMs = nowMs() + EVERY_MS
    this.#row = { name: `${checker} so far`, holds: null, why: 'no operation was acknowledged' }
  }

  get row(): InvariantRow {
    return this.#row
  }

  /** Judges if it is time, and there is something new. Resolves when it is judged; never rejects. */
  async look(written: Written): Promise<void> {
    if (written.bytes === 0) return
    if (written.events <= MOST_EVENTS) this.#within = written
    if (this.#running || this.#row.holds === false || this.#nowMs() < this.#nextMs) return
    if (this.#within !== null && this.#within.bytes !== this.#judged) await this.#judgeUpTo(this.#within)
    else if (written.events > MOST_EVENTS) this.#say(null, this.#restWords())
  }

  async #judgeUpTo({ path, bytes }: Written): Promise<void> {
    this.#running = true
    this.#judged = bytes
    let fromMs = this.#nowMs()
    try {
      const request = { path, checker: this.#checker, limits: LIMITS, bytes }
      const begun = (): void => {
        fromMs = this.#nowMs()
      }
      this.#hear(await this.#judge(request, begun))
    } catch (error) {
      this.#say(null, `the checker broke: ${error instanceof Error ? error.message : String(error)}`)
    }
    const nowMs = this.#nowMs()
    this.#nextMs = nowMs + Math.max(EVERY_MS, RESTS * (nowMs - fromMs))
    this.#running = false
  }

  #hear({ verdict, why, operations }: Verdict): void {
    if (verdict === 'invalid') this.#say(false, why)
    else if (verdict === 'unknown') this.#say(null, why)
    else if (operations > 0) {
      this.#right = operations
      this.#say(true, `${operations} operation${operations === 1 ? '' : 's'}`)
    }
  }

  /** Once there is more than is judged here. */
  #restWords(): string {
    const rest = `check ${this.#checker} judges`
    return this.#right === null ? `more than is judged while it runs; ${rest} it` : `the first ${this.#right} operations are; ${rest} all`
  }

  #say(holds: boolean | null, why: string): void {
    this.#row = { name: this.#row.name, holds, why }
  }
}
