import { chmodSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { LessonProgress } from '../../../src/course/lessons/progress.ts'
import { readProgress, saveProgress } from '../../../src/course/lessons/progress-store.ts'
import { freshFolder } from '../../lab/real-lab.ts'

const half: LessonProgress = { mode: 'raft', steps: 2, of: 4, right: 1, asked: 2, at: '2026-11-20T10:00:00.000Z', finishedAt: null }
const whole: LessonProgress = { ...half, steps: 4, right: 2, finishedAt: '2026-11-20T11:00:00.000Z' }

test('saved progress is read back, one file per lesson, ignoring unrelated files', () => {
  const folder = join(freshFolder(), 'state', 'progress')
  expect(readProgress(folder)).toEqual(new Map())
  expect(saveProgress(folder, 'election/split-vote', half)).toBeNull()
  expect(saveProgress(folder, 'smoke', whole)).toBeNull()
  writeFileSync(join(folder, 'notes.txt'), 'mine')
  expect(readProgress(folder)).toEqual(
    new Map([
      ['election/split-vote', half],
      ['smoke', whole],
    ]),
  )
})

test('saved progress never regresses', () => {
  const folder = freshFolder()
  saveProgress(folder, 'smoke', whole)
  saveProgress(folder, 'smoke', { ...half, steps: 1, right: 0, at: '2026-11-21T10:00:00.000Z' })
  expect(readProgress(folder).get('smoke')).toEqual({ ...whole, at: '2026-11-21T10:00:00.000Z' })
})

test('a finished lesson stays finished and learnt while its rewritten version is played', () => {
  const folder = freshFolder()
  const rewritten = { ...half, of: 9, asked: 5, at: '2026-11-21T10:00:00.000Z' }
  const finished = { ...rewritten, steps: 9, finishedAt: rewritten.at }
  saveProgress(folder, 'smoke', whole)
  for (const progress of [rewritten, finished]) {
    saveProgress(folder, 'smoke', progress)
    expect(readProgress(folder).get('smoke')).toEqual({ ...whole, at: rewritten.at })
  }
  saveProgress(folder, 'smoke', { ...finished, learnt: 5 })
  expect(readProgress(folder).get('smoke')).toEqual({ ...finished, learnt: 5, finishedAt: whole.finishedAt })
})

test('an unfinished lesson takes the counts of its rewritten version', () => {
  const folder = freshFolder()
  saveProgress(folder, 'smoke', half)
  saveProgress(folder, 'smoke', { ...half, steps: 1, of: 9, right: 0, asked: 5 })
  expect(readProgress(folder).get('smoke')).toEqual({ ...half, steps: 1, of: 9, right: 0, asked: 5 })
})

test('no win after the solution is a score, also in a later session', () => {
  const folder = freshFolder()
  saveProgress(folder, 'won', { ...half, moves: 5 })
  for (const name of ['won', 'stuck']) {
    saveProgress(folder, name, { ...half, steps: 0, sawSolution: true })
    saveProgress(folder, name, { ...whole, moves: 3 })
  }
  expect(readProgress(folder).get('won')).toEqual({ ...whole, moves: 5, sawSolution: true })
  expect(readProgress(folder).get('stuck')).toEqual({ ...whole, sawSolution: true })
})

test('the count of questions eventually answered correctly never decreases', () => {
  const folder = freshFolder()
  saveProgress(folder, 'smoke', { ...whole, right: 0, learnt: 2 })
  saveProgress(folder, 'smoke', { ...half, right: 1, learnt: 1 })
  expect(readProgress(folder).get('smoke')).toMatchObject({ right: 1, learnt: 2 })
  // Progress saved by an older version, which never repeated a question and so stored no `learnt` count.
  saveProgress(folder, 'old', whole)
  saveProgress(folder, 'old', { ...half, right: 0, learnt: 1 })
  expect(readProgress(folder).get('old')).toMatchObject({ right: 2, learnt: 2 })
})

test('a corrupt, older, newer, oversized or invalid file affects only its own lesson and is overwritten', () => {
  const folder = freshFolder()
  saveProgress(folder, 'good', half)
  const bad: Readonly<Record<string, string>> = {
    empty: '',
    torn: '{"version":1,"mode":"ra',
    older: JSON.stringify({ done: true }),
    newer: JSON.stringify({ ...half, version: 2 }),
    huge: ' '.repeat(20_000),
    negative: JSON.stringify({ ...half, version: 1, steps: -1 }),
    learnt: JSON.stringify({ ...half, version: 1, learnt: 3 }),
    more: JSON.stringify({ ...half, version: 1, right: 3 }),
    when: JSON.stringify({ ...half, version: 1, at: 'yesterday' }),
    list: '[1, 2]',
    nothing: 'null',
  }
  for (const [name, text] of Object.entries(bad)) writeFileSync(join(folder, `${name}.json`), text)
  mkdirSync(join(folder, 'folder.json'))
  expect([...readProgress(folder).keys()]).toEqual(['good'])
  for (const name of Object.keys(bad)) expect(saveProgress(folder, name, half)).toBeNull()
  expect(readProgress(folder).size).toBe(12)
})

test('a partial temporary file left by a killed writer is ignored', () => {
  const folder = freshFolder()
  saveProgress(folder, 'smoke', half)
  writeFileSync(join(folder, 'smoke.json.999'), '{"version":1,"mo')
  expect(saveProgress(folder, 'smoke', whole)).toBeNull()
  expect(readProgress(folder)).toEqual(new Map([['smoke', whole]]))
  expect(readdirSync(folder).sort()).toEqual(['smoke.json', 'smoke.json.999'])
})

test('an unwritable folder is reported, and existing files are untouched', () => {
  const folder = freshFolder()
  const file = join(folder, 'file')
  writeFileSync(file, 'no folder')
  expect(saveProgress(join(file, 'progress'), 'smoke', half)).toMatch(
    /^progress cannot be saved in .*: ENOTDIR \(not a directory\); set XDG_STATE_HOME to use another folder$/,
  )
  expect(readFileSync(file, 'utf8')).toBe('no folder')
  if (process.getuid?.() === 0) return
  chmodSync(folder, 0o500)
  expect(saveProgress(folder, 'smoke', half)).toMatch(/EACCES$/)
  chmodSync(folder, 0o700)
})
