/** The coordinator's status, as read by screens, commands and checks. */
import { statusWith } from '../../../shared/node-status-readers.ts'
import type { SparkStatus } from '../../spark/driver-status.ts'
import { SparkTable } from '../../spark/spark-table.ts'
import { type JobSamples, sampleJob } from '../data-samples.ts'
import { completedAttemptOf, type StoredAttempt, type TaskKind, type TaskTable } from './task-table.ts'

export interface TaskStatus {
  readonly kind: TaskKind
  readonly number: number
  readonly isDone: boolean
  readonly attempts: readonly StoredAttempt[]
}

export interface CoordinatorStatus {
  readonly role: 'coordinator' | 'standby'
  /** The name of the current MapReduce job, such as `count`; null before the first job. */
  readonly job: string | null
  /** The id of the client request that submitted the job. */
  readonly request: string | null
  readonly execution: string | null
  readonly state: 'idle' | TaskKind | 'done' | 'failed'
  readonly failure: string | null
  readonly tasks: readonly TaskStatus[]
  readonly runs: number
  /** Number of values shuffled from map to reduce tasks. */
  readonly pairs: number
  readonly leftUs: number | null
  readonly samples?: JobSamples | null
  /** Present only for a Spark job, whose `tasks` are listed round by round. */
  readonly spark?: SparkStatus
}

export type SparkJobStatus = CoordinatorStatus & { readonly spark: SparkStatus }

export function isSparkJob(status: CoordinatorStatus | null): status is SparkJobStatus {
  return status?.spark !== undefined
}

export function coordinatorStatusOf(role: CoordinatorStatus['role'], table: TaskTable | null, leftUs: number | null): CoordinatorStatus {
  const idle = {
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
  if (table === null) return idle
  const attempts = table.tasks.flatMap((task) => task.attempts)
  const state = table.failure !== null ? 'failed' : table.isDone ? 'done' : (table.readyTasks[0]?.kind ?? 'round')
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
      isDone: completedAttemptOf(task) !== null,
      attempts: task.attempts.map(({ id, worker, life, state }) => [id, worker, life, state]),
    })),
    runs: attempts.length,
    pairs: table.tasksOfKind('map').reduce((sum, { output }) => sum + Number(output ?? 0), 0),
    leftUs,
    samples: sampleJob(table),
    ...(table instanceof SparkTable && { spark: table.status }),
  }
}

export const asCoordinatorStatus = statusWith<CoordinatorStatus>('runs', 'tasks')
