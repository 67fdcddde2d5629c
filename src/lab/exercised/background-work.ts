/** Follows the work that no command waits for (`after`, `every`, `chaos` and `load`), and warns about work that never succeeded. */
import type { LabWarning } from '../../report/warning.ts'
import type { CommandOutcome } from '../commands/command-outcome.ts'

export interface BackgroundTask {
  /** `operation` is a client's operation, and `command` any other scheduled command. */
  readonly kind: 'fault' | 'chaos' | 'load' | 'operation' | 'command'
  /** The whole command, such as `after 3s kill leader`. */
  readonly text: string
  readonly line: number | undefined
  /** How many attempts must succeed: the `times=` of a fault. By default one success is enough. */
  readonly times?: number
}

/** Receives the progress of one task. */
export interface TaskProgress {
  /** An attempt has started. Until it ends, nothing is known about it. */
  attempted(): void
  ended(outcome: CommandOutcome): void
}

interface TaskState extends BackgroundTask {
  latest: CommandOutcome | 'waiting' | 'running'
  attempts: number
  /** Whether the lab has asserted that operations do not succeed. */
  isFailureExpected: boolean
}

export class BackgroundWork {
  readonly #unsuccessful = new Set<TaskState>()

  begin(task: BackgroundTask): TaskProgress {
    const state: TaskState = { ...task, latest: 'waiting', attempts: 0, isFailureExpected: false }
    this.#unsuccessful.add(state)
    return {
      attempted() {
        state.attempts += 1
        if (state.latest === 'waiting') state.latest = 'running'
      },
      ended: (outcome) => {
        if (task.times !== undefined) {
          if (outcome.status !== 'ok') state.latest = outcome
          return
        }
        state.latest = outcome
        if (outcome.status === 'ok') this.#unsuccessful.delete(state)
      },
    }
  }

  /** Records that the lab has asserted that operations fail. That covers the newest load, and all scheduled operations so far. */
  expectFailedOperations(): void {
    const tasks = [...this.#unsuccessful]
    const load = tasks.findLast(({ kind }) => kind === 'load')
    for (const task of tasks) if (task === load || task.kind === 'operation') task.isFailureExpected = true
  }

  clear(): void {
    this.#unsuccessful.clear()
  }

  /** Returns a warning for each task that has not succeeded, and forgets all tasks. */
  takeWarnings(): readonly LabWarning[] {
    const tasks = [...this.#unsuccessful]
    this.clear()
    return tasks.flatMap((task) => {
      const warning = warningOf(task)
      return warning === null ? [] : [{ ...warning, ...(task.line !== undefined && { line: task.line }) }]
    })
  }
}

const EXPECT_FAILURE = 'If you intend that, say so with "expect acked = 0" or "expect unserved-ops > 0"'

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
    const advice = 'Add a "wait" after it, in the same block'
    return kind === 'fault'
      ? { code: 'fault-never-struck', message: `"${text}" ended before its fault struck. ${advice}` }
      : { code: 'scheduled-command-never-ran', message: `"${text}" ended before its command ran. ${advice}` }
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
