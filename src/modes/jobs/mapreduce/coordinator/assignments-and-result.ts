/** Derives a worker's task assignments and the job's result from the task table. */
import type { EndpointId } from '../../../../protocol/machine.ts'
import { SparkTable } from '../../spark/spark-table.ts'
import { compareByKey, formatJobResult, parsePairs } from '../map-reduce-functions.ts'
import type { AssignmentsMessage, TaskAssignment } from '../messages.ts'
import { isTaskDone, type MapReduceTask, outputLocationOf, type TaskAttempt, type TaskTable } from './task-table.ts'

/**
 * Builds the message that tells a worker which tasks to run. `incarnation` is the one that the worker last reported. `table` is null if no
 * job is running.
 */
export function assignmentsFor(
  table: TaskTable | null,
  worker: EndpointId,
  incarnation: number | null,
  over: readonly number[],
): AssignmentsMessage {
  if (table === null) return { type: 'orders', terms: null, tasks: [], over: [] }
  const { lines: _, ...terms } = { ...table.spec, request: table.execution }
  const isRunningOnWorker = (attempt: TaskAttempt): boolean =>
    attempt.worker === worker && attempt.life === incarnation && attempt.state === 'running'
  const tasks = table.tasks.flatMap((task) =>
    isTaskDone(task) ? [] : task.attempts.filter(isRunningOnWorker).map((attempt) => assignmentOf(table, task, attempt)),
  )
  return { type: 'orders', terms, tasks, over }
}

function assignmentOf(table: TaskTable, task: MapReduceTask, attempt: TaskAttempt): TaskAssignment {
  const { kind, number, attempts } = task
  const identity = { attempt: attempt.id, kind, number, before: attempts.indexOf(attempt) }
  if (table instanceof SparkTable) return { ...identity, ...table.inputOf(task, attempt) }
  const lines = kind === 'map' ? (table.spec.lines?.[number - 1] ?? null) : null
  const sources = kind === 'reduce' ? table.tasksOfKind('map').map(outputLocationOf) : []
  return { ...identity, lines, sources }
}

/** Returns the job's result for the client: the merged reduce output, or the path of the output file. */
export function jobResultOf(table: TaskTable): string {
  if (table instanceof SparkTable) return table.result
  if (table.spec.out !== null) return table.spec.out
  const pairs = table.tasksOfKind('reduce').flatMap(({ output }) => parsePairs(output ?? ''))
  return formatJobResult(pairs.sort(compareByKey))
}
