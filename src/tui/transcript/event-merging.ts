/** Merges identical events from several nodes into one transcript line, e.g. when every peer reports the same node as down. */
import { isBusyReport, mergeStalls } from '../../events/folded-stalls.ts'
import type { LabEvent } from '../../language/answer-types.ts'
import { commandNameOfLine } from '../../language/command-classification.ts'
import { compareIds } from '../../protocol/endpoint-ids.ts'
import { type EventItem, isQueuedCommand, type TranscriptItem } from './transcript-items.ts'

/** An identical event is merged into an existing line only if it comes within this time of that line's first event. */
const MERGE_WINDOW_NS = 3e9
const MAX_LOOK_BACK = 12
/** Maximum number of node names in a merged line; the rest are counted. */
const MAX_NAMED = 6

/** Merges `event` into an earlier transcript entry. Returns that entry's index and new value, or null if the event needs its own line. */
export function mergeEvent(items: readonly TranscriptItem[], event: LabEvent): { readonly at: number; readonly item: EventItem } | null {
  const last = items.at(-1)
  if (last?.type === 'event' && isBusyReport(last.event) && isBusyReport(event))
    return { at: items.length - 1, item: { ...last, event: mergeStalls(last.event, event) } }
  const report = parseNodeReport(event)
  if (report === null) return null
  for (let at = items.length - 1; at >= Math.max(0, items.length - MAX_LOOK_BACK); at--) {
    const item = items[at]
    // A new cluster counts its time from zero again. Merging across it would show two leaders of one term.
    if (item?.type === 'command' && !isQueuedCommand(item) && ['reset', 'play'].includes(commandNameOfLine(item.line))) break
    if (item?.type !== 'event' || event.time - item.event.time > MERGE_WINDOW_NS) continue
    const first = parseNodeReport(item.event)
    if (first === null || first.words !== report.words || first.node === report.node || item.others.includes(report.node)) continue
    return { at, item: { ...item, others: [...item.others, report.node] } }
  }
  return null
}

export function mergedEventText({ event, others }: EventItem): string {
  const report = others.length === 0 ? null : parseNodeReport(event)
  if (report === null) return event.text ?? ''
  const names = [report.node, ...others].sort(compareIds)
  const more = names.length - MAX_NAMED
  return `${names.slice(0, MAX_NAMED).join(' ')}${more > 0 ? ` and ${more} more` : ''}: ${report.words}`
}

/** Splits the text of a node's event into the node id and the remaining words. Returns null for events that no node reported. */
function parseNodeReport({ type, node, text }: LabEvent): { readonly node: string; readonly words: string } | null {
  if (type !== 'node' || typeof node !== 'string' || text === undefined || !text.startsWith(`${node} `)) return null
  return { node, words: text.slice(node.length + 1) }
}
