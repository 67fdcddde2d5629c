/** What a worker is told to do, from the table. */
import type { EndpointId } from '../../machine/contract.ts'
import { byKey, type Pair, writeResult } from './functions.ts'
import type { Order, Orders, Source } from './messages.ts'
import { type Attempt, doneBy, isDone, type Task, type TaskTable } from './task-table.ts'

/** Null: there is no job. `life`: of the worker, as it was heard last. */
export function ordersFor(table: TaskTable | null, worker: EndpointId, life: number | null, over: readonly number[]): Orders {
  if (table === null) return { type: 'orders', terms: null, tasks: [], over: [] }
  const { lines: _, ...terms } = { ...table.spec, request: table.execution }
  const isIts = (one: Attempt): boolean => one.worker === worker && one.life === life && one.state === 'running'
  const tasks = table.tasks.flatMap((task) => (isDone(task) ? [] : task.attempts.filter(isIts).map((one) => orderOf(table, task, one))))
  return { type: 'orders', terms, tasks, over }
}

function orderOf(table: TaskTable, { kind, number, attempts }: Task, attempt: Attempt): Order {
  const lines = kind === 'map' ? (table.spec.lines?.[number - 1] ?? null) : null
  const sources = kind === 'reduce' ? table.of('map').map(sourceOf) : []
  return { attempt: attempt.id, kind, number, before: attempts.indexOf(attempt), lines, sources }
}

function sourceOf(task: Task): Source | null {
  const done = doneBy(task)
  return done === null ? null : [done.id, done.worker]
}

/** What the client hears in the end: what the reduce tasks made, or the file that has it. */
export function resultOf(table: TaskTable): string {
  if (table.spec.out !== null) return table.spec.out
  const pairs = table.of('reduce').flatMap(({ output }) => readPairs(output ?? ''))
  return writeResult(pairs.sort(byKey))
}

function readPairs(output: string): readonly Pair[] {
  return output.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line) as Pair]))
}
