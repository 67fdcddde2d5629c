/** Runs the histories and labs that earlier checkers judged wrongly. Each line of `runs.tsv` has the right exit code, and a command. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { everyNth, SLOW } from '../../quick-tier.ts'
import { ROOT, runBuilt } from '../built-cli-runner.ts'

const FOLDER = join(ROOT, 'test/fixtures/checkers')
const RUNS = readFileSync(join(FOLDER, 'runs.tsv'), 'utf8')
  .trim()
  .split('\n')
  .map((line) => line.split('\t').toReversed())
const runsOf = (command) => RUNS.filter(([line]) => line.startsWith(command))
const check = (...args) => runBuilt(['check', join(FOLDER, args[0]), ...args.slice(1)])

test.each(everyNth(6, runsOf('check')))('%s exits with %s', async (line, exitCode) => {
  const { code, out } = await check(...line.split(' ').slice(1))
  expect(code, out).toBe(Number(exitCode))
})

test.each(runsOf('run'))('%s finds two holders', SLOW, async (line) => {
  const { code, out } = await runBuilt(['run', join(FOLDER, line.split(' ')[1]), '--json', '-'])
  expect(code, out).toBe(1)
  expect(JSON.parse(out).suites[0].checks).toContainEqual(expect.objectContaining({ name: 'locks', verdict: 'invalid' }))
})

test.each([
  ['85', 0],
  ['100', 1],
  ['many', 2],
])('a bank whose reads total 85 exits, with --total %s, with %i', async (total, exitCode) => {
  const { code, out } = await check('unread/bank-reads-last.jsonl', '--model', 'bank', '--total', total)
  expect(code, out).toBe(exitCode)
})

test.each([
  [['a', 'a', 'b', null], 0],
  [['a', 'a', null], 1],
  [['a', 'a'], 4],
])('at-least-once with the deliveries %j exits with %i', async (deliveries, exitCode) => {
  const operations = [['enqueue', 'a'], ['enqueue', 'b'], ...deliveries.map((value) => ['dequeue', value])]
  const lines = operations.flatMap(([f, value]) => [
    JSON.stringify({ process: 0, type: 'invoke', f, value: f === 'enqueue' ? value : null }),
    JSON.stringify({ process: 0, type: 'ok', f, value }),
  ])
  const { code, out } = await runBuilt(['check', '-', '--model', 'at-least-once'], lines.join('\n'))
  expect(code, out).toBe(exitCode)
})
