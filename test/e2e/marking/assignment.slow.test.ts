/** An assignment of a challenge, an exercise and a lesson, marked by the built command. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { csvParse } from 'd3-dsv'
import { expect, it, vi } from 'vitest'
import { linkOf } from '../../../src/browser-lab/run/link.ts'
import { fence, keyText, papers } from '../../marking/submission-fixtures.ts'
import { withRun } from '../browser-lab/node-runs.ts'
import { ROOT, runBuilt } from '../built-cli-runner.ts'

vi.setConfig({ testTimeout: 180_000 })

const RELEASE = join(ROOT, 'test/fixtures/releases/dcac2db1')
const ofRelease = (file: string): string => readFileSync(join(RELEASE, file), 'utf8')
const EXERCISE = keyText(fence('lab todo it', '> put a 1') + fence('lab check it points=3', '> get a', '1'), 'simulated: true')
const QUESTION = fence('predict', 'What does the read find?', '- [ ] nothing', '- [x] 1', 'because: It was written.')
const LESSON = keyText(fence('lab', '> put a 1') + QUESTION + fence('lab', '> get a', '1'), 'title: A lesson')

/** Plays the lesson with these answers, and stops at its end, at a task, or at the first question without one. */
function linkOfPlay(answers: (number | 'pass' | 'advance')[], lesson = LESSON): Promise<string> {
  return withRun({ lesson: join(papers({ 'read.md': lesson }), 'read.md') }, async (run) => {
    for (let phase = run.player?.state.phase.kind; phase !== 'done'; phase = run.player?.state.phase.kind) {
      if (phase === 'turn' || (phase === 'asking' && answers.length === 0)) break
      const answer = phase === 'asking' ? answers.shift() : undefined
      if (answer !== undefined) run.press(typeof answer === 'number' ? { type: 'choose', index: answer } : { type: answer })
      if (phase === 'ready') run.press({ type: 'advance' })
      await run.tick()
    }
    return `https://example.org/#${linkOf({ ...run.recording('1'), setup: { lesson: 'read' } })}`
  })
}

it('gives each student one total for a folder of mixed keys, and marks nothing twice', async () => {
  const dir = papers({
    'keys/exercise.md': EXERCISE,
    'keys/level.md': ofRelease('level.md'),
    'keys/read.md': LESSON,
    'class/ada/session.md': ofRelease('stored/attack.md'),
    'class/ada/handout.md': EXERCISE,
    'class/ada/links.txt': await linkOfPlay([1]),
    'class/bob/links.txt': await linkOfPlay([]),
    'class/bob/photo.png': '',
  })
  const { code, out, err } = await runBuilt('mark class --key keys --csv - --totals totals.csv --seeds 1'.split(' '), '', dir)
  expect(csvParse(out).map((row) => [row.student, row.splitbrain_lab, row.points, row.handin].join())).toEqual([
    'ada,exercise,3,1',
    'ada,level,1,1',
    'ada,level,1,1',
    'ada,read,1,1',
    'bob,read,0,1',
  ])
  expect([code, err.match(/(?<=^warning: )class\S+/gm)]).toEqual([0, ['class/bob/photo.png']])
  const totals = 'student,total,exercise,level,read,note\r\nada,6,3,2,1,\r\nbob,0,missing,missing,0,\r\n'
  expect(readFileSync(join(dir, 'totals.csv'), 'utf8')).toBe(totals)
  writeFileSync(join(dir, 'marks.csv'), out)
  const again = await runBuilt('mark class --key keys/exercise.md --csv marks.csv --totals -'.split(' '), '', dir)
  expect(csvParse(again.out).map(({ total }) => total)).toEqual(['6', '0'])
  expect(csvParse(readFileSync(join(dir, 'marks.csv'), 'utf8')).filter(({ student }) => student === 'ada')).toHaveLength(4)
})

it("records a lesson's first answers, and gives no mark for a link that it cannot trust", async () => {
  const [finished, begun] = [await linkOfPlay([0, 1]), await linkOfPlay([])]
  const ofOtherVersion = (link: string): string => link.replace(/hash=.*/, `hash=${'a'.repeat(16)}`)
  // Each click of the hurried link comes one tick after the last, so most come while a step plays.
  const firstMs = Number(/advance=(\d+)/.exec(finished)?.[1])
  let clicks = 0
  const dir = papers({
    'read.md': LESSON,
    'class/cut.txt': finished.slice(0, -5),
    'class/download.md': keyText(fence('lab', '> put a 1')),
    'class/guessed.txt': `${begun}\n${finished}`,
    'class/hurried.txt': ofOtherVersion(finished.replace(/(advance|choose)=\d+/g, (_, input) => `${input}=${firstMs + 20 * clicks++}`)),
    'class/jumped.txt': await linkOfPlay(['pass', 'advance']),
    'class/older.txt': ofOtherVersion(begun),
  })
  const { code, out } = await runBuilt('mark class --key read.md --csv -'.split(' '), '', dir)
  expect(csvParse(out).map(({ student, points, prediction }) => [student, points, prediction.slice(0, 6)].join())).toEqual([
    'cut,,',
    'download,,',
    'guessed,1,0 of 1',
    'hurried,1,0 of 1',
    'jumped,0,0 of 1',
    'older,,',
  ])
  expect(code).toBe(3)
})

it('gives no point for a run that waits at a task of the last step', { tags: 'deep' }, async () => {
  const lesson = keyText(fence('lab', '> put a 1', '> # you: Read it.', '> get a'), 'title: A lesson')
  const dir = papers({ 'read.md': lesson, 'ada.txt': await linkOfPlay([], lesson) })
  const { out } = await runBuilt('mark ada.txt --key read.md --csv -'.split(' '), '', dir)
  expect(csvParse(out).map(({ points }) => points)).toEqual(['0'])
})

it('finds the marks of an earlier release for a student who is now named after a folder', { tags: 'deep' }, async () => {
  const stored = ofRelease('stored/challenge-marks.csv')
  const dir = papers({ 'level.md': ofRelease('level.md'), 'class/ada/attack.md': ofRelease('stored/attack.md'), 'marks.csv': stored })
  const { out } = await runBuilt('mark class --key level.md --csv marks.csv --totals -'.split(' '), '', dir)
  expect(csvParse(out)[0]).toEqual({ student: 'ada', total: '2', level: '2', note: '' })
  expect([...csvParse(readFileSync(join(dir, 'marks.csv'), 'utf8'))]).toMatchObject([...csvParse(stored)])
})
