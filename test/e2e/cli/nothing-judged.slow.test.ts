/** `sim`, `explore` and `chaos` pass a protocol only if one of its checks, rules or assertions had something to judge. */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { deepOnly } from '../../depth.ts'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'

const LONG = { timeout: 300_000 }
const SIM = 'sim --mode ./mine.js --seeds 1..2 --jobs 1'
const EXPLORE = 'explore --mode ./mine.js --clients 1'
const CHAOS = 'chaos --mode ./mine.js --simulated --seed 1 --rounds 1 --length 2s'
const WARNED = [4, ['nothing-judged']]
const PASSED = [0, []]

/** Returns a folder with a server that hands out the same ticket to everybody. */
function folderWith(rules = '', request = 'me.ok(op, 1)'): string {
  const dir = freshFolder()
  const source = `import { protocol } from 'splitbrain/protocol'
const p = protocol()
const server = p.role({}, { request: (me, op) => { ${request} } })
export default p.define({ roles: { n1: server }, operations: ['ticket'], ${rules} })`
  writeFileSync(join(dir, 'mine.js'), source)
  return dir
}

async function exitCodeOf(command: string, dir: string): Promise<number | null> {
  return (await runBuilt(command.split(' '), '', dir)).code
}

/** Returns the exit code, and the codes of the warnings. */
async function outcomeOf(command: string, dir: string): Promise<unknown[]> {
  const code = await exitCodeOf(`${command} --json out.json`, dir)
  const result = JSON.parse(readFileSync(join(dir, 'out.json'), 'utf8'))
  const parts = [result, ...(result.suites ?? []), ...(result.searches ?? [])]
  return [code, parts.flatMap(({ warnings = [] }) => warnings.map((warning) => warning.code))]
}

describe('a protocol without a rule', LONG, () => {
  test.each([SIM, EXPLORE, ...deepOnly(CHAOS)])('has no verdict in %s, unless the run is not strict', async (command) => {
    expect(await outcomeOf(command, folderWith())).toEqual(WARNED)
    expect(await outcomeOf(`${command} --no-strict`, folderWith())).toEqual([0, ['nothing-judged']])
  })

  test('has the same result in the folder of its round', { tags: 'deep' }, async () => {
    const dir = folderWith()
    await runBuilt(`${CHAOS} --json out.json`.split(' '), '', dir)
    const [{ folder }] = JSON.parse(readFileSync(join(dir, 'out.json'), 'utf8')).suites
    const stored = JSON.parse(readFileSync(join(dir, folder, 'result.json'), 'utf8'))
    expect(stored.warnings).toMatchObject([{ code: 'nothing-judged' }])
    expect(stored.status).not.toBe('passed')
  })

  test('has no verdict in a search, nor when its result is joined', async () => {
    const dir = folderWith()
    expect(await outcomeOf('sim --mode ./mine.js --for 1s --seeds 1 --jobs 1', dir)).toEqual(WARNED)
    expect(await exitCodeOf('join out.json', dir)).toBe(4)
  })

  test('has no verdict for a single seed, nor for its schedule', { tags: 'deep' }, async () => {
    const dir = folderWith()
    expect(await exitCodeOf('sim --mode ./mine.js --seeds 1 --minimise', dir)).toBe(4)
    expect(await exitCodeOf('sim --mode ./mine.js --seeds 1 --trace --save one.schedule', dir)).toBe(4)
    expect(await exitCodeOf('sim --schedule one.schedule', dir)).toBe(4)
    expect(await exitCodeOf('sim --schedule one.schedule --no-strict', dir)).toBe(0)
    expect(await outcomeOf('run one.schedule', dir)).toEqual(WARNED)
  })

  test.each(['--rounds 0', '--rounds 1 --length 2s'])('has no verdict in chaos %s', { tags: 'deep' }, async (flags) => {
    expect(await outcomeOf(`chaos --mode ./mine.js --seed 1 ${flags}`, folderWith())).toEqual(WARNED)
  })
})

const IDLE_RULES = `checks: ['linearizable'],
  always: { 'reads an event that nobody emits': (world) => world.events('issued').every(({ ticket }) => ticket > 0) },
  history: { 'reads nothing': () => true },
  sometimes: { 'is no rule': (world) => world.all().length > 0 }`

describe.each([SIM, EXPLORE, ...deepOnly(CHAOS)])('%s', LONG, (command) => {
  test('has no verdict if no check or rule has anything to judge', async () => {
    expect(await outcomeOf(command, folderWith(IDLE_RULES))).toEqual([4, expect.arrayContaining(['nothing-judged'])])
  })

  test('passes with one assertion', async () => {
    expect(await outcomeOf(command, folderWith('', "me.assert(op.f === 'ticket', 'it is a ticket'); me.ok(op, 1)"))).toEqual(PASSED)
  })

  test.each([
    "history: { positive: (ops) => ops.every(({ outcome, result }) => outcome !== 'ok' || result > 0) }",
    'always: { alone: (world) => world.all().length === 1 }',
    'atEnd: { up: (world) => world.all().every(({ up }) => up) }',
  ])('passes with %s', { tags: 'deep' }, async (rule) => {
    expect(await outcomeOf(command, folderWith(rule))).toEqual(PASSED)
  })
})

describe('explore', LONG, () => {
  test('fails by its seeds if every operation fails', async () => {
    const dir = folderWith('always: { alone: (world) => world.all().length === 1 }', "me.fail(op, 'closed')")
    expect(await outcomeOf(EXPLORE, dir)).toEqual([1, []])
  })

  test.each([
    ['({ history }) => history.filter(({ result }) => result === 1).length <= 1', [1, []]],
    ...deepOnly(
      ["({ history }) => history.every(({ outcome, result }) => outcome !== 'ok' || result === 1)", PASSED],
      ["({ history }) => ({ unknown: history[0]?.f ?? 'nothing' })", WARNED],
    ),
  ])('takes its verdict from seeds if the only rule is the guarantee %s', async (safety, expected) => {
    expect(await outcomeOf(EXPLORE, folderWith(`guarantees: { tickets: { help: 'tickets', safety: ${safety} } }`))).toEqual(expected)
  })
})
