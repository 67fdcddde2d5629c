/** Opens the links and the stored progress of earlier releases in today's page. See `fixtures/releases/README.md`. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { commandNameOfLine } from '../../../src/language/command-classification.ts'
import { ROOT } from '../built-cli-runner.ts'
import { describeInChromium } from '../chromium.ts'
import { opened, storedProgress, writePage } from './built-page.ts'
import { roundIn } from './challenge-clicks.ts'
import { takeLesson } from './lesson-student.ts'

const RELEASES = join(ROOT, 'test', 'fixtures', 'releases')
const CALM = { reducedMotion: 'reduce' } as const
const fileOf = (release: string): string => join(RELEASES, release, 'stored', 'page.json')
const releases = readdirSync(RELEASES).filter((release) => existsSync(fileOf(release)))
/** `lesson-record.test.ts` reads the records of every release without a browser. */
const IN_CI = ['c5b3ae56']
/** This lesson has other rows and headings than in 0.7.0. Its stored run waits at this task, after commands of the same names. */
const REWRITTEN = { lesson: 'sharded/table-dead-server', task: 'kill n2' }
const taskIn = (card) => card?.buttons.find(({ id }) => id === 'task')?.command

/** Adds the runs and the records under the path of today's page, as if that had replaced the release's. */
function atPageOf(url, storage, change = (runs) => runs) {
  const ofPage = /^(splitbrain\/(?:runs|record))\/[^#]*/
  const moved = Object.entries(storage).filter(([key]) => ofPage.test(key))
  return {
    ...storage,
    ...Object.fromEntries(moved.map(([key, runs]) => [key.replace(ofPage, `$1${new URL(url).pathname}`), change(runs)])),
  }
}

describeInChromium("today's page", (visit) => {
  let url: string
  beforeAll(async () => {
    url = await writePage()
  })

  describe.each(releases)('after release %s', { timeout: 300_000 }, (release) => {
    const { links, storage, lessons, unfinished } = JSON.parse(readFileSync(fileOf(release), 'utf8'))
    const tags = IN_CI.includes(release) ? [] : ['deep']

    // A new version may send other datagrams, so this compares the results and not the link's hash.
    for (const { name, fragment, atMs, nodes, answers, passed, round } of links)
      it(`opens the link of ${name} to the same results`, { tags }, async () => {
        const look = async (page) => ({ ...(await opened(page)), shownRound: round && (await roundIn(page)) })
        const { phase, moment, scene, setup, shownRound } = await visit(url + fragment, look, CALM)
        expect(phase).toEqual({ name: 'running' })
        if (atMs !== undefined) expect(moment?.atMs).toBe(atMs)
        expect([moment?.lessonEnd?.passed, shownRound]).toEqual([passed, round])
        expect(scene?.nodes.map(({ state }) => state)).toEqual(nodes)
        // Those releases showed a repaired challenge after the lab's own `recover`, although the card said otherwise.
        const shown = answers.filter(({ text }) => round === undefined || text !== 'recover')
        const compared = setup.lesson === REWRITTEN.lesson ? commandNameOfLine : (text: string) => text
        expect(
          scene?.commands.map(({ text, answer }) => ({ text: compared(text), status: answer?.status, value: answer?.value })),
        ).toMatchObject(shown.map((answer) => ({ ...answer, text: compared(answer.text) })))
      })

    it('shows the stored progress', { tags: 'deep' }, () =>
      visit(
        url,
        async (page) => {
          await opened(page)
          await page.evaluate((items) => void Object.assign(localStorage, items), atPageOf(url, storage))
          await page.reload()
          await opened(page)
          await page.getByRole('button', { name: 'Lessons', exact: true }).click()
          for (const { name, status } of lessons)
            expect(await page.locator(`[data-name="${name}"]`).getAttribute('data-status')).toBe(status)
        },
        CALM,
      ),
    )

    if (unfinished === undefined) return
    // A wrong hash stands for a later page that sends other datagrams, and so has to catch up with the run.
    for (const [how, change] of [
      ['as it was stored', (runs: string) => runs],
      ['if its replay differs', (runs: string) => runs.replaceAll(/hash=\w+/g, 'hash=0123456789abcdef')],
    ])
      it(`continues the unfinished lesson at the same place, ${how}`, { tags: 'deep' }, () => {
        const { lesson, ...place } = unfinished
        const look = async (page) => {
          await opened(page)
          await page.evaluate((all) => void Object.assign(localStorage, all), atPageOf(url, storage, change))
          await page.reload()
          await opened(page)
          await page.evaluate((name) => splitbrain.openLesson(name), lesson)
          await page.waitForFunction(
            (name) => splitbrain.state.setup?.lesson === name && splitbrain.state.lesson?.motion === 'still',
            lesson,
          )
          const { hasLostRun, scene, lesson: card } = await opened(page)
          expect(hasLostRun).toBe(false)
          const nodes = scene?.nodes.map(({ state }) => state)
          const commands = scene?.commands.map(({ text }) => text)
          if (lesson === REWRITTEN.lesson)
            expect([taskIn(card), nodes, commands.map(commandNameOfLine)]).toEqual([
              REWRITTEN.task,
              place.nodes,
              place.commands.map(commandNameOfLine),
            ])
          else expect({ heading: card?.heading, nodes, commands }).toEqual(place)
          expect(await takeLesson(page)).toMatchObject({ passed: true })
          expect(await storedProgress(page, lesson)).toMatchObject({ right: 1, asked: 1, finishedAt: expect.any(String) })
        }
        return visit(url, look, CALM)
      })
  })

  // The release stored no such run for the tests, so this one is the first three inputs of its link to the finished lesson.
  it('continues an unfinished lesson of version 0.4.0, whose text has changed since', { timeout: 300_000, tags: 'deep' }, () => {
    const lesson = 'election/kill-the-leader'
    const fragment = `lesson=${lesson}&advance=760&choose=2960:1&try=2980:kill+leader&until=6620&build=0.4.0-145c290d&hash=0123456789abcdef`
    const look = async (page) => {
      await opened(page)
      const runs = JSON.stringify([{ lesson, run: { fragment, labDigest: 1, isShared: false, card: 3 } }])
      await page.evaluate((text) => localStorage.setItem(`splitbrain/runs${location.pathname}`, text), runs)
      await page.reload()
      await opened(page)
      await page.evaluate((name) => splitbrain.openLesson(name), lesson)
      const { hasLostRun, scene } = await opened(page)
      expect([hasLostRun, scene?.nodes.filter(({ state }) => state === 'dead').length]).toEqual([false, 1])
      expect(await takeLesson(page)).toMatchObject({ passed: true })
    }
    return visit(url, look, CALM)
  })
})
