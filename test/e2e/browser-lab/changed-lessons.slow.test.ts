/** Continues and marks the runs that earlier pages stored of the table lessons, which have changed since. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { placeInChangedLesson } from '../../../src/browser-lab/run/catch-up.ts'
import { linkOf, parseLink } from '../../../src/browser-lab/run/link.ts'
import { replay } from '../../../src/browser-lab/run/replay.ts'
import { progressCounts } from '../../../src/course/lessons/lesson-builder.ts'
import { STORED_LESSON_RUNS, type StoredLessonRun } from '../../course/lessons/stored-lesson-runs.ts'
import { freshFolder, ROOT, runBuilt } from '../built-cli-runner.ts'
import { replayInNode, withRun } from './node-runs.ts'

const TEST_MS = 300_000
/** The lesson of 0.6.0 whose first block and whose question have both changed. */
const isInCi = ({ release, lesson }: StoredLessonRun): boolean => release === '4a9cd0ab' && lesson === 'sharded/table-dead-server'

for (const stored of STORED_LESSON_RUNS) {
  const { release, lesson, number, action, steps, right, isOver, run: saved } = stored
  const tags = isInCi(stored) && (isOver || number === 3) ? [] : ['deep']
  it(`continues ${lesson} of ${release} after input ${number}`, { timeout: TEST_MS, tags }, async () => {
    const recording = parseLink(saved.fragment)
    const { state, fragment, hash } = await withRun(recording.setup, async (run) => {
      const place = placeInChangedLesson(run, recording, saved.stepDigests)
      await replay(run, recording, { onCommand: () => {}, onTick: () => {} }, { place })
      return { state: run.player.state, fragment: linkOf(run.recording('test')), hash: run.hash }
    })
    const counts = progressCounts(state)
    const finish = STORED_LESSON_RUNS.find((other) => other.release === release && other.lesson === lesson && other.action === 'finish')
    const firstAnswers = recording.inputs.slice(0, finish.number).flatMap(({ index }) => index ?? [])
    expect([...state.predictions.values()]).toEqual(firstAnswers)
    expect(counts.right).toBe(right)
    expect(counts.steps === counts.of).toBe(steps === stored.of)
    expect(counts.steps > 0 || steps === 0).toBe(true)
    expect(state.phase.kind === 'done').toBe(isOver)
    expect(state.phase.kind).not.toBe('failed')
    if (action === 'finish') expect((await replayInNode(fragment)).hash).toBe(hash)
  })
}

for (const lesson of new Set(STORED_LESSON_RUNS.map((stored) => stored.lesson))) {
  const runs = STORED_LESSON_RUNS.filter((stored) => stored.lesson === lesson)
  it(`gives the point of ${lesson} for the finished links only`, {
    timeout: TEST_MS,
    tags: runs.some(isInCi) ? [] : ['deep'],
  }, async () => {
    const cwd = freshFolder()
    mkdirSync(join(cwd, 'class'))
    const chosen = runs.filter((stored) => stored.release === '4a9cd0ab' && (stored.isOver || stored.number === 2))
    for (const { number, run } of chosen) writeFileSync(join(cwd, 'class', `s${number}.txt`), `https://example.org/#${run.fragment}`)
    const { out } = await runBuilt(['mark', 'class', '--key', lesson, '--csv', '-'], '', cwd)
    for (const { number, isOver } of chosen) expect(out).toMatch(new RegExp(`^s${number},lesson,${isOver ? 1 : ''},1,`, 'm'))
  })
}

it("does not judge a teacher's own lesson by a bundled one of the same name", { timeout: TEST_MS, tags: 'deep' }, async () => {
  const { lesson, run } = STORED_LESSON_RUNS.find((stored) => isInCi(stored) && stored.isOver)
  const cwd = freshFolder()
  const more = '\nOne more step.\n\n```lab\n> select users show=fname\n```\n'.repeat(5)
  writeFileSync(join(cwd, 'own.md'), readFileSync(join(ROOT, 'labs', `${lesson}.md`), 'utf8') + more)
  writeFileSync(join(cwd, 'ada.txt'), `https://example.org/#${run.fragment}`)
  const { out } = await runBuilt(['mark', 'ada.txt', '--key', 'own.md', '--lesson', lesson, '--csv', '-'], '', cwd)
  expect(out).toMatch(/^ada,lesson,,1,/m)
})
