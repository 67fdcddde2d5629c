import { EventEmitter } from 'node:events'
import * as fs from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { Computer } from '../../src/simulated-host/computer.ts'

/** Returns a computer whose only program is `program`. Its real clock advances by a millisecond at each reading. */
function computerWith(program = () => {}, residentBytes = () => 0) {
  let realMs = 0
  const platform = {
    ...{ Emitter: EventEmitter, buffer: (content) => Buffer.from(content), fs, process: {}, writeOutput: () => {} },
    ...{ nextTask: setImmediate, sleep: (ms, run) => setTimeout(run, ms), realNowMs: () => realMs++, residentBytes },
  }
  const findProgram = () => () => program(computer.globals)
  const computer = new Computer({ seed: 1, pace: 'fast', platform, findProgram, computeLimitMs: 1_000 })
  onTestFinished(() => computer.stop())
  return { computer, ...computer.globals, wait: computer.modules['timers/promises'].setTimeout }
}

test('an hour passes in virtual time, and timers fire in the order of their deadlines', async () => {
  const { computer, setTimeout, wait } = computerWith()
  const fired = []
  await computer.run(async () => {
    for (const ms of [30, 10, 20, 10]) setTimeout(() => fired.push(ms), ms)
    await wait(3_600_000)
  })
  expect(fired).toEqual([10, 10, 20, 30])
  expect(Math.floor(computer.nowMs / 1_000)).toBe(3_600)
})

test('a stopped process does nothing until it continues, and a killed one never again', async () => {
  let ticks = 0
  const { computer, process, wait } = computerWith(({ setInterval }) => setInterval(() => ticks++, 10))
  const hasTicked = await computer.run(async () => {
    const { pid } = computer.processes.spawn(['ticker'], null)
    await wait(100)
    const results = []
    for (const signal of ['SIGSTOP', 'SIGCONT', 'SIGKILL']) {
      const before = ticks
      process.kill(pid, signal)
      await wait(100)
      results.push(ticks > before)
    }
    return results
  })
  expect(hasTicked).toEqual([false, true, false])
})

test('a child sees the end of its input, even if that came before it had started', async () => {
  const { computer, wait } = computerWith(({ process }) => process.on('end-of-input', () => process.exit(0)))
  const exitCode = await computer.run(async () => {
    const child = computer.processes.spawn(['reader'], null)
    child.stdin.end()
    await wait(1_000)
    return child.exitCode
  })
  expect(exitCode).toBe(0)
})

test("an exception in a child's timer ends only that child", async () => {
  const { computer } = computerWith(({ setTimeout }) => setTimeout(() => JSON.parse('{'), 5))
  const exit = computer.run(() => new Promise((resolve) => computer.processes.spawn(['crasher'], null).on('exit', resolve)))
  expect(await exit).toBe(1)
})

test('a computation that waits for its deadline stops the computer, even if it catches the exception', async () => {
  const { computer, performance, wait } = computerWith()
  const run = computer.run(async () => {
    try {
      while (performance.now() < 1_000);
    } catch {}
    await wait(1)
  })
  await expect(run).rejects.toMatchObject({ code: 'compute-limit' })
})

test('a member that is not imitated stops the computer, even if its caller catches the exception', async () => {
  const { computer } = computerWith()
  const run = computer.run(async () => {
    try {
      computer.partial('node:net', {}).connect()
    } catch {}
  })
  await expect(run).rejects.toMatchObject({ code: 'not-imitated', message: expect.stringContaining('node:net.connect') })
})

test('a method of an open file that is not imitated is named', async () => {
  const { computer } = computerWith()
  const run = computer.run(async () => (await computer.modules['fs/promises'].open(import.meta.filename)).readLines())
  await expect(run).rejects.toMatchObject({ code: 'not-imitated', message: expect.stringContaining('FileHandle.readLines') })
})

test('a computation whose memory grows stops the computer before its time is over', async () => {
  let bytes = 0
  const { computer, performance } = computerWith(undefined, () => bytes)
  const run = computer.run(async () => {
    for (; ; bytes += 1e7) performance.now()
  })
  await expect(run).rejects.toMatchObject({ code: 'compute-limit', message: expect.stringContaining('memory') })
})
