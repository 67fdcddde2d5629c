/** Runs the same small programs on Node and on the simulated computer. `src/lab/README.md` lists the differences. */
import { type ChildProcess, spawn } from 'node:child_process'
import * as dgram from 'node:dgram'
import * as fs from 'node:fs'
import * as promises from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { computerWith } from '../../simulated-host/computer-with.ts'
import { freshFolder } from '../built-cli-runner.ts'

interface Host {
  readonly globals: typeof globalThis
  readonly dgram: typeof dgram
  readonly fs: typeof fs
  readonly promises: typeof promises
  /** Starts a child with an IPC channel, which exits with code 3. */
  startChild(): ChildProcess
}

type Program<T> = (host: Host) => Promise<T>

const LOOPBACK = '127.0.0.1'
const ANY_PORT = { address: LOOPBACK, port: 0 }
const BYTES = Buffer.from('a')

async function onBoth<T>(program: Program<T>): Promise<{ node: T; simulated: T }> {
  const startChild = () => spawn(process.execPath, ['-e', 'process.exit(3)'], { stdio: ['ignore', 'ignore', 'ignore', 'ipc'] })
  const node = await program({ globals: globalThis, dgram, fs, promises, startChild })
  const { computer } = computerWith(({ process }) => process.exit(3))
  const { globals, modules, processes } = computer
  const host = { ...modules, globals, promises: modules['fs/promises'], startChild: () => processes.spawn(['child'], null) }
  return { node, simulated: await computer.run(() => program(host as unknown as Host)) }
}

async function expectOnBoth(expected: unknown, program: Program<unknown>): Promise<void> {
  expect(await onBoth(program)).toEqual({ node: expected, simulated: expected })
}

function thrownBy(call: () => unknown): string {
  try {
    call()
    return 'nothing'
  } catch (error) {
    return codeOf(error)
  }
}

const codeOf = (error): string => error?.code ?? error?.name ?? 'nothing'
const reportedBy = (call: (done) => unknown): Promise<string> => new Promise(call).then(codeOf)
const rejectionOf = (call: Promise<unknown>): Promise<string> => call.then(() => 'nothing', codeOf)
const eventOf = (emitter, name: string): Promise<unknown[]> => new Promise((resolve) => emitter.once(name, (...args) => resolve(args)))
const newFile = (): string => join(freshFolder(), 'file')

async function boundSocket({ dgram }: Host): Promise<dgram.Socket> {
  const socket = dgram.createSocket('udp4')
  socket.bind(ANY_PORT)
  await eventOf(socket, 'listening')
  return socket
}

async function orderOfCallbacks({ globals }: Host): Promise<string[]> {
  const order: string[] = []
  globals.setImmediate(() => order.push('immediate'))
  void Promise.resolve().then(() => order.push('earlier promise'))
  globals.process.nextTick(() => order.push('tick'))
  void Promise.resolve().then(() => order.push('later promise'))
  await new Promise((resolve) => globals.setImmediate(resolve))
  return order
}

describe('files', () => {
  test.each(['closeSync', 'fsyncSync', 'fdatasyncSync', 'fstatSync', 'ftruncateSync'])('%s of a closed file throws', (name) =>
    expectOnBoth('EBADF', async ({ fs }) => {
      const fd = fs.openSync(newFile(), 'w')
      fs.closeSync(fd)
      return thrownBy(() => fs[name](fd))
    }),
  )

  test.each([['fsync'], ['fdatasync'], ['write', BYTES]])('%s tells its callback that the file is closed', (name, ...args) =>
    expectOnBoth(['nothing', 'EBADF'], async ({ fs }) => {
      const fd = fs.openSync(newFile(), 'w')
      const call = () => reportedBy((done) => fs[name](fd, ...args, done))
      const whileOpen = await call()
      fs.closeSync(fd)
      return [whileOpen, await call()]
    }),
  )

  test('a closed handle does not reach the file that has its number now', () =>
    expectOnBoth({ write: 'EBADF', close: 'nothing', otherSize: 0 }, async ({ promises }) => {
      const closed = await promises.open(newFile(), 'w')
      await closed.close()
      const other = await promises.open(newFile(), 'w')
      const write = await rejectionOf(closed.write(BYTES))
      const close = await rejectionOf(closed.close())
      const { size } = await other.stat()
      await other.close()
      return { write, close, otherSize: size }
    }))
})

