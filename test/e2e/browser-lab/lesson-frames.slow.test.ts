/**
 * Plays each directed lesson as the page does. No frame may print a value that is missing, and a card at rest must have on the screen
 * whatever its words point at.
 */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { inputTowards } from '../../../src/browser-lab/lesson/card-jump.ts'
import { cardsOf, frontierOf } from '../../../src/browser-lab/lesson/cards.ts'
import { LessonClock } from '../../../src/browser-lab/lesson/lesson-clock.ts'
import { TICK_MS } from '../../../src/browser-lab/run/recording.ts'
import { clientsOf } from '../../../src/browser-lab/ui/picture/answers.ts'
import { answerCaptionsOf } from '../../../src/browser-lab/ui/picture/client-look.ts'
import { Animation } from '../../../src/browser-lab/ui/picture/motion/animation.ts'
import { captionOf, holdsOf } from '../../../src/browser-lab/ui/picture/node-look.ts'
import { LessonReader } from '../../../src/browser-lab/worker/lesson-reader.ts'
import { Playhead, type Still } from '../../../src/browser-lab/worker/playhead.ts'
import { sampled } from '../../depth.ts'
import { freshFolder } from '../built-cli-runner.ts'
import { missingFrom } from './card-references.ts'
import { DIRECTED_LESSONS } from './directed-lessons.ts'
import { withRun } from './node-runs.ts'
import { TEST_MS } from './page-actions.ts'

const BROKEN = /\b(?:null|undefined|NaN)\b/
/** A new cluster is shown once it is healthy, but after this time at the latest. */
const WARM_UP_MS = 3_000
/** After a `step`, the picture may take this long to show what the card says. */
const GLIDE_MS = 500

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

/** Answers each question rightly, so that the lesson ends without a review. */
function nextInput(cards, state) {
  const { phase, lesson } = state
  if (phase.kind === 'asking') {
    const right = lesson.parts[phase.at].choices.findIndex((choice) => choice.right)
    return { type: 'choose', index: Math.max(0, right) }
  }
  const isAtEnd = cards[frontierOf(cards, state)].kind === 'end'
  return isAtEnd && phase.kind === 'ready' ? { type: 'advance' } : inputTowards(cards, cards.length - 1, state)
}

function watch(setup: { lesson: string; inMode?: string }, onScene = (_scene) => {}) {
  const { lesson } = setup
  return withRun(setup, async (run) => {
    const [playhead, clock, cards] = [new Playhead(run), new LessonClock(run), cardsOf(run.player.state)]
    const reader = new LessonReader(lesson, playhead)
    const seen = { frames: 0, broken: new Set<string>(), mistakes: new Set<string>(), missing: new Set<string>() }
    // The worker sends a scene or a view only when it has changed, and each event once.
    const sent = { scene: undefined, view: undefined, log: [], animation: new Animation() }
    let readCards = 0
    const tick = async () => {
      await run.tick()
      reader.afterTick(playhead.present, playhead.capture())
      clock.afterTick()
    }
    const showMoment = (still?: Still) => {
      const moment = playhead.nextMoment(still)
      sent.scene = moment.scene ?? sent.scene
      sent.animation.show(sent.scene, moment)
      sent.animation.advance(TICK_MS)
      return moment
    }
    const readCard = (index: number) => {
      reader.goTo(index)
      const moment = showMoment(reader.still('still'))
      sent.view = reader.nextView('still') ?? sent.view
      sent.animation.advance(GLIDE_MS)
      sent.log.push(...playhead.log.take())
      for (const thing of missingFrom({ ...sent, moment })) seen.missing.add(`card ${index + 1}: ${thing}`)
    }
    const playStep = async () => {
      do await tick()
      while (clock.mustRun)
      while (playhead.isBehind) {
        playhead.play()
        const { scene } = showMoment()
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
      const frontier = frontierOf(cards, run.player.state)
      while (readCards < frontier) readCard(readCards++)
      // The last card is read before and after Finish.
      if (cards[frontier].kind === 'end') readCard(frontier)
      playhead.toPresent()
      const input = nextInput(cards, run.player.state)
      if (input === null) break
      if (input.type === 'try') run.tryLine(input.line)
      else run.press(input)
    }
    return {
      ...seen,
      broken: [...seen.broken],
      mistakes: [...seen.mistakes],
      missing: [...seen.missing],
      phase: run.player.state.phase.kind,
    }
  })
}

it('has the directed lessons to watch', () => {
  expect(DIRECTED_LESSONS.length).toBeGreaterThan(20)
})

const SETUPS = [...DIRECTED_LESSONS.map((lesson) => ({ lesson })), { lesson: 'dynamo/cap', inMode: 'dynamo' }]

it.each(sampled(12, SETUPS))('%j draws no missing value, and all that its cards point at', { timeout: TEST_MS }, async (setup) => {
  const { frames, ...seen } = await watch(setup)
  expect(seen).toEqual({ broken: [], mistakes: [], missing: [], phase: 'done' })
  expect(frames).toBeGreaterThan(20)
})

it('points at a server as soon as a query is on its way there', { timeout: TEST_MS }, async () => {
  const ways = []
  await watch({ lesson: 'sharded/table-range-or-hash' }, ({ slowMotion, picture, requests }) => {
    const sent = slowMotion?.messages.at(-1)
    const isQuery = requests?.[0]?.f === 'select' && requests[0].answer === null
    if (isQuery && sent?.from === 'c0' && sent.to !== 'v0') ways.push(picture.arrows.some(({ to }) => to === sent.to))
  })
  expect(new Set(ways)).toEqual(new Set([true]))
})

it('finds such a word in the middle of a step, although the step ends without it', async () => {
  const file = join(freshFolder(), 'broken.md')
  writeFileSync(file, '---\nmode: raft\n---\nA write.\n```lab\n> put city undefined\n> put city Oslo\n```\n')
  expect((await watch({ lesson: file })).broken).toContain('put city undefined')
})

const MISLEADING_LESSON = `---
mode: raft
nodes: 3
pre-vote: off
---
Click the verdict. Watch the logs. <!-- show: -->

Tap the crown. n1 and n2 are up. <!-- only: n1 -->

c1 writes. In round 1, nothing fails. <!-- only: -->
~~~lab
> put city Oslo as=c1
~~~

c2 reads, after the write of c1. <!-- show: diagram -->
~~~lab
> get city as=c2
~~~

The leader dies. <!-- show: cluster -->
~~~lab
> speed 1/20
> kill leader
> wait 100ms
> speed 0
~~~

A candidate sends \`vote\`, which is drawn.
~~~lab
> step
~~~

The election is over, and no \`vote\` is on its way.
~~~lab
> speed 1
> expect leaders = 1 within 5s
~~~
`.replaceAll('~~~', '```')

it('finds each kind of thing that a card points at in vain', { timeout: TEST_MS }, async () => {
  const file = join(freshFolder(), 'misleading.md')
  writeFileSync(file, MISLEADING_LESSON)
  expect((await watch({ lesson: file })).missing).toEqual([
    'card 1: verdict',
    'card 1: panel',
    'card 2: n2',
    'card 2: Tap the crown.',
    'card 3: round 1',
    'card 4: c1',
    'card 7: message vote',
    'card 7: a message',
  ])
})
