/**
 * Tests resuming an earlier cluster on real processes, after every way in which a run can end, and the refusal when its data cannot be
 * resumed.
 */

import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, describe, expect, it } from 'vitest'
import type { Lab } from '../../../src/lab/lab.ts'
import { type LabRequest, openLabFor } from '../../../src/runner/open-lab.ts'
import { freshFolder, must, openSmall, say } from '../../lab/real-lab.ts'

const FIRST = join(import.meta.dirname, '../..', 'fixtures', 'format-1')

const labs: Lab[] = []
afterEach(async () => {
  await Promise.all(labs.splice(0).map((lab) => lab.close()))
})

async function opened(opening: Promise<Lab>): Promise<Lab> {
  const lab = await opening
  labs.push(lab)
  await lab.ready()
  return lab
}

/** Runs `lines` on a small cluster in `baseDir`, closes the lab, and returns the run folder. */
async function leave(baseDir: string, request: LabRequest, ...lines: readonly string[]): Promise<string> {
  const lab = await openSmall({ baseDir, ...request })
  await must(lab, 'expect healthy within 20s', ...lines)
  await lab.close()
  return lab.folder
}

const goOn = (baseDir: string, request: LabRequest = {}): Promise<Lab> => opened(openLabFor({ baseDir, resume: 'latest', ...request }))

function notes(lab: Lab): string {
  return lab.run.events
    .recent()
    .flatMap(({ type, text }) => (type === 'note' && text !== undefined ? [text] : []))
    .join('\n')
}

/** Returns the data files of a run's servers, as a map from path to contents. */
function dataOf(run: string): Record<string, string> {
  const data = join(run, 'data')
  const files = readdirSync(data, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile())
  return Object.fromEntries(files.map(({ parentPath, name }) => [join(parentPath, name), readFileSync(join(parentPath, name), 'latin1')]))
}

function linesOf(file: string): string[] {
  return readFileSync(file, 'utf8').split('\n')
}

function runsIn(baseDir: string): string[] {
  return readdirSync(join(baseDir, '.splitbrain', 'runs'))
}

describe('resuming a Raft cluster', () => {
  it('restores values, servers, seed and settings after a power cut, and leaves the earlier run unchanged', async () => {
    const base = freshFolder()
    const earlier = await leave(base, { settings: { 'pre-vote': 'off' } }, 'put city Oslo', 'put n 1', 'add n 2', 'powercut all')
    const left = dataOf(earlier)
    const lab = await goOn(base)
    expect(notes(lab)).toMatch(/^resumed from \S+: 3 servers, raft, 2 keys$/m)
    expect(lab.run.options).toMatchObject({ nodes: 3, seed: 7, settings: { 'pre-vote': 'off', preset: 'fast' } })
    expect(await say(lab, 'get city')).toBe('Oslo')
    expect(await say(lab, 'add n 4')).toBe('ok 7')
    expect((await lab.check('linearizable')).verdict).toBe('valid')
    expect((await lab.check('nothing-lost')).verdict).toBe('valid')
    expect(dataOf(earlier)).toEqual(left)
  })

  it('a server wiped and never restarted resumes with a lost disk; a killed one starts normally', async () => {
    const base = freshFolder()
    await leave(base, { nodes: 5 }, 'put city Oslo', 'wipe n4', 'kill n5')
    const lab = await goOn(base)
    // n4 may already have been readmitted as a voter, so look for the lost disk in the events instead of in its status.
    await must(lab, 'expect healthy within 20s')
    const told = lab.run.events.recent().map(({ text }) => text)
    expect(told).toContainEqual(expect.stringMatching(/^n4 lost its disk/))
    expect(told).not.toContainEqual(expect.stringMatching(/^n5 lost its disk/))
    expect(lab.run.views().map(({ state }) => state)).toEqual(['live', 'live', 'live', 'live', 'live'])
    expect(await say(lab, 'get city timeout=20s')).toBe('Oslo')
  })

  it('each resume uses higher incarnation numbers than all earlier ones', async () => {
    const base = freshFolder()
    await leave(base, {}, 'restart n2', 'restart n2', 'put city Oslo')
    const lives = async (): Promise<number[]> => {
      const lab = await goOn(base)
      const found = lab.run.views().map(({ status }) => (status as { life: number }).life)
      await lab.close()
      return found
    }
    expect(await lives()).toEqual([2, 4, 2])
    expect(await lives()).toEqual([3, 5, 3])
  })

  it('reading a value overwritten in the earlier run is a stale read', async () => {
    const base = freshFolder()
    await leave(base, {}, 'put city Oslo', 'put city Bergen')
    const lab = await goOn(base)
    const { recorder } = lab.run.history
    const read = recorder.begin('c7', { f: 'get', key: 'city', value: null, timeoutMs: 1000 })
    read.end({ id: 1, outcome: 'ok', value: 'Oslo', attempts: 1 })
    expect(await lab.check('linearizable')).toMatchObject({ verdict: 'invalid', key: 'city' })
  })

  it('reports a lost acknowledged write at once', async () => {
    const base = freshFolder()
    const earlier = await leave(base, {}, 'put city Oslo')
    const history = join(earlier, 'history.jsonl')
    const lost = readFileSync(history, 'utf8').replaceAll('Oslo', 'Bergen').replaceAll('"process":0', '"process":9')
    writeFileSync(history, `${readFileSync(history, 'utf8')}${lost}`)
    const lab = await goOn(base)
    await expect.poll(() => notes(lab), { timeout: 20_000 }).toMatch(/acknowledged writes of the earlier run are missing: .*Bergen/)
  })
})

