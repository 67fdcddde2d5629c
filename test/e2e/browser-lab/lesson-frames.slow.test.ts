/** Plays each directed lesson as the page does, and reads the picture of every frame. A value that is missing must never be printed. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { inputTowards } from '../../../src/browser-lab/lesson/card-jump.ts'
import { cardsOf, frontierOf } from '../../../src/browser-lab/lesson/cards.ts'
import { LessonClock } from '../../../src/browser-lab/lesson/lesson-clock.ts'
import { clientsOf } from '../../../src/browser-lab/ui/picture/answers.ts'
import { answerCaptionsOf } from '../../../src/browser-lab/ui/picture/client-look.ts'
import { captionOf, holdsOf } from '../../../src/browser-lab/ui/picture/node-look.ts'
import { Playhead } from '../../../src/browser-lab/worker/playhead.ts'
import { freshFolder } from '../built-cli-runner.ts'
import { DIRECTED_LESSONS } from './directed-lessons.ts'
import { withRun } from './node-runs.ts'
import { TEST_MS } from './page-actions.ts'

const BROKEN = /\b(?:null|undefined|NaN)\b/
/** A new cluster is shown once it is healthy, but after this time at the latest. */
const WARM_UP_MS = 3_000

function brokenValues(value: unknown): string[] {
  if (typeof value === 'string' || typeof value === 'number') return BROKEN.test(`${value}`) ? [`${value}`] : []
  return Object.values(value ?? {}).flatMap(brokenValues)
}

function shownOf(scene) {
  return [
    scene.picture,
    scene.picture?.panels?.length ? [] : [scene.drawn, scene.tasks?.grid],
    scene.nodes.map((node) => [captionOf(node, scene), holdsOf(node.id, scene)]),
    clientsOf([], scene).map((id) => answerCaptionsOf(id, scene)),
    scene.slowMotion?.messages.map(({ label }) => label),
  ]
}

function watch(lesson: string, onScene = (_scene) => {}) {
  return withRun({ lesson }, async (run) => {
    const [playhead, clock, cards] = [new Playhead(run), new LessonClock(run), cardsOf(run.player.state)]
    const seen = { frames: 0, broken: new Set<string>(), mistakes: new Set<string>() }
    const tick = async () => {
      await run.tick()
      playhead.capture()
      clock.afterTick()
    }
    const playStep = async () => {
      do await tick()
      while (clock.mustRun)
      while (playhead.isBehind) {
        playhead.play()
        const { scene } = playhead.nextMoment()
        if (scene === undefined) continue
        seen.frames++
        onScene(scene)
        for (const text of brokenValues(shownOf(scene))) seen.broken.add(text)
        if (scene.picture?.mistake !== undefined) seen.mistakes.add(scene.picture.mistake)
      }
    }
    while (run.nowMs < WARM_UP_MS && run.lab.scene.observed?.state !== 'healthy') await tick()
    playhead.toPresent()
    for (;;) {
      await playStep()
      const input = inputTowards(cards, cards.length - 1, run.player.state)
      if (input === null) break
      if (input.type === 'try') run.tryLine(input.line)
      else run.press(input)
    }
    const lastCard = cards[frontierOf(cards, run.player.state)].kind
    return { frames: seen.frames, broken: [...seen.broken], mistakes: [...seen.mistakes], lastCard }
  })
}

it('has the directed lessons to watch', () => {
  expect(DIRECTED_LESSONS.length).toBeGreaterThan(20)
})

it.each(DIRECTED_LESSONS)('%s has no null, undefined or NaN in any frame', { timeout: TEST_MS }, async (lesson) => {
  const { frames, ...seen } = await watch(lesson)
  expect(seen).toEqual({ broken: [], mistakes: [], lastCard: 'end' })
  expect(frames).toBeGreaterThan(20)
})

it('points at a server as soon as a query is on its way there', { timeout: TEST_MS }, async () => {
  const ways = []
  await watch('sharded/table-range-or-hash', ({ slowMotion, picture, requests }) => {
    const sent = slowMotion?.messages.at(-1)
    const isQuery = requests?.[0]?.f === 'select' && requests[0].answer === null
    if (isQuery && sent?.from === 'c0' && sent.to !== 'v0') ways.push(picture.arrows.some(({ to }) => to === sent.to))
  })
  expect(new Set(ways)).toEqual(new Set([true]))
})

it('finds such a word in the middle of a step, although the step ends without it', async () => {
  const file = join(freshFolder(), 'broken.md')
  writeFileSync(file, '---\nmode: raft\n---\nLook.\n```lab\n> put city undefined\n> put city Oslo\n```\n')
  expect((await watch(file)).broken).toContain('put city undefined')
})
