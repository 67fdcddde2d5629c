/** Tests that `--resume` accuses nobody of what a killed lab did not record, and still finds a real loss. */

import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, cpSync, readFileSync, realpathSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { describe, expect, it, onTestFinished } from 'vitest'
import { packagePath } from '../../../src/package.ts'
import { openLabFor } from '../../../src/runner/open-lab.ts'
import { deepOnly } from '../../depth.ts'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'

const WAIT = { timeout: 30_000 }
const LOSS = /of the earlier run are missing/
const UNKNOWN = /it is unknown whether/

interface Session {
  readonly pid: number
  readonly history: string
  /** Waits for the answers, each of which must be `ok`. */
  type(...lines: readonly string[]): Promise<void>
  /** Waits until the history's file has the text. */
  recorded(text: string): Promise<void>
  kill(): Promise<void>
}

async function startSession(dir: string, flags: readonly string[]): Promise<Session> {
  const child = spawn(process.execPath, [packagePath('bin/splitbrain.js'), ...flags], { cwd: dir, stdio: ['pipe', 'pipe', 'ignore'] })
  const exited = once(child, 'exit')
  onTestFinished(() => void child.kill('SIGKILL'))
  child.stdin.on('error', () => {})
  const output = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  const type = async (...lines: readonly string[]): Promise<void> => {
    child.stdin.write(`${lines.join('\n')}\n`)
    for (let count = 0; count < lines.length;) {
      const { value } = await output.next()
      if (value !== undefined && /^(#|\s|$)/.test(value)) continue
      expect(value).toMatch(/^ok/)
      count++
    }
  }
  await type('expect healthy within 30s', 'put a 1 timeout=30s', 'put b 1 timeout=30s')
  const history = join(realpathSync(join(dir, '.splitbrain/latest')), 'history.jsonl')
  const recorded = (text: string): Promise<void> => expect.poll(() => readFileSync(history, 'utf8'), WAIT).toContain(text)
  await expect.poll(() => readFileSync(history, 'utf8').match(/"ok"/g)?.length, WAIT).toBeGreaterThanOrEqual(2)
  const kill = async (): Promise<void> => {
    child.kill('SIGKILL')
    await exited
  }
  return { pid: child.pid ?? 0, history, type, recorded, kill }
}

/** Resumes the latest run, and returns its notes once the earlier history has been checked. */
async function notesOfResume(baseDir: string): Promise<string> {
  const lab = await openLabFor({ baseDir, resume: 'latest' })
  try {
    await lab.ready()
    await expect.poll(() => statSync(join(lab.folder, 'earlier.jsonl'), { throwIfNoEntry: false }), WAIT).toBeUndefined()
    const notes = lab.run.events.recent().filter(({ type }) => type === 'note')
    return notes.map(({ text }) => text).join('\n')
  } finally {
    await lab.close()
  }
}

/** Replaces the servers' data by that of a cluster which has never seen a write. */
async function loseData({ history }: Session, flags: readonly string[]): Promise<void> {
  const { dir } = await runBuilt(flags, 'expect healthy within 30s\n')
  rmSync(join(history, '../data'), { recursive: true, maxRetries: 5 })
  cpSync(join(dir, '.splitbrain/latest/data'), join(history, '../data'), { recursive: true })
}

const RAFT = ['--nodes', '1']

describe.each([['raft', RAFT], ...deepOnly(['dynamo', ['--mode', 'dynamo', '--nodes', '3']])])('%s, after kill -9', (_, flags) => {
  it('takes no unrecorded put or del for a loss', async () => {
    const dir = freshFolder()
    const session = await startSession(dir, flags)
    await session.type('put a 2', 'put a 3', 'del b', 'put c 1')
    await session.kill()
    const notes = await notesOfResume(dir)
    expect(notes).toMatch(/ 2 keys/)
    expect(notes).not.toMatch(LOSS)
    expect(notes).not.toMatch(UNKNOWN)
  })

  it('finds the loss of keys that also have unrecorded puts', { tags: 'deep' }, async () => {
    const dir = freshFolder()
    const session = await startSession(dir, flags)
    await session.type('put a 2', 'put b 2')
    await session.kill()
    await loseData(session, flags)
    expect(await notesOfResume(dir)).toMatch(LOSS)
  })
})

it.each([...deepOnly({ isLost: false, note: UNKNOWN }), { isLost: true, note: LOSS }])(
  'after kill -9 under load, with lost data: $isLost',
  async ({ isLost, note }) => {
    const dir = freshFolder()
    const session = await startSession(dir, RAFT)
    await session.type('load start rate=200/s keys=2')
    await session.recorded('"f":"put","key":"k1"')
    await session.kill()
    if (isLost) await loseData(session, RAFT)
    const notes = await notesOfResume(dir)
    expect(notes).toMatch(note)
    expect(LOSS.test(notes)).toBe(isLost)
  },
)

it('reads the keys of a transaction that was not recorded', { tags: 'deep' }, async () => {
  const dir = freshFolder()
  const session = await startSession(dir, ['--mode', 'sharded'])
  await session.type('begin', 'put a 2', 'put c 1', 'commit')
  await session.kill()
  const notes = await notesOfResume(dir)
  expect(notes).toMatch(/ 3 keys/)
  expect(notes).not.toMatch(LOSS)
})

it('leaves the loss unknown if a killed run has no list of its last writes, as in earlier releases', { tags: 'deep' }, async () => {
  const dir = freshFolder()
  const session = await startSession(dir, RAFT)
  await session.type('put a 2', 'del b')
  await session.kill()
  rmSync(join(session.history, '../history-tail.jsonl'))
  appendFileSync(session.history, '{"process":0,"ty')
  const notes = await notesOfResume(dir)
  expect(notes).toMatch(UNKNOWN)
  expect(notes).not.toMatch(LOSS)
})

describe('after a killed run that has no list of its last writes, in a mode that lists no keys', () => {
  async function checkAfterResume(lines: readonly string[]) {
    const dir = freshFolder()
    const session = await startSession(dir, ['--mode', 'primary'])
    const recorded = readFileSync(session.history)
    await session.type('put c 1')
    await session.kill()
    writeFileSync(session.history, recorded)
    rmSync(join(session.history, '../history-tail.jsonl'))
    const input = ['expect healthy within 30s', ...lines, 'check linearizable', ''].join('\n')
    return runBuilt(['--resume', 'latest'], input, dir)
  }

  it('an unrecorded value leaves the check unknown', { tags: 'deep' }, async () => {
    const { out } = await checkAfterResume(['get c'])
    expect(out).toContain('linearizable: unknown')
  })

  it('a stale read of a new key is still a violation', { tags: 'deep' }, async () => {
    const { out } = await checkAfterResume(['set reads=any', 'partition n3 | rest', 'put d 1 timeout=30s', 'get d via=n3'])
    expect(out).toContain('linearizable: invalid')
  })
})

// A limit on the size of the lab's files makes its writes fail as on a full disk, while its server can still write.
it.runIf(process.platform === 'linux')('takes no write for a loss that the disk had no room to record', async () => {
  const dir = freshFolder()
  const session = await startSession(dir, RAFT)
  execFileSync('prlimit', [`--pid=${session.pid}`, '--fsize=1'])
  // The lab may stop before it answers, as soon as it cannot write its events.
  await session.type('put a 2').catch(() => {})
  await session.kill()
  expect(await notesOfResume(dir)).not.toMatch(LOSS)
})
