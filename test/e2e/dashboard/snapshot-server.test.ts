/** Tests the lab's side of the dashboard connection, using real sockets in a temporary folder. */

import { once } from 'node:events'
import { existsSync, mkdtempSync, readdirSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { attachToLab } from '../../../src/dashboard/connection/lab-connection.ts'
import type { AttachMessage, AttachSnapshot } from '../../../src/lab/attach/attach-protocol.ts'
import { type AttachableLab, AttachServer } from '../../../src/lab/attach/attach-server.ts'
import { openDashboardEndpoint } from '../../../src/lab/attach/dashboard-socket.ts'
import { liveSockets, socketName } from '../../../src/lab/attach/socket-registry.ts'
import { fullScene, scene } from '../../dashboard/scene-fixtures.ts'
import { start } from '../../start.ts'
import { eventually } from '../../wait.ts'

const EVERY_MS = 20

let folder = ''
const servers: AttachServer[] = []
const sockets: Socket[] = []

beforeEach(() => {
  folder = join(mkdtempSync(join(tmpdir(), 'sb-')), 'labs')
})

afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy()
  for (const server of servers.splice(0)) server.close()
  rmSync(join(folder, '..'), { recursive: true })
})

function lab(more: Partial<AttachableLab> = {}): AttachableLab {
  return { scene, folder: '/runs/a', setup: { mode: 'raft', nodes: 3, seed: '7' }, nowNs: () => 0, ...more }
}

async function opened(attachable = lab()): Promise<AttachServer> {
  const server = await AttachServer.open(attachable, folder, EVERY_MS)
  servers.push(server)
  return server
}

async function reader(path: string): Promise<{ readonly socket: Socket; lines(): readonly AttachMessage[] }> {
  const socket = connect(path).setEncoding('utf8')
  sockets.push(socket)
  let text = ''
  socket.on('data', (chunk: string) => {
    text += chunk
  })
  await once(socket, 'connect')
  return {
    socket,
    lines: () =>
      text
        .split('\n')
        .slice(0, -1)
        .map((line) => JSON.parse(line)),
  }
}

const types = (lines: readonly AttachMessage[]): readonly string[] => lines.map(({ type }) => type)

describe('the snapshot server', () => {
  it('sends a hello with protocol version 3 first, then full snapshots', async () => {
    const { lines } = await reader((await opened()).path)
    await eventually(() => expect(types(lines()).slice(0, 3)).toEqual(['hello', 'snapshot', 'snapshot']), 50)
    expect(lines()[0]).toMatchObject({ protocol: 3, pid: process.pid, mode: 'raft', nodes: 3, seed: '7', folder: '/runs/a' })
    expect(lines()[2]).toMatchObject({ seq: 2, scene: { leader: 'n1' } })
  })

  it('continues on the same socket with the new run after a reset', async () => {
    const changing = { ...lab() }
    const { lines } = await reader((await opened(changing)).path)
    await eventually(() => expect(lines().length).toBeGreaterThan(1), 50)
    Object.assign(changing, { folder: '/runs/b', scene: { ...scene, mode: 'dynamo' } })
    await eventually(() => expect(lines().at(-1)).toMatchObject({ folder: '/runs/b', scene: { mode: 'dynamo' } }), 50)
    expect(types(lines()).filter((type) => type === 'hello')).toHaveLength(1)
  })

  it('sends bye and removes its socket on close', async () => {
    const server = await opened()
    const { socket, lines } = await reader(server.path)
    const ended = once(socket, 'end')
    await eventually(() => expect(lines().length).toBeGreaterThan(0), 50)
    server.close()
    expect(existsSync(server.path)).toBe(false)
    await ended
    expect(lines().at(-1)).toEqual({ type: 'bye' })
  })

  it('does not read the scene while no reader is attached', async () => {
    let looks = 0
    const counting: AttachableLab = {
      ...lab(),
      get scene() {
        looks += 1
        return scene
      },
    }
    const { path } = await opened(counting)
    const first = await reader(path)
    await eventually(() => expect(first.lines().length).toBeGreaterThan(2), 50)
    first.socket.destroy()
    const seen = (await reader(path)).lines
    await eventually(() => expect(seen().length).toBeGreaterThan(1), 50)
    // The scene is read once per snapshot and never in between: the first reader's timer stopped when it disconnected.
    expect(looks).toBeGreaterThanOrEqual((seen()[1] as AttachSnapshot).seq)
    expect(looks).toBeLessThanOrEqual((seen().at(-1) as AttachSnapshot).seq + 1)
  })

  it('skips snapshots for a stalled reader, and sends it the newest when it resumes', async () => {
    const { path } = await opened(lab({ scene: fullScene(25) }))
    const [slow, quick] = [await reader(path), await reader(path)]
    slow.socket.pause()
    await eventually(() => expect(quick.lines().length).toBeGreaterThan(14), 50)
    slow.socket.resume()
    const newest = (quick.lines().at(-1) as AttachSnapshot).seq
    await eventually(() => expect(slow.lines().some((line) => line.type === 'snapshot' && line.seq >= newest)).toBe(true), 50)
    expect(slow.lines().length).toBeLessThan(quick.lines().length)
  })

  it('ignores input, and disconnects a reader that keeps sending', async () => {
    const { path } = await opened()
    const { socket, lines } = await reader(path)
    socket.on('error', () => {})
    const closed = new Promise((resolve) => socket.once('close', resolve))
    socket.write('kill leader\n')
    await eventually(() => expect(lines().length).toBeGreaterThan(2), 50)
    socket.write('x'.repeat(100_000))
    await closed
    const other = await reader(path)
    await eventually(() => expect(types(other.lines())).toContain('snapshot'), 50)
  })

  it('replies busy to a reader beyond the connection limit', async () => {
    const { path } = await opened()
    for (let at = 0; at < 8; at++) await reader(path)
    const ninth = await reader(path)
    await eventually(() => expect(ninth.lines()).toEqual([{ type: 'busy' }]), 50)
  })
})

