/** Takes lessons in Chromium by mouse, touch and keyboard. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Frame, Page } from 'playwright-core'
import { beforeAll, expect, it } from 'vitest'
import { seriousFindings } from '../accessibility.ts'
import { freshFolder } from '../built-cli-runner.ts'
import { describeInChromium } from '../chromium.ts'
import { screenText, stateOf, storedProgress, writePage } from './built-page.ts'
import { action, keyboard, react, showAllControls, takeLesson, touch, typeCommand } from './lesson-student.ts'
import { button, CALM, command, copyAndReplay, POLL, shows, TEST_MS } from './page-actions.ts'

const PHONE = { ...CALM, viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true }
const ELECTION = 'election/kill-the-leader'
const FIRST_PARTS = ['.picture', '.lesson-card', '.lesson-buttons', '.page-header']
const LESSON_PARTS = [...FIRST_PARTS, '.command-line', '.play-button']

const until = (page: Page, id: string) => takeLesson(page, { onCard: (main) => main === id })

/** Returns the selectors whose element is not wholly on the screen, or is covered. */
function outOfSight(where: Page | Frame, selectors: string[]) {
  return where.evaluate(
    (all) =>
      all.filter((selector) => {
        const element = document.querySelector(selector)
        const { left, top, right, bottom } = element.getBoundingClientRect()
        const isOnTop = element.contains(document.elementFromPoint((left + right) / 2, (top + bottom) / 2))
        return !isOnTop || left < 0 || top < 0 || right > innerWidth || bottom > innerHeight || element.scrollWidth > right - left + 1
      }),
    selectors,
  )
}

/** Returns each node's roles, the notable messages and the timers that the picture has drawn meanwhile, in order. */
async function drawnDuring(page: Page, act: () => Promise<void>): Promise<string[]> {
  const log = await page.evaluateHandle(() => {
    const seen = new Set()
    const observer = new MutationObserver(() => {
      for (const { dataset } of document.querySelectorAll('[data-node], .notable[data-label], .low[data-timer]'))
        seen.add(dataset.label ?? (dataset.timer ? `${dataset.timer} timer` : `${dataset.node} ${dataset.role}`))
    })
    observer.observe(document.querySelector('.picture'), { subtree: true, childList: true, attributes: true })
    return seen
  })
  await act()
  return log.evaluate((seen) => [...seen])
}

