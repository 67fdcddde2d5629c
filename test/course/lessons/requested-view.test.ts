/** Tests the `# view:` comment, with which a lab file selects the view to show. */
import { expect, test } from 'vitest'
import { reducePlay, startPlay } from '../../../src/course/lessons/player/reducer.ts'
import { requestedView } from '../../../src/course/lessons/player/requested-view.ts'
import type { PlayInput } from '../../../src/course/lessons/player/state.ts'
import { block, labText } from '../../runner/run-labs-fixture.ts'
import { lessonFrom } from './player-harness.ts'

const lines = ['> # view: of the leader', '> get a', '> # View: Links', '> # you: Cut it.', '> cut n1 | n2', '> # view: log', '> put a 1']
const lesson = lessonFrom(labText(block('One', lines), 'nodes: 2'))
const at = lesson.parts.findIndex(({ kind }) => kind === 'lab')
const steps = lesson.parts.flatMap((part) => (part.kind === 'lab' ? part.steps : []))

test("a `# view:` directive is left out of a step's narration; a comment that only starts like one is kept", () => {
  expect(steps.map(({ view, says }) => [view, says])).toEqual([
    [undefined, 'view: of the leader'],
    ['links', 'Cut it.'],
    ['log', undefined],
  ])
})

test('the requested view takes effect when its command or task begins', () => {
  let state = reducePlay(startPlay(lesson), { type: 'opened' }).state
  const after = (input: PlayInput): string | null => {
    state = reducePlay(state, input).state
    return requestedView(state)
  }
  expect(after({ type: 'go-on', changes: null })).toBeNull()
  expect(after({ type: 'turn-begun', at, line: steps[1]?.line ?? 0 })).toBe('links')
  expect(after({ type: 'step-begun', at, line: steps[2]?.line ?? 0 })).toBe('log')
})
