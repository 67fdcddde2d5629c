/** Reads a run's events for the picture, and compresses them into the room that the report has left. */

import { gzipSync } from 'node:zlib'
import type { KnownEvent } from '../../../events/event-types.ts'
import { type EventLine, readEventLines } from '../../../events/stored/event-reader.ts'
import { asFiniteNumber } from '../../../util/io/json-lines.ts'
import type { SharedView } from '../../sharing/shared-view.ts'
import { isViolation } from '../check-verdicts.ts'
import type { ReportData } from '../model.ts'
import { EventSelector, note, type SelectedEvent, WEIGHTS } from './event-selection.ts'
import { EventThinner } from './event-thinner.ts'
import { failureMoments, witnessEndNs } from './moments.ts'
import type { PlayedRun } from './played-run.ts'

/** Bounds the memory for the events, both here and in the browser. */
const MAX_JSON_CHARS = 3_000_000
/** The simulator samples the nodes every 5 ms. In a shorter run than this, roles and data would often be out of date. */
const MIN_SAMPLED_NS = 100e6
const LAST_SAMPLE = 'The roles and data in the picture are up to 5 ms older than this moment.'

export interface PackedRun {
  /** A `PlayedRun` as gzipped JSON. */
  readonly base64: string
  readonly isThinned: boolean
  /** Whether the nodes have their roles and data. */
  readonly showsProtocolState: boolean
}

/** Returns null if the run does not fit into `maxBytes`, however much it is thinned. */
export async function packRun(folder: string, recording: ReportData, isFromSearch: boolean, maxBytes: number): Promise<PackedRun | null> {
  if (maxBytes <= 0) return null
  const { endNs, story } = recording
  const failures = failureMoments(recording)
  const showsProtocolState = !isFromSearch || endNs >= MIN_SAMPLED_NS
  const selector = new EventSelector(showsProtocolState)
  const thinner = new EventThinner(failures.map(timeOf), story.marks.map(timeOf), MAX_JSON_CHARS)
  if (isFromSearch && showsProtocolState) thinner.add(note(endNs, LAST_SAMPLE, 2 * WEIGHTS.change))
  for (const check of recording.judgements.filter(isViolation))
    thinner.add({ ...note(witnessEndNs(check), check.why, WEIGHTS.change), subject: 'proof' })
  for (const event of witnessNotes(recording)) thinner.add(event)
  for await (const lines of readEventLines(folder))
    for (const event of lines.flatMap((line) => selectFrom(line, selector, recording.view))) if (!thinner.add(event)) return null
  const head = JSON.stringify({ endNs, isFromSearch, failures } satisfies Omit<PlayedRun, 'events'>)
  while (thinner.chars > 0) {
    const base64 = gzipSync(`${head.slice(0, -1)},"events":[${thinner.events.map(({ json }) => json)}]}`).toString('base64')
    if (base64.length <= maxBytes) return { base64, isThinned: thinner.omitted > 0, showsProtocolState }
    if (!thinner.shrinkTo((0.9 * thinner.chars * maxBytes) / base64.length)) break
  }
  return null
}

function timeOf({ atNs }: { readonly atNs: number }): number {
  return atNs
}

function selectFrom({ fields, events }: EventLine, selector: EventSelector, view: SharedView): readonly SelectedEvent[] {
  if (events === null) {
    const time = asFiniteNumber(fields.time)
    return fields.type === 'picture' && time !== null ? selector.clearPicture(time) : []
  }
  return events.flatMap((event) => {
    const shared = view.event(event as KnownEvent)
    // Messages are most of a run, and hold none of our sentences.
    return shared === null ? [] : selector.select(shared.type === 'messages' ? shared : view.data(shared))
  })
}

function witnessNotes({ judgements }: ReportData): readonly SelectedEvent[] {
  return judgements
    .filter(isViolation)
    .flatMap(({ witness }) => witness)
    .map(({ client, asked, answered, beginNs, endNs }) => note(endNs ?? beginNs, `${client}: ${asked} → ${answered}`, WEIGHTS.change))
}