describe('resuming after a fault', () => {
  it.each(['raft', 'dynamo'])('%s: handles keys that a killed lab had not yet recorded', async (mode) => {
    const base = freshFolder()
    const earlier = await leave(base, { mode, settings: { preset: 'default' } }, 'put city Oslo', 'put late 7')
    rmSync(join(earlier, 'result.json'))
    const history = join(earlier, 'history.jsonl')
    writeFileSync(
      history,
      `${linesOf(history)
        .slice(
          0,
          linesOf(history).findIndex((line) => line.includes('late')),
        )
        .join('\n')}\n{"process":0,"ty`,
    )
    const lab = await goOn(base)
    expect(notes(lab)).toMatch(new RegExp(`^resumed from \\S+: 3 servers, ${mode}, 2 keys$`, 'm'))
    expect(await say(lab, 'get late')).toBe('7')
    expect((await lab.check('nothing-lost')).verdict).toBe('valid')
  })

  it('a server with a corrupt disk stays down and is reported; the others resume, also the next time', async () => {
    const base = freshFolder()
    await leave(base, {}, 'put city Oslo', 'set heartbeat=60ms', 'disk n3 flip')
    for (const _ of [1, 2]) {
      const lab = await goOn(base)
      expect(notes(lab)).toMatch(/3 servers, raft, 1 key; n3 did not start: log is damaged/)
      expect(lab.run.settings.heartbeat).toBe('60ms')
      expect(await say(lab, 'get city')).toBe('Oslo')
      await lab.close()
    }
  })

  it('without a majority no key is readable; once it returns, checks accept any earlier value', async () => {
    const base = freshFolder()
    await leave(base, {}, 'put city Oslo', 'put city Bergen', 'disk n1 flip', 'disk n2 flip')
    const lab = await goOn(base, { patience: 0.2 })
    expect(notes(lab)).toMatch(/0 keys; 1 of the keys could not be read/)
    const { recorder } = lab.run.history
    for (const value of ['Oslo', 'Atlantis']) {
      const read = recorder.begin('c7', { f: 'get', key: 'city', value: null, timeoutMs: 1000 })
      read.end({ id: 1, outcome: 'ok', value, attempts: 1 })
      expect((await lab.check('linearizable')).verdict).toBe(value === 'Oslo' ? 'valid' : 'invalid')
    }
  })
})

