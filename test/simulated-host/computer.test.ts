import { expect, test } from 'vitest'
import { computerWith } from './computer-with.ts'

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

test('a restarted computer runs like a new one, and nothing of its earlier run goes on', async () => {
  const observe = ({ computer, process, performance, wait }) =>
    computer.run(async () => {
      const socket = computer.modules.dgram.createSocket()
      socket.bind()
      socket.send(new Uint8Array([1]), socket.address().port)
      const { pid } = computer.processes.spawn(['idle'], null)
      await wait(100)
      return [
        pid,
        socket.address().port,
        computer.hash,
        performance.now(),
        process.hrtime.bigint(),
        computer.modules.crypto.randomInt(0, 1e9),
      ]
    })
  const used = computerWith()
  let ticks = 0
  await observe(used)
  await used.computer.run(async () => {
    await used.computer.fixTiming()
    used.setInterval(() => ticks++, 1)
  })
  used.computer.stop()
  const ticksAtStop = ticks
  used.computer.restart({ seed: 1, computeLimitMs: 1_000 })
  expect(await observe(used)).toEqual(await observe(computerWith()))
  expect(ticks).toBe(ticksAtStop)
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

test('a method of a socket that is not imitated is named', async () => {
  const { computer } = computerWith()
  const run = computer.run(async () => computer.modules.dgram.createSocket().setTTL(1))
  await expect(run).rejects.toMatchObject({ code: 'not-imitated', message: expect.stringContaining('Socket.setTTL') })
})

test("a thread can use its process's descriptor, and another process cannot", async () => {
  let fd = 0
  const { computer } = computerWith(({ process }) => {
    computer.modules.fs.fstatSync(fd)
    process.exit(0)
  })
  const exitOf = (child) => new Promise((resolve) => child.on('exit', resolve))
  const codes = await computer.run(() => {
    fd = computer.modules.fs.openSync(import.meta.filename)
    return Promise.all([new computer.modules.worker_threads.Worker('reader'), computer.processes.spawn(['reader'], null)].map(exitOf))
  })
  expect(codes).toEqual([0, 1])
})
