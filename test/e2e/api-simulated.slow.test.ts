/** Tests that a program which opens a simulated lab through the built API gets the same run, however slow the program is. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { freshFolder, ROOT } from './built-cli-runner.ts'

const PRELUDE = `
const { openLab } = await import(${JSON.stringify(join(ROOT, 'dist', 'api.js'))})
const { setTimeout: sleep } = await import('node:timers/promises')
const block = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)
const errorOf = (promise) => promise.then(() => null, (error) => error)
const print = (value) => console.log(JSON.stringify(value))
`

async function runProgram<Printed>(body: string): Promise<Printed[]> {
  const options = { cwd: freshFolder(), timeout: 50_000 }
  const { stdout } = await execa(process.execPath, ['--input-type=module', '-e', PRELUDE + body], options)
  return stdout.split('\n').map((line): Printed => JSON.parse(line))
}

interface Outcome {
  readonly simulation: { readonly timing: number; readonly hash: string }
  readonly answers: readonly { readonly status: string }[]
}

test('the same calls and timing give the same run, with or without real pauses, and another timing gives another', async () => {
  const [quick, slow, other] = await runProgram<Outcome>(`
    for (const [timing, pauseMs] of [[7, 0], [7, 15], [8, 0]]) {
      const lab = await openLab({ simulated: true, timing, seed: 1, nodes: 3 })
      const answers = []
      const reactions = []
      lab.on('fault', () => {
        block(pauseMs)
        reactions.push(lab.client('c9').put('seen', 1, { timeout: '10s' }))
      })
      await lab.expect('healthy within 10s')
      for (const fault of ['kill leader', 'recover']) {
        if (pauseMs > 0) await sleep(5 * pauseMs)
        const writers = ['c1', 'c2', 'c3'].map(async (id) => {
          for (let count = 0; count < 3; count++) {
            block(pauseMs)
            answers.push(await lab.client(id).add('sum', 1, { timeout: '10s' }))
          }
        })
        await Promise.all([...writers, lab.do(fault)])
      }
      // No answer comes near this fault, so only the event can stop time for the listener.
      await lab.do('after 20ms kill follower')
      await lab.do('wait 2s')
      answers.push(...(await Promise.all(reactions)))
      await lab.close()
      print({ simulation: await lab.simulation(), answers })
    }`)
  expect(quick?.answers.filter(({ status }) => status === 'ok').length).toBeGreaterThan(9)
  expect(slow).toEqual(quick)
  expect(other?.simulation.timing).toBe(8)
  expect(other?.simulation.hash).not.toBe(quick?.simulation.hash)
})

test('transactions that conflict are retried in the same way', { tags: 'deep' }, async () => {
  const [first, second] = await runProgram<{ readonly attempts: number }>(`
    for (let round = 0; round < 2; round++) {
      const lab = await openLab({ simulated: true, mode: 'sharded' })
      await lab.expect('healthy within 20s')
      let attempts = 0
      const increment = async (tx) => {
        attempts++
        await tx.put('k', Number(await tx.get('k')) + 1)
      }
      await Promise.all(['c1', 'c2', 'c3'].map((id) => lab.client(id).transaction(increment, { retries: 20 })))
      await lab.close()
      print({ attempts, ...(await lab.simulation()) })
    }`)
  expect(first?.attempts).toBeGreaterThan(3)
  expect(second).toEqual(first)
})

test('results say that they are simulated, and a lab that is left open is closed when the program ends', async () => {
  const [verdict, failure, folder] = await runProgram<string>(`
    const lab = await openLab({ timing: 3, nodes: 1 })
    await lab.do('put a 1 timeout=10s')
    print(await lab.check('linearizable'))
    print(await errorOf(lab.expect('leaders = 2')))
    print(lab.folder)`)
  const simulated = { timing: 3, hash: expect.stringMatching(/^[0-9a-f]{16}$/) }
  expect(verdict).toMatchObject({ verdict: 'valid', simulated })
  expect(failure).toMatchObject({ code: 'expectation', simulated })
  expect(JSON.parse(readFileSync(join(String(folder), 'result.json'), 'utf8'))).toMatchObject({ seed: '3', simulated })
})

test('what cannot be simulated, and wrong options, are refused before a run folder is made', async () => {
  const [codes, made, environment] = await runProgram(`
    const wrong = [{ simulated: true, mode: 'etcd' }, { simulated: 'yes' }, { simulated: false, timing: 2 }]
    wrong.push(...[-1, 1.5, '2', null, 1e12].map((timing) => ({ timing })))
    print(await Promise.all(wrong.map(async (options) => (await errorOf(openLab(options)))?.code)))
    print((await import('node:fs')).existsSync('.splitbrain'))
    const lab = await openLab({ simulated: true, nodes: 1 })
    print((await errorOf(lab.env())).code)`)
  expect(codes).toEqual(Array(8).fill('usage'))
  expect(made).toBe(false)
  expect(environment).toBe('usage')
})

test('a lab that needs a part of Node that is not imitated rejects its calls, and its listener does not keep the process alive', async () => {
  const [codes] = await runProgram(`
    const { mkdirSync, writeFileSync } = await import('node:fs')
    mkdirSync('texts')
    writeFileSync('texts/one.txt', 'a')
    writeFileSync('tasks.mjs', 'export function map() {}; export function reduce() {}')
    const lab = await openLab({ simulated: true, mode: 'jobs' })
    lab.on('event', () => {})
    print([(await errorOf(lab.do('job tasks.mjs files=texts out=out.txt')))?.code, (await errorOf(lab.do('status')))?.code])`)
  expect(codes).toEqual(['environment', 'environment'])
})

test('a violation that the lab has proved fails close, unless the program has stated it', { tags: 'deep' }, async () => {
  const [outcomes] = await runProgram(`
    const lose = ['put a 1', 'powercut all lose-all']
    const lost = [...lose, 'recover']
    const programs = {
      failedClaim: [{ strict: false }, [...lost, 'expect nothing-lost']],
      failedCheck: [{}, [...lost, 'check']],
      falseClaim: [{}, ['expect leaders = 2']],
      undecidedClaim: [{ strict: false }, ['expect nothing-lost']],
      lostAtClose: [{}, lose],
      lostBeforeReset: [{}, [...lose, 'reset', 'put b 1']],
      lostAfterOwnCheck: [{}, [...lost, 'expect not nothing-lost', 'reset', ...lose]],
      brokenRule: [{}, ['expect healthy within 10s', 'powercut all lose-all', 'recover', 'put a 1']],
      stated: [{}, [...lost, 'expect not nothing-lost']],
      judgedByProgram: [{}, lost, (lab) => lab.check('nothing-lost')],
      caught: [{}, ['put a 1'], (lab) => errorOf(lab.expect('leaders = 2'))],
      unchecked: [{ checks: 'none' }, lose],
      endsWithFault: [{}, ['put a 1', 'kill leader']],
    }
    const outcomes = {}
    for (const [name, [options, lines, end]] of Object.entries(programs)) {
      const lab = await openLab({ nodes: 3, seed: 1, simulated: true, settings: { sync: 'never' }, ...options })
      for (const line of lines) await lab.do(line)
      await end?.(lab)
      outcomes[name] = (await errorOf(lab.close()))?.code ?? 'passed'
    }
    print(outcomes)`)
  expect(outcomes).toEqual({
    failedClaim: 'expectation',
    failedCheck: 'expectation',
    falseClaim: 'expectation',
    undecidedClaim: 'unknown',
    lostAtClose: 'expectation',
    lostBeforeReset: 'expectation',
    lostAfterOwnCheck: 'expectation',
    brokenRule: 'expectation',
    stated: 'passed',
    judgedByProgram: 'expectation',
    caught: 'passed',
    unchecked: 'passed',
    endsWithFault: 'passed',
  })
})
