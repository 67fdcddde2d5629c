/** Finds unknown fields that behave like the time, in entries that have none. */
import type { AbsentField } from './absent-field-error.ts'
import type { Entry, Fields } from './field-names.ts'
import { type FieldPath, nameOfPath, pathsOf, valueAt } from './field-paths.ts'

const TIME_OF_DAY = /(\d+):(\d\d):(\d\d)(?:[.,](\d+))?/

/** Reads a number, or a text that holds a number, a date or a time of day. Returns NaN for any other value. */
export function instantOf(value: unknown): number {
  if (typeof value === 'number') return value
  if (typeof value !== 'string' || value === '') return Number.NaN
  const match = value.includes(':') ? TIME_OF_DAY.exec(value) : null
  if (match === null) return Number(value)
  const [text, hours, minutes, seconds, fraction = '0'] = match
  // Date.parse keeps only milliseconds, and an operation may be shorter.
  const date = Date.parse(value.replace(text, `${hours}:${minutes}:${seconds}`)) / 1000
  const whole = Number.isNaN(date) ? (Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds) : date
  return whole + Number(`0.${fraction}`)
}

/** Reads one field as the time of each invocation, and another or the same one as the time of its completion. */
class Clock {
  readonly #startPath: FieldPath
  readonly #endPath: FieldPath
  readonly #hasOneField: boolean
  readonly #lastEnds = new Map<number, number>()
  readonly line: number
  #firstStart: number | undefined
  #latestStart = Number.NEGATIVE_INFINITY
  #latestEnd = Number.NEGATIVE_INFINITY
  /** Set if an operation ends before it begins. */
  isRefuted = false
  /** Set if operations begin at different values. A duration, which is 0 in every invocation, does not. */
  #hasSeveralStarts = false
  #advancesInOperation = false
  #advancesInProcess = false
  #goesBackInProcess = false
  /** Set while every process counts its lines or operations from the same number. */
  #isCounter = true
  #endsBeforeEarlierStart = false
  #startsBeforeEarlierEnd = false

  constructor(startPath: FieldPath, endPath: FieldPath, line: number) {
    this.#startPath = startPath
    this.#endPath = endPath
    this.#hasOneField = nameOfPath(startPath) === nameOfPath(endPath)
    this.line = line
  }

