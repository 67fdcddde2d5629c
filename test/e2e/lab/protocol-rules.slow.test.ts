/** Tests through the built command that labs and `chaos` judge a protocol's `always` rules as `sim` does, or give no verdict. */
import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { freshFolder, ROOT, runBuilt } from '../built-cli-runner.ts'

const LONG = { timeout: 300_000 }
const folder = freshFolder()
cpSync(join(ROOT, 'test/fixtures/protocols/evidence'), folder, { recursive: true })
let labs = 0

async function run(line: string) {
  const { code, out, err } = await runBuilt([...line.trim().split(/ +/), '--json', '-'], '', folder)
  const [{ checks = [] } = {}] = JSON.parse(out || '{"suites":[]}').suites
  return { code, err, ...checks.find(({ name }) => name === 'invariants') }
}

function runLab(host: string, front: Record<string, unknown>, commands: readonly string[]) {
  const header = Object.entries({ mode: './tickets.js', 'excuse-bug': false, ...front }).map(([name, value]) => `${name}: ${value}`)
  const file = `lab-${++labs}.md`
  writeFileSync(join(folder, file), `---\n${header.join('\n')}\n---\n# Rules\n\n\`\`\`lab\n> ${commands.join('\n> ')}\n\`\`\`\n`)
  return run(`run ${file} ${host}`)
}

const VALID = { code: 0, verdict: 'valid' }
const broken = (rule: string) => ({ code: 1, verdict: 'invalid', why: expect.stringContaining(rule) })
const LOAD = ['load start clients=3 rate=100/s timeout=300ms', 'expect acked >= 60 within 20s']

describe.each([
  ['simulated', '--simulated', {}],
  ['on real processes', '', { tags: 'deep' }],
])('%s', LONG, (_, host, further) => {
  for (const fault of ['restart n1', 'kill n1', 'powercut n1'])
    test(`a rule sees the events from before "${fault}"`, fault === 'powercut n1' ? {} : further, async () => {
      const commands = ['put a 1', fault, 'recover', 'put a 2']
      const mode = './rule-after-restart.ts'
      expect(await runLab(host, { mode, bug: 'numbers-begin-again' }, commands)).toMatchObject(broken('no number is given twice'))
      expect(await runLab(host, { mode }, commands)).toMatchObject(VALID)
    })

  test('a rule sees the events from before a wipe', further, async () => {
    const commands = ['put a 1', 'put a 2', 'restart n1', 'put a 3', 'wipe n1', 'recover', 'put a 4', 'put a 5', 'put a 6']
    expect(await runLab(host, { mode: './rule-after-restart.ts' }, commands)).toMatchObject(broken('no number is given twice'))
  })

  test.each(['kill', 'powercut'])('a rule sees exactly the unsynced steps that survive a %s', further, async (fault) => {
    const crash = ['disk n1 slow=400ms', 'wait 600ms', `${fault} n1`, 'expect invariants', 'recover', 'wait 300ms']
    expect(await runLab(host, {}, [...LOAD, ...crash, ...crash])).toMatchObject(VALID)
  })

  test('a rule is judged past 1,000 events', further, async () => {
    const commands = [...LOAD, 'expect acked >= 200 within 20s']
    expect(await runLab(host, { lines: 10, bug: 'repeats-late' }, commands)).toMatchObject(broken('no number is given twice'))
    expect(await runLab(host, { lines: 10 }, commands)).toMatchObject(VALID)
  })

  test.each([
    ['client-invents', 'each number that a client got was given'],
    ['client-counts-twice', 'a client has no more answers than requests'],
  ])("a rule sees the protocol's own client: %s", async (bug, rule) => {
    expect(await runLab(host, { bug }, [...LOAD, 'check invariants'])).toMatchObject(broken(rule))
  })

  test.each([{ restless: true }, { filler: 1_500_000 }])('a check takes its snapshot with %o', further, async (settings) => {
    expect(await runLab(host, settings, ['put a 1', 'get a'])).toMatchObject(VALID)
    expect((await runLab(host, { ...settings, bug: 'client-invents' }, ['put a 1', 'get a'])).code).toBe(1)
  })
})

describe('simulated only', LONG, () => {
  test('a round of chaos finds a rule that a restart breaks', async () => {
    const round = 'chaos --mode ./rule-after-restart.ts --simulated --seed 2 --rounds 1 --length 4s'
    expect(await run(`${round} --set bug=numbers-begin-again`)).toMatchObject(broken('no number is given twice'))
    expect(await run(round)).toMatchObject(VALID)
  })

  test.each([[['expect invariants']], [[]]])(
    "the rules wait for a timeout among the protocol's settings, with the claims %j",
    async (claims) => {
      const commands = ['put a 1', 'wait 1s', 'cut n1 | n2', 'put a 2', ...claims]
      expect(await runLab('--simulated', { mode: './takeover.js' }, commands)).toMatchObject(broken('one is active'))
    },
  )

  test('rounds of chaos accuse no right rule on states, events and clients', { tags: 'deep' }, async () => {
    expect(await run('chaos --mode ./tickets.js --simulated --seed 1 --rounds 2')).toMatchObject(VALID)
  })

  test('past the limit on events, the rules that read them are left out, and the lab has no verdict', async () => {
    const result = await runLab('--simulated', { lines: 1, padding: 600_000 }, LOAD)
    expect(result).toMatchObject({ code: 4, verdict: 'unknown' })
    expect(result.leftOut).toContainEqual(expect.stringContaining('lines count from 1'))
    expect(result.leftOut).not.toContainEqual(expect.stringContaining('a client has no more answers'))
  })
})
