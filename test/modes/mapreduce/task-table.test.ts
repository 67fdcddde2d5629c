/** What has to run again when a worker is lost, and what has not. */
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { isDone, type Task, TaskTable } from '../../../src/modes/mapreduce/task-table.ts'

const SPEC = { request: 'c0.1', functions: 'count', reducers: 2, combine: false, lines: ['aba', 'abc', 'cd'], files: null, out: null }

function does(table: TaskTable, task: Task, worker: string): void {
  table.finish(task, table.begin(task, worker, 1), null)
}

function names(tasks: readonly Task[]): readonly string[] {
  return tasks.map(({ kind, number }) => `${kind} ${number}`)
}

test('a lost worker takes its maps with it while a reduce task waits, and never the result of a reduce task', () => {
  const table = new TaskTable(SPEC)
  for (const task of table.of('map')) does(table, task, `n${task.number}`)
  const [first, second] = table.of('reduce') as [Task, Task]
  does(table, first, 'n1')
  table.begin(second, 'n2', 1)
  expect(names(table.lose('n1', () => true))).toEqual(['map 1'])
  expect([names(table.ready), isDone(first)]).toEqual([['map 1'], true])
  for (const task of table.ready) does(table, task, 'n3')
  does(table, second, 'n3')
  expect([table.isDone, table.attempts]).toEqual([true, 7])
  expect(names(table.lose('n3', () => true))).toEqual([])
})

test('the first attempt that ends counts, and whoever reads the table later knows the same', () => {
  const table = new TaskTable(SPEC)
  const [task] = table.of('map') as [Task]
  const [slow, quick] = [table.begin(task, 'n1', 1), table.begin(task, 'n2', 1)]
  expect([table.finish(task, quick, 'quick'), table.finish(task, slow, 'slow'), task.output]).toEqual([true, false, 'quick'])
  expect(TaskTable.read(table.write())).toEqual(table)
  expect([TaskTable.read(null), TaskTable.read('null')]).toEqual([null, null])
})

test('a job over files is cut first, and has its other tasks then', () => {
  const table = new TaskTable({ ...SPEC, lines: null, files: 'texts', out: 'result.tsv' })
  expect(names(table.ready)).toEqual(['cut 1'])
  for (const task of table.ready) does(table, task, 'n1')
  table.addMaps(2)
  expect(names(table.ready)).toEqual(['map 1', 'map 2'])
  expect(names(table.of('join'))).toEqual(['join 1'])
})

const COMMAND = fc.tuple(fc.constantFrom('begin', 'begin', 'finish', 'finish', 'lose', 'fail'), fc.nat(20), fc.nat(2), fc.string())

/** Applies a command as the coordinator would, and returns what the table answers. */
function apply(table: TaskTable, [what, n, life, text]: readonly [string, number, number, string]): unknown {
  const worker = `n${1 + (n % 3)}`
  const ready = table.ready[n % Math.max(1, table.ready.length)]
  if (what === 'begin') return ready && { ...table.begin(ready, worker, life) }
  if (what === 'lose') return names(table.lose(worker, (one) => one <= life))
  if (what === 'fail' && n === 0) table.failure = text
  const found = table.find(table.attempts - (n % 3))
  if (found === null || !table.finish(...found, text)) return false
  if (found[0].kind === 'cut') table.addMaps(1 + life)
  return true
}

test('a table that was stored and read answers all later commands as the original does', () => {
  const commands = fc.array(COMMAND, { maxLength: 60, size: 'max' })
  const property = fc.property(fc.boolean(), commands, commands, (hasFiles, before, after) => {
    const original = new TaskTable(hasFiles ? { ...SPEC, lines: null, files: 'texts', out: 'out' } : SPEC, 'execution')
    for (const command of before) apply(original, command)
    const restored = TaskTable.read(original.write()) as TaskTable
    const answers = (table: TaskTable): unknown => after.map((command) => [apply(table, command), names(table.ready), table.isOver])
    expect(answers(restored)).toEqual(answers(original))
    expect(restored).toEqual(original)
  })
  fc.assert(property, { seed: 1, numRuns: 100 })
})

test('a table stored without the name of its execution goes by the name of its request', () => {
  const { execution: _, ...old } = JSON.parse(new TaskTable(SPEC, 'execution').write())
  expect(TaskTable.read(JSON.stringify(old))?.execution).toBe(SPEC.request)
})
