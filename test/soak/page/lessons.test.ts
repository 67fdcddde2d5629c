/**
 * Takes each lesson of the default page in Chromium through its HTML controls, and replays its link in Node. Equal hashes show that the
 * browser sent the same datagrams at the same times, and that its fine trace changed nothing. No labels may overlap.
 * `LESSONS` is a pattern that selects some.
 */
import { beforeAll, expect, it } from 'vitest'
import { packLabs } from '../../../src/browser-lab/pack/packed-labs.ts'
import { roundOf } from '../../../src/course/challenges/game-state.ts'
import { readLesson } from '../../../src/course/lessons/catalogue.ts'
import { storedProgress, writePage } from '../../e2e/browser-lab/built-page.ts'
import { cardFaults } from '../../e2e/browser-lab/card-faults.ts'
import { solveChallenge } from '../../e2e/browser-lab/challenge-clicks.ts'
import { takeLesson } from '../../e2e/browser-lab/lesson-student.ts'
import { CALM, copyAndReplay } from '../../e2e/browser-lab/page-actions.ts'
import { describeInChromium } from '../../e2e/chromium.ts'

const { lessons } = await packLabs([], () => {})

describeInChromium('each packed lesson', (visit) => {
  let url: string
  beforeAll(async () => {
    url = await writePage()
  })

  it.each(lessons.filter((name) => new RegExp(process.env.LESSONS ?? '').test(name)))('%s', (lesson) =>
    visit(
      `${url}#lesson=${lesson}`,
      async (page) => {
        const { challenge } = (await readLesson(lesson)).lab.runs[0]
        if (challenge !== undefined) {
          await solveChallenge(page, challenge)
          expect(await storedProgress(page, lesson)).toMatchObject({ moves: challenge.best, finishedAt: expect.any(String) })
          expect(roundOf((await copyAndReplay(page)).lesson.game)).toBe('done')
          return
        }
        const faults = []
        const onCard = async (main) => {
          if (main === 'next' && (await page.locator('.lesson-steps').count()) > 0) faults.push(...(await cardFaults(page)))
        }
        expect(await takeLesson(page, { onCard })).toEqual({ passed: true, next: expect.any(String) })
        // Some lessons have values that are too long for any place.
        expect(faults.filter((fault) => !fault.includes(', cut: '))).toEqual([])
        const progress = await storedProgress(page, lesson)
        expect([progress.steps, progress.learnt]).toEqual([progress.of, progress.asked])
        expect((await copyAndReplay(page)).lesson?.phase.kind).toBe('done')
      },
      CALM,
    ),
  )
})
