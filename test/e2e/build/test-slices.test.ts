/** Tests how `.ci/run` divides the deep round into slices, and chooses one. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execaSync } from 'execa'
import { expect, test } from 'vitest'
import { readDurations, recordDurations, UNMEASURED } from '../../harness/durations.mjs'
import {
  balancedSlices,
  DEEP_MARK,
  deepPaths,
  deepSecondsOf,
  MAX_SECONDS_IN_SLICE,
  parseSlice,
  rotatingSlice,
  SLICE_COUNT,
} from '../../harness/slices.mjs'
import { filesIn } from '../../harness/tiers.mjs'
import { needs } from '../../needs.ts'
import { freshFolder, ROOT } from '../built-cli-runner.ts'

const DURATIONS = new Map(Object.entries({ a: 50, b: 10, c: 30, d: 20, e: 10 }).map(([path, deep]) => [path, { deep }]))

test('the slices hold each deep file and each lab once, unless it is too long', () => {
  const paths = deepPaths(ROOT)
  expect(paths).toEqual(
    expect.arrayContaining([
      'test/e2e/course/autograder.deep.test.ts',
      'test/e2e/user-protocol/adapter-guides.slow.test.ts',
      'test/language/tokenizer.slow.test.ts',
      'labs/election/first-leader.md',
    ]),
  )
  expect(paths).not.toContain('test/util/crc32.test.ts')
  const durations = readDurations(ROOT)
  const fitting = paths.filter((path) => deepSecondsOf(path, durations) <= MAX_SECONDS_IN_SLICE)
  expect(balancedSlices(paths, SLICE_COUNT, durations).flat().sort()).toEqual(fitting.sort())
})

test('a file that is too long for CI is in no slice, and does not unbalance the others', () => {
  const durations = new Map([...DURATIONS, ['long', { deep: MAX_SECONDS_IN_SLICE + 1 }]])
  expect(balancedSlices([...'abcde', 'long'], 2, durations)).toEqual([[...'ab'], [...'cde']])
})

test('the slices have equal durations, and not equal numbers of files', () => {
  expect(balancedSlices([...'abcde'], 2, DURATIONS)).toEqual([[...'ab'], [...'cde']])
})

test('a file without a recorded time is in no slice, and deleting a file moves no other one', () => {
  expect(balancedSlices([...'bcde', 'new'], 2, DURATIONS)).toEqual([['b'], [...'cde']])
})

test('recording keeps the times of other rounds, lists unmeasured deep files, and drops deleted ones', () => {
  const root = freshFolder()
  mkdirSync(join(root, 'test'))
  for (const name of ['slow', 'both']) writeFileSync(join(root, name), '')
  const step = (isDeep, times) => ({ name: 'e2e', isDeep, durations: Object.entries(times).map(([file, ms]) => ({ file, ms })) })
  recordDurations(root, [step(true, { both: 9000, deleted: 9000 })], ['both', 'deleted'])
  recordDurations(root, [step(false, { both: 3000, slow: 5000 })], ['both', 'other'])
  expect(Object.fromEntries(readDurations(root))).toEqual({ both: { ci: 3, deep: 9 }, slow: { ci: 5 }, other: { deep: UNMEASURED } })
})

test('no helper makes a test deep, since the slices would miss its file', () => {
  const helpers = filesIn(ROOT, 'test').filter((path) => /(?<!\.test)\.tsx?$/.test(path) && !path.startsWith('test/soak/'))
  expect(helpers.filter((path) => DEEP_MARK.test(readFileSync(join(ROOT, path), 'utf8')))).toEqual([])
})

test('a slice is a number from 1 to the count', () => {
  expect(parseSlice('3/10')).toEqual({ index: 3, count: 10 })
  for (const text of ['0/10', '11/10', '3', '3/', '-1/10', '']) expect(parseSlice(text), text).toBeNull()
})

test('the commits of a branch keep the slice of its base, and a base of the next week has the next slice', () => {
  needs('git')
  const root = freshFolder()
  const git = (args: string, env = {}) =>
    execaSync('git', ['-c', 'user.name=A', '-c', 'user.email=a@example.com', '-c', 'commit.gpgsign=false', ...args.split(' ')], {
      cwd: root,
      env,
    })
  const sliceAfterCommitOn = (day: string) => {
    writeFileSync(join(root, 'file'), day)
    git('add .')
    git(`commit --message ${day}`, { GIT_COMMITTER_DATE: `${day}T12:00:00Z` })
    return rotatingSlice(root).index
  }
  git('init')
  const first = sliceAfterCommitOn('2030-01-04')
  expect(sliceAfterCommitOn('2030-01-05')).toBe(first)
  const next = sliceAfterCommitOn('2030-01-11')
  expect(next).toBe((first % SLICE_COUNT) + 1)
  git('update-ref refs/remotes/origin/main HEAD')
  expect(sliceAfterCommitOn('2030-03-01')).toBe(next)
})

test('without Git, there is a slice too', () => {
  expect(parseSlice(`${rotatingSlice(freshFolder()).index}/${SLICE_COUNT}`)).not.toBeNull()
})
