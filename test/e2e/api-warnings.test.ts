/** Tests that a program which uses the built API learns of a violated rule and of what its lab did not test. */
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { freshFolder, ROOT } from './built-cli-runner.ts'

const PRELUDE = `
const { openLab, checkHistory } = await import(${JSON.stringify(join(ROOT, 'dist', 'api.js'))})
const options = { nodes: 1, settings: { preset: 'fast' }, patience: 5, attach: false }
const outcomeOf = async (call) => { try { await call(); return 'resolved' } catch (error) { return error.code } }
const print = (value) => console.log(JSON.stringify(value))
`

async function runProgram(body: string) {
  const options = { cwd: freshFolder(), reject: false }
  const { stdout, stderr, exitCode } = await execa(process.execPath, ['--input-type=module', '-e', PRELUDE + body], options)
  return { printed: stdout === '' ? [] : stdout.split('\n').map((line): unknown => JSON.parse(line)), stderr, exitCode }
}

const VIOLATE = "await lab.do('always failed = 0'); await lab.do('kill n1')"

test('close rejects once if an always rule was violated', async () => {
  const result = await runProgram(`
    const lab = await openLab(options)
    ${VIOLATE}
    print([await outcomeOf(lab.close), await outcomeOf(lab.close)])`)
  expect(result).toMatchObject({ printed: [['expectation', 'resolved']], exitCode: 0 })
})

test('close makes the final checks of a lab file, whatever the program has been told', async () => {
  const { printed } = await runProgram(`
    const LOSS = ['put a 1', 'powercut all lose-all', 'restart all', 'expect healthy within 10s']
    const cases = [
      [LOSS, (lab) => lab.check('nothing-lost')],
      [LOSS, (lab) => lab.expect('not nothing-lost')],
      [['put a 1', 'wipe all', 'restart all']],
      [['kill all', 'put a 1 timeout=100ms']],
    ]
    for (const [lines, last] of cases) {
      const lab = await openLab({ nodes: 3, simulated: true, settings: lines === LOSS ? { sync: 'never' } : {} })
      for (const line of lines) await lab.do(line)
      await last?.(lab)
      print(await outcomeOf(lab.close))
    }`)
  expect(printed).toEqual(['expectation', 'resolved', 'unknown', 'unknown'])
})

test('a mistake in a call is an error whatever strict says, and a fault that never struck costs only a strict lab its verdict', async () => {
  const { printed } = await runProgram(`
    print(await outcomeOf(() => openLab({ ...options, strict: false, mod: 'dynamo' })))
    print(await outcomeOf(() => openLab('dynamo')))
    print(await outcomeOf(() => checkHistory('h.jsonl', { model: 'register', consistancy: [] })))
    for (const strict of [undefined, false]) {
      const lab = await openLab({ ...options, strict })
      const mistakes = [await outcomeOf(() => lab.on('faults', () => {})), await outcomeOf(() => lab.expect('healthy', { timeout: '1s' }))]
      await lab.do('after 600s kill n1')
      print([...mistakes, await outcomeOf(lab.close), lab.warnings.map(({ code }) => code)])
    }`)
  expect(printed).toEqual([
    ...Array(3).fill('usage'),
    ['usage', 'usage', 'unknown', ['fault-never-struck']],
    ['usage', 'usage', 'resolved', ['fault-never-struck']],
  ])
})

test('a lab without a warning closes quietly, and says what it exercised', { tags: 'deep' }, async () => {
  const result = await runProgram(`
    const lab = await openLab(options)
    await lab.do('always leaders <= 1')
    for (const line of ['put a 1 timeout=10s', 'kill n1', 'restart n1', 'get a timeout=10s']) await lab.do(line)
    await lab.close()
    print(await lab.exercised())`)
  const exercised = { faults: [{ command: 'kill n1', count: 1 }], succeeded: { before: 1, during: 0, after: 1 } }
  expect(result).toEqual({ printed: [exercised], stderr: '', exitCode: 0 })
})

test.each([
  ['is never closed', ''],
  ['is closed by its signal', 'controller.abort()'],
])('a violation in a lab that %s fails the process', { tags: 'deep' }, async (_, end) => {
  const { exitCode, stderr } = await runProgram(`
    const controller = new AbortController()
    const lab = await openLab({ ...options, signal: controller.signal })
    ${VIOLATE}
    ${end}`)
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining('failed = 0')])
})

test('a refused fault costs the verdict, and the start of a cluster breaks no rule', { tags: 'deep' }, async () => {
  const { printed } = await runProgram(`
    const lab = await openLab({ ...options, nodes: 3, settings: {} })
    await lab.do('always not unhealthy')
    for (const line of ['wake n1', 'kill follower', 'kill last']) print((await lab.do(line)).status)
    lab.do('at 600s kill n1')
    await lab.do('status')
    print([await outcomeOf(lab.close), lab.warnings.map(({ code }) => code)])`)
  expect(printed).toEqual(['refused', 'ok', 'refused', ['unknown', ['refused-command', 'fault-never-struck']]])
})

test('a lab that follows a Maelstrom lab gets no warning from Node', { tags: 'deep' }, async () => {
  const settings = { workload: 'broadcast', bin: join(ROOT, 'examples', 'maelstrom', 'broadcast.mjs') }
  const result = await runProgram(`
    for (const value of [1, 2]) {
      const lab = await openLab({ ...options, mode: 'maelstrom', settings: ${JSON.stringify(settings)} })
      print((await lab.do('broadcast ' + value)).status)
      await lab.close()
    }`)
  expect(result).toEqual({ printed: ['ok', 'ok'], stderr: '', exitCode: 0 })
})

test.for([
  ['reads', 'expectation'],
  ['none', 'resolved'],
])('close finds out whether a node with the flaw %s recovers, also after a reset', async ([flaw, outcome]) => {
  const mode = JSON.stringify(join(ROOT, 'test/fixtures/protocols/recovery/restarted-node.js'))
  const { printed, stderr } = await runProgram(`
    for (const first of ['status', 'reset']) {
      const lab = await openLab({ mode: ${mode}, settings: { flaw: '${flaw}' }, simulated: true })
      for (const line of [first, 'put a 1 via=n1', 'restart n2', 'get a via=n1']) await lab.do(line)
      print(await outcomeOf(lab.close))
    }`)
  expect(printed, stderr).toEqual([outcome, outcome])
})
