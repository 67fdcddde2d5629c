/** Tests through the built command that labs and `chaos` judge a protocol's `always` rules as `sim` does, or give no verdict. */

import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { deepOnly } from '../../depth.ts'
import { freshFolder, ROOT, runBuilt } from '../built-cli-runner.ts'
import { simulatedTable } from '../simulated-table.ts'

const LONG = { timeout: 300_000 }
const folder = freshFolder()
cpSync(join(ROOT, 'test/fixtures/protocols/evidence'), folder, { recursive: true })
let labs = 0

async function run(line: string) {
  const { code, out, err } = await runBuilt([...line.trim().split(/ +/), '--json', '-'], '', folder)
  const [{ checks = [] } = {}] = JSON.parse(out || '{"suites":[]}').suites
  return { code, err, ...checks.find(({ name }) => name === 'invariants') }
}

function labOf({ mode = 'tickets.js', ...settings }: Record<string, unknown>, commands: readonly string[]) {
  const header = Object.entries({ mode: join(folder, mode), 'excuse-bug': false, ...settings }).map(([name, value]) => `${name}: ${value}`)
  return `---\n${header.join('\n')}\n---\n# Rules\n\n\`\`\`lab\n> ${commands.join('\n> ')}\n\`\`\`\n`
}

function runLab(lab: string, ...flags: string[]) {
  const file = `lab-${++labs}.md`
  writeFileSync(join(folder, file), lab)
  return run(['run', file, ...flags].join(' '))
}

const VALID = { code: 0, verdict: 'valid' }
const broken = (rule: string) => ({ code: 1, verdict: 'invalid', why: expect.stringContaining(rule) })
const LOAD = ['load start clients=3 rate=100/s timeout=300ms', 'expect acked >= 60 within 20s']

const TWICE = broken('no number is given twice')
const RESTARTS = { mode: 'rule-after-restart.ts' }
const afterFault = (fault) => ['put a 1', fault, 'recover', 'put a 2']
const AROUND_WIPE = ['put a 1', 'put a 2', 'restart n1', 'put a 3', 'wipe n1', 'recover', 'put a 4', 'put a 5', 'put a 6']
const crashOf = (fault) => ['disk n1 slow=400ms', 'wait 600ms', `${fault} n1`, 'expect invariants', 'recover', 'wait 300ms']
const MANY_EVENTS = [...LOAD, 'expect acked >= 200 within 20s']

/** The first case is also run on real processes in CI. */
const CASES = [
  ...['powercut n1', 'restart n1', 'kill n1'].flatMap((fault) => [
    [`sees the events from before "${fault}"`, { ...RESTARTS, bug: 'numbers-begin-again' }, afterFault(fault), TWICE],
    [`holds after "${fault}"`, RESTARTS, afterFault(fault), VALID],
  ]),
  ['sees the events from before a wipe', RESTARTS, AROUND_WIPE, TWICE],
  ...['powercut', ...deepOnly('kill')].map((fault) => [
    `sees exactly the unsynced steps that survive a ${fault}`,
    {},
    [...LOAD, ...crashOf(fault), ...crashOf(fault)],
    VALID,
  ]),
  ['is broken past 1,000 events', { lines: 10, bug: 'repeats-late' }, MANY_EVENTS, TWICE],
  ...deepOnly(['holds past 1,000 events', { lines: 10 }, MANY_EVENTS, VALID]),
  ...[
    ['client-invents', 'each number that a client got was given'],
    ['client-counts-twice', 'a client has no more answers than requests'],
  ].map(([bug, rule]) => [`sees the protocol's own client: ${bug}`, { bug }, [...LOAD, 'check invariants'], broken(rule)]),
  ...[{ restless: true }, { filler: 1_500_000 }].flatMap((settings) => [
    [`holds in a snapshot with ${JSON.stringify(settings)}`, settings, ['put a 1', 'get a'], VALID],
    [`is broken in a snapshot with ${JSON.stringify(settings)}`, { ...settings, bug: 'client-invents' }, ['put a 1', 'get a'], { code: 1 }],
  ]),
]

describe('a rule', LONG, () => {
  const add = simulatedTable()
  for (const [at, [name, front, commands, expected]] of CASES.entries()) {
    const lab = labOf(front, commands)
    const result = add(lab)
    test(`${name}, simulated`, async () => {
      const { status, checks } = await result()
      const code = { passed: 0, failed: 1 }[status]
      expect({ code, ...checks.find((check) => check.name === 'invariants') }).toMatchObject(expected)
    })
    test(`${name}, on real processes`, { tags: at === 0 ? [] : ['deep'] }, async () => expect(await runLab(lab)).toMatchObject(expected))
  }
})

describe('simulated only', LONG, () => {
  test('a round of chaos finds a rule that a restart breaks', { tags: 'deep' }, async () => {
    const round = 'chaos --mode ./rule-after-restart.ts --simulated --seed 2 --rounds 1 --length 4s'
    expect(await run(`${round} --set bug=numbers-begin-again`)).toMatchObject(broken('no number is given twice'))
    expect(await run(round)).toMatchObject(VALID)
  })

  test.each([...deepOnly([['expect invariants']]), [[]]])(
    "the rules wait for a timeout among the protocol's settings, with the claims %j",
    async (claims) => {
      const commands = ['put a 1', 'wait 1s', 'cut n1 | n2', 'put a 2', ...claims]
      expect(await runLab(labOf({ mode: 'takeover.js' }, commands), '--simulated')).toMatchObject(broken('one is active'))
    },
  )

  test('rounds of chaos accuse no right rule on states, events and clients', { tags: 'deep' }, async () => {
    expect(await run('chaos --mode ./tickets.js --simulated --seed 1 --rounds 2 --set lines=1')).toMatchObject(VALID)
  })

  test('past the limit on events, the rules that read them are left out, and the lab has no verdict', { tags: 'deep' }, async () => {
    const result = await runLab(labOf({ lines: 1, padding: 600_000 }, LOAD), '--simulated')
    expect(result).toMatchObject({ code: 4, verdict: 'unknown' })
    expect(result.leftOut).toContainEqual(expect.stringContaining('lines count from 1'))
    expect(result.leftOut).not.toContainEqual(expect.stringContaining('a client has no more answers'))
  })
})
