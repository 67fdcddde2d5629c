/** Uses the page in Chromium as a student would, and checks that Node makes the same run of each link. */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, it } from 'vitest'
import { LIMITS } from '../../../src/browser-lab/run/recording.ts'
import { seriousFindings } from '../accessibility.ts'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'
import { describeInChromium } from '../chromium.ts'
import { opened, screenText, stateOf, writePage } from './built-page.ts'
import { action, react, takeLesson } from './lesson-student.ts'
import { answerTo, button, CALM, command, copyAndReplay, download, POLL, shows, TEST_MS, type } from './page-actions.ts'

const END = 'build=0.0.1-old&hash=0123456789abcdef'

describeInChromium('the page', (visit) => {
  let url: string
  beforeAll(async () => {
    url = await writePage()
  })

  it('turns the clicks of a failover into commands, a link and a lab for real processes', { timeout: TEST_MS }, async () => {
    const shared = await visit(
      url,
      async (page) => {
        await shows(page, 'main[data-phase=running][data-health=healthy] [data-node=n1][data-role=leader]')
        expect(await seriousFindings(page)).toEqual([])
        await command(page, '[data-node=n1]', 'kill n1')
        await shows(page, '[data-node=n1][data-state=dead]')
        await expect.poll(() => screenText(page), POLL).toContain('kill n1')
        await page.getByLabel('Speed').selectOption('1')
        const leader = await page.locator('[data-node][data-role=leader][data-state=live]').getAttribute('data-node', POLL)
        await page.locator('[data-client=c0]').click()
        await page.getByText('Put or get').click()
        await page.locator('input[name=value]').fill('<b>Oslo</b> & "Bergen"')
        const put = await page.locator('[data-command^=put]').getAttribute('data-command')
        await page.locator('[data-command^=put]').click()
        expect(await answerTo(page, put)).toMatchObject({ status: 'ok' })
        // The download comes before the read through one node, since real processes may elect another leader.
        const lab = await download(page)
        const get = `get city via=${leader}`
        await page.locator(`[data-node=${leader}]`).click()
        await page.getByText('Put or get').click()
        await page.locator(`[data-command="${get}"]`).click()
        expect(await answerTo(page, get)).toMatchObject({ value: '<b>Oslo</b> & "Bergen"' })
        expect(await page.locator('.picture b', { hasText: /^Oslo$/ }).count()).toBe(0)

        const copied = await copyAndReplay(page)
        expect(copied.lines).toEqual(['speed 1/20', 'kill n1', 'speed 1', put, get])
        expect(copied.scene.leader).toBe(leader)
        expect(readFileSync(lab, 'utf8')).toContain(`> ${put}`)
        expect(readFileSync(lab, 'utf8')).not.toContain('speed')
        expect(await runBuilt(['run', lab, '--patience', '5'])).toMatchObject({ code: 0 })
        return copied
      },
      CALM,
    )
    await visit(
      shared.link,
      async (page) => {
        const { differsFrom, moment, scene } = await opened(page)
        expect([differsFrom, moment?.atMs, moment?.isHeld]).toEqual([null, shared.recording.untilMs, true])
        expect([scene?.leader, scene?.term, scene?.nowNs]).toEqual([shared.scene.leader, shared.scene.term, shared.scene.nowNs])
        await expect.poll(() => screenText(page), POLL).toContain('get city')
      },
      CALM,
    )
  })

  it('steps, drops a message, cuts a link and splits the network', { tags: 'deep', timeout: TEST_MS }, () =>
    visit(
      url,
      async (page) => {
        await shows(page, 'main[data-phase=running]')
        await answerTo(page, 'speed 1/20')
        // In an idle cluster, this step passes five seconds of heartbeats.
        await button(page, 'Step').click()
        await answerTo(page, 'step')
        await type(page, 'put a 1')
        await page.locator('[data-message="1"] .hit').click()
        await page.locator('[data-command="drop 1"]').click()
        await shows(page, '[data-message="1"][data-state=lost]')
        await command(page, '[data-link=n2-n3]', 'cut n2 | n3')
        await shows(page, '[data-link=n2-n3][data-state=cut]')
        await page.locator('[data-command=heal]').click()
        await button(page, 'Partition…').click()
        await page.locator('[data-node=n4]').click()
        await command(page, '[data-node=n5]', 'partition n4 n5 | n1 n2 n3')
        await shows(page, '[data-gap]')
        const { lines } = await copyAndReplay(page)
        expect(lines.slice(1)).toEqual(['speed 0', 'step', 'put a 1', 'drop 1', 'cut n2 | n3', 'heal', 'partition n4 n5 | n1 n2 n3'])
      },
      CALM,
    ),
  )

  it('goes back in time, and continues from there', { tags: 'deep', timeout: TEST_MS }, () =>
    visit(
      url,
      async (page) => {
        await shows(page, 'main[data-phase=running]')
        await answerTo(page, 'speed 1/20')
        await command(page, '[data-node=n3]', 'kill n3')
        await shows(page, '[data-node=n3][data-state=dead]')
        // A moment is stored every 100 ms, and one must lie between the two commands.
        await page.waitForFunction((ms) => splitbrain.state.moment.endMs > ms + 200, (await stateOf(page)).moment.endMs)
        await command(page, '[data-node=n2]', 'kill n2')
        await shows(page, '[data-node=n2][data-state=dead]')
        const stepBack = async () => {
          const { atMs } = (await stateOf(page)).moment
          await page.getByRole('slider').press('ArrowLeft')
          await page.waitForFunction((before) => splitbrain.state.moment.isHeld && splitbrain.state.moment.atMs !== before, atMs)
          return (await stateOf(page)).scene.commands.at(-1)?.text
        }
        await expect.poll(stepBack, POLL).toBe('kill n3')
        await shows(page, 'main[data-time=past] [data-node=n2][data-state=live]')
        expect((await copyAndReplay(page)).lines).toEqual(['speed 1/20', 'kill n3'])

        const { session } = await stateOf(page)
        await type(page, 'kil n4')
        await shows(page, '.notice')
        await expect.poll(() => page.locator('.xterm').textContent(), POLL).toMatch(/❯\skill\sn4/)
        expect((await stateOf(page)).session).toBe(session)
        await command(page, '[data-node=n4]', 'sleep n4')
        await shows(page, 'main[data-time=present] [data-node=n4][data-state=paused]')
        const { lines, scene } = await copyAndReplay(page)
        expect(lines).toEqual(['speed 1/20', 'kill n3', 'sleep n4'])
        expect(scene.nodes.map(({ state }) => state)).toEqual(['live', 'live', 'dead', 'asleep', 'live'])
        expect((await stateOf(page)).differsFrom).toBeNull()

        await page.goBack()
        await shows(page, 'main[data-phase=running] [data-node=n2][data-state=dead]')
      },
      CALM,
    ),
  )

  it("refuses a stranger's link that passes a limit or names a file, and says if a run differs", { timeout: TEST_MS, tags: 'deep' }, () =>
    visit(
      url,
      async (page) => {
        const open = async (fragment: string) => {
          const { session } = await opened(page)
          await page.evaluate((hash) => location.assign(`#${hash}`), fragment)
          await page.waitForFunction((before) => splitbrain.state.session > before, session)
          return opened(page)
        }
        // A replay to these commands would take minutes, and would show its progress.
        const late = (line: string): string => `mode=raft&do=${LIMITS.ms - 100}:${line}&until=${LIMITS.ms}&${END}`
        const refused = [
          late('reset+nodes=99'),
          late('save+a.md'),
          `mode=raft&until=${LIMITS.ms * 2}&${END}`,
          'mode=etcd',
          'lesson=../package',
        ]
        for (const fragment of refused) expect(await open(fragment)).toMatchObject({ phase: { name: 'closed' }, marks: [], moment: null })
        expect(await open(`mode=raft&do=200:put+a+1&until=1000&${END}`)).toMatchObject({ differsFrom: '0.0.1-old' })
        expect(await page.locator('.notice').innerText()).toContain('0.0.1-old')

        await type(page, 'reset mode=./mine.ts')
        await type(page, 'quit')
        for (const key of ['Control+d', 'Control+c', 'Control+c']) await page.keyboard.press(key)
        await type(page, 'get a')
        await answerTo(page, 'get a')
        expect((await copyAndReplay(page)).lines).toEqual(['put a 1', 'get a'])
        await type(page, 'reset mode=jobs nodes=16 balancers=8')
        await shows(page, 'main[data-phase=stopped]')
      },
      CALM,
    ),
  )

  it("opens a teacher's lab, whose text stays text, and fails its wrong step", { tags: 'deep', timeout: TEST_MS }, async () => {
    const [folder, markup] = [freshFolder(), '</script><img src=x onerror=alert(1)>']
    const lab = `---\nmode: [raft, etcd]\nnodes: 3\n---\n# Mine ${markup}\n\n${markup}\n\n\`\`\`lab\n> put a 1\n> get a\n2\n\`\`\`\n`
    writeFileSync(join(folder, 'mine.md'), lab)
    await visit(
      await writePage(['mine.md'], folder),
      async (page) => {
        await shows(page, 'main[data-phase=running][data-lesson=mine]')
        expect(await takeLesson(page)).toEqual({ failure: expect.stringContaining(markup) })
        await react(page, () => action(page, 'continue').click())
        expect(await takeLesson(page)).toMatchObject({ passed: false })
        await button(page, 'Lessons').click()
        expect(await page.locator('[data-name]').allInnerTexts()).toEqual([expect.stringContaining(markup)])
        expect(await page.locator('img').count()).toBe(0)
      },
      CALM,
    )
  })
})
