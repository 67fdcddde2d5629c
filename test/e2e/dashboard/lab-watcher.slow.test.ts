/** Tests which lab the dashboard attaches to and stays with, using real sockets. */

import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type Server, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { attachToLab } from '../../../src/dashboard/connection/lab-connection.ts'
import { type LabTarget, parseLabTarget } from '../../../src/dashboard/connection/lab-discovery.ts'
import { LabWatcher } from '../../../src/dashboard/connection/lab-reconnector.ts'
import { snapshotText } from '../../../src/dashboard/text-snapshot.ts'
import { AttachServer } from '../../../src/lab/attach/attach-server.ts'
import { socketName } from '../../../src/lab/attach/socket-registry.ts'
import { LineSplitter } from '../../../src/util/io/line-splitter.ts'
import { scene } from '../../dashboard/scene-fixtures.ts'
import { eventually } from '../../wait.ts'

let folder = ''
const closers: (() => void)[] = []

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'sb-'))
})

afterEach(() => {
  for (const close of closers.splice(0).reverse()) close()
  rmSync(folder, { recursive: true })
})

async function lab(name: string): Promise<AttachServer> {
  const server = await AttachServer.open({ scene, folder: name, setup: { mode: 'raft', nodes: 3, seed: '7' }, nowNs: () => 0 }, folder, 20)
  closers.push(() => server.close())
  return server
}

function following(target: LabTarget = { kind: 'newest' }): LabWatcher {
  const follower = new LabWatcher({ folder, target, now: () => 0, changed: () => {} })
  closers.push(() => follower.close())
  return follower
}

/** Starts a fake lab that listens on `path` and calls `greet` for each connection. */
async function fake(path: string, greet: (socket: Socket) => void): Promise<Server> {
  const server = createServer((socket) => {
    socket.on('error', () => {})
    closers.push(() => socket.destroy())
    greet(socket)
  })
  await new Promise<void>((resolve) => server.listen(path, resolve))
  closers.push(() => server.close())
  return server
}

const target = (text: string): LabTarget => parseLabTarget(text) ?? { kind: 'newest' }
const hello = (more: object): string =>
  `${JSON.stringify({ type: 'hello', protocol: 3, version: '9.9.9', pid: 1, mode: 'raft', nodes: 3, seed: '7', folder: '', startedAt: '', ...more })}\n`

describe('the lab watcher', () => {
  it('attaches to the newer of two labs, and to the other one when it ends', async () => {
    await lab('old')
    const fresh = await lab('new')
    const follower = following()
    expect(await follower.connect()).toBeNull()
    await eventually(() => expect(follower.view.snapshot?.folder).toBe('new'), 10)
    fresh.close()
    await eventually(() => expect(follower.view).toMatchObject({ phase: 'attached', snapshot: { folder: 'old' } }), 10)
  })

  it('keeps the last snapshot of a lab that ended, reports the end, and attaches to the next lab', async () => {
    const first = await lab('first')
    const follower = following()
    await follower.connect()
    await eventually(() => expect(follower.view.snapshot).not.toBeNull(), 10)
    first.close()
    await eventually(() => expect(follower.view.phase).toBe('waiting'), 10)
    expect(follower.view).toMatchObject({ note: `lab ${process.pid} has ended; waiting for a new lab`, snapshot: { folder: 'first' } })
    await lab('second')
    await eventually(() => expect(follower.view).toMatchObject({ phase: 'attached', note: null, snapshot: { folder: 'second' } }), 10)
  })

  it('distinguishes a killed lab from one that ended normally', async () => {
    const path = join(folder, socketName(process.pid, 900))
    await fake(path, (socket) => {
      socket.write(hello({ pid: 4242 }))
      setTimeout(() => socket.destroy(), 20)
    })
    const follower = following(target(path))
    expect(await follower.connect()).toBeNull()
    await eventually(() => expect(follower.view.note).toBe('lab 4242 is gone; waiting for a new lab'), 10)
  })

  it('stays attached to the requested lab, not a newer one', async () => {
    const first = await lab('first')
    await lab('second')
    const follower = following(target(first.command.replace(/^.*--lab /, '')))
    expect(await follower.connect()).toBeNull()
    await eventually(() => expect(follower.view.snapshot?.folder).toBe('first'), 10)
  })

  it('explains in one line why no lab was found', async () => {
    expect(await following().connect()).toMatch(/^no lab is running; start one with splitbrain/)
    expect(await following(target('4194303')).connect()).toBe('no lab with process id 4194303 is running')
    expect(await following(target('./nothing.sock')).connect()).toMatch(/^cannot connect to \.\/nothing\.sock \(ENOENT\)$/)
  })

  it('removes the stale socket of a lab whose PID was reused', async () => {
    const stale = join(folder, socketName(process.pid, 800))
    writeFileSync(stale, '')
    expect(await following().connect()).toMatch(/ECONNREFUSED/)
    expect(existsSync(stale)).toBe(false)
  })

  it("does not delete a regular file that was given as the lab's socket", async () => {
    const lesson = join(folder, 'lesson.md')
    writeFileSync(lesson, '# My lesson')
    expect(await following(target(lesson)).connect()).toMatch(/^cannot connect to /)
    expect(existsSync(lesson)).toBe(true)
  })

  it('skips a newer lab that is unresponsive', async () => {
    await lab('awake')
    await fake(join(folder, socketName(process.pid, 901)), () => {})
    const follower = following()
    expect(await follower.connect()).toBeNull()
    await eventually(() => expect(follower.view.snapshot?.folder).toBe('awake'), 10)
  })
})

