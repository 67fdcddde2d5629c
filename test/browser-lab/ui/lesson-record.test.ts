import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { EMPTY_RECORD, withChange, withoutRun } from '../../../src/browser-lab/ui/record/lesson-record.ts'
import { RecordStore } from '../../../src/browser-lab/ui/record/record-store.ts'
import { stubStorage } from './fake-storage.ts'

function run(word: string, ...inputs: string[]) {
  const fragment = ['lesson=a', ...inputs, 'until=1000&build=1&hash=0123456789abcdef'].join('&')
  return { fragment, labDigest: 1, isShared: false, word }
}
const PROGRESS = {
  mode: 'raft',
  steps: 1,
  of: 1,
  right: 0,
  asked: 0,
  at: '2027-01-01T00:00:00.000Z',
  finishedAt: '2027-01-01T00:00:00.000Z',
}
const storeAt = (path: string, digest = 1) => new RecordStore(path, new Map([['a', digest]]))

describe('a record', () => {
  it('hands in the best win before the solution, and a later one only if there is none', async () => {
    const win = fc.record({ moves: fc.integer({ min: 1, max: 5 }), isSolved: fc.boolean(), repair: fc.constant(null) })
    const property = fc.property(fc.array(win), fc.array(win), (own, helped) => {
      let record = EMPTY_RECORD
      for (const [at, result] of [...own, ...helped].entries()) {
        const progress = at === own.length ? { ...PROGRESS, sawSolution: true } : PROGRESS
        record = withChange(record, { run: run(`w${at}`, 'do=0:heal'), result, progress })
      }
      const [best] = (own.length > 0 ? own : helped).toSorted((a, b) => b.isSolved - a.isSolved || a.moves - b.moves)
      expect(record.handIn?.result).toEqual(best)
    })
    await fc.assert(property)
  })

  it('keeps the run to hand in after "Start again"', () => {
    const finished = run('w', 'choose=0:1')
    const record = withoutRun(withChange(EMPTY_RECORD, { run: finished, isComplete: true }), finished)
    expect(withChange(record, { run: run('next') })).toMatchObject({ runs: [run('next')], handIn: finished })
  })

  it('replaces a run of an edited lesson only if the new one has as many answers', () => {
    const old = run('w', 'choose=0:1', 'choose=20:0')
    const record = withChange(EMPTY_RECORD, { run: old })
    const [whole, part] = [run('w', 'choose=40:1', 'choose=60:0'), run('w', 'choose=40:1')]
    expect(withChange(record, { run: whole, caughtUpWith: old }).runs).toEqual([whole])
    expect(withChange(record, { run: part, caughtUpWith: old }).runs).toEqual([part, old])
  })

  it('keeps a run that this page cannot read', () => {
    const unread = run('w', 'later=0')
    expect(withChange({ ...EMPTY_RECORD, runs: [unread] }, { run: run('next') }).runs).toEqual([run('next'), unread])
  })
})

describe('the stored records', () => {
  const keep = (store: RecordStore, lesson: string, kept: object) => store.update(lesson, (record) => withChange(record, { run: kept }))

  it("get all that a full storage has refused once it has room, beside another tab's work", () => {
    const { quota } = stubStorage()
    const [first, second] = [storeAt('/'), storeAt('/')]
    quota.isFull = true
    keep(first, 'a', run('first', 'choose=0:1'))
    expect([first.isStored, first.read('a').runs.length]).toEqual([false, 1])
    quota.isFull = false
    keep(second, 'a', run('second', 'choose=0:0'))
    keep(first, 'b', run('other'))
    expect([first.isStored, second.read('a').runs.map(({ word }) => word)]).toEqual([true, ['first', 'second']])
  })

  it.each(['{', '7', '{"runs":[null,{"fragment":3}],"handIn":1,"progress":{}}', '[null,{"lesson":"a","run":{"fragment":3}}]'])(
    'ignore the damaged text %s',
    (text) => {
      for (const key of ['record/#a', 'runs/', 'finished/', 'progress/a.json']) {
        stubStorage({ [`splitbrain/${key}`]: text })
        expect(storeAt('/').read('a')).toEqual(EMPTY_RECORD)
      }
    },
  )

  it("take an earlier version's finished run from another page only for the same lesson", () => {
    const finished = run('w', 'advance=0')
    stubStorage({
      'splitbrain/progress/a.json': JSON.stringify({ version: 1, ...PROGRESS }),
      'splitbrain/finished/one.html': JSON.stringify([{ lesson: 'a', run: finished }]),
    })
    expect(storeAt('/two.html').read('a')).toEqual({ progress: PROGRESS, runs: [finished], handIn: finished })
    expect(storeAt('/edited.html', 2).read('a').handIn).toBeNull()
    expect(storeAt('/one.html', 2).read('a').handIn).toEqual(finished)
  })

  const releases = join(import.meta.dirname, '../../fixtures/releases')
  const fileOf = (release: string): string => join(releases, release, 'stored', 'page.json')
  it.each(readdirSync(releases).filter((release) => existsSync(fileOf(release))))('have all that release %s stored', (release) => {
    const { storage, lessons } = JSON.parse(readFileSync(fileOf(release), 'utf8'))
    const { items } = stubStorage(storage)
    const path = '/tmp/release/project/splitbrain.html'
    const listed = (kind: string) => JSON.parse(storage[`splitbrain/${kind}${path}`] ?? '[]')
    const names = [...lessons.map(({ name }) => name), ...[...listed('runs'), ...listed('finished')].map(({ lesson }) => lesson)]
    const store = new RecordStore(path, new Map(names.map((name) => [name, 0])))
    for (const name of names) {
      const { progress: ofRecord, ...runs } = JSON.parse(storage[`splitbrain/record${path}#${name}`] ?? '{}')
      const { version: _, ...progress } = ofRecord ?? JSON.parse(storage[`splitbrain/progress/${name.replace('/', '--')}.json`] ?? '{}')
      expect(store.read(name).progress ?? {}).toEqual(progress)
      expect(store.read(name)).toMatchObject(runs)
    }
    for (const { lesson, run } of listed('runs')) expect(store.read(lesson).runs[0]).toMatchObject(run)
    for (const { lesson, run } of listed('finished')) expect(store.read(lesson).handIn).toMatchObject(run)
    expect({ ...items }).toMatchObject(storage)
  })
})