describe('resuming a Dynamo cluster', () => {
  it('restores siblings and members, and gives new writes unused ids', async () => {
    const base = freshFolder()
    await leave(
      base,
      { mode: 'dynamo', settings: { preset: 'default' } },
      'put cart eggs as=c1',
      'put cart milk as=c2',
      'put city Oslo',
      'del city',
      'join n4',
      'expect converged',
    )
    const lab = await goOn(base)
    expect(notes(lab)).toMatch(/^resumed from \S+: 4 servers, dynamo, 1 key$/m)
    expect(await say(lab, 'get cart')).toBe('eggs | milk')
    await must(lab, 'put cart bread as=c1', 'put city Bergen', 'expect converged')
    expect(await say(lab, 'get cart')).toBe('bread | eggs | milk')
    expect(await lab.check('versions')).toMatchObject({ verdict: 'valid' })
  })
})

describe('resuming a run saved in the first format', () => {
  it.each([
    ['raft', 'city', 'Bergen', 'linearizable'],
    ['dynamo', 'cart', 'bread,milk', 'nothing-lost'],
  ])('%s', async (mode, key, value, check) => {
    const base = freshFolder()
    const run = join(base, 'old')
    cpSync(join(FIRST, mode), run, { recursive: true })
    const lab = await goOn(base, { resume: run })
    expect(await say(lab, `get ${key}`)).toBe(value)
    await must(lab, `put ${key} new`)
    expect((await lab.check(check)).verdict).toBe('valid')
    expect(notes(lab)).not.toContain('of the earlier run are missing')
  })
})

describe('a resume that is not possible is refused and leaves nothing behind', () => {
  it('a run that is still running', async () => {
    const base = freshFolder()
    const lab = await opened(openSmall({ baseDir: base }))
    await expect(goOn(base)).rejects.toThrow(/cannot be resumed: it is still running/)
    expect(runsIn(base)).toHaveLength(1)
    await lab.close()
  })

  it('a different mode, server count or ring', async () => {
    const base = freshFolder()
    const resume = join(FIRST, 'dynamo')
    await expect(goOn(base, { resume, mode: 'raft' })).rejects.toThrow(/ran in dynamo mode, so it cannot be resumed in raft mode/)
    await expect(goOn(base, { resume, nodes: 3 })).rejects.toThrow(/began with nodes=5 and must resume with its current servers/)
    await expect(goOn(base, { resume, settings: { partitions: '32' } })).rejects.toThrow(/must resume with its original partitions=64/)
    expect(existsSync(join(base, '.splitbrain'))).toBe(false)
  })

  it('a folder without data, or one whose servers all have corrupt disks, which are named', async () => {
    const base = freshFolder()
    const run = join(base, 'old')
    cpSync(join(FIRST, 'raft'), run, { recursive: true })
    const log = join(run, 'data', 'n3', 'log')
    const bytes = readFileSync(log)
    bytes.writeUInt8(bytes.readUInt8(40) ^ 1, 40)
    writeFileSync(log, bytes)
    for (const id of readdirSync(join(run, 'data'))) writeFileSync(join(run, 'data', id, 'log'), bytes)
    await expect(goOn(base, { resume: run })).rejects.toThrow(/old cannot be resumed: n\d did not start: log is damaged/)
    expect(readdirSync(join(base, '.splitbrain')).sort()).toEqual(['.gitignore', 'runs'])
    expect(runsIn(base)).toEqual([])
    rmSync(join(run, 'data', 'n2'), { recursive: true })
    await expect(goOn(base, { resume: run })).rejects.toThrow(/the data folder of n2 is missing/)
    rmSync(join(run, 'data'), { recursive: true })
    mkdirSync(join(run, 'data'))
    await expect(goOn(base, { resume: run })).rejects.toThrow(/old cannot be resumed/)
  })
})
