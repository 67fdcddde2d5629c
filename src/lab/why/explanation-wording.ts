/** Words an explanation in about ten entries. `report/formats/explanation-text.ts` lays them out. */

import { isClient } from '../../protocol/endpoint-ids.ts'
import { EXPLANATION_COLUMNS, EXPLANATION_MARGIN, explanationLines } from '../../report/formats/explanation-text.ts'
import type { ExplanationEntry, ExplanationText } from '../../report/result.ts'
import { plural } from '../../util/plural.ts'
import { ellipsize, printable, textWidth } from '../../util/text-width.ts'
import type { FaultPeriod } from '../run/fault-periods.ts'
import type { Explanation, RecordGap } from './explanation.ts'
import { SLOW_TRANSIT_NS } from './message-fate.ts'
import { countOf, type MessageRow } from './message-rows.ts'
import { describeQuote } from './quoted-reasons.ts'
import { formatSpan, listIds } from './wording.ts'

/** With the command above it and the header, an answer fits a terminal of 24 rows. */
const MAX_LINES = 15
const MAX_ROWS = 7
/** A chain of messages from one process to the next is shown whole up to this length, since each is a step of the request. */
const MAX_CHAIN_ROWS = 10
const MAX_FAULTS = 4
const MAX_LABEL_CELLS = 28
const MAX_ALIGNED_CELLS = 38

const GAP_TEXTS: Readonly<Record<RecordGap, string>> = {
  'no-messages': 'the lab keeps no messages in this mode, so it shows only the faults and events',
  discarded: 'messages of that time are missing: the lab keeps only the newest, and fewer under a heavy load',
  'no-bodies': 'the contents of some messages were not recorded, so rows may be missing',
  'in-flight': 'a message that a link still delays is not recorded yet',
}
/** For the drops that no fault of the link explains. */
const DROP_TEXTS: Readonly<Record<string, string>> = { 'queue-full': 'a queue was full', 'send-error': 'the relay could not send it' }

/** How many of each part an explanation shows. */
interface Extent {
  readonly rows: number
  readonly events: number
  readonly quotes: number
}

/** An explanation that is too long takes the first of these that fits. Each leaves out what bears least on the cause. */
const SHORTER_EXTENTS: readonly Extent[] = [
  { rows: 6, events: 2, quotes: 3 },
  { rows: 5, events: 1, quotes: 3 },
  { rows: 5, events: 1, quotes: 2 },
  { rows: 4, events: 1, quotes: 2 },
  { rows: 4, events: 0, quotes: 2 },
  { rows: 3, events: 0, quotes: 2 },
  { rows: 4, events: 0, quotes: 1 },
  { rows: 3, events: 0, quotes: 1 },
]

/** The faults, the ending and the deciding reason are always shown, even if they exceed `maxLines`. */
export function wordExplanation(explanation: Explanation, maxLines = MAX_LINES): ExplanationText {
  const { events, quotes } = explanation
  let text = wordExtent(explanation, { rows: roomForRows(explanation), events: events.length, quotes: quotes.length })
  for (const extent of SHORTER_EXTENTS) {
    if (explanationLines(text).length <= maxLines) break
    text = wordExtent(explanation, extent)
  }
  return text
}

function wordExtent(explanation: Explanation, extent: Extent): ExplanationText {
  const { title, time, gaps, reason, fromNs } = explanation
  const events = explanation.events.slice(0, extent.events)
  const quotes = explanation.quotes.slice(0, extent.quotes)
  // One more row takes no more room than the remark that it is missing.
  const rows = chooseRows(explanation, explanation.rows.length === extent.rows + 1 ? extent.rows + 1 : extent.rows)
  const omitted = countOf(explanation.rows) - countOf(rows)
  const remarks = [
    ...(rows.some(({ isCertain }) => !isCertain) ? ['? marks what may not belong to this request'] : []),
    ...(omitted > 0 ? [`${plural(omitted, 'more message')} not shown`] : []),
    ...gaps.map((gap) => GAP_TEXTS[gap]),
  ]
  const entries = [
    ...timelineEntries({ fromNs, events }, rows),
    ...section('record', remarks.length === 0 ? [] : [remarks.join('; ')]),
    ...section('faults', faultTexts(explanation)),
    ...section('time', time === null ? [] : [time]),
    ...section('reason', [reason.text, ...quotes.map(describeQuote)]),
  ]
  return { title, entries }
}

function section(heading: string, texts: readonly string[]): ExplanationEntry[] {
  return texts.map((text, at) => ({ label: at === 0 ? heading : '', text }))
}

function roomForRows({ rows }: Explanation): number {
  const isChain =
    rows.length <= MAX_CHAIN_ROWS &&
    rows.every(({ from, to, isCertain, fate }) => from.length * to.length === 1 && isCertain && fate === 'passed')
  return isChain ? MAX_CHAIN_ROWS : MAX_ROWS
}

