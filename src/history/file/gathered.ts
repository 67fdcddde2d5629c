import { BadHistory } from '../bad-history.ts'
import { eventOf, faultOf } from '../event-of.ts'
import { processLabel } from '../process-label.ts'
import { timeOfLine } from '../read.ts'
import type { FaultEvent } from '../types.ts'
import type { AnyHistory } from './any-history.ts'
import { expandDrains } from './drains.ts'
import { type Draft, inOrder, standInBlocks } from './in-order.ts'
import { keysFromQuestions, keysFromValues } from './independent-keys.ts'
import { keyId, nameKeys } from './keys.ts'
import { Times } from './times.ts'
import { valuesFromAnswers } from './told-by-answers.ts'

const MAX_ENTRIES = 20_000_000
/** Processes that a file names get numbers behind its own, once all are known. Until then theirs are above this. */
const NAMED = 2 ** 40
const MAX_PROCESSES = 2 ** 32
const READS: ReadonlySet<string> = new Set(['read', 'get', 'dequeue'])
const BLOCKS =
  'the lines of each process stand together and have no time, so the clients are taken to have come one after the other: if they did not, give each line its time'

/** The entries of a file, one by one, to a history that checks can judge. */
export class Gathered {
  readonly #file: string
  readonly #events: Draft[] = []
  readonly #lines: number[] = []
  readonly #faults: FaultEvent[] = []
  readonly #names = new Map<string, number>()
  /** Types and operations, by their spelling in the file: a history has few. */
  readonly #words = new Map<string, string>()
  readonly #times = new Times()
  readonly #notes: string[] = []
  readonly #left = new Map<string, { count: number; readonly many: string }>()
  /** Positions of events without a time. */
  readonly #timeless: number[] = []
  #highest = -1
  /** Answered reads that do not say what they read. */
  #silent = 0
  /** Something was cut off that may have been a question. */
  #cutQuestion: number | null = null

  constructor(file: string) {
    this.#file = file
  }

