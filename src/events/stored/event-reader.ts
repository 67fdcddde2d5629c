/** The one reader of a run's event file. It validates each line and migrates older formats, so its callers see only today's events. */
import { join } from 'node:path'
import { type JsonObject, readJsonLineBatches, type SkippedLines } from '../../util/io/json-lines.ts'
import { refuseNewerFormat } from '../../util/stored-format.ts'
import { validateEvent } from '../event-schema.ts'
import type { LabEvent } from '../event-types.ts'
import { EVENTS_FILE, EVENTS_FORMAT, EVENTS_HEADER } from './event-format.ts'
import { Format1Migration } from './event-migration.ts'

/** Decodes the lines of one file. It must get the file's first line before any other, since that line has the format. */
export class EventDecoder {
  readonly #file: string
  /** A file without a header has format 1. */
  #migration: Format1Migration | null = new Format1Migration()

  constructor(file: string) {
    this.#file = file
  }

  /** Returns the events that a line stands for, or null if it is damaged. Throws UsageError at the header of a newer format. */
  decode(fields: JsonObject | null): readonly LabEvent[] | null {
    if (fields?.type === EVENTS_HEADER.type) {
      refuseNewerFormat(this.#file, fields.format, EVENTS_FORMAT)
      this.#migration = null
      return []
    }
    const event = validateEvent(fields)
    if (event === null) return null
    return this.#migration?.migrate(event) ?? [event]
  }
}

export interface EventLine {
  /** The line as it is stored. */
  readonly fields: JsonObject
  /** Null if the line is no valid event. */
  readonly events: readonly LabEvent[] | null
}

/** Yields a run folder's events in order, or nothing if it has none. Damaged lines are counted in `skipped`. */
export async function* readEvents(folder: string, skipped: SkippedLines = { lines: 0 }): AsyncGenerator<LabEvent, undefined> {
  for await (const lines of readEventLines(folder, skipped)) yield* lines.flatMap(({ events }) => events ?? [])
  return undefined
}

/** Like `readEvents`, but yields the lines of each chunk of the file together, and includes the objects that are no valid events. */
export async function* readEventLines(
  folder: string,
  skipped: SkippedLines = { lines: 0 },
): AsyncGenerator<readonly EventLine[], undefined> {
  const file = join(folder, EVENTS_FILE)
  const decoder = new EventDecoder(file)
  for await (const batch of readJsonLineBatches(file, skipped)) {
    const lines = batch.map((fields) => ({ fields, events: decoder.decode(fields) }))
    skipped.lines += lines.filter(({ events }) => events === null).length
    yield lines
  }
  return undefined
}

/** Returns the events for which `isNeeded` holds, so that the samples of a long run need not fit in memory. */
export async function collectEvents(folder: string, isNeeded: (event: LabEvent) => boolean): Promise<LabEvent[]> {
  const events: LabEvent[] = []
  for await (const event of readEvents(folder)) if (isNeeded(event)) events.push(event)
  return events
}
