/** Tests how `.ci/run` divides the deep round into slices, and chooses one. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execaSync } from 'execa'
import { expect, test } from 'vitest'
import { ciSliceOf } from '../../../src/util/ci-slice.ts'
import { needs } from '../../needs.ts'
import { DEEP_MARK, deepFiles, parseSlice, rotatingSlice, SLICE_COUNT, sliceOf, slowFilesOutside } from '../../runner/slices.mjs'
import { filesIn, slowFiles } from '../../runner/tiers.mjs'
import { freshFolder, ROOT } from '../built-cli-runner.ts'

const SLICES = Array.from({ length: SLICE_COUNT }, (_, at) => ({ index: at + 1, count: SLICE_COUNT }))

function project(source: string): string {
  const root = freshFolder()
  for (const folder of ['src', 'test']) mkdirSync(join(root, folder))
  writeFileSync(join(root, 'src', 'main.ts'), source)
  return root
}

test('the slices are even, and hold each deep file once', () => {
  const files = deepFiles(ROOT)
  const slices = SLICES.map((slice) => sliceOf(files, slice))
  expect(files).toEqual(
    expect.arrayContaining([
      'test/e2e/course/autograder.deep.test.ts',
      'test/e2e/user-protocol/adapter-guides.slow.test.ts',
      'test/lab/language/tokenizer.slow.test.ts',
    ]),
  )
  expect(files).not.toContain('test/util/crc32.test.ts')
  expect(slices.flat().sort()).toEqual(files)
  for (const { length } of slices) expect(Math.abs(length - files.length / SLICE_COUNT)).toBeLessThan(1)
})

test('each slow file runs once: in the slice, or outside it', () => {
  const slow = slowFiles(ROOT)
  const slice = SLICES.find((each) => sliceOf(deepFiles(ROOT), each).some((path) => slow.includes(path)))
  const inSlice = sliceOf(deepFiles(ROOT), slice).filter((path) => slow.includes(path))
  expect([...slowFilesOutside(ROOT, slice), ...inSlice].sort()).toEqual(slow)
})

test('the slices hold each lab once, through `run --shard`', () => {
  const labs = filesIn(ROOT, 'labs').filter((path) => path.endsWith('.md'))
  expect(SLICES.flatMap(({ index, count }) => ciSliceOf(labs, { part: index, of: count })).sort()).toEqual(labs)
})

test('no helper makes a test deep, since the slices would miss its file', () => {
  const helpers = filesIn(ROOT, 'test').filter((path) => /(?<!\.test)\.tsx?$/.test(path) && !path.startsWith('test/soak/'))
  expect(helpers.filter((path) => DEEP_MARK.test(readFileSync(join(ROOT, path), 'utf8')))).toEqual([])
})

test('a slice is a number from 1 to the count', () => {
  expect(parseSlice('3/10')).toEqual({ index: 3, count: 10 })
  for (const text of ['0/10', '11/10', '3', '3/', '-1/10', '']) expect(parseSlice(text), text).toBeNull()
})

test('the slice of a commit depends on its tree alone', () => {
  needs('git')
  const root = project('one')
  const git = (...args: string[]) =>
    execaSync('git', ['-c', 'user.name=A', '-c', 'user.email=a@example.com', '-c', 'commit.gpgsign=false', ...args], { cwd: root }).stdout
  git('init')
  git('add', '.')
  for (const message of ['first', 'second']) {
    git('commit', '--allow-empty', '--message', message)
    expect(rotatingSlice(root).index).toBe((Number.parseInt(git('write-tree').slice(0, 8), 16) % SLICE_COUNT) + 1)
  }
})

test('without Git, the sources choose the slice', () => {
  const indexes = ['a', 'a', 'b', 'c', 'd'].map((source) => rotatingSlice(project(source)).index)
  expect(indexes[1]).toBe(indexes[0])
  expect(new Set(indexes).size).toBeGreaterThan(1)
})
