/** Shows the part, the elapsed time and the estimate of a long round: in the progress line, or else as a plain line now and then. */
import type { LabProgress, RunEvent } from '../../report/result.ts'
import { formatClock } from '../../tui/draw/time-format.ts'
import type { ProgressLine } from './progress-line.ts'

/** The rounds of the built-in modes plan less than this. */
const LONG_PLAN_MS = 45_000
/** A round with a short plan gets its progress once it has taken this long. */
const OVERDUE_MS = 90_000
const TICK_MS = 1_000
const PLAIN_LINE_MS = 30_000
/** An estimate is rounded up to this, since it is no more exact. */
const ESTIMATE_STEP_SECONDS = 5

export class RoundProgress {
  readonly #line: Pick<ProgressLine, 'show' | 'isEnabled'>
  readonly #print: (text: string) => void
  #progress: LabProgress | null = null
  #printed: { readonly part: number; readonly atMs: number } | null = null
  #timer: NodeJS.Timeout | undefined

  constructor(line: Pick<ProgressLine, 'show' | 'isEnabled'>, print: (text: string) => void) {
    this.#line = line
    this.#print = print
  }

  onEvent(event: RunEvent): void {
    if (event.type === 'suite-end') this.end()
    if (event.type !== 'progress') return
    this.#progress = event.progress
    // Only the timer draws. The events of a parallel round arrive all at once, when the rounds before it have ended.
    this.#timer ??= setInterval(() => this.#show(), TICK_MS).unref()
  }

  end(): void {
    if (this.#timer === undefined) return
    clearInterval(this.#timer)
    this.#timer = undefined
    this.#printed = null
    this.#line.show(null)
  }

  #show(): void {
    const [progress, nowMs] = [this.#progress, performance.now()]
    if (progress === null || (progress.plannedMs < LONG_PLAN_MS && nowMs - progress.startMs < OVERDUE_MS)) return
    const text = describeProgress(progress, nowMs)
    if (this.#line.isEnabled) this.#line.show(text)
    else if (this.#printed?.part !== progress.part || nowMs - this.#printed.atMs >= PLAIN_LINE_MS) {
      this.#printed = { part: progress.part, atMs: nowMs }
      this.#print(`  ${text}`)
    }
  }
}

function describeProgress({ part, parts, title, startMs, stepEndMs, afterStepMs }: LabProgress, nowMs: number): string {
  const totalSeconds = (Math.max(nowMs, stepEndMs) + afterStepMs - startMs) / 1000
  const estimate = formatClock(Math.ceil(totalSeconds / ESTIMATE_STEP_SECONDS) * ESTIMATE_STEP_SECONDS)
  return `${formatClock(Math.floor((nowMs - startMs) / 1000))} of about ${estimate}, part ${part} of ${parts}: ${title}`
}
