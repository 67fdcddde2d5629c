import { BadHistory } from '../bad-history-error.ts'
import { parseEventFields, parseFaultEvent } from '../event-parser.ts'
import type { FaultEvent } from '../event-types.ts'
import { defaultTimeOfLine, type LoadedHistory } from '../history-loader.ts'
import { processLabel } from '../process-label.ts'
import { absentFieldError, type NeededField } from './fields/absent-field-error.ts'
import { FieldNames, type Fields, isFields, normalizeFaultFields } from './fields/field-names.ts'
import { DEFAULT_NEEDS, type FieldNeeds, StandIns } from './fields/stand-ins.ts'
import { type DraftEvent, looksConcatenated, orderByTime } from './normalization/event-order.ts'
import { copyKeysToCompletions, extractIndependentKeys } from './normalization/independent-keys.ts'
import { assignKeyNames, keyId, keyNamesOf } from './normalization/key-names.ts'
import { expandDrains } from './normalization/queue-drain-expansion.ts'
import { TimestampParser } from './normalization/timestamps.ts'
import { copyWriteValuesToInvokes } from './normalization/write-values-from-completions.ts'

export interface ImportedHistory extends Omit<LoadedHistory, 'events'> {
  readonly events: readonly DraftEvent[]
  /** Notes on how the file was interpreted, such as skipped or reordered lines. One sentence each. */
  readonly notes: readonly string[]
  /** The line at which the file ends in the middle of an entry or of its list; null for a whole file. */
  readonly cutOffLine: number | null
  /** Other ways to read a history without keys. A violation is proven only if it remains in each. */
  readonly keyedReadings: readonly KeyedReading[]
  /** The line of the first invocation or response without a time; null if each has one. */
  readonly untimedLine: number | null
}

/** Takes an unknown field with one value for each process as the key. */
export interface KeyedReading {
  /** The error for a history whose verdict depends on this reading. */
  readonly error: BadHistory
  withKey(event: DraftEvent): DraftEvent
}

/** Receives an event as soon as it is parsed. `hasTime` is false if its entry had no timestamp. */
export type EventSink = (event: DraftEvent, line: number, hasTime: boolean) => void

const MAX_ENTRIES = 20_000_000
/**
 * A process that has a name instead of a number gets a temporary number above this. `finish` renumbers such processes to follow the
 * numbered ones.
 */
const NAMED_PROCESS_BASE = 2 ** 40
const MAX_PROCESSES = 2 ** 32
const READS: ReadonlySet<string> = new Set(['read', 'get', 'dequeue'])
/** Holds the process of an event's entry. Sorting and drains give some events another one. */
const WRITTEN_PROCESS = Symbol('the process as it was read')
type TracedEvent = DraftEvent & { [WRITTEN_PROCESS]?: number }
const CONCATENATED_LOGS_NOTE =
  'the lines of each process are grouped and have no time, so the clients are assumed to have run one after the other. If they did not, give each line its time'

export class HistoryBuilder {
  readonly #file: string
  readonly #events: DraftEvent[] = []
  readonly #lines: number[] = []
  readonly #faults: FaultEvent[] = []
  readonly #names = new Map<string, number>()
  readonly #keywordCache = new Map<string, string>()
  readonly #times = new TimestampParser()
  readonly #notes: string[] = []
  readonly #skipped = new Map<string, { count: number; readonly many: string }>()
  readonly #untimed: number[] = []
  readonly #sink: EventSink | undefined
  readonly #fieldNames = new FieldNames()
  readonly #standIns: StandIns
  #eventCount = 0
  #cutOffLine: number | null = null
  #hasTimes = false
  #maxProcess = -1
  #earliestFaultTime = 0
  #readsWithoutValue = 0
  /** The line number of a cut-off entry that may have been an invocation; null if there is none. */
  #truncatedInvokeLine: number | null = null

  /** With a `sink`, events are passed on as they are written and not kept, so `finish` returns only faults and notes. */
  constructor(file: string, needs: FieldNeeds = DEFAULT_NEEDS, sink?: EventSink) {
    this.#standIns = new StandIns(needs)
    this.#sink = sink
    this.#file = file
  }

