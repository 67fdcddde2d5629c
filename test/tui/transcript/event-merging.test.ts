import { describe, expect, it } from 'vitest'
import type { LabEvent } from '../../../src/language/answer-types.ts'
import { mergedEventText, mergeEvent } from '../../../src/tui/transcript/event-merging.ts'
import type { EventItem, TranscriptItem } from '../../../src/tui/transcript/transcript-items.ts'

const says = (node: string, words: string, seconds = 1): LabEvent => ({ time: seconds * 1e9, type: 'node', node, text: `${node} ${words}` })
const item = (event: LabEvent): EventItem => ({ type: 'event', event, others: [] })

function told(events: readonly LabEvent[]): readonly string[] {
  const items: TranscriptItem[] = []
  for (const event of events) {
    const joined = mergeEvent(items, event)
    if (joined === null) items.push(item(event))
    else items[joined.at] = joined.item
  }
  return items.map((one) => (one.type === 'event' ? mergedEventText(one) : ''))
}

const DOWN = 'marked n3 as down: no answer'

describe('the same event from several nodes at about the same time', () => {
  it('is merged into one line, even with other lines in between', () => {
    expect(told([says('n1', DOWN), says('n4', 'keeps hints'), says('n2', DOWN, 2), says('n5', DOWN, 3)])).toEqual([
      `n1 n2 n5: ${DOWN}`,
      'n4 keeps hints',
    ])
  })

  it('names a few nodes and counts the rest when there are many', () => {
    const all = Array.from({ length: 24 }, (_, i) => says(`n${i + 1}`, DOWN))
    expect(told(all)).toEqual([`n1 n2 n3 n4 n5 n6 and 18 more: ${DOWN}`])
  })

  it('starts a new line when a node repeats it or the merge window has passed', () => {
    expect(told([says('n1', DOWN), says('n2', DOWN), says('n1', DOWN)])).toEqual([`n1 n2: ${DOWN}`, `n1 ${DOWN}`])
    expect(told([says('n1', DOWN), says('n2', DOWN, 4.5)])).toEqual([`n1 ${DOWN}`, `n2 ${DOWN}`])
  })

  it('is not merged when the content differs or it does not come from a node', () => {
    const health = (text: string): LabEvent => ({ time: 1e9, type: 'health', text })
    expect(told([health('degraded: n1'), health('degraded: n1')])).toEqual(['degraded: n1', 'degraded: n1'])
    expect(told([says('n1', 'campaigns in term 1'), says('n2', 'campaigns in term 2')])).toHaveLength(2)
    expect(told([says('n1', DOWN), { ...says('n2', DOWN), text: `somebody ${DOWN}` }])).toHaveLength(2)
  })
})

it('does not merge the leaders of two clusters', () => {
  const elected = (node: string) => ({ time: 5e8, type: 'node', node, text: `${node} became leader, term 1` })
  const first = { type: 'event', event: elected('n3'), others: [] } as const
  const command = (line: string) => ({ type: 'command', line, sinceMs: 0, outcome: null }) as const
  expect(mergeEvent([first, command('get a')], elected('n4'))).not.toBeNull()
  expect(mergeEvent([first, command('reset nodes=5')], elected('n4'))).toBeNull()
})
