/** Tests users' map/reduce files in the built worker thread, as a server runs them: their imports, and error locations. */
import { once } from 'node:events'
import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { expect, test } from 'vitest'
import type { TaskOutcome } from '../../../../src/modes/jobs/mapreduce/worker/worker.ts'
import { bundlePath } from '../../../../src/util/io/bundle-paths.ts'
import { type Files, folderWith, runJob } from './run-job.ts'

const REDUCE = 'export const reduce = (key, values) => values.length\n'

/** Runs each named map/reduce file as a job in one thread. Returns the outputs or failures, with the folder stripped from paths. */
async function inThread(files: Files, ...names: readonly string[]): Promise<string[]> {
  const folder = folderWith({ 'text.txt': 'oak elm\noak\n', ...files })
  const thread = new Worker(bundlePath('tasks.js'), { execArgv: [] })
  const run = async (task: unknown): Promise<string | null> => {
    thread.postMessage(task)
    const [{ output, failure }] = (await once(thread, 'message')) as [TaskOutcome]
    if (failure !== null) throw new Error(failure)
    return output
  }
  try {
    const results: string[] = []
    for (const name of names) {
      const job = runJob(folder, { functions: join(folder, name), out: join(folder, `${name}.tsv`), run })
      results.push(await job.catch(({ message }: Error) => message.replace(/[^ (]*splitbrain-tasks-\w+\//g, '')))
    }
    return results
  } finally {
    await thread.terminate()
  }
}

test('user code may use relative imports in JavaScript and TypeScript style', async () => {
  const files = {
    'package.json': '{ "type": "commonjs" }',
    'lib/index.ts': "import type { Pair } from './types'\nexport const pair = (word: string): Pair => [word, 1]",
    'lib/split.ts': "import config from '../config.json'\nexport const split = (line: string) => line.split(config.blank)",
    'lib/split.js': "throw new Error('left from an earlier build')",
    'config.json': '{ "blank": " " }',
    'count.js': REDUCE,
    'typed.ts': `import { pair } from './lib'\nimport { split } from './lib/split.js'\nexport { reduce } from './count.js'
      export const map = (line: string) => split(line).map(pair)`,
    'plain.mjs': "const { map, reduce } = await import('./typed.ts')\nexport default { map, reduce }",
    'old.js': "module.exports = { map: (line) => line.split(' ').map((word) => [word, 1]), reduce: (key, values) => values.length }",
  }
  expect(await inThread(files, 'typed.ts', 'plain.mjs', 'old.js')).toEqual(Array(3).fill('elm\t1\noak\t2\n'))
})

test('a failure names the line of the code and of the input', async () => {
  const files = {
    'second.ts': 'type Line = string\n\nexport const second = (line: Line) => line.split(" ")[1]!.trim()',
    'throws.ts': `import { second } from './second'\nexport const map = (line: string) => [[second(line), 1]]\n${REDUCE}`,
    'words.mjs': `${REDUCE}\nexport function map(line) {\n  return line.split(' ')\n}`,
    'nothing.mjs': 'export const map = () => [["a", 1]]\nexport function reduce() {}',
    'syntax.mjs': `${REDUCE}export const map = (line => []\n`,
    'missing.ts': `${REDUCE}export { map } from './nowhere'`,
    'top.mjs': '\nundefined.length',
    'unknown.mjs': "\nimport { third } from './second.ts'",
  }
  expect(await inThread(files, ...Object.keys(files).slice(1))).toEqual([
    "map 1: Cannot read properties of undefined (reading 'trim') (second.ts:3, input text.txt:2)",
    expect.stringMatching(/^map 1: map returned the text "oak" in place of a pair.*\(words\.mjs:3, input text\.txt:1\)$/),
    expect.stringMatching(/^reduce 2: reduce returned nothing.*\(nothing\.mjs:2, key "a"\)$/),
    expect.stringMatching(/^syntax\.mjs cannot be loaded: syntax error: .*\(syntax\.mjs:[23]\)$/),
    'missing.ts cannot be loaded: there is no file ./nowhere to import (missing.ts:2)',
    "top.mjs cannot be loaded: Cannot read properties of undefined (reading 'length') (top.mjs:2)",
    expect.stringMatching(/export named 'third' \(unknown\.mjs:2\)$/),
  ])
})

test.each([
  ['process.exit(0)', expect.stringMatching(/cannot end a job.*\(f\.mjs:2, input text\.txt:1\)$/)],
  ['new Promise(() => {})', 'map 1: f.mjs waits for a promise that is never resolved'],
  ['new Promise(() => setTimeout(() => { throw new Error("late") }))', 'map 1: late (f.mjs:2)'],
  ['{ Promise.reject(new Error("not awaited")); return [] }', 'map 1: not awaited (f.mjs:2)'],
])('map = () => %s fails its task', async (body, message) => {
  expect(await inThread({ 'f.mjs': `${REDUCE}export const map = () => ${body}` }, 'f.mjs')).toEqual([message])
})