describe('attaching to a lab', () => {
  const deaf = { hello: () => {}, snapshot: () => {}, ended: () => {} }

  it('refuses a lab with another protocol version, and names both versions', async () => {
    const path = join(folder, 'other.sock')
    await fake(path, (socket) => socket.write(hello({ protocol: 1, pid: 77 })))
    expect(await attachToLab(path, deaf)).toEqual({
      kind: 'refused',
      why: 'lab 77 runs splitbrain 9.9.9 with protocol version 1, but this dashboard needs protocol version 3',
    })
  })

  it('times out on a silent socket', async () => {
    const path = join(folder, 'mute.sock')
    await fake(path, () => {})
    expect(await attachToLab(path, deaf, 50)).toEqual({ kind: 'refused', why: 'the lab does not answer; it may be suspended' })
  })

  it('refuses a line that exceeds the length limit', async () => {
    const path = join(folder, 'long.sock')
    await fake(path, (socket) => socket.write('x'.repeat(2_000_000)))
    expect(await attachToLab(path, deaf)).toMatchObject({ kind: 'refused', why: expect.stringMatching(/^a line of more than/) })
  })

  it('skips unrecognised lines', async () => {
    const path = join(folder, 'later.sock')
    await fake(path, (socket) => socket.write(`nonsense\n{"type":"later"}\nnull\n${hello({})}`))
    const outcome = await attachToLab(path, deaf)
    expect(outcome.kind).toBe('attached')
    if (outcome.kind === 'attached') outcome.close()
  })
})

describe('--lab', () => {
  it('accepts a PID, a PID with a lab number, or a socket path', () => {
    expect(parseLabTarget(undefined)).toEqual({ kind: 'newest' })
    expect(parseLabTarget('123')).toEqual({ kind: 'lab', pid: 123, number: null })
    expect(parseLabTarget('123-2')).toEqual({ kind: 'lab', pid: 123, number: 2 })
    expect(parseLabTarget('x.sock')).toEqual({ kind: 'socket', path: 'x.sock' })
    expect(parseLabTarget('newest')).toBeNull()
    expect(parseLabTarget('')).toBeNull()
  })
})

describe('the line splitter', () => {
  it('yields whole lines for every chunk size', () => {
    const text = 'one\ntwo\n\nthree\nfour'
    for (let size = 1; size <= text.length; size++) {
      const splitter = new LineSplitter({ maxLength: 100 })
      const lines: (string | null)[] = []
      for (let at = 0; at < text.length; at += size)
        lines.push(...Array.from(splitter.feed(text.slice(at, at + size)), (line) => line.text))
      expect(lines).toEqual(['one', 'two', '', 'three'])
    }
  })
})

describe('a text snapshot of a lab that sends only its hello', () => {
  const take = () => snapshotText({ folder, target: { kind: 'newest' }, wait: false, style: { colour: false, ascii: true } })

  it('gives up when the lab ends', async () => {
    await fake(join(folder, socketName(process.pid, 900)), (socket) => socket.end(hello({})))
    expect(await take()).toEqual({ missing: 'the lab ended before it sent its state' })
  })

  it('gives up when the lab stays silent', { tags: 'deep' }, async () => {
    await fake(join(folder, socketName(process.pid, 900)), (socket) => socket.write(hello({})))
    expect(await take()).toEqual({ missing: 'the lab has not sent its state; its process may be suspended' })
  })
})