describeInChromium('a lesson in the page', (visit) => {
  const folder = freshFolder()
  let url: string
  beforeAll(async () => {
    url = await writePage([], folder)
  })
  const inLesson = (lesson: string, look, options = CALM) => visit(`${url}#lesson=${lesson}`, look, options)

  for (const [showsAll, tags] of [
    [false, []],
    [true, ['deep']],
  ])
    it(`fits a phone on every card, and is taken by touch (all controls: ${showsAll})`, { timeout: TEST_MS, tags }, () =>
      inLesson(
        'dynamo/cart',
        async (page) => {
          const texts: string[] = []
          if (showsAll) await showAllControls(page)
          const onCard = async (main) => {
            const allParts = main === 'task' ? [...LESSON_PARTS, '[data-command=heal]'] : LESSON_PARTS
            expect(await outOfSight(page, showsAll ? allParts : FIRST_PARTS)).toEqual([])
            expect(await seriousFindings(page)).toEqual([])
            texts.push(await page.locator('.lesson-panel').innerText())
          }
          expect(await takeLesson(page, { hand: touch, onCard })).toMatchObject({ passed: true })
          expect(texts.join()).toMatch(/partition n\d n\d c1/)
          expect(texts.join()).not.toMatch(/\$[abc]|timeout=|expect converged/)
          expect(await storedProgress(page, 'dynamo/cart')).toMatchObject({ steps: 4, of: 4, right: 0, learnt: 1 })
        },
        PHONE,
      ),
    )

  it('gives a student who watches the same run as one who skips by keyboard', { timeout: TEST_MS, tags: 'deep' }, async () => {
    const finish = async (page: Page, options = {}) => {
      expect(await takeLesson(page, options)).toMatchObject({ passed: true })
      const { hash, recording } = await copyAndReplay(page)
      return { hash, times: recording.inputs.map(({ atMs }) => atMs) }
    }
    const toTask = { onCard: (main) => main === 'task' }
    const hurried = await inLesson(ELECTION, async (page) => {
      await takeLesson(page, { ...toTask, hand: keyboard })
      return finish(page, { hand: keyboard })
    })
    const patient = await inLesson(ELECTION, async (page) => {
      await takeLesson(page, toTask)
      const old = (await stateOf(page)).scene.leader
      const drawn = await drawnDuring(page, () => react(page, () => command(page, `[data-node=${old}]`, `kill ${old}`), false))
      const { leader } = (await stateOf(page)).scene
      const election = [`${leader} timer`, 'pre-vote', `${leader} candidate`, 'vote', 'vote-reply yes', `${leader} leader`]
      expect(drawn.filter((item) => election.includes(item))).toEqual(election)

      await action(page, 'again').click()
      await shows(page, `main[data-time=past] [data-node=${leader}][data-role=candidate]`)
      expect((await stateOf(page)).moment.playbackSpeed).toBeLessThan(1)
      await react(page, () => button(page, 'Back').click())
      await shows(page, `[data-node=${old}][data-role=leader][data-state=live]`)
      expect(await page.locator('[data-choice]:enabled').count()).toBe(0)
      return finish(page)
    })
    expect(patient).toEqual(hurried)
  })

  it("takes the student's own commands, undoes them, and tries a failed step again", { tags: 'deep', timeout: TEST_MS }, () =>
    inLesson(
      ELECTION,
      async (page) => {
        await showAllControls(page)
        await until(page, 'run')
        await typeCommand(page, 'kil n1')
        await shows(page, '.lesson-steps.own [data-status=failed]')
        await typeCommand(page, 'add visits 7')
        await typeCommand(page, 'kill n1')
        await shows(page, '[data-node=n1][data-state=dead]')
        await until(page, 'undo')
        expect(await takeLesson(page)).toEqual({ failure: expect.stringContaining('add visits 7') })
        await shows(page, '[data-node=n1][data-state=live]')
        expect(await seriousFindings(page)).toEqual([])
        await react(page, () => action(page, 'retry').click())
        await until(page, 'task')
        await page.reload()
        await action(page, 'task').waitFor()
        await showAllControls(page)

        await button(page, 'Terminal').click()
        await expect.poll(() => screenText(page), POLL).toContain('add visits 1')
        await page.keyboard.type('kill leader\n')
        await shows(page, '[data-node][data-state=dead]')
        await react(page, () => button(page, 'Back to the lesson').click())
        expect(await takeLesson(page)).toMatchObject({ passed: true })
        await button(page, 'Lessons').click()
        expect(await seriousFindings(page)).toEqual([])
      },
      { ...CALM, colorScheme: 'dark' },
    ),
  )

  it("shows a teacher's figure and explains a term, without a script or a request", { tags: 'deep', timeout: TEST_MS }, async () => {
    const own = freshFolder()
    const active = '<script>console.log("script")</script><image href="other.png" onerror="console.log(1)"/>'
    writeFileSync(join(own, 'overlap.svg'), `<svg xmlns="http://www.w3.org/2000/svg" width="120" height="60">${active}</svg>`)
    const text = 'A quorum <img src=other.png> [link](javascript:alert(1)) ![gone](other.png) ![Two sets](overlap.svg)'
    writeFileSync(join(own, 'mine.md'), `---\nmode: raft\n---\n# Mine\n\n${text}\n\n\`\`\`lab\n> put a 1\n\`\`\`\n`)
    await visit(
      await writePage(['mine.md'], own),
      async (page) => {
        await page.waitForFunction(() => document.querySelector('img[alt="Two sets"]')?.naturalWidth === 120)
        expect(await page.locator('.lesson-card :is(img, a)').count()).toBe(1)
        await button(page, 'quorum').tap()
        await shows(page, '.rich-definition')
        expect(await outOfSight(page, ['.rich-definition'])).toEqual([])
        expect(await seriousFindings(page)).toEqual([])
      },
      PHONE,
    )
  })

  it("keeps a card's text in view on a phone, above the newest line of its step", { timeout: TEST_MS, tags: 'deep' }, async () => {
    const own = freshFolder()
    const text = 'This text explains the step below it. It takes three lines on a phone, and the step has more lines than the card.'
    const puts = Array.from({ length: 10 }, (_, at) => `> put a ${at}\n`).join('')
    writeFileSync(join(own, 'mine.md'), `---\nmode: raft\nnodes: 3\n---\n# Mine\n\n${text}\n\n\`\`\`lab\n${puts}\`\`\`\n`)
    await visit(
      await writePage(['mine.md'], own),
      async (page) => {
        await until(page, 'run')
        await react(page, () => action(page, 'run').tap())
        expect(await page.locator('.lesson-card').evaluate((card) => card.scrollTop)).toBeGreaterThan(50)
        expect(await outOfSight(page, ['.lesson-card p', '.lesson-steps li:last-child'])).toEqual([])
        expect(await seriousFindings(page)).toEqual([])
      },
      PHONE,
    )
  })

  it('fits a frame of 800x450, and leaves the focus to the page around it', { timeout: TEST_MS, tags: 'deep' }, async () => {
    const frames = [
      `800 height=450 src="${url}#lesson=${ELECTION}"`,
      `800 height=450 src="${url}#mode=raft"`,
      `1200 height=700 src="${url}"`,
    ]
    const course = join(folder, 'course.html')
    writeFileSync(course, frames.map((frame) => `<iframe width=${frame}></iframe>`).join(''))
    await visit(
      'about:blank',
      async (blank) => {
        const page = await blank.context().newPage()
        await page.goto(pathToFileURL(course).href)
        const [lesson, small, large] = page.mainFrame().childFrames()
        await lesson.locator('[data-action=next]').waitFor(POLL)
        for (const lab of [small, large]) await lab.waitForFunction(() => globalThis.splitbrain?.state.scene?.slowMotion, null, POLL)
        expect(await page.evaluate(() => [document.activeElement.tagName, scrollY])).toEqual(['BODY', 0])
        expect(await outOfSight(lesson, FIRST_PARTS)).toEqual([])
        await showAllControls(lesson)
        expect(await outOfSight(lesson, [...LESSON_PARTS, '.time-slider'])).toEqual([])
        expect(await outOfSight(small, ['.picture', '.guide-bar', '.time-bar'])).toEqual([])
      },
      { ...CALM, viewport: { width: 1700, height: 1300 } },
    )
  })
})
