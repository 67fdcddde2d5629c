/** Tests run folders on file systems that refuse links or deletion, and next to the runs of other processes. */
import { existsSync, mkdirSync, readdirSync, utimesSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { folderFlagFor, makeRunFolder, releaseRunFolder, runArgumentFor } from '../../../src/lab/run/recording/run-folder.ts'
import { findRun } from '../../../src/report/run-lookup.ts'
import { ownerMark, pidNamespaceId } from '../../../src/util/io/process-identity.ts'
import { freshFolder } from '../real-lab.ts'

const refused = { links: false, removing: '' }

vi.mock(import('node:fs'), async (original) => {
  const fs = await original()
  const refuse = (code: string): never => {
    throw Object.assign(new Error(code), { code })
  }
  return {
    ...fs,
    symlinkSync: (...all) => (refused.links ? refuse('EPERM') : fs.symlinkSync(...all)),
    rmSync: (path, options) =>
      refused.removing !== '' && String(path).includes(refused.removing) ? refuse('EACCES') : fs.rmSync(path, options),
  }
})

afterEach(() => Object.assign(refused, { links: false, removing: '' }))

/** Creates the folder of an old run. `mark` is the content of its `pid` file, or null for no such file. */
function oldRun(base: string, name: string, mark: string | null, writtenMs = 0): string {
  const path = join(base, '.splitbrain', 'runs', name)
  mkdirSync(path, { recursive: true })
  writeFileSync(join(path, 'events.jsonl'), '')
  utimesSync(join(path, 'events.jsonl'), writtenMs / 1000, writtenMs / 1000)
  if (mark !== null) writeFileSync(join(path, 'pid'), mark)
  return path
}

function fill(base: string, count = 20): void {
  for (let i = 0; i < count; i++) oldRun(base, `20260101-0000${String(i).padStart(2, '0')}.000-7-1.1`, null)
}

const HOUR_MS = 3_600_000
const [ownPid = '', ownStart = ''] = ownerMark().split(' ')

describe('detecting old runs that are in use', () => {
  it('keeps a folder that another thread has just made and not marked yet, but not an old empty one', () => {
    const base = freshFolder()
    const [fresh, old] = ['1', '2'].map((number) => join(base, '.splitbrain', 'runs', `20250101-000000.000-7-1.${number}`))
    for (const path of [fresh, old]) mkdirSync(path, { recursive: true })
    utimesSync(old, 0, 0)
    fill(base)
    makeRunFolder(base, 7, new Date())
    expect([fresh, old].map(existsSync)).toEqual([true, false])
  })

  it.each([
    ['of this process', ownerMark(), 0, true],
    ['of a process before this one that had its number, as in a container', `${ownPid} 1 ${pidNamespaceId()}`, 0, false],
    ['of an earlier version, whose number this process has now', ownPid, 0, false],
    ['of an earlier version that runs', String(process.ppid), 0, true],
    ['of another container that wrote a moment ago', `${ownPid} ${ownStart} 0badcafe`, Date.now(), true],
    ['of another container that has been silent for long', `${ownPid} ${ownStart} 0badcafe`, Date.now() - 2 * HOUR_MS, false],
    ['with a mark that was never finished', '', 0, false],
  ])('%s', (_, mark, writtenMs, inUse) => {
    const base = freshFolder()
    fill(base)
    const path = oldRun(base, '20250101-000000.000-7-1.1', mark, writtenMs)
    makeRunFolder(base, 1, new Date())
    expect(existsSync(path)).toBe(inUse)
  })
})

it("an old run that cannot be removed (another user's) is kept, and the others are pruned", () => {
  const base = freshFolder()
  fill(base, 22)
  refused.removing = '20260101-000000'
  const { path } = makeRunFolder(base, 1, new Date())
  const left = readdirSync(join(base, '.splitbrain', 'runs'))
  expect(left).toHaveLength(22)
  expect(left).toEqual(expect.arrayContaining(['20260101-000000.000-7-1.1', basename(path)]))
  expect(left).not.toContain('20260101-000001.000-7-1.1')
})

it('without symlink support, latest resolves to the newest run', () => {
  const base = freshFolder()
  refused.links = true
  const paths = [1, 2].map((second) => {
    const run = makeRunFolder(base, 1, new Date(2026, 0, 1, 0, 0, second))
    writeFileSync(run.events, '')
    releaseRunFolder(run.path)
    return run.path
  })
  expect(existsSync(join(base, '.splitbrain', 'latest'))).toBe(false)
  expect(findRun(base, 'latest')).toBe(paths[1])
  expect(paths.map((path) => runArgumentFor(path, base))).toEqual([basename(paths[0] ?? ''), ''])
  expect(runArgumentFor(paths[1] ?? '', '/elsewhere')).toBe(paths[1])
  expect([folderFlagFor(base, base), folderFlagFor('/my runs', base)]).toEqual(['', " --folder '/my runs'"])
})

it('the error for an unwritable folder gives the path, the reason and a workaround', () => {
  const base = freshFolder()
  writeFileSync(join(base, '.splitbrain'), 'a file')
  expect(() => makeRunFolder(base, 1, new Date())).toThrow(
    `cannot write the run folder ${join(base, '.splitbrain', 'runs')}: ENOTDIR (not a directory); --folder PATH stores runs in another folder`,
  )
})
