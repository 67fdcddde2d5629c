/** Follows the work that no command waits for (`after`, `every`, `chaos` and `load`), and warns about work that never succeeded, or kept failing. */
import { isDataError } from '../../protocol/data-errors.ts'
import type { Span } from '../../report/outage.ts'
import type { LabWarning } from '../../report/warning.ts'
import type { CommandOutcome } from '../run/command-outcome.ts'

/** A repeated command that ends with failures for this long has not just met a failover. */
const FAILING_NS = 2e9

export interface BackgroundTask {
  /** `operation` is a client's operation, `repair` also a `reset`, and `command` any other scheduled command. */
  readonly kind: 'fault' | 'chaos' | 'load' | 'operation' | 'repair' | 'command'
  /** The whole command, such as `after 3s kill leader`. */
  readonly text: string
  readonly line: number | undefined
  /** How many attempts must succeed: the `times=` of a fault. By default one success is enough. */
  readonly times?: number
  readonly isRepeated?: boolean
}

/** Receives the progress of one task. */
export interface TaskProgress {
  /** An attempt has started. Until it ends, nothing is known about it. */
  attempted(): void
  /** `span` is the time of an attempt that ended by itself, and not because its command was stopped. */
  ended(outcome: CommandOutcome, span?: Span): void
  /** Nothing more will be reported: the task has ended or was cancelled, or its command gives its answer to a caller. */
  closed(): void
}

interface TaskState extends BackgroundTask {
  latest: CommandOutcome | 'waiting' | 'running'
  attempts: number
  isClosed: boolean
  hasSucceeded: boolean
  /** The attempts since the last one that a working system answered, and the outcome of the latest. */
  failing: (Span & { readonly outcome: CommandOutcome }) | null
  /** Whether the lab has asserted that operations do not succeed. */
  isFailureExpected: boolean
}

export class BackgroundWork {
  /** The tasks that have not succeeded yet, and those that repeat. */
  readonly #tasks = new Set<TaskState>()
  #newestLoad: TaskState | null = null

  /** How the requests of the newest load have ended so far. Null without a load, or if the lab has said that it fails. */
  get loadOutcome(): 'pending' | 'failed' | 'served' | null {
    const load = this.#newestLoad
    if (load?.hasSucceeded === true) return 'served'
    if (load === null || load.isFailureExpected) return null
    return typeof load.latest === 'string' ? 'pending' : 'failed'
  }

  /** Whether `after` or `every` may still send a request. */
  get hasScheduledOperations(): boolean {
    return [...this.#tasks].some(({ kind, isRepeated, latest }) => kind === 'operation' && (isRepeated === true || latest === 'waiting'))
  }

  /** Whether a scheduled request or other command has yet to give its first answer. A fault or repair is not waited for. */
  awaitsFirstAnswer({ ofRepeatedOnly }: { readonly ofRepeatedOnly: boolean }): boolean {
    return [...this.#tasks]
      .filter(({ kind, isClosed }) => !isClosed && (kind === 'operation' || kind === 'command'))
      .some(({ latest, isRepeated }) => typeof latest === 'string' && (isRepeated === true || !ofRepeatedOnly))
  }

  begin(task: BackgroundTask): TaskProgress {
    const state: TaskState = {
      ...task,
      latest: 'waiting',
      attempts: 0,
      isClosed: false,
      hasSucceeded: false,
      failing: null,
      isFailureExpected: false,
    }
    this.#tasks.add(state)
    if (task.kind === 'load') this.#newestLoad = state
    return {
      attempted() {
        state.attempts += 1
        if (state.latest === 'waiting') state.latest = 'running'
      },
      closed() {
        state.isClosed = true
      },
      ended: (outcome, span) => {
        if (task.times !== undefined) {
          if (outcome.status !== 'ok') state.latest = outcome
          return
        }
        state.latest = outcome
        state.hasSucceeded ||= outcome.status === 'ok'
        if (state.hasSucceeded && task.isRepeated !== true) this.#tasks.delete(state)
        if (span === undefined) return
        const isAnswered = outcome.status === 'ok' || isDataError(outcome.code)
        state.failing = isAnswered ? null : { fromNs: state.failing?.fromNs ?? span.fromNs, toNs: span.toNs, outcome }
      },
    }
  }

  /** Records that the lab has said that its scheduled operations so far may fail. */
  expectFailedOperations(): void {
    for (const task of this.#tasks) if (task.kind === 'operation') task.isFailureExpected = true
  }

  /** Records that the lab has said that the requests of its newest load fail. */
  expectFailedLoad(): void {
    const load = [...this.#tasks].findLast(({ kind }) => kind === 'load')
    if (load !== undefined) load.isFailureExpected = true
  }

  clear(): void {
    this.#tasks.clear()
    this.#newestLoad = null
  }

  /** Returns a warning for each task that has not succeeded, and forgets all tasks. */
  takeWarnings(): readonly LabWarning[] {
    const tasks = [...this.#tasks]
    this.clear()
    return tasks.flatMap((task) => {
      const warning = task.hasSucceeded ? failingWarning(task) : warningOf(task)
      return warning === null ? [] : [{ ...warning, ...(task.line !== undefined && { line: task.line }) }]
    })
  }
}

const EXPECT_FAILURE = 'If you intend that, say so with "expect acked = 0" or "expect unserved-ops > 0"'

function failingWarning({ kind, text, failing, isFailureExpected }: TaskState): LabWarning | null {
  if (failing === null || failing.toNs - failing.fromNs < FAILING_NS || isFailureExpected) return null
  const { fromNs, toNs, outcome } = failing
  const seconds = ((toNs - fromNs) / 1e9).toFixed(1)
  const advice = kind === 'operation' ? `. ${EXPECT_FAILURE}` : ''
  const why = outcome.text ?? outcome.code ?? outcome.status
  return { code: 'scheduled-command-failed', message: `"${text}" kept failing for its last ${seconds}s: ${why}${advice}` }
}

function warningOf({ kind, text, latest, isFailureExpected, times, attempts }: TaskState): LabWarning | null {
  if (kind === 'load')
    return isFailureExpected ? null : { code: 'load-without-success', message: `no request of "${text}" succeeded. ${EXPECT_FAILURE}` }
  if (latest === 'running')
    return attempts < (times ?? 1)
      ? {
          code: 'fault-never-struck',
          message: `"${text}" ended after ${attempts} of ${times} faults. Add a "wait" after it, in the same block`,
        }
      : null
  if (latest === 'waiting') {
    if (kind === 'chaos') return { code: 'fault-never-struck', message: `"${text}" injected no fault. Let it run longer, with "wait"` }
    // The lab's end undoes every fault, as the repair would have done.
    if (kind === 'repair') return null
    const advice = 'Add a "wait" after it, in the same block'
    return kind === 'fault'
      ? { code: 'fault-never-struck', message: `"${text}" ended before its fault struck. ${advice}` }
      : { code: 'scheduled-command-failed', message: `"${text}" was stopped before its command ran. ${advice}` }
  }
  const isFailedOperation = kind === 'operation' && latest.status !== 'refused'
  if (isFailedOperation && isFailureExpected) return null
  const why = latest.text ?? latest.code ?? latest.status
  const advice = isFailedOperation ? `. ${EXPECT_FAILURE}` : ''
  return {
    code: 'scheduled-command-failed',
    message: `"${text}" ${times !== undefined ? 'did not always succeed' : 'never succeeded'}: ${why}${advice}`,
  }
}
