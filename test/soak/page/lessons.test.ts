/**
 * Plays each lesson of the default page in Node, opens its link in Chromium, and finishes it there. Equal hashes show that the browser
 * sent the same datagrams at the same times. `LESSONS` is a pattern that selects some.
 */
import { beforeAll, expect, it } from 'vitest'
import { packLabs } from '../../../src/browser-lab/pack/packed-labs.ts'
import { linkOf } from '../../../src/browser-lab/run/link.ts'
import { finishLesson, opened, storedProgress, writePage } from '../../e2e/browser-lab/built-page.ts'
import { playUntilFinalChecks, withRun } from '../../e2e/browser-lab/node-runs.ts'
import { describeInChromium } from '../../e2e/chromium.ts'

const { lessons } = await packLabs([], () => {})

describeInChromium('each packed lesson', (visit) => {
  let url: string
  beforeAll(async () => {
    url = await writePage()
  })

  it.each(lessons.filter((name) => new RegExp(process.env.LESSONS ?? '').test(name)))('%s', async (lesson) => {
    const link = await withRun({ lesson }, async (run) => {
      await playUntilFinalChecks(run)
      expect(run.player?.state.phase.kind).toBe('ready')
      return linkOf(run.recording('node'))
    })
    await visit(`${url}#${link}`, async (page) => {
      expect(await opened(page)).toMatchObject({ phase: { name: 'running' }, differsFrom: null })
      expect(await storedProgress(page, lesson)).toBeNull()
      expect(await finishLesson(page)).toMatchObject({ passed: true })
      const progress = await storedProgress(page, lesson)
      expect(progress?.steps).toBe(progress?.of)
    })
  })
})