  add(fields: unknown, line: number): void {
    const makeError = (why: string) => new BadHistory(line, why, this.#file)
    if (this.#eventCount >= MAX_ENTRIES) throw makeError(`more than ${MAX_ENTRIES} entries`)
    if (!isFields(fields)) throw makeError('an entry must have the fields "process", "type", "f" and "value"')
    const unknown = this.#fieldNames.normalize(fields, makeError)
    const raw = fields.time ?? null
    const time = raw === null ? null : this.#times.read(raw)
    if (raw !== null && time === null) throw makeError('the field "time" must be a number of nanoseconds')
    const type = this.#normalizeKeyword(fields.type)
    if (type === 'fault') {
      normalizeFaultFields(fields, makeError)
      this.#faults.push(parseFaultEvent(fields, time ?? defaultTimeOfLine(line)))
      this.#earliestFaultTime = Math.min(this.#earliestFaultTime, time ?? 0)
      this.countSkipped('fault', 'faults', 1)
      return
    }
    if (fields.process === undefined) throw this.#absent('process', unknown, line)
    const name = nameOfProcess(fields.process)
    if (name === null) throw makeError('the field "process" must be an integer or a name')
    if (this.#isNemesis(name, type, fields.process)) {
      this.countSkipped(`line of ${name}`, `lines of ${name}`, 1)
      return
    }
    const process = typeof name === 'number' ? name : this.#numberOf(name)
    if (typeof name === 'number') this.#maxProcess = Math.max(this.#maxProcess, name)
    // Change the parsed entry in place: no other code uses it, and copying it would double the time taken.
    fields.type = type
    fields.f = this.#normalizeKeyword(fields.f ?? (isTransaction(fields.value) ? 'txn' : undefined))
    this.#requireFields(fields, unknown, line)
    if (fields.key !== undefined) fields.key = keyId(fields.key)
    if (fields.error !== undefined) fields.error = errorText(fields.error)
    if (typeof name === 'string') fields.client ??= processLabel(name)
    const event: DraftEvent = parseEventFields(fields, process, time ?? defaultTimeOfLine(line), makeError)
    if (fields.was !== undefined) event.was = fields.was
    this.#standIns.add(event, fields, unknown, line)
    if (fields.value === undefined && type === 'ok' && READS.has(event.f)) this.#readsWithoutValue += 1
    this.#eventCount += 1
    this.#hasTimes ||= time !== null
    if (this.#sink === undefined) this.keep(event, line, time !== null)
    else this.#sink(event, line, time !== null)
  }

  /** Stores an event for `finish`. A sink may call this to hand back the events that it received, in the same order. */
  keep(event: DraftEvent, line: number, hasTime: boolean): void {
    if (!hasTime) this.#untimed.push(this.#events.length)
    this.#events.push(event)
    this.#lines.push(line)
  }

  addTruncated(text: string, line: number): void {
    this.markCutOff(line)
    if (!/type\W+(?:ok|fail|info)\b/i.test(text)) this.#truncatedInvokeLine = line
  }

  markCutOff(line: number): void {
    this.#cutOffLine = line
  }

  #note(sentence: string): void {
    this.#notes.push(sentence)
  }

  countSkipped(singular: string, many: string, count: number): void {
    const skipped = this.#skipped.get(singular)
    if (skipped === undefined) this.#skipped.set(singular, { count, many })
    else skipped.count += count
  }

  /** Replaces the temporary number of a named process with its final one, which is known once all entries are added. */
  finalProcess(process: number): number {
    return process < NAMED_PROCESS_BASE ? process : process + this.#maxProcess + 1 - NAMED_PROCESS_BASE
  }

  /**
   * Returns a function that copies an event which a sink has kept, with the process number, key name and time that `finish` would give it.
   * `first` is the earliest event, and `keyIds` are the keys of all events.
   */
  finalizer(first: DraftEvent, keyIds: ReadonlySet<string>): (event: DraftEvent) => DraftEvent {
    const names = keyNamesOf(keyIds)
    const origin = this.#times.isRebased ? Math.min(0, first.time, this.#earliestFaultTime) : 0
    return (event) => ({
      ...event,
      process: this.finalProcess(event.process),
      key: event.key === null ? null : (names.get(event.key) ?? event.key),
      time: event.time - origin,
    })
  }

  /** `allEvents` is needed only for a note. Pass it if a sink has kept the events. */
  finish(allEvents: Iterable<DraftEvent> = this.#events): ImportedHistory {
    const clientFields = this.#standIns.clientFields()
    const untimed = this.#untimed.find((at) => this.#events[at]?.type !== 'info')
    const untimedLine = untimed === undefined ? null : (this.#lines[untimed] ?? null)
    if (clientFields.length > 0) for (const event of this.#events as TracedEvent[]) event[WRITTEN_PROCESS] = event.process
    for (const event of this.#events) event.process = this.finalProcess(event.process)
    const timed = { events: this.#events, lines: this.#lines, timeless: this.#untimed }
    const ordered = orderByTime(timed, this.#maxProcess + this.#names.size + 1, this.#file)
    if (ordered.moved && this.#truncatedInvokeLine !== null) {
      const why = 'this line was cut off, and the lines are not in order of time, so its effect is unknown. Remove it, or complete it'
      throw new BadHistory(this.#truncatedInvokeLine, why, this.#file)
    }
    if (!this.#hasTimes && looksConcatenated(allEvents)) this.#note(CONCATENATED_LOGS_NOTE)
    if (this.#readsWithoutValue > 0)
      this.#note(
        `${this.#readsWithoutValue} answered ${this.#readsWithoutValue === 1 ? 'read has' : 'reads have'} no value, which is treated as null (not found)`,
      )
    if (ordered.moved) this.#note('the lines of the history were not in time order, so the check sorted them by time')
    if (this.#times.isRebased) shiftToZero([...this.#faults, ...ordered.events])
    const hasKeysInValues = extractIndependentKeys(ordered, this.#file)
    const absent = this.#standIns.find(hasKeysInValues)
    if (absent !== null) throw absentFieldError(absent, this.#file)
    copyKeysToCompletions(ordered)
    assignKeyNames(ordered.events)
    copyWriteValuesToInvokes(ordered, this.#file)
    const { events, lines } = expandDrains(ordered, this.#file)
    const skipped = [...this.#skipped].map(([singular, { count, many }]) => `${count} ${count === 1 ? singular : many}`)
    const notes =
      skipped.length === 0 ? this.#notes : [...this.#notes, `skipped entries that are not client operations: ${skipped.join(', ')}`]
    const keyedReadings = (hasKeysInValues ? [] : clientFields).map((field) => ({
      error: absentFieldError(field, this.#file),
      withKey: (event: TracedEvent) => ({ ...event, key: String(field.valueOfProcess.get(event[WRITTEN_PROCESS] ?? event.process)) }),
    }))
    return { events, lines, faults: this.#faults, notes, cutOffLine: this.#cutOffLine, keyedReadings, untimedLine }
  }

  #requireFields({ type, f, value }: Fields, unknown: readonly string[], line: number): void {
    if (type === undefined) throw this.#absent('type', unknown, line)
    if (f === undefined) throw this.#absent('f', unknown, line)
    if (value === undefined && f === 'txn' && (type === 'invoke' || type === 'ok')) throw this.#absent('value', unknown, line)
  }

  #absent(field: NeededField, unknown: readonly string[], line: number): BadHistory {
    return absentFieldError({ field, unknown, line }, this.#file)
  }

  /** Whether the entry is from Jepsen's fault injector (nemesis) instead of a client. Jepsen names such a process by a keyword. */
  #isNemesis(name: string | number, type: unknown, raw: unknown): boolean {
    return name === 'nemesis' || (type === 'info' && typeof name === 'string' && raw === `:${name}` && !this.#names.has(name))
  }

  /** Normalizes `:read` and `READ` to `read`. */
  #normalizeKeyword(raw: unknown): unknown {
    // Comparing the usual types is faster than looking them up.
    if (typeof raw !== 'string' || raw === 'invoke' || raw === 'ok') return raw
    const cached = this.#keywordCache.get(raw)
    if (cached !== undefined) return cached
    const keyword = raw.trim().replace(/^:/, '').toLowerCase()
    this.#keywordCache.set(raw, keyword)
    return keyword
  }

  #numberOf(name: string): number {
    const cached = this.#names.get(name)
    if (cached !== undefined) return cached
    const number = NAMED_PROCESS_BASE + this.#names.size
    this.#names.set(name, number)
    return number
  }
}

/** Converts an error to text. Jepsen's errors may be lists: `[:socket-timeout "n1"]`. */
function errorText(raw: unknown): string | null {
  if (raw === null) return null
  return typeof raw === 'string' ? raw : JSON.stringify(raw)
}

/** Whether a value is a transaction as in Jepsen's Elle: a list of micro-operations. Such an entry may omit the operation's name. */
function isTransaction(value: unknown): boolean {
  return Array.isArray(value) && value.length > 0 && value.every((step) => Array.isArray(step) && step.length === 3)
}

/**
 * Parses an entry's `process` field as a number (even if quoted) or a name; null if neither. A number that is out of range is treated as a
 * name.
 */
function nameOfProcess(raw: unknown): number | string | null {
  if (typeof raw === 'number' && !Number.isInteger(raw)) return null
  if (typeof raw === 'number' && raw >= 0 && raw < MAX_PROCESSES) return raw
  const text = typeof raw === 'number' ? String(raw) : raw
  if (typeof text !== 'string' || text.trim() === '') return null
  const name = text.trim().replace(/^:/, '')
  if (/^\d+(?:\.0+)?$/.test(name) && Number(name) < MAX_PROCESSES) return Number(name)
  return name.toLowerCase() === 'nemesis' ? 'nemesis' : name
}

function shiftToZero(entries: readonly { time: number }[]): void {
  const earliest = entries.reduce((min, { time }) => Math.min(min, time), 0)
  for (const entry of entries) entry.time -= earliest
}
