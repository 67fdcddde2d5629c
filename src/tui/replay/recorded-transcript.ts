/** Rebuilds the transcript at one moment of a recorded run: commands, the results received by then, and events. */

import type { LabEvent } from '../../events/event-types.ts'
import { isSmallStall } from '../../events/folded-stalls.ts'
import type { CommandScene, Scene } from '../../events/scene/scene.ts'
import { mergeEvent } from '../transcript/event-merging.ts'
import type { TranscriptItem } from '../transcript/transcript-items.ts'
import { isAnswer } from '../transcript/transcript-log.ts'

/** The command authors whose commands are shown: the user and lab files. Random chaos commands already appear as fault events. */
const SHOWN_AUTHORS: readonly string[] = ['person', 'lab']

export function recordedTranscript({ events, commands }: Pick<Scene, 'events' | 'commands'>): readonly TranscriptItem[] {
  const commandsByKey = new Map(commands.map((command) => [keyOf(command.atNs, command.text), command]))
  const items: TranscriptItem[] = []
  for (const event of events) {
    if (isSmallStall(event)) continue
    const merged = mergeEvent(items, event)
    if (merged !== null) items[merged.at] = merged.item
    else if (event.type === 'command') items.push(...commandItem(event, commandsByKey.get(keyOf(event.time, event.text))))
    else if (event.text !== undefined) items.push({ type: 'event', event, others: [] })
  }
  return items
}

/** Builds a command's transcript entry. An old command is shown without its result, since only recent results are kept. */
function commandItem(event: LabEvent, command: CommandScene | undefined): readonly TranscriptItem[] {
  if (typeof event.author === 'string' && !SHOWN_AUTHORS.includes(event.author)) return []
  if (command === undefined) return [{ type: 'event', event, others: [] }]
  const outcome = isAnswer(command.answer) ? ({ type: 'answer', answer: command.answer } as const) : null
  return [{ type: 'command', line: command.text, sinceMs: command.atNs / 1e6, outcome }]
}

function keyOf(atNs: number, text: string | undefined): string {
  return `${atNs} ${text}`
}
