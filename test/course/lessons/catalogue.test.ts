import { readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { expect, test } from 'vitest'
import {
  type LessonInfo,
  lessonLines,
  lessonList,
  lessonLoadError,
  nextLesson,
  readLesson,
  suggestLesson,
  textsOf,
  weekOrThemeLines,
} from '../../../src/course/lessons/catalogue.ts'
import { chooseRun, createLesson, findHeadingIndex, playCommand } from '../../../src/course/lessons/lesson-builder.ts'
import type { LessonProgress } from '../../../src/course/lessons/progress.ts'
import { bundledLabName, labsFolder } from '../../../src/runner/bundled-labs.ts'
import { loadLabs, readLabs } from '../../../src/runner/lab-loader.ts'
import { movedLessons, readCourseWeeks } from '../../../src/runner/lesson-index.ts'
import { reproductionCommand } from '../../../src/runner/suite-result.ts'
import { papers } from '../../marking/submission-fixtures.ts'
import { everyNth, SLOW } from '../../quick-tier.ts'
import { lessonFrom, sourceOf } from './player-harness.ts'

const allLines = (...args) => textsOf(lessonLines(...args))
const linesOf = (...args) => {
  const lines = weekOrThemeLines(...args)
  return lines && textsOf(lines)
}

const begun: LessonProgress = { mode: 'raft', steps: 1, of: 3, right: 0, asked: 1, at: '2026-11-20T10:00:00Z', finishedAt: null }
const done: LessonProgress = { ...begun, steps: 3, right: 1, finishedAt: '2026-11-20T11:00:00Z' }
const info = (name: string, progress: LessonProgress | null = null): LessonInfo => ({
  name,
  theme: name.includes('/') ? (name.split('/')[0] ?? '') : '',
  week: name.startsWith('log/') ? 'Week 3: The log' : 'Week 4: The network',
  title: name.toUpperCase(),
  minutes: 4,
  progress,
})

test('every shipped lab is listed as a lesson, in guide order, with a duration', () => {
  const lessons = lessonList(new Map([['smoke', done]]))
  const guide = [...readFileSync('docs/teaching/syllabus.md', 'utf8').matchAll(/^- \[.+\/labs\/(\S+)\.md\)/gm)].map(([, name]) => name)
  expect(lessons.map(({ name }) => name)).toEqual(guide)
  // Lessons within the course weeks take at most three minutes; longer ones are listed after the weeks.
  const long = lessons.filter(({ week, minutes }) => week.startsWith('Week') && minutes > 3)
  expect(long.map(({ name }) => name)).toEqual([])
  expect(lessons.filter(({ progress }) => progress !== null).map(({ name }) => name)).toEqual(['smoke'])
})

test('every theme has a title in the guide, and every lab file is listed in the 13-week course', SLOW, async () => {
  const lessons = lessonList(new Map())
  const themes = new Set(lessons.map(({ theme }) => theme).filter((theme) => theme !== ''))
  expect(themes.size).toBeGreaterThan(10)
  for (const theme of themes) expect(linesOf(lessons, theme)?.[0]).toMatch(/^[A-Z]/)
  const files = (await loadLabs({ paths: [labsFolder()], stdin: null, tags: [] })).map(({ file }) => bundledLabName(resolve(file)))
  expect(lessons.map(({ name }) => name).sort()).toEqual(files.sort())
  expect(readCourseWeeks().flatMap(({ title }) => /^Week (\d+): [A-Z]/.exec(title)?.[1] ?? [])).toEqual(
    [...Array(13).keys()].map((at) => `${at + 1}`),
  )
})

test('a moved lesson opens by its old name, and its progress carries over to the new name', async () => {
  const moved = everyNth(10, [...movedLessons()])
  expect(moved.length).toBeGreaterThan(0)
  for (const [old, name] of moved) {
    const file = join(labsFolder(), `${name}.md`)
    for (const path of [old, `labs/${old}.md`, join(labsFolder(), `${old}.md`)]) expect(resolve((await readLesson(path)).file)).toBe(file)
    const known = lessonList(new Map([[old, done]])).filter(({ progress }) => progress !== null)
    expect(known).toMatchObject([{ name, progress: done }])
    // Starting the lesson again under its new name does not undo its completion under the old name.
    expect(
      lessonList(
        new Map([
          [old, done],
          [name, begun],
        ]),
      ).find((one) => one.name === name)?.progress,
    ).toEqual(done)
  }
})

test('a finished lesson with questions still answered wrongly is listed as run, not learnt', () => {
  const listed = (progress: LessonProgress): string => allLines([info('log/a', progress)], []).join('\n')
  expect(listed({ ...done, right: 0 })).toMatch(
    /○ .*\(run, 0 of 1 predictions right\)\n\n1 of 1 finished, and in 1 of them a question is still open \(○\)\n○ run: .*\nnext: /s,
  )
  expect(listed({ ...done, right: 0, learnt: 1 })).toMatch(
    /✓ .*\(learnt, 0 of 1 predictions right\)\n\n1 of 1 finished\nYou have completed all/s,
  )
})

test.each([null, begun, done, { ...done, right: 0 }])('the shipped lessons are listed untruncated within 80 columns: %j', (progress) => {
  const lessons = lessonList(new Map()).map((lesson) => ({ ...lesson, progress }))
  const all = allLines(lessons)
  expect([...all, ...(linesOf(lessons, 'dynamo') ?? [])].filter((line) => line.length > 80)).toEqual([])
  for (const { title } of lessons) expect(all.join('\n')).toContain(title)
})

test('the next lesson is the one in progress, else the first unfinished; after a lesson, the next unfinished', () => {
  expect(nextLesson([info('a'), info('b', begun), info('c')], null)?.name).toBe('b')
  expect(nextLesson([info('a', done), info('b'), info('c')], null)).toEqual({ name: 'b', title: 'B' })
  expect(nextLesson([info('a'), info('b', done), info('c')], 'b')?.name).toBe('c')
  expect(nextLesson([info('a'), info('b', done), info('c', done)], 'c')?.name).toBe('a')
  expect(nextLesson([info('a', done), info('b', done)], 'b')).toBeNull()
  expect(nextLesson([info('a'), info('b')], null)?.name).toBe('a')
})

test('a lesson is suggested for a name with no theme or with a typo', () => {
  expect(['split-vote', 'election/split-vot', 'smoek', 'zzz'].map(suggestLesson)).toEqual([
    'election/split-vote',
    'election/split-vote',
    'smoke',
    undefined,
  ])
})

test("the prompt lists the next lesson's week, or the named week or theme, and how to start", () => {
  const lessons = [info('log/a', done), info('network/b'), info('network/c')]
  expect(linesOf(lessons, null, [])).toEqual([
    'Week 4: The network',
    '   4 min  network/b  NETWORK/B',
    '   4 min  network/c  NETWORK/C',
    '',
    'Type "learn 2" for week 2, "learn all" or "learn THEME". Themes: log,',
    '  network',
    '1 of 3 finished',
    'next: play network/b   (NETWORK/B, 4 min)',
  ])
  const log = '✓  4 min  log/a  LOG/A (learnt, 1 of 1 predictions right)'
  expect(linesOf(lessons, 'log', [])?.slice(0, 2)).toEqual(['The log', log])
  expect(linesOf(lessons, '3', [])?.slice(0, 2)).toEqual(['Week 3: The log', log])
  expect(linesOf(lessons, 'nets', [])).toBeNull()
  expect(linesOf(lessons, '14', [])).toBeNull()
})

test('the list shows by week the status, progress, score, upcoming lessons and the exact next command', () => {
  const course = [{ title: 'Week 3: The log', lessons: [], coming: ['Logs that shrink'] }]
  expect(allLines([info('log/a', done), info('log/b', begun), info('smoke')], course)).toEqual([
    'Week 3: The log',
    '✓  4 min  log/a  LOG/A (learnt, 1 of 1 predictions right)',
    '·  4 min  log/b  LOG/B (1 of 3 steps, 0 of 1 predictions right)',
    '  coming  Logs that shrink',
    '',
    'Week 4: The network',
    '   4 min  smoke  SMOKE',
    '',
    '1 of 3 finished',
    'next: splitbrain play log/b',
    '      LOG/B, 4 min',
  ])
  const limped = { ...done, steps: 2 }
  expect(allLines([info('log/a', limped)], [])).toEqual([
    'Week 3: The log',
    '·  4 min  log/a  LOG/A (2 of 3 steps, 1 of 1 predictions right)',
    '',
    '0 of 1 finished',
    'next: splitbrain play log/a',
    '      LOG/A, 4 min',
  ])
})

test('a heading is found by its text or a unique prefix; otherwise the nearest is suggested', () => {
  const lesson = lessonFrom('---\nmode: raft\n---\n# Title\n## The first\n```lab\n> get a\n```\n## The second\ntext\n')
  expect(findHeadingIndex(lesson, 'the SECOND')).toBe(3)
  expect(findHeadingIndex(lesson, 'the s')).toBe(3)
  expect(() => findHeadingIndex(lesson, 'The secnd')).toThrow('lesson.md has no heading "The secnd". Did you mean "The second"?')
  expect(() => findHeadingIndex(lesson, 'The')).toThrow('it has "Title", "The first", "The second"')
})

test('lessonLoadError reports a theme or an unparsable file before the current lab is closed', async () => {
  const folder = papers({ 'slip.md': '---\nmode: raft\n---\n# Slip\n```lab\n> kil n1\n```\n' })
  expect(await lessonLoadError('election/split-vote')).toBeNull()
  expect((await lessonLoadError('soak'))?.message).toBe('play takes one lab, but soak contains 3: soak/long, soak/short, soak/transactions')
  expect((await lessonLoadError(join(folder, 'slip.md')))?.message).toMatch(/slip\.md:6: .*kil/)
  expect(await lessonLoadError('split-vote')).toMatchObject({
    message: 'there is no split-vote. Did you mean election/split-vote?',
    correction: 'play election/split-vote',
  })
})

test('printed commands shell-quote file names', () => {
  expect(playCommand('my lab.md', 'dynamo')).toBe("splitbrain play 'my lab.md' --mode dynamo")
  expect(playCommand(join(labsFolder(), 'dynamo', 'cap.md'), null)).toBe('splitbrain play dynamo/cap')
  expect(reproductionCommand("ann's lab.md", '7', { patience: 2 })).toBe("splitbrain run 'ann'\\''s lab.md' --seed 7 --patience 2")
})

test('a lab with two modes plays the first unless one is named', () => {
  const [source] = readLabs({ paths: ['dynamo/cap'], stdin: null, tags: [] })
  if (source === undefined) throw new Error('no cap')
  expect(createLesson(source, chooseRun(source, null))).toMatchObject({ mode: 'raft', otherModes: ['dynamo'] })
  expect(chooseRun(source, 'dynamo').mode).toBe('dynamo')
  expect(() => chooseRun(sourceOf('---\nmode: raft\n---\n```lab\n> get a\n```\n'), 'dynamo')).toThrow(
    'lesson.md does not support the mode dynamo. Its modes are: raft',
  )
})
