/** Runs generated programs on the virtual event loop and on Node's own, and compares the order of their callbacks. */
import { setImmediate as nextImmediate, setTimeout as sleep } from 'node:timers/promises'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { quickOr } from '../../quick-tier.ts'
import { openLoop } from './event-loop-harness.ts'

const DEPTH = 3
/** In each form, F stands for a function that logs its number and runs further forms. */
const WITHIN_A_TASK = [
  'process.nextTick(F)',
  'queueMicrotask(F)',
  'Promise.resolve().then(F)',
  'Promise.reject(1).then(log).catch(F)',
  'Promise.resolve().finally(F)',
  'Promise.all([1, Promise.resolve()]).then(F)',
  'Promise.resolve({ then(resolve) { process.nextTick(resolve) } }).then(F)',
  '(class extends Promise {}).resolve().then(F)',
  '(async () => { await 0; return Promise.resolve() })().then(F)',
  '(async () => { for await (const _ of [1]) F() })()',
  '{ const e = new events(); events.once(e, "a").then(F); e.emit("a") }',
  '{ const e = new events(); events.on(e, "a").next().then(F); e.emit("a") }',
  'require("util").promisify(process.nextTick)().then(F)',
  'new (require("stream").PassThrough)().on("end", F).end("a").resume()',
]
// In Node, the order of a timer and an immediate, or of timers with different delays, depends on the machine's speed.
const TASKS = {
  immediates: [
    'setImmediate(F)',
    '{ setImmediate(() => clearImmediate(i)); const i = setImmediate(F) }',
    'timers.setImmediate().then(F)',
    'timers.setImmediate(0, { signal: new AbortController().signal }).then(F)',
  ],
  timers: [
    'setTimeout(F, 0)',
    '{ const t = setTimeout(F, 1); queueMicrotask(() => t.refresh()) }',
    '{ let n = 0; const t = setInterval(() => { if (++n === 2) clearInterval(t); F() }, 1) }',
    'timers.setTimeout(1).then(F)',
  ],
}

function programs(tasks: readonly string[], depth: number): fc.Arbitrary<string> {
  if (depth === 0) return fc.constant('')
  const statement = fc
    .tuple(fc.constantFrom(...WITHIN_A_TASK, ...tasks, ...tasks), programs(tasks, depth - 1))
    .map(([form, inner]) => `${form.replace('F', `(() => { log(#); ${inner} })`)};`)
  return fc.array(statement, { minLength: 1, maxLength: 4 }).map((statements) => statements.join(' '))
}

async function orderInNode(source: string): Promise<unknown[]> {
  const logged: unknown[] = []
  const program = new Function('require', 'log', source)
  setImmediate(() => program(process.getBuiltinModule, (value: unknown) => logged.push(value)))
  // Each level needs at most two turns of the event loop.
  for (let turn = 0; turn <= 2 * DEPTH; turn++) {
    await nextImmediate()
    await sleep(1)
  }
  return logged
}

it.each(Object.entries(TASKS))("runs ticks, microtasks and %s in Node's order", async (_, tasks) => {
  const property = fc.property(programs(tasks, DEPTH), async (body) => {
    const source = `const events = require('events'), timers = require('timers/promises'); log(0); ${body.replace(/#/g, (_, at) => at)}`
    const { run, fireAll, logged } = openLoop()
    run(source)
    fireAll()
    expect(logged).toEqual(await orderInNode(source))
  })
  await fc.assert(property, { numRuns: quickOr(8, 50) })
})
