/** Runs each subcommand through the built command. One that gives a verdict also gets an input that it must fail. */

import { chmodSync, mkdtempSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { buildProgram } from '../../../src/cli/program.ts'
import { fence, keyText, papers } from '../../marking/submission-fixtures.ts'
import { quickOr, SLOW } from '../../quick-tier.ts'
import { start } from '../../start.ts'
import { COMMAND, freshFolder, ROOT, runBuilt } from '../built-cli-runner.ts'
import { openSession } from '../pseudo-terminal.ts'

const labReading = (city) => keyText(fence('lab', '> put city Oslo timeout=20s', '> get city timeout=20s', city))
const exerciseWriting = (city) =>
  keyText(fence('lab todo city', `> put city ${city} timeout=20s`) + fence('lab check city', '> get city timeout=20s', 'Oslo'))

const historyReading = (value) =>
  JSON.stringify([
    { process: 0, type: 'invoke', f: 'write', value: 1 },
    { process: 0, type: 'ok', f: 'write', value: 1 },
    { process: 1, type: 'invoke', f: 'read', value: null },
    { process: 1, type: 'ok', f: 'read', value },
  ])

const registerIn = (place) => `import { applyOp, protocol } from 'splitbrain/protocol'
const p = protocol()
const n1 = p.role({ ${place}: { values: {} } }, { request: (me, op) => me.reply(op, applyOp(me.${place}.values, op)) })
export default p.define({ roles: { n1 } })`

const nodeFixture = (name) => readFileSync(join(ROOT, 'test/fixtures/maelstrom-nodes', name), 'utf8')
const echoNode = (student, bug = '') => ({
  [`nodes/${student}/node.yaml`]: `run: node echo.mjs ${bug}`,
  [`nodes/${student}/echo.mjs`]: nodeFixture('echo.mjs'),
  [`nodes/${student}/node.mjs`]: nodeFixture('node.mjs'),
})

const folder = papers({
  'right.md': labReading('Oslo'),
  'wrong.md': labReading('Bergen'),
  'right.json': historyReading(1),
  'wrong.json': historyReading(2),
  'key.md': exerciseWriting('Oslo'),
  'labs/right.md': exerciseWriting('Oslo'),
  'labs/wrong.md': exerciseWriting('Bergen'),
  'key/rules.ts': "export const stages = [{ name: 'crashes', points: 1, seeds: 8, rules: {} }]",
  'programs/right.ts': registerIn('disk'),
  'programs/wrong.ts': registerIn('memory'),
  'key.yaml': 'challenges:\n  1: { points: 1, time-limit: 5 }',
  ...echoNode('right'),
  ...echoNode('wrong', 'changed-text'),
})

/** Runs a command line, asserts its exit code, and returns its output. */
async function exits(code, line, { input = '', cwd = folder } = {}) {
  const ran = await runBuilt(line.split(' '), input, cwd, { ...process.env, XDG_STATE_HOME: cwd })
  expect(ran.code, ran.out + ran.err).toBe(code)
  return ran.out
}

let recording: Promise<string>

/** Returns a folder whose latest run has one write. */
function recordedRun() {
  const cwd = freshFolder()
  recording ??= exits(0, '--nodes 1', { input: 'put city Oslo timeout=20s', cwd }).then(() => cwd)
  return recording
}

async function onTerminal(cwd, ...args) {
  const session = openSession(cwd, args, { columns: 120, rows: 36 })
  onTestFinished(() => session.end())
  return session
}

const SUITES = {
  run() {
    test('passes a lab with every kind of fault', async () => expect(await exits(0, 'run smoke --patience 4')).toContain('linearizable'))
    test('passes it on a simulated computer', async () => {
      expect(await exits(0, `run ${quickOr('right.md', 'smoke')} --simulated`)).toContain('timing 1')
    })
    test('fails a lab with a wrong answer', async () => expect(await exits(1, 'run wrong.md')).toContain('Bergen'))
  },
  chaos() {
    const attack = (name) => `chaos --mode programs/${name}.ts --simulated --seed 1 --length 3s`
    test('passes a durable register', async () => expect(await exits(0, `${attack('right')} --rounds 1`)).toContain('linearizable'))
    test('finds a lost write', SLOW, async () => expect(await exits(1, attack('wrong'))).toContain('invalid'))
    test('finds it by its search alone', async () => {
      expect(await exits(1, 'chaos --mode programs/wrong.ts --seed 1 --rounds 0 --jobs 1')).toContain('linearizable')
    })
  },
  minimise() {
    test('shrinks a session to the writes that conflict, and the read that shows it', SLOW, async () => {
      const cwd = freshFolder()
      const input = 'put other 0\nput a 1 as=c1\nput a 2 as=c2\ncheck linearizable'
      await exits(1, '--mode dynamo --nodes 3 --simulated', { input, cwd })
      const commands = (await exits(0, 'minimise --minimise-time 5m', { cwd })).match(/(?<=^> ).*/gm)
      expect(commands).toEqual(['put a 1', 'put a 2 as=c2', 'get a'])
    })
    test('drops a read that a lost write does not need', { tags: 'deep' }, async () => {
      const cwd = freshFolder()
      const input = 'get a\nput a 1\nrestart n1\nget a\ncheck linearizable'
      await exits(1, `--mode ${join(folder, 'programs/wrong.ts')} --simulated`, { input, cwd })
      const commands = (await exits(0, 'minimise --minimise-time 5m', { cwd })).match(/(?<=^> ).*/gm)
      expect(commands).toEqual(['put a 1', 'restart all', 'get a'])
    })
    test('refuses a run without a violation', async () => void (await exits(2, 'minimise', { cwd: await recordedRun() })))
  },
  play() {
    test.each([
      ['right.md', /✓ get city/],
      ['wrong.md', /✗ get city/],
    ])('judges the step of %s', async (file, verdict) => {
      const session = await onTerminal(folder, 'play', file)
      await session.sees(/Enter runs this step/)
      session.type('\r')
      await session.sees(verdict)
      session.type('\x04')
      await session.sees(/left \d/)
    })
  },
  learn() {
    test('lists the lessons of a topic', async () => expect(await exits(0, 'learn elections')).toContain('election/first-leader'))
  },
  labs() {
    test('lists the bundled labs', async () => expect(await exits(0, 'labs')).toContain('smoke'))
  },
  new() {
    test('writes a protocol whose deliberate bug is found', async () => {
      await exits(0, 'new --protocol mine.ts')
      expect(await exits(1, 'sim --mode ./mine.ts --bug answer-early --seeds 1..10 --jobs 1')).toContain('linearizable')
    })
  },
  report() {
    test('writes the page of a run', async () => {
      const cwd = await recordedRun()
      await exits(0, 'report --out page.html', { cwd })
      expect(readFileSync(join(cwd, 'page.html'), 'utf8')).toContain('put city Oslo')
    })
  },
  page() {
    test('writes a page with the labs that can run in a browser, and names the others', async () => {
      const cwd = freshFolder()
      expect(await exits(0, 'page smoke redis/wait', { cwd })).toContain('redis/wait')
      expect(readFileSync(join(cwd, 'splitbrain.html'), 'utf8')).toContain('Content-Security-Policy')
    })
  },
  join() {
    test.each([
      ['right', 0],
      ['wrong', 1],
    ])('gives the verdict of %s.md', async (name, code) => {
      await exits(code, `run ${name}.md --json ${name}-result.json`)
      expect(await exits(code, `join ${name}-result.json`)).toContain(name)
    })
  },
  replay() {
    test('draws a recorded run', async () => {
      expect(await exits(0, 'replay --once --at end --size 120x36', { cwd: await recordedRun() })).toContain('put city Oslo')
    })
  },
  clocks() {
    test('orders two events', async () => {
      const cwd = freshFolder()
      const input = ['a', 'b'].map((name) => `put ${name} 1 as=c1 timeout=20s\nlet ${name} = sent(c1)\n`).join('')
      const [first, second] = (await exits(0, '--nodes 1', { input, cwd })).match(/c1:\d+/g)
      expect(await exits(0, `clocks latest ${first} ${second}`, { cwd })).toContain(`${first} happened before ${second}`)
    })
  },
  top() {
    test('shows a running lab and its faults', async () => {
      // The folder holds a Unix socket, whose path must be short.
      const cwd = mkdtempSync(join(tmpdir(), 'sb-'))
      const env = { ...process.env, XDG_STATE_HOME: cwd }
      const lab = start(process.execPath, [COMMAND, '--nodes', '1'], { cwd, env, stdio: ['pipe', 'ignore', 'ignore'] })
      onTestFinished(async () => {
        lab.stdin.end()
        await lab.result
      })
      const session = await onTerminal(cwd, 'top', '--wait')
      await session.sees(/● healthy/)
      lab.stdin.write('kill n1\n')
      await session.sees(/n1 dead/)
    })
  },
  mark() {
    test.each([
      ['labs', 'key.md'],
      ['programs', 'key'],
      ['nodes', 'key.yaml'],
    ])('gives the point only to the right one of two %s', async (submissions, key) => {
      const table = await exits(0, `mark ${submissions} --key ${key} --csv -`)
      expect(table).toMatch(/^right,[^,]+,1,1,/m)
      expect(table).toMatch(/^wrong,[^,]+,0,1,/m)
    })
  },
  check() {
    test('accepts a linearizable history', async () => expect(await exits(0, 'check right.json --model register')).toMatch(/\bvalid/))
    test('rejects a value that nobody wrote', async () => expect(await exits(1, 'check wrong.json --model register')).toContain('invalid'))
  },
  sim() {
    test('passes a durable register', async () => expect(await exits(0, 'sim --mode programs/right.ts --seeds 1..4')).toContain('4 seeds'))
    test('finds a lost write by search', async () => {
      expect(await exits(1, 'sim --mode programs/wrong.ts --seeds 1 --for 10m --jobs 1 --minimise-time 1s')).toContain('linearizable')
    })
  },
  debug() {
    test('steps through a correct run', async () => {
      expect(await exits(0, 'debug --mode programs/right.ts', { input: 'put a 1\nnext 3\nget a\nnext 3\nrules' })).toMatch(
        /^holds +linearizable/m,
      )
    })
    test('opens a failing seed at its violation', async () => {
      expect(await exits(1, 'debug --mode programs/wrong.ts --seed 1')).toContain('VIOLATED linearizable')
    })
  },
  explore() {
    test('passes a durable register', async () => expect(await exits(0, 'explore --mode programs/right.ts')).toContain('states'))
    test('finds a lost write', async () => expect(await exits(1, 'explore --mode programs/wrong.ts')).toContain('linearizable'))
  },
  maelstrom() {
    chmodSync(join(folder, 'nodes/right/echo.mjs'), 0o755)
    const echo = 'maelstrom test -w echo --node-count 1 --time-limit 1 --rate 50 --bin nodes/right/echo.mjs'
    test('passes a right node', async () => expect(await exits(0, echo)).toContain('Everything looks good'))
    test('fails a wrong node', async () => expect(await exits(1, `${echo} changed-text`)).toContain('invalid'))
  },
  completion() {
    test('prints a script', async () => expect(await exits(0, 'completion zsh')).toContain('#compdef splitbrain'))
    test('refuses another shell', async () => expect(await exits(2, 'completion csh')).toBe(''))
  },
  bench() {
    test('measures the start', async () => expect(await exits(0, 'bench start-once')).toMatch(/\d ms/))
  },
}

// Only the actions of the program use the context, and none runs in this process.
const { commands } = buildProgram({ context: {}, start: null, done: () => {} }).program

describe.each(commands.map((command) => command.name()))('splitbrain %s', (name) => {
  if (name in SUITES) SUITES[name]()
  else test('has a smoke test', () => expect.fail(`add ${name} to SUITES`))
})
