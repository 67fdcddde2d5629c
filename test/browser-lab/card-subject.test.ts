/** Tests the comments with which a card names its processes, its panels and its moment. */
import { expect, it } from 'vitest'
import { cardsOf } from '../../src/browser-lab/lesson/cards.ts'
import { subjectOf } from '../../src/browser-lab/lesson/direction.ts'
import { namedLineOf } from '../../src/browser-lab/lesson/resting-line.ts'
import { sceneOfSubject } from '../../src/browser-lab/ui/picture/card-subject.ts'
import { startPlay } from '../../src/course/lessons/player/reducer.ts'
import { lessonFrom } from '../course/lessons/player-harness.ts'

const block = (...lines: string[]) => `\`\`\`lab\n${lines.map((line) => `> ${line}\n`).join('')}\`\`\``

function directed(...parts: string[]) {
  const text = `---\nmode: raft\n---\n${parts.join('\n\n')}\n`
  const lesson = lessonFrom(text)
  return { lesson, cards: cardsOf(startPlay(lesson)), lines: text.split('\n') }
}

it('keeps the processes and the panels until the next comment of their kind', () => {
  const { cards } = directed('A. <!-- only: N1, $first -->', 'B. <!-- panels: Lease, the map -->', 'C. <!-- only: -->', block('put a 1'))
  const subjects = [0, 1, 2].map((index) => subjectOf(cards, index, new Map([['first', 'n3']])))
  expect(subjects).toEqual([
    { only: ['n1', 'n3'], panels: [] },
    { only: ['n1', 'n3'], panels: ['lease', 'the map'] },
    { only: [], panels: ['lease', 'the map'] },
  ])
})

it('takes the moment from the latest step with that beginning, on its own card or before', () => {
  const { lesson, cards, lines } = directed(
    'A. <!-- at: put a -->',
    block('put a 1', 'put a 2', 'cut n1 -> n2', 'get a'),
    'B. <!-- at: cut  n1 -> n2 -->',
    'C. <!-- at: put -->',
    'D. <!-- at: kill -->',
    'E. <!-- at: put -->',
    block('put a 3', 'kill n1'),
  )
  const named = cards.map((card) => namedLineOf(card, lesson.parts)).map((line) => line && lines[Number(line) - 1])
  expect(named).toEqual(['> put a 2', '> cut n1 -> n2', '> put a 2', null, '> put a 3', null])
})

it('hides the other processes and panels, but no process that is down', () => {
  const nodes = Object.entries({ n1: 'live', n2: 'live', n3: 'dead', v0: 'live' }).map(([id, state]) => ({ id, state }))
  const scene = { nodes, picture: { panels: [{ title: 'The lease of n1' }, { title: 'Logs' }] } }
  const idsOf = (only) => sceneOfSubject(scene, { only, panels: [] }).nodes.map(({ id }) => id)
  expect(idsOf(['n2', 'c0'])).toEqual(['n2', 'n3'])
  expect(idsOf(['c0'])).toEqual(['n1', 'n2', 'n3', 'v0'])
  expect(sceneOfSubject(scene, { only: [], panels: ['lease'] })).toEqual({ nodes, picture: { panels: [{ title: 'The lease of n1' }] } })
})
