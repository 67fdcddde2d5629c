/** Tests which tasks must run again when a worker is lost, and which need not. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { isTaskDone, type MapReduceTask, TaskTable } from '../../../../src/modes/jobs/mapreduce/coordinator/task-table.ts'
import { quickOr } from '../../../quick-tier.ts'

const SPEC = { request: 'c0.1', functions: 'count', reducers: 2, combine: false, lines: ['aba', 'abc', 'cd'], files: null, out: null }

function does(table: TaskTable, task: MapReduceTask, worker: string): void {
  table.completeAttempt(task, table.startAttempt(task, worker, 1), null)
}

function names(tasks: readonly MapReduceTask[]): readonly string[] {
  return tasks.map(({ kind, number }) => `${kind} ${number}`)
}

test("a lost worker's map outputs are invalidated while a reduce task is pending, but never its reduce results", () => {
  const table = new TaskTable(SPEC)
  for (const task of table.tasksOfKind('map')) does(table, task, `n${task.number}`)
  const [first, second] = table.tasksOfKind('reduce') as [MapReduceTask, MapReduceTask]
  does(table, first, 'n1')
  table.startAttempt(second, 'n2', 1)
  expect(names(table.loseAttempts('n1', () => true))).toEqual(['map 1'])
  expect([names(table.readyTasks), isTaskDone(first)]).toEqual([['map 1'], true])
  for (const task of table.readyTasks) does(table, task, 'n3')
  does(table, second, 'n3')
  expect([table.isDone, table.attempts]).toEqual([true, 7])
  expect(names(table.loseAttempts('n3', () => true))).toEqual([])
})

test('the first attempt to complete wins, also in a deserialized table', () => {
  const table = new TaskTable(SPEC)
  const [task] = table.tasksOfKind('map') as [MapReduceTask]
  const [slow, quick] = [table.startAttempt(task, 'n1', 1), table.startAttempt(task, 'n2', 1)]
  expect([table.completeAttempt(task, quick, 'quick'), table.completeAttempt(task, slow, 'slow'), task.output]).toEqual([
    true,
    false,
    'quick',
  ])
  expect(TaskTable.deserialize(table.serialize())).toEqual(table)
  expect([TaskTable.deserialize(null), TaskTable.deserialize('null')]).toEqual([null, null])
})

test('a job over files starts with the `cut` task, and gets its other tasks afterwards', () => {
  const table = new TaskTable({ ...SPEC, lines: null, files: 'texts', out: 'result.tsv' })
  expect(names(table.readyTasks)).toEqual(['cut 1'])
  for (const task of table.readyTasks) does(table, task, 'n1')
  table.addMaps(2)
  expect(names(table.readyTasks)).toEqual(['map 1', 'map 2'])
  expect(names(table.tasksOfKind('join'))).toEqual(['join 1'])
})

const COMMAND = fc.tuple(fc.constantFrom('begin', 'begin', 'finish', 'finish', 'lose', 'fail'), fc.nat(20), fc.nat(2), fc.string())

/** Applies a command as the coordinator would, and returns what the table answers. */
function apply(table: TaskTable, [what, n, life, text]: readonly [string, number, number, string]): unknown {
  const worker = `n${1 + (n % 3)}`
  const ready = table.readyTasks[n % Math.max(1, table.readyTasks.length)]
  if (what === 'begin') return ready && { ...table.startAttempt(ready, worker, life) }
  if (what === 'lose') return names(table.loseAttempts(worker, (one) => one <= life))
  if (what === 'fail' && n === 0) table.failure = text
  const found = table.findAttempt(table.attempts - (n % 3))
  if (found === null || !table.completeAttempt(...found, text)) return false
  if (found[0].kind === 'cut') table.addMaps(1 + life)
  return true
}

test('a deserialized table responds to all later commands as the original does', async () => {
  const commands = fc.array(COMMAND, { maxLength: 60, size: 'max' })
  const property = fc.property(fc.boolean(), commands, commands, (hasFiles, before, after) => {
    const original = new TaskTable(hasFiles ? { ...SPEC, lines: null, files: 'texts', out: 'out' } : SPEC, 'execution')
    for (const command of before) apply(original, command)
    const restored = TaskTable.deserialize(original.serialize()) as TaskTable
    const answers = (table: TaskTable): unknown => after.map((command) => [apply(table, command), names(table.readyTasks), table.isOver])
    expect(answers(restored)).toEqual(answers(original))
    expect(restored).toEqual(original)
  })
  await fc.assert(property, { numRuns: quickOr(20, 100) })
})

test('a table stored without an execution id uses its request id', () => {
  const { execution: _, ...old } = JSON.parse(new TaskTable(SPEC, 'execution').serialize())
  expect(TaskTable.deserialize(JSON.stringify(old))?.execution).toBe(SPEC.request)
})
