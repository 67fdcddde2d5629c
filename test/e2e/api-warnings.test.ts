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

test('close rejects once if an always rule was violated, and mistakes in a call are warnings', async () => {
  const { printed, stderr, exitCode } = await runProgram(`
    const lab = await openLab({ ...options, mod: 'dynamo' })
    lab.on('faults', () => {})
    await lab.expect('healthy within 10s', { timeout: '1s' })
    ${VIOLATE}
    print([await outcomeOf(lab.close), await outcomeOf(lab.close)])
    print(lab.warnings.map(({ code }) => code))`)
  expect(printed).toEqual([['expectation', 'resolved'], Array(3).fill('unknown-option')])
  expect(stderr).toMatch(/\[unknown-option\].*"mod".*"mode"/)
  expect(exitCode).toBe(0)
})

test('a strict lab rejects mistakes in a call, and has no verdict if its fault never struck', async () => {
  const { printed } = await runProgram(`
    print(await outcomeOf(() => openLab({ ...options, strict: true, mod: 'dynamo' })))
    print(await outcomeOf(() => openLab('dynamo', { strict: true })))
    print(await outcomeOf(() => checkHistory('h.jsonl', { model: 'register', strict: true, consistancy: [] })))
    const lab = await openLab({ ...options, strict: true })
    print(await outcomeOf(() => lab.on('faults', () => {})))
    await lab.do('after 600s kill n1')
    print([await outcomeOf(lab.close), lab.warnings.map(({ code }) => code)])`)
  expect(printed).toEqual(['usage', 'usage', 'usage', 'usage', ['unknown', ['fault-never-struck']]])
})

test('a strict lab without a warning closes quietly, and says what it exercised', { tags: 'deep' }, async () => {
  const result = await runProgram(`
    const lab = await openLab({ ...options, strict: true })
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

test('a mode in place of the options is a warning', { tags: 'deep' }, async () => {
  const { printed } = await runProgram(
    "const lab = await openLab('dynamo'); await lab.close(); print(lab.warnings.map(({ code }) => code))",
  )
  expect(printed).toEqual([['unknown-option']])
})

test('a strict lab has no verdict after an overlooked answer, and the start of a cluster breaks no rule', { tags: 'deep' }, async () => {
  const { printed } = await runProgram(`
    const lab = await openLab({ ...options, nodes: 3, settings: {}, strict: true })
    await lab.do('always not unhealthy')
    await lab.do('expect failed = 2')
    await lab.do('wake n1')
    lab.do('at 600s kill n1')
    await lab.do('status')
    print([await outcomeOf(lab.close), lab.warnings.map(({ code }) => code)])`)
  expect(printed).toEqual([['unknown', ['hidden-failure', 'hidden-failure', 'fault-never-struck']]])
})

test('a lab that follows a Maelstrom lab gets no warning from Node', async () => {
  const settings = { workload: 'broadcast', bin: join(ROOT, 'examples', 'maelstrom', 'broadcast.mjs') }
  const result = await runProgram(`
    for (const value of [1, 2]) {
      const lab = await openLab({ ...options, mode: 'maelstrom', settings: ${JSON.stringify(settings)} })
      print((await lab.do('broadcast ' + value)).status)
      await lab.close()
    }`)
  expect(result).toEqual({ printed: ['ok', 'ok'], stderr: '', exitCode: 0 })
})
