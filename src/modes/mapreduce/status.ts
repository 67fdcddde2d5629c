/** What the coordinator says of its job, for screens, commands and checks. */
import { doneBy, type Kind, type TaskTable, type WrittenAttempt } from './task-table.ts'

export interface TaskRow {
  readonly kind: Kind
  readonly number: number
  readonly isDone: boolean
  readonly attempts: readonly WrittenAttempt[]
}

export interface CoordinatorStatus {
  readonly role: 'coordinator' | 'standby'
  /** `count`; null: there was no job yet. */
  readonly job: string | null
  /** The name that its client gave it. */
  readonly request: string | null
  /** The name of this run of it. */
  readonly execution: string | null
  readonly state: 'idle' | Kind | 'done' | 'failed'
  readonly failure: string | null
  readonly tasks: readonly TaskRow[]
  /** How many attempts there were. */
  readonly runs: number
  /** Values that went from map to reduce tasks. */
  readonly pairs: number
  /** How long the rest will take, by what is done; null while nobody can say. */
  readonly leftUs: number | null
}

export function statusOf(role: CoordinatorStatus['role'], table: TaskTable | null, leftUs: number | null): CoordinatorStatus {
  const none = {
    role,
    job: null,
    request: null,
    execution: null,
    state: 'idle',
    failure: null,
    tasks: [],
    runs: 0,
    pairs: 0,
    leftUs,
  } as const
  if (table === null) return none
  const attempts = table.tasks.flatMap((task) => task.attempts)
  const state = table.failure !== null ? 'failed' : (table.ready[0]?.kind ?? 'done')
  return {
    role,
    job: table.spec.functions,
    request: table.spec.request,
    execution: table.execution,
    state,
    failure: table.failure,
    tasks: table.tasks.map((task) => ({
      kind: task.kind,
      number: task.number,
      isDone: doneBy(task) !== null,
      attempts: task.attempts.map(({ id, worker, life, state }) => [id, worker, life, state]),
    })),
    runs: attempts.length,
    pairs: table.of('map').reduce((sum, { output }) => sum + Number(output ?? 0), 0),
    leftUs,
  }
}

export function readCoordinator(status: unknown): CoordinatorStatus | null {
  return typeof status === 'object' && status !== null && 'runs' in status && 'tasks' in status ? (status as CoordinatorStatus) : null
}
