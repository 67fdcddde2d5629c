import { createSocket } from 'node:dgram'
import { appendFileSync, readdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { decodeSyncMark } from '../../../../src/runtime/node/wal/format.ts'
import { NO_DISK_FAULT } from '../../../../src/runtime/process/ipc-messages.ts'
import { processState } from '../../../../src/util/io/process-identity.ts'
import { crc32 } from '../../../runtime/node/support.ts'
import { PATIENCE_US } from '../../../runtime/process/programs/toy-mode.ts'
import { ToyBench } from '../../../runtime/process/toy-cluster.ts'
import { start } from '../../../start.ts'
import { until } from '../../../wait.ts'

const bench = new ToyBench()
beforeAll(() => bench.open())
afterAll(() => bench.close())

function markOf(dataDir: string): number {
  return decodeSyncMark(readFileSync(join(dataDir, 'log.mark')), crc32) ?? -1
}

function sizeOf(dataDir: string): number {
  return statSync(join(dataDir, 'log')).size
}

describe('a helper process', () => {
  const helper = { id: 'n1', role: 'helper', dataDir: null } as const

  it('serves requests without touching the disk', async () => {
    const dataDir = bench.dataDir()
    const process = await bench.start(dataDir, helper)
    await bench.put('through')
    expect(await process.inspect()).toEqual({ records: ['through'] })
    expect(await process.status()).toMatchObject({ syncs: 0, logBytes: 0, tornBytes: 0 })
    expect(readdirSync(dataDir)).toEqual([])
    await process.kill()
  })

  it('halts if it tries to store a record', async () => {
    const process = await bench.start(bench.dataDir(), helper)
    bench.say({ type: 'keep' })
    expect((await process.exited()).code).toBe(70)
    expect(process.halt).toContain('a machine without a disk stores nothing')
  })
})

describe('a node process: status reports', () => {
  it('sends a status as soon as it becomes leader, before the next periodic one', async () => {
    const node = await bench.start(bench.dataDir(), { statusEveryMs: 3_600_000 })
    await bench.put('led')
    expect(node.of('status')).toHaveLength(1)
    bench.say({ type: 'lead' })
    await until('a second status', () => node.of('status')[1])
    expect(node.of('status')[1]?.status).toMatchObject({ records: ['led'] })
    await node.kill()
  })
})

describe('a node process: inspect requests', () => {
  it('a request before the first turn is answered with the state recovered from disk', async () => {
    const dataDir = bench.dataDir()
    const first = await bench.start(dataDir)
    await bench.put('before the restart')
    await first.kill()
    const second = bench.spawn(bench.config(dataDir, { incarnation: 2 }))
    await second.bound()
    const answer = second.inspect()
    second.tell({ type: 'go', addresses: {} })
    expect(await answer).toMatchObject({ records: ['before the restart'], incarnation: 2 })
    await second.kill()
  })
})

describe('a node process: disk', () => {
  it.each(['always', 'batch'] as const)(
    'in %s mode, syncs before replying: the sync mark covers every acknowledged write',
    async (sync) => {
      const dataDir = bench.dataDir()
      const node = await bench.start(dataDir, { sync, disk: { ...NO_DISK_FAULT, slowMs: 40 } })
      for (const n of [1, 2, 3]) {
        await bench.put(`${sync}-${n}`)
        expect(markOf(dataDir)).toBe(sizeOf(dataDir))
        expect(readFileSync(join(dataDir, 'log'), 'latin1')).toContain(`${sync}-${n}`)
      }
      const { syncs, syncP99Us, logBytes } = await node.status()
      expect({ syncs, logBytes }).toEqual({ syncs: 3, logBytes: sizeOf(dataDir) })
      expect(syncP99Us).toBeGreaterThanOrEqual(39_000)
      await node.kill()
    },
  )

  it('in never mode, replies before the sync and does not advance the sync mark', async () => {
    const dataDir = bench.dataDir()
    const node = await bench.start(dataDir, { sync: 'never', disk: { ...NO_DISK_FAULT, fail: true } })
    await bench.put('never')
    expect(markOf(dataDir)).toBe(0)
    expect(sizeOf(dataDir)).toBeGreaterThan(0)
    await node.kill()
  })

  it('after a kill and restart, recovers every acknowledged record and syncs what it found', async () => {
    const dataDir = bench.dataDir()
    const first = await bench.start(dataDir, { sync: 'never' })
    for (const n of [1, 2, 3]) await bench.put(`kept-${n}`)
    await first.kill()
    const second = await bench.start(dataDir, { incarnation: 2 })
    expect(markOf(dataDir)).toBe(sizeOf(dataDir))
    await bench.put('kept-4')
    expect(await second.inspect()).toMatchObject({ records: ['kept-1', 'kept-2', 'kept-3', 'kept-4'], incarnation: 2, lostDisk: false })
    await second.kill()
  })

  it('truncates a torn tail, reports it and continues appending', async () => {
    const dataDir = bench.dataDir()
    const first = await bench.start(dataDir)
    await bench.put('torn-1')
    await first.kill()
    appendFileSync(join(dataDir, 'log'), 'half a batch')
    const second = await bench.start(dataDir, { incarnation: 2 })
    await until('the event', () => second.of('events').some(({ events }) => events.some((e) => e.type === 'torn-tail' && e.bytes === 12)))
    await bench.put('torn-2')
    await second.kill()
    const third = await bench.start(dataDir, { incarnation: 3 })
    expect((await third.inspect()).records).toEqual(['torn-1', 'torn-2'])
    await third.kill()
  })

  it('with a flipped bit below the sync mark, refuses to serve and reports the offset', async () => {
    const dataDir = bench.dataDir()
    const first = await bench.start(dataDir)
    await bench.put('flip')
    await first.kill()
    const log = readFileSync(join(dataDir, 'log'))
    log[30] = (log[30] ?? 0) ^ 1
    writeFileSync(join(dataDir, 'log'), log)
    const second = bench.spawn(bench.config(dataDir, { incarnation: 2 }))
    expect(await second.exited()).toEqual({ code: 70, signal: null })
    expect(second.halt).toContain('log is damaged at byte 0')
    expect(second.stderr).toContain('log is damaged at byte 0')
    expect(second.of('bound')).toEqual([])
  })

  it.each([
    ['full', { ...NO_DISK_FAULT, full: true }, 'ENOSPC'],
    ['failing', { ...NO_DISK_FAULT, fail: true }, 'EIO'],
  ])('%s, it halts with an error and never replies', async (what, disk, code) => {
    const node = await bench.start(bench.dataDir())
    await bench.put(`sound, not yet ${what}`)
    node.tell({ type: 'disk', disk })
    await node.inspect()
    bench.say({ type: 'put', text: `lost-${what}` })
    expect(await node.exited()).toEqual({ code: 70, signal: null })
    expect(node.halt).toContain(code)
    expect(bench.replied(`lost-${what}`)).toBe(false)
  })

  it('keeps running timers and receiving messages while a sync hangs', async () => {
    const node = await bench.start(bench.dataDir(), { disk: { ...NO_DISK_FAULT, slowMs: 600_000 } })
    bench.say({ type: 'beat' })
    bench.say({ type: 'put', text: 'on its way' })
    await until('it to be taken', async () => (await node.inspect()).records.length === 1)
    const { elections } = await node.inspect()
    await until('two more deadlines', async () => (await node.inspect()).elections >= elections + 2)
    expect(bench.replied('on its way')).toBe(false)
    await node.kill()
  })

  it('deletes the oldest log segment on request, and refuses to serve if another is missing', async () => {
    const dataDir = bench.dataDir()
    const files = (): string[] => readdirSync(dataDir).filter((name) => /^log(\.\d+)?$/.test(name))
    const texts = Array.from({ length: 25 }, (_, i) => `${i} ${'x'.repeat(200_000)}`)
    const first = await bench.start(dataDir)
    for (const text of texts) await bench.put(text)
    const [oldest = '', newest = '', ...others] = files()
    expect([oldest, others]).toEqual(['log', []])
    await first.kill()

    renameSync(join(dataDir, 'log'), join(dataDir, 'aside'))
    const second = bench.spawn(bench.config(dataDir, { incarnation: 2 }))
    expect((await second.exited()).code).toBe(70)
    expect(second.halt).toBe(
      `log is damaged at byte 0: it begins at byte ${newest.slice(4)}, but the earlier bytes were never compacted, so they are lost`,
    )
    renameSync(join(dataDir, 'aside'), join(dataDir, 'log'))

    const third = await bench.start(dataDir, { incarnation: 3 })
    expect((await third.inspect()).records).toEqual(texts)
    bench.say({ type: 'forget' })
    await until('the oldest file to go', () => files().length === 1)
    await third.kill()
    const fourth = await bench.start(dataDir, { incarnation: 4 })
    const { records } = await fourth.inspect()
    expect(records.length).toBeLessThan(texts.length)
    expect(records).toEqual(texts.slice(-records.length))
    await fourth.kill()
  })

  it('refuses a data folder locked by a live process, and takes over from a dead one', async () => {
    const dataDir = bench.dataDir()
    const first = await bench.start(dataDir)
    const second = bench.spawn(bench.config(dataDir))
    expect((await second.exited()).code).toBe(70)
    expect(second.halt).toContain(`belongs to process ${first.child.pid}`)
    await first.kill()
    const third = await bench.start(dataDir, { incarnation: 2 })
    await third.kill()
  })
})

describe('a node process: lifecycle', () => {
  it('halts on an invariant violation with exit 70 and reports the reason', async () => {
    const node = await bench.start(bench.dataDir())
    bench.say({ type: 'break' })
    expect(await node.exited()).toEqual({ code: 70, signal: null })
    expect(node.halt).toBe('somebody asked for it')
    expect(node.stderr).toContain('somebody asked for it')
  })

  it('ignores SIGINT, SIGTERM and SIGHUP', async () => {
    const node = await bench.start(bench.dataDir())
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) node.child.kill(signal)
    await bench.put('still here')
    expect(node.exit).toBeNull()
    await node.kill()
  })

  it('woken with an overdue timer, drains queued messages first and starts no needless election', { tags: 'deep' }, async () => {
    const node = await bench.start(bench.dataDir())
    bench.say({ type: 'beat' })
    await until('the first beat', async () => (await node.inspect()).beats === 1)
    const before = (await node.inspect()).elections
    node.child.kill('SIGSTOP')
    await pause((2 * PATIENCE_US) / 1000)
    // One event loop turn reads only 32 datagrams. Queue 200 before the heartbeat, so a node that acts after one turn would miss it.
    const others = Array.from({ length: 200 }, () => ({ type: 'put', text: 'meanwhile' }))
    await bench.sayEach([...others, { type: 'beat' }])
    node.child.kill('SIGCONT')
    const { beats, elections } = await until('the beats', async () => {
      const status = await node.inspect()
      return status.beats > 1 && status
    })
    expect({ beats, elections }).toEqual({ beats: 2, elections: before })
    await until('an election, once nobody beats', async () => (await node.inspect()).elections > before)
    const stalls = node.of('events').flatMap(({ events }) => events.filter((event) => event.type === 'stall'))
    expect(Math.max(...stalls.map((event) => Number(event.ms)))).toBeGreaterThan(PATIENCE_US / 1000)
    await node.kill()
  })

  it('accepts only known sender addresses and counts the others', async () => {
    const node = await bench.start(bench.dataDir())
    const stranger = createSocket('udp4')
    const port = await node.bound()
    await new Promise<void>((resolve) => stranger.send('hello', port, '127.0.0.1', () => resolve()))
    await until('the count', async () => (await node.status()).dropped['unknown-sender'] === 1)
    stranger.close()
    node.tell({ type: 'addresses', addresses: {} })
    bench.say({ type: 'put', text: 'unheard' })
    await until('the count', async () => (await node.status()).dropped['unknown-sender'] === 2)
    await node.kill()
  })

  it('applies clock skew and drift on request, and monotonic time never goes backwards', async () => {
    const node = await bench.start(bench.dataDir(), { clock: { skewMs: 3_600_000, drift: 0 } })
    await bench.put('tick')
    const skewed = await node.inspect()
    expect(skewed.wallMs - Date.now()).toBeGreaterThan(3_000_000)
    node.tell({ type: 'clock', clock: { skewMs: -3_600_000, drift: -0.9 } })
    await bench.put('tock')
    const back = await node.inspect()
    expect(back.wallMs - Date.now()).toBeLessThan(-3_000_000)
    expect(back.nowUs).toBeGreaterThanOrEqual(skewed.nowUs)
    await node.kill()
  })

  it('forwards control messages, and reports its incarnation, lost-disk flag and counters', async () => {
    const node = await bench.start(bench.dataDir(), { lostDisk: true, incarnation: 3 })
    node.tell({ type: 'control', control: { type: 'set', name: 'x', value: 'y' } })
    await until('the setting', async () => (await node.inspect()).set.includes('y'))
    expect(await node.inspect()).toMatchObject({ lostDisk: true, incarnation: 3 })
    await bench.put('counted')
    const host = await until('the counts', async () => {
      const status = await node.status()
      return status.messagesOut.done === 1 && status
    })
    expect(host).toMatchObject({ datagramsIn: 1, datagramsOut: 1, dropped: {}, kernelDrops: 0, syncs: 1 })
    expect(host.rssBytes).toBeGreaterThan(1_000_000)
    expect(host.cpuUs).toBeGreaterThan(0)
    await node.kill()
  })

  it('exits when the lab is killed, and also ends its stopped siblings', async () => {
    const configs = ['n1', 'n2', 'n3'].map((id) => JSON.stringify(bench.config(bench.dataDir(), { id })))
    const lab = start(process.execPath, [bench.program('toy-lab'), bench.program('toy-node'), ...configs], {
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    let said = ''
    lab.stdout.on('data', (text) => {
      said += text
    })
    const pids = await until('the pids', () => said.includes('\n') && (JSON.parse(said) as number[]))
    const [first = 0, ...others] = pids
    for (const pid of others) process.kill(pid, 'SIGSTOP')
    expect(processState(first).alive).toBe(true)
    lab.kill('SIGKILL')
    await until('all to be gone', () => pids.every((pid) => !processState(pid).alive))
  })
})