describe('sockets', () => {
  test('a closed socket throws, and sends nothing', () =>
    expectOnBoth({ codes: Array(4).fill('ERR_SOCKET_DGRAM_NOT_RUNNING'), first: 'open' }, async (host) => {
      const [closed, open] = [await boundSocket(host), await boundSocket(host)]
      const { port } = open.address()
      closed.close()
      const calls = [() => closed.send(BYTES, port, LOOPBACK), () => closed.close(), () => closed.address(), () => closed.bind(ANY_PORT)]
      const codes = calls.map(thrownBy)
      open.send(Buffer.from('open'), port, LOOPBACK)
      const [first] = await eventOf(open, 'message')
      open.close()
      return { codes, first: String(first) }
    }))

  // Node throws a TypeError without a code here, so only the failure is compared.
  test.each(['getRecvBufferSize', 'getSendQueueSize', 'setRecvBufferSize', 'setSendBufferSize'])('%s throws after the close', (name) =>
    expectOnBoth(['nothing', expect.not.stringContaining('nothing')], async (host) => {
      const socket = await boundSocket(host)
      const call = () => thrownBy(() => socket[name](65_536))
      const whileOpen = call()
      socket.close()
      await eventOf(socket, 'close')
      return [whileOpen, call()]
    }),
  )

  test('a second bind and a datagram that is too large fail', () =>
    expectOnBoth(['ERR_SOCKET_ALREADY_BOUND', 'EMSGSIZE'], async (host) => {
      const socket = await boundSocket(host)
      const bind = thrownBy(() => socket.bind(ANY_PORT))
      const send = await reportedBy((done) => socket.send(Buffer.alloc(65_508), socket.address().port, LOOPBACK, done))
      socket.close()
      return [bind, send]
    }))

  test('ref and unref return the socket', () =>
    expectOnBoth(true, async (host) => {
      const socket = await boundSocket(host)
      const returned = socket.unref().ref()
      socket.close()
      return returned === socket
    }))
})

test('a message to a child that has exited fails, in its callback or else as an event', () =>
  expectOnBoth([3, 'ERR_IPC_CHANNEL_CLOSED', 'ERR_IPC_CHANNEL_CLOSED'], async ({ startChild }) => {
    const child = startChild()
    await Promise.all([eventOf(child, 'exit'), eventOf(child, 'disconnect')])
    return [child.exitCode, await reportedBy((done) => child.send({}, done)), await reportedBy((done) => child.on('error', done).send({}))]
  }))

describe('the event loop', () => {
  test('a timer knows whether it is referenced', () =>
    expectOnBoth([true, false, true], async ({ globals }) => {
      const timer = globals.setTimeout(() => {}, 1)
      return [timer.hasRef(), timer.unref().hasRef(), timer.ref().hasRef()]
    }))

  test("an event's ticks run before its promise reactions", () =>
    expectOnBoth(
      ['tick', 'earlier promise', 'later promise', 'immediate'],
      (host) => new Promise((resolve) => host.globals.setTimeout(() => resolve(orderOfCallbacks(host)), 1)),
    ))
})

describe('the differences', () => {
  test.each([1, 5, 20])('an interval of %i ms takes 1 ms longer', async (ms) => {
    const periods = 5
    const { node, simulated } = await onBoth(async ({ globals: { performance, setInterval, clearInterval } }) => {
      const startMs = performance.now()
      let count = 0
      let timer: NodeJS.Timeout | undefined
      await new Promise<void>((resolve) => {
        timer = setInterval(() => ++count === periods && resolve(), ms)
      })
      clearInterval(timer)
      return Math.round((performance.now() - startMs) / periods)
    })
    // On a busy machine, Node's period has no upper bound.
    expect(node).toBeGreaterThanOrEqual(ms)
    expect(simulated).toBe(ms + 1)
  })

  test('only the wall clock advances over a blocking call', async () => {
    const advanced = await onBoth(async ({ globals }) => {
      const read = () => [globals.Date.now(), globals.performance.now(), Number(globals.process.hrtime.bigint()) / 1e6]
      const before = read()
      globals.Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50)
      return read().map((ms, at) => ms - before[at] > 1)
    })
    expect(advanced).toEqual({ node: [true, true, true], simulated: [true, false, false] })
  })

  test('a computation takes no time', async () => {
    const advanced = await onBoth(async ({ globals: { performance } }) => {
      const startMs = performance.now()
      Buffer.alloc(1 << 20, 'ab').sort()
      return performance.now() > startMs
    })
    expect(advanced).toEqual({ node: true, simulated: false })
  })

  test('a tick from a promise reaction does not wait for later reactions', async () => {
    expect(await onBoth((host) => Promise.resolve(host).then(orderOfCallbacks))).toEqual({
      node: ['earlier promise', 'later promise', 'tick', 'immediate'],
      simulated: ['earlier promise', 'tick', 'later promise', 'immediate'],
    })
  })
})
