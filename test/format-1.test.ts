/**
 * Tests that data stored in the first published format still loads completely. The files in `fixtures/format-1/` were written by the
 * product at commit 4e531af (only folder names were changed). Never regenerate them: a change that cannot read them needs a migration.
 */
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { checkHistoryBytes } from '../src/checkers/history-files/check-file.ts'
import { readProgress } from '../src/course/lessons/progress-store.ts'
import { loadHistory, readHistoryBytes } from '../src/history/history-loader.ts'
import { parseLab } from '../src/language/lab-file/lab-file-parser.ts'
import { findMode, modes } from '../src/modes/core-modes.ts'
import type { Machine } from '../src/protocol/machine.ts'
import { seededRandom } from '../src/protocol/random.ts'
import { readRecording } from '../src/report/recording/run-folder-reader.ts'
import { recoverStream } from '../src/runtime/node/wal/recovery.ts'
import { NodeDisk } from '../src/runtime/process/disk/node-disk.ts'
import { NO_DISK_FAULT } from '../src/runtime/process/ipc-messages.ts'
import { openRecording } from '../src/tui/replay/seekable-recording.ts'
import { crc32 } from './runtime/node/support.ts'

const FIRST = join(import.meta.dirname, 'fixtures', 'format-1')
const NODES = ['n1', 'n2', 'n3', 'n4', 'n5']
const scratch = mkdtempSync(join(tmpdir(), 'splitbrain-format-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

/** Starts a node from a copy of its fixture disk, as a restart would. */
function startOn(mode: 'raft' | 'dynamo', id: string): Machine {
  const dataDir = join(scratch, mode, id)
  cpSync(join(FIRST, mode, 'data', id), dataDir, { recursive: true })
  const disk = new NodeDisk({
    dataDir,
    sync: 'always',
    fault: NO_DISK_FAULT,
    onStored: () => {},
    onFailure: (failure) => expect.fail(failure.message),
  })
  const stored = disk.read()
  disk.stop()
  const [log, bulk] = (['log', 'bulk'] as const).map((stream) => recoverStream(stream, stored[stream], crc32))
  expect([log?.tornBytes, bulk?.tornBytes]).toEqual([0, 0])
  const machine = findMode(mode)?.createNode({ id, members: NODES, settings: {}, bug: 'none', random: seededRandom(id) })
  if (machine === undefined) return expect.fail(`no mode ${mode}`)
  const inputs = [{ kind: 'start', log: log?.records ?? [], bulk: bulk?.records ?? [], lostDisk: false, incarnation: 9 } as const]
  machine.step({ nowUs: 1_000_000, wallMs: 0, inputs })
  return machine
}

describe('a run folder in format 1', () => {
  it.each([
    ['raft', 'kv', 16],
    ['raft', 'nothing-lost', 16],
    ['dynamo', 'nothing-lost', 18],
  ])('%s: the history loads in full, and %s gives the same verdict as before', async (mode, check, events) => {
    const history = join(FIRST, mode, 'history.jsonl')
    expect((await loadHistory(history)).events).toHaveLength(events)
    expect(await checkHistoryBytes(readHistoryBytes(history), history, check)).toMatchObject({ verdict: 'valid', operations: events / 2 })
  })

  it.each(['raft', 'dynamo'])('%s: the report reads the whole recording, with its result and verdicts', async (mode) => {
    const recording = await readRecording(join(FIRST, mode))
    expect(recording.unread).toBe(0)
    expect(recording.result).toMatchObject({ mode, status: 'passed' })
    expect(recording.judgements.length).toBeGreaterThan(1)
    expect(recording.judgements.every(({ verdict }) => verdict === 'valid')).toBe(true)
  })

  it.each(['raft', 'dynamo'])('%s: replay reads every event', async (mode) => {
    const recording = await openRecording(join(FIRST, mode, 'events.jsonl'))
    expect(recording.left.lines).toBe(0)
    recording.seek(recording.end.nowNs)
    expect(recording.scene.mode).toBe(mode)
    expect(recording.scene.nodes.map(({ id }) => id)).toEqual(NODES)
    recording.close()
  })
})

describe('node data in format 1', () => {
  it('Raft: every log has every entry', () => {
    for (const id of NODES) {
      const node = startOn('raft', id)
      const { entries } = node.inspect({ what: 'log' }) as { entries: { key: string; value: string; kind: string }[] }
      const written = entries.flatMap(({ key, value, kind }) => (kind === 'noop' || kind === 'open' ? [] : [`${kind} ${key} ${value}`]))
      expect(written).toEqual(['put city Oslo', 'put n 1', 'add n 2', 'put city Bergen'])
    }
  })

  it('Dynamo: the replicas hold the merged value', () => {
    const carts = NODES.map((id) => startOn('dynamo', id).inspect({ what: 'peek', key: 'cart' }) as { value: unknown })
    const held = carts.filter(({ value }) => value !== null)
    expect(held).toHaveLength(3)
    for (const cart of held) expect(JSON.stringify(cart)).toContain('bread')
  })
})

describe('other files in format 1', () => {
  it('a saved lab still parses with its steps', () => {
    const read = parseLab(readFileSync(join(FIRST, 'saved.md'), 'utf8'), 'saved.md', { modes: [...modes.values()] })
    if (!read.ok) return expect.fail(read.problems.map(({ message }) => message).join('\n'))
    expect(read.lab).toMatchObject({ title: 'A session of 2026-12-23' })
    expect(JSON.stringify(read.lab)).toContain('put city Bergen timeout=10s as=c2')
  })

  it('lesson progress is still readable', () => {
    const progress = readProgress(join(FIRST, 'state', 'progress'))
    expect(progress.get('election/split-vote')).toMatchObject({ steps: 3, of: 4, right: 1, asked: 2, finishedAt: null })
  })
})