  add(entry: unknown, line: number): void {
    const bad = (why: string) => new BadHistory(line, why, this.#file)
    if (this.#events.length >= MAX_ENTRIES) throw bad(`more than ${MAX_ENTRIES} entries`)
    if (typeof entry !== 'object' || entry === null || Array.isArray(entry))
      throw bad('an entry must have fields: process, type, f and value')
    const fields = entry as Record<string, unknown>
    const given = fields.time ?? null
    const time = given === null ? null : this.#times.read(given)
    if (given !== null && time === null) throw bad('time must be a number of nanoseconds')
    const type = this.#plainWord(fields.type)
    if (type === 'fault') {
      this.#faults.push(faultOf(fields, time ?? timeOfLine(line)))
      this.leaveOut('fault', 'faults', 1)
      return
    }
    const name = nameOfProcess(fields.process)
    if (name === null) throw bad('process must be an integer or a name')
    if (this.#isNoClient(name, type, fields.process)) {
      this.leaveOut(`line of ${name}`, `lines of ${name}`, 1)
      return
    }
    const process = typeof name === 'number' ? name : this.#numberOf(name)
    if (typeof name === 'number') this.#highest = Math.max(this.#highest, name)
    // The entry was parsed for this call alone, and a copy of each would double the time.
    fields.type = type
    fields.f = this.#plainWord(fields.f ?? (isTransaction(fields.value) ? 'txn' : undefined))
    if (fields.key !== undefined) fields.key = keyId(fields.key)
    if (fields.error !== undefined) fields.error = errorText(fields.error)
    if (typeof name === 'string') fields.client ??= processLabel(name)
    const event: Draft = eventOf(fields, process, time ?? timeOfLine(line), bad)
    if (fields.was !== undefined) event.was = fields.was
    if (fields.value === undefined && type === 'ok' && READS.has(event.f)) this.#silent += 1
    if (time === null) this.#timeless.push(this.#events.length)
    this.#events.push(event)
    this.#lines.push(line)
  }

  /** An entry that the end of the file cut off. */
  cut(text: string, line: number): void {
    this.note(`line ${line} was cut off: what it said is not known, and an operation that it answered counts as not answered`)
    if (!/type\W+(?:ok|fail|info)\b/.test(text)) this.#cutQuestion = line
  }

  note(sentence: string): void {
    this.#notes.push(sentence)
  }

  leaveOut(one: string, many: string, count: number): void {
    const left = this.#left.get(one)
    if (left === undefined) this.#left.set(one, { count, many })
    else left.count += count
  }

  finish(): AnyHistory {
    for (const event of this.#events) if (event.process >= NAMED) event.process += this.#highest + 1 - NAMED
    const timed = { events: this.#events, lines: this.#lines, timeless: this.#timeless }
    const ordered = inOrder(timed, this.#highest + this.#names.size + 1, this.#file)
    if (ordered.moved && this.#cutQuestion !== null) {
      const why =
        'this line was cut off, and the lines are not in order of time, so nobody can tell what it would have changed: remove it, or complete it'
      throw new BadHistory(this.#cutQuestion, why, this.#file)
    }
    if (this.#timeless.length === this.#events.length && standInBlocks(this.#events)) this.note(BLOCKS)
    if (this.#silent > 0)
      this.note(
        `${this.#silent} answered ${this.#silent === 1 ? 'read has' : 'reads have'} no value, which is taken for null: nothing was there`,
      )
    if (ordered.moved) this.note('the lines are not in order of time, so they are judged in the order of their times')
    if (this.#times.counted) fromZero([...this.#faults, ...ordered.events])
    keysFromValues(ordered, this.#file)
    keysFromQuestions(ordered)
    nameKeys(ordered.events)
    valuesFromAnswers(ordered, this.#file)
    const { events, lines } = expandDrains(ordered, this.#file)
    const left = [...this.#left].map(([one, { count, many }]) => `${count} ${count === 1 ? one : many}`)
    const notes = left.length === 0 ? this.#notes : [...this.#notes, `not judged, as they are no operations: ${left.join(', ')}`]
    return { events, lines, faults: this.#faults, notes }
  }

  /** In Jepsen a keyword is no client: it tells what it does to the cluster, and asks nothing. */
  #isNoClient(name: string | number, type: unknown, given: unknown): boolean {
    return name === 'nemesis' || (type === 'info' && typeof name === 'string' && given === `:${name}` && !this.#names.has(name))
  }

  /** `:read`, `READ` and `read` are one word. */
  #plainWord(given: unknown): unknown {
    if (typeof given !== 'string') return given
    const known = this.#words.get(given)
    if (known !== undefined) return known
    const word = given.trim().replace(/^:/, '').toLowerCase()
    this.#words.set(given, word)
    return word
  }

  #numberOf(name: string): number {
    const known = this.#names.get(name)
    if (known !== undefined) return known
    const number = NAMED + this.#names.size
    this.#names.set(name, number)
    return number
  }
}

/** Jepsen gives details in a list: `[:socket-timeout "n1"]`. */
function errorText(given: unknown): string | undefined {
  if (given === undefined || given === null) return undefined
  return typeof given === 'string' ? given : JSON.stringify(given)
}

/** A list of reads and writes, each with its key: Elle needs no other word for what was asked. */
function isTransaction(value: unknown): boolean {
  return Array.isArray(value) && value.length > 0 && value.every((step) => Array.isArray(step) && step.length === 3)
}

/** A number, in quotes or not; a name; null for neither. A number that no client of ours could have is a name as well. */
function nameOfProcess(given: unknown): number | string | null {
  if (typeof given === 'number' && !Number.isInteger(given)) return null
  if (typeof given === 'number' && given >= 0 && given < MAX_PROCESSES) return given
  const text = typeof given === 'number' ? String(given) : given
  if (typeof text !== 'string' || text.trim() === '') return null
  const name = text.trim().replace(/^:/, '')
  if (/^\d+(?:\.0+)?$/.test(name) && Number(name) < MAX_PROCESSES) return Number(name)
  return name.toLowerCase() === 'nemesis' ? 'nemesis' : name
}

/** Times that were counted from the first entry, from the earliest. */
function fromZero(entries: readonly { time: number }[]): void {
  const earliest = entries.reduce((least, { time }) => Math.min(least, time), 0)
  for (const entry of entries) entry.time -= earliest
}
