/** The last events of one node: what it reported, what others reported about it, and the faults and repairs that concern it. */

import type { LabEvent } from '../../../events/event-types.ts'
import { foldStalls } from '../../../events/folded-stalls.ts'
import type { Scene } from '../../../events/scene/scene.ts'
import type { Area } from '../../screen/types.ts'
import { type Style, type StyledRow, span } from '../../style/styled-text.ts'
import { eventRows } from '../../transcript/transcript-rows.ts'
import { mentions, type RowFilter } from '../row-filter.ts'

/** Health is about the whole cluster. The scene's marks stand for the others, since they name the node where a command says `leader`. */
const OMITTED_TYPES: readonly string[] = ['health', 'command', 'fault', 'undone']

type EventScene = Pick<Scene, 'events' | 'marks' | 'nodes'>

/** Returns at most `limit` events, oldest first. */
export function lastEventsOf(id: string, { events, marks, nodes }: EventScene, matches: RowFilter | null, limit: number): LabEvent[] {
  const concerns = ({ type, node, text = '' }: LabEvent): boolean => {
    // A repair that names no node, such as `heal`, is for all of them.
    const isForAll = type === 'undone' && !nodes.some((each) => mentions(text, each.id))
    return (node === id || isForAll || mentions(text, id)) && matches?.([], text) !== false
  }
  const reported = foldStalls(events.filter((event) => !OMITTED_TYPES.includes(event.type) && concerns(event)))
  const faults = marks.map(({ atNs, beganNs = atNs, kind, text }): LabEvent => ({ time: beganNs, type: kind, text })).filter(concerns)
  return [...faults.slice(-limit), ...reported.slice(-limit)].sort((a, b) => a.time - b.time).slice(-limit)
}

export function nodeEventRows(id: string, scene: EventScene, matches: RowFilter | null, area: Area, style: Style): readonly StyledRow[] {
  const rows: StyledRow[] = []
  for (const event of lastEventsOf(id, scene, matches, area.rows).reverse()) {
    const lines = eventRows({ type: 'event', event, others: [] }, area.columns, style)
    if (rows.length > 0 && rows.length + lines.length > area.rows) break
    rows.unshift(...lines)
  }
  return rows.length === 0 ? [[span('  none', 'dim')]] : rows
}