  get names(): readonly string[] {
    return [nameOfPath(this.#startPath), nameOfPath(this.#endPath)]
  }

  invoke(process: number, fields: Fields): void {
    const start = instantOf(valueAt(fields, this.#startPath))
    if (Number.isNaN(start)) return
    this.#firstStart ??= start
    const lastEnd = this.#lastEnds.get(process)
    this.#hasSeveralStarts ||= start !== this.#firstStart
    this.#isCounter &&= start === (lastEnd === undefined ? this.#firstStart : lastEnd + 1)
    this.#advancesInProcess ||= lastEnd !== undefined && start > lastEnd
    this.#goesBackInProcess ||= lastEnd !== undefined && start < lastEnd
    this.#startsBeforeEarlierEnd ||= start < this.#latestEnd
    this.#latestStart = Math.max(this.#latestStart, start)
  }

  complete(process: number, invocation: Fields, fields: Fields): void {
    const start = instantOf(valueAt(invocation, this.#startPath))
    const stated = instantOf(valueAt(fields, this.#endPath))
    const end = Number.isNaN(stated) && this.#hasOneField ? start : stated
    if (Number.isNaN(start) || Number.isNaN(end)) return
    this.isRefuted ||= end < start
    this.#advancesInOperation ||= end > start
    this.#isCounter &&= end === start || end === start + 1
    this.#endsBeforeEarlierStart ||= end < this.#latestStart
    this.#latestEnd = Math.max(this.#latestEnd, end)
    this.#lastEnds.set(process, end)
  }

  /** Whether the values may be the times at which operations began and ended. */
  get measuresDurations(): boolean {
    if (!this.#hasSeveralStarts || this.#isCounter || !this.#advancesInOperation) return false
    // Two unrelated numbers, such as an id and a latency, rarely give each process a sequence.
    return this.#hasOneField || (!this.#goesBackInProcess && (this.#advancesInProcess || this.#endsBeforeEarlierStart))
  }

  /** Whether the values may be times that put the operations in another order than the lines do. */
  contradictsLines(areLinesGrouped: boolean): boolean {
    if (!this.#endsBeforeEarlierStart && !this.#startsBeforeEarlierEnd) return false
    if (this.measuresDurations) return true
    // One value for a whole operation is usually its id. In joined logs, it may be the only sign of the true order.
    return areLinesGrouped && this.#hasOneField && !this.#isCounter && this.#advancesInProcess && !this.#goesBackInProcess
  }
}

export class PossibleClocks {
  /** Empty until an operation with a number in an unknown field completes. That operation's fields are the candidates. */
  #clocks: Clock[] = []
  #hasCandidates = false
  readonly #processes = new Set<number>()
  #lastProcess = -1
  /** Set while the lines of each process follow each other, as in joined logs. */
  #areLinesGrouped = true

  invoke(process: number, fields: Fields): void {
    if (this.#areLinesGrouped) this.#observeProcess(process)
    for (const clock of this.#clocks) clock.invoke(process, fields)
  }

  /** `pending` holds the invocations that have no completion yet, including this one's. */
  complete(process: number, invocation: Entry, completion: Entry, pending: ReadonlyMap<number, Entry | null>): void {
    if (this.#areLinesGrouped) this.#observeProcess(process)
    if (!this.#hasCandidates) this.#findCandidates(invocation, completion, pending)
    for (const clock of this.#clocks) {
      clock.complete(process, invocation.fields, completion.fields)
      if (clock.isRefuted) this.#clocks = this.#clocks.filter((other) => other !== clock)
    }
  }

  /** A clock that agrees with the order of the lines matters only to a model that `needsDurations`. */
  standIn(needsDurations: boolean): AbsentField | null {
    // Jepsen's `index` gives an order, and no durations.
    const givesDurations = (clock: Clock): boolean => clock.measuresDurations && !clock.names.some((name) => /^index$/i.test(name))
    const clocks = this.#clocks.filter(
      (clock) => clock.contradictsLines(this.#areLinesGrouped) || (needsDurations && givesDurations(clock)),
    )
    const [first] = clocks
    return first === undefined ? null : { field: 'time', unknown: [...new Set(clocks.flatMap(({ names }) => names))], line: first.line }
  }

  #observeProcess(process: number): void {
    if (process === this.#lastProcess) return
    this.#areLinesGrouped = !this.#processes.has(process)
    this.#processes.add(process)
    this.#lastProcess = process
  }

  #findCandidates(invocation: Entry, completion: Entry, pending: ReadonlyMap<number, Entry | null>): void {
    const starts = instantPathsOf(invocation)
    if (starts.length === 0) return
    const ends = instantPathsOf(completion)
    this.#clocks = starts.flatMap((start) => {
      // A field that has another value in the completion gives the end itself.
      const atEnd = valueAt(completion.fields, start) ?? null
      const needsEnd = atEnd === null || atEnd === valueAt(invocation.fields, start)
      const otherEnds = needsEnd ? ends.filter((end) => nameOfPath(end) !== nameOfPath(start)) : []
      return [start, ...otherEnds].map((end) => new Clock(start, end, invocation.line))
    })
    this.#hasCandidates = true
    for (const [process, open] of pending) if (open !== null) for (const clock of this.#clocks) clock.invoke(process, open.fields)
  }
}

function instantPathsOf({ fields, unknown }: Entry): FieldPath[] {
  if (!unknown.some((name) => mayHoldInstant(fields[name]))) return []
  return pathsOf(fields, unknown).filter((path) => !Number.isNaN(instantOf(valueAt(fields, path))))
}

export function mayHoldInstant(value: unknown): boolean {
  return typeof value === 'object' ? value !== null : !Number.isNaN(instantOf(value))
}