describe('the socket folder', () => {
  it('is accessible only to its owner, and two labs of one process get distinct sockets', async () => {
    const [first, second] = [await opened(), await opened(lab({ folder: '/runs/b' }))]
    expect(statSync(folder).mode & 0o777).toBe(0o700)
    expect(first.path).not.toBe(second.path)
    expect(first.command).not.toBe(second.command)
    expect(new Set(liveSockets(folder).map(({ path }) => path))).toEqual(new Set([first.path, second.path]))
    const { lines } = await reader(second.path)
    await eventually(() => expect(lines()[0]).toMatchObject({ folder: '/runs/b' }), 50)
  })

  it("is cleared of a killed lab's stale socket when another lab opens", async () => {
    const dead = start(process.execPath, ['-e', ''])
    await once(dead, 'exit')
    await opened()
    const stale = join(folder, socketName(dead.pid, 1))
    writeFileSync(stale, '')
    writeFileSync(join(folder, 'notes.txt'), 'not ours')
    await opened()
    expect(existsSync(stale)).toBe(false)
    expect(existsSync(join(folder, 'notes.txt'))).toBe(true)
  })

  it.runIf(process.platform === 'linux')('works on Linux even if its path exceeds the socket path limit', async () => {
    const dashboard = await openDashboardEndpoint(lab(), join(folder, 'd'.repeat(100)))
    const [socket] = liveSockets(join(folder, 'd'.repeat(100)))
    const heard: string[] = []
    const attached = await attachToLab(socket?.path ?? '', { hello: ({ mode }) => heard.push(mode), snapshot: () => {}, ended: () => {} })
    expect([dashboard.words, attached.kind, heard]).toEqual([`${dashboard.command} (in another terminal)`, 'attached', ['raft']])
    if (attached.kind === 'attached') attached.close()
    dashboard.close()
    expect(readdirSync(join(folder, 'd'.repeat(100)))).toEqual([])
  })

  it('keeps the sockets of other machines and containers, for at most a month', async () => {
    await opened()
    const [theirs, forgotten] = ['0badcafe', '0badbabe'].map((place) => join(folder, `1-1-${place}.sock`)) as [string, string]
    for (const path of [theirs, forgotten]) writeFileSync(path, '')
    utimesSync(forgotten, 0, 0)
    await opened()
    expect([existsSync(theirs), existsSync(forgotten)]).toEqual([true, false])
    expect(liveSockets(folder).map(({ path }) => path)).not.toContain(theirs)
    expect(await attachToLab(theirs, { hello: () => {}, snapshot: () => {}, ended: () => {} })).toMatchObject({ kind: 'refused' })
    expect(existsSync(theirs)).toBe(true)
  })

  it('is reported as unavailable if it cannot be created', async () => {
    const file = join(folder, '..', 'file')
    writeFileSync(file, '')
    expect((await openDashboardEndpoint(lab(), join(file, 'labs'))).words).toMatch(/^none: /)
  })
})