/** Keeps the first row and the answer, and prefers the request's own messages, and those that met a fault. */
function chooseRows({ rows, reason: { answeredBy } }: Explanation, maxRows: number): readonly MessageRow[] {
  const last = rows.findLast(({ isCertain }) => isCertain)
  const answer = rows.findLast(({ from, to, fate }) => from.some((id) => id === answeredBy) && to.some(isClient) && fate === 'passed')
  const rankOf = (row: MessageRow): number => {
    if (row === rows[0] || row === last || row === answer) return 0
    if (row.kind === 'arrived') return row.isCertain ? 3 : 4
    return row.isCertain ? 1 : 2
  }
  const chosen = rows.toSorted((a, b) => rankOf(a) - rankOf(b)).slice(0, maxRows)
  return rows.filter((row) => chosen.includes(row))
}

function timelineEntries({ fromNs, events }: Pick<Explanation, 'fromNs' | 'events'>, rows: readonly MessageRow[]): ExplanationEntry[] {
  const heads = rows.map(({ from, to, label, count, isCertain }) => {
    const times = count > from.length * to.length ? ` (${count})` : ''
    return `${listIds(from)} -> ${listIds(to)}: ${ellipsize(printable(label), MAX_LABEL_CELLS)}${times}${isCertain ? '' : ' ?'}`
  })
  const width = Math.min(Math.max(0, ...heads.map(textWidth)), MAX_ALIGNED_CELLS)
  const entries = [
    ...rows.map((row, at) => {
      const head = `${(heads[at] ?? '').padEnd(width)}  `
      return { atNs: row.atNs, text: head + fateText(row, EXPLANATION_COLUMNS - EXPLANATION_MARGIN - textWidth(head)) }
    }),
    ...events.map(({ time, text = '' }) => ({ atNs: time, text })),
  ]
  return entries
    .sort((a, b) => a.atNs - b.atNs)
    .map(({ atNs, text }) => ({ label: formatSpan(atNs - fromNs).padStart(EXPLANATION_MARGIN - 2), text }))
}

/** `cells` is the room that is left in the row. A fault whose command does not fit gets its short name. */
function fateText({ kind, causes: faults, distance, to, fate, transitNs }: MessageRow, cells: number): string {
  const receivers = `${listIds(to)} ${to.length === 1 ? 'was' : 'were'}`
  if (kind === 'arrived' && distance === undefined) return 'arrived'
  if (kind === 'asleep') return `not read: ${receivers} asleep`
  if (kind === 'down') return `lost: ${receivers} down`
  const took = `took ${formatSpan(transitNs)}`
  const late = transitNs < SLOW_TRANSIT_NS ? 'too late' : `too late, ${formatSpan(transitNs)}`
  const what = { arrived: took, lost: 'lost', held: 'not delivered yet', delayed: took, late }[kind]
  const ofDistance = distance === undefined ? [] : [{ text: `distance ${distance.between.join('-')}`, name: 'distance' }]
  const causes = [...ofDistance, ...faults]
  if (causes.length === 0) return kind === 'lost' ? `lost: ${DROP_TEXTS[fate] ?? fate}` : what
  const full = `${what}: ${causes.map(({ text }) => text).join(', ')}`
  return textWidth(full) <= cells ? full : `${what}: ${[...new Set(causes.map(({ name }) => name))].join(', ')}`
}

/** Lists the faults of that time first, and then those that had ended. Processes with the same fault share a line. */
function faultTexts({ faults, fromNs, toNs }: Explanation): string[] {
  const whenOf = (period: FaultPeriod): string => {
    if (period.toNs === period.fromNs)
      return period.toNs < fromNs ? `${formatSpan(fromNs - period.toNs)} before` : `at ${formatSpan(period.toNs - fromNs)}`
    if (period.toNs < fromNs) return `ended ${formatSpan(fromNs - period.toNs)} before`
    const begin = period.fromNs > fromNs ? [`from ${formatSpan(period.fromNs - fromNs)}`] : []
    const end = period.toNs <= toNs ? [`until ${formatSpan(period.toNs - fromNs)}`] : []
    const whole = [...begin, ...end].join(' ') || 'throughout'
    return period.toNs > toNs && Number.isFinite(period.toNs) ? `${whole} (this fault is over now)` : whole
  }
  const ordered = faults.toSorted((a, b) => Number(a.toNs < fromNs) - Number(b.toNs < fromNs))
  const groups = Map.groupBy(ordered, (period) => `${nameOf(period)}, ${whenOf(period)}`)
  const texts = [...groups].map(([text, periods]) => {
    const nodes = periods.flatMap(({ fault }) => ('node' in fault ? [fault.node] : []))
    return nodes.length === 0 ? text : `${listIds(nodes)} ${text}`
  })
  if (texts.length === 0) return ['none']
  return texts.length <= MAX_FAULTS ? texts : [...texts.slice(0, MAX_FAULTS - 1), `and ${texts.length - MAX_FAULTS + 1} more`]
}

function nameOf({ fault }: FaultPeriod): string {
  if (!('node' in fault) || fault.stoppedBy === undefined) return fault.text
  return `${fault.text} (${fault.stoppedBy === 'exit' ? 'the process ended' : fault.stoppedBy})`
}
