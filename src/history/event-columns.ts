import { assert } from '../protocol/assert.ts'
import type { ResultFacts, VersionLineage } from '../protocol/machine.ts'
import { StringInterner } from '../util/string-interner.ts'
import type { HistoryEvent } from './event-types.ts'
import { isLongValue, LongValues } from './long-values.ts'

type EventType = HistoryEvent['type']

const TYPES = ['invoke', 'ok', 'fail', 'info'] as const satisfies readonly EventType[]
const TYPE_BITS = 3
const HAS_WAS = 4
const HAS_LINEAGE = 8
const HAS_FACTS = 16
const ABOUT_CLUSTER = 32
const ABOUT_OWN = 64
const IS_FINAL = 128
const HAS_TXN = 256
const IS_SERVED = 512
const HAS_ERROR_TEXT = 1024
const HAS_SHOWN_AS = 2048
const IS_RETRY = 4096
const HAS_LONG_VALUE = 8192
const BLOCK_BITS = 12
const BLOCK_ROWS = 1 << BLOCK_BITS
const ROW_BITS = BLOCK_ROWS - 1
const MAX_UINT32 = 2 ** 32 - 1
const INITIAL_TEXT_BYTES = 16_384
/** The columns of a block. A string is an id from a `StringInterner`, and TEXT_END is the offset at which the event's JSON text ends. */
const [PROCESS, KIND, F, KEY, CLIENT, NODE, ERROR, TEXT_END] = [0, 1, 2, 3, 4, 5, 6, 7]
const COLUMNS = 8

/** BLOCK_ROWS events in 40 bytes each, plus their JSON texts in one UTF-8 buffer. */
interface EventBlock {
  readonly times: Float64Array
  /** The columns, one after the other. */
  readonly cells: Uint32Array
  text: Buffer
}

/**
 * A compact in-memory history. Frequently read fields are stored in typed arrays, and the rest of each event as JSON. Events are
 * materialized on demand; the `…At` accessors read one field without doing so. Positions start at 0.
 */
export class EventColumns implements Iterable<HistoryEvent> {
  readonly #blocks: EventBlock[] = []
  readonly #strings = new StringInterner()
  readonly #shared = new LongValues()
  /** The long values by position. The text of such an event has null in their place. */
  readonly #longValues = new Map<number, unknown>()
  readonly #counts: Record<EventType, number> = { invoke: 0, ok: 0, fail: 0, info: 0 }
  #length = 0

  get length(): number {
    return this.#length
  }

  /** Counts the events of a type, or those among them whose positions match. */
  count(type: EventType, matches?: (at: number) => boolean): number {
    if (matches === undefined) return this.#counts[type]
    let count = 0
    for (let at = 0; at < this.#length; at++) if (this.typeAt(at) === type && matches(at)) count += 1
    return count
  }

  push(event: HistoryEvent): void {
    const { type, process, time, about, final, was, lineage, facts, txn, errorText } = event
    assert(Number.isInteger(process) && process >= 0 && process <= MAX_UINT32, 'a process has a number of 32 bits')
    const isLong = isLongValue(event.value)
    if (isLong) this.#longValues.set(this.#length, this.#shared.share(event.value))
    const kind =
      TYPES.indexOf(type) |
      (isLong ? HAS_LONG_VALUE : 0) |
      (was === undefined ? 0 : HAS_WAS) |
      (lineage === undefined ? 0 : HAS_LINEAGE) |
      (facts === undefined ? 0 : HAS_FACTS) |
      (txn === undefined ? 0 : HAS_TXN) |
      (errorText === undefined ? 0 : HAS_ERROR_TEXT) |
      (event.shownAs === undefined ? 0 : HAS_SHOWN_AS) |
      (event.served === true ? IS_SERVED : 0) |
      (event.retry === true ? IS_RETRY : 0) |
      (final === true ? IS_FINAL : 0) |
      (about === undefined ? 0 : about === 'own' ? ABOUT_OWN : ABOUT_CLUSTER)
    const text = encodePayload(isLong ? { ...event, value: null } : event)
    const row = this.#length & ROW_BITS
    if (row === 0) this.#blocks.push(emptyBlock())
    const block = this.#blocks.at(-1) as EventBlock
    const start = this.#textStart(this.#length)
    const end = start + Buffer.byteLength(text)
    assert(end <= MAX_UINT32, 'the text of a block of events has 32-bit offsets')
    // The last row of a block gives back the buffer's spare room.
    if (end > block.text.length || row === ROW_BITS) {
      const resized = Buffer.allocUnsafeSlow(row === ROW_BITS ? end : Math.max(end, 2 * block.text.length))
      block.text.copy(resized, 0, 0, start)
      block.text = resized
    }
    block.text.write(text, start)
    block.times[row] = time
    const id = (string: string | null | undefined): number => this.#strings.intern(string)
    const cells = [process, kind, id(event.f), id(event.key), id(event.client), id(event.node), id(event.error), end]
    for (let column = 0; column < COLUMNS; column++) block.cells[column * BLOCK_ROWS + row] = cells[column] as number
    this.#counts[type] += 1
    this.#length += 1
  }

  timeAt(at: number): number {
    return this.#block(at).times[at & ROW_BITS] ?? 0
  }

  processAt(at: number): number {
    return this.#cell(at, PROCESS)
  }

  typeAt(at: number): EventType {
    return TYPES[this.#cell(at, KIND) & TYPE_BITS] as EventType
  }

  fAt(at: number): string {
    return this.#strings.lookup(this.#cell(at, F)) ?? ''
  }

  keyAt(at: number): string | null {
    return this.#strings.lookup(this.#cell(at, KEY)) ?? null
  }

  /** Returns the event's key, or null if it has none or the consistency checkers ignore the event. */
  dataKeyAt(at: number): string | null {
    return this.#has(at, ABOUT_CLUSTER | ABOUT_OWN) ? null : this.keyAt(at)
  }

  /** Whether the event belongs to a data operation: one on a key, or one of a Maelstrom workload, which may have no key. */
  isDataAt(at: number): boolean {
    return !this.#has(at, ABOUT_CLUSTER | ABOUT_OWN)
  }

  /** Whether the event belongs to cluster administration, such as `promote n2`. */
  isAdministrationAt(at: number): boolean {
    return this.#has(at, ABOUT_CLUSTER)
  }

  /** Whether the event belongs to an interactive transaction, so that it has the field `txn`. */
  isInTransactionAt(at: number): boolean {
    return this.#has(at, HAS_TXN)
  }

  isMarkedServedAt(at: number): boolean {
    return this.#has(at, IS_SERVED)
  }

  isRetryAt(at: number): boolean {
    return this.#has(at, IS_RETRY)
  }

  clientAt(at: number): string | undefined {
    return this.#strings.lookup(this.#cell(at, CLIENT))
  }

  errorAt(at: number): string | undefined {
    return this.#strings.lookup(this.#cell(at, ERROR))
  }

  errorTextAt(at: number): string | undefined {
    return this.#has(at, HAS_ERROR_TEXT) ? this.eventAt(at).errorText : undefined
  }

  eventAt(at: number): HistoryEvent {
    const text = this.#block(at).text.toString('utf8', this.#textStart(at), this.#cell(at, TEXT_END))
    const client = this.clientAt(at)
    const node = this.#strings.lookup(this.#cell(at, NODE))
    const error = this.errorAt(at)
    return {
      process: this.processAt(at),
      type: this.typeAt(at),
      f: this.fAt(at),
      key: this.keyAt(at),
      time: this.timeAt(at),
      ...(client === undefined ? {} : { client }),
      ...(node === undefined ? {} : { node }),
      ...(error === undefined ? {} : { error }),
      ...(this.#has(at, ABOUT_CLUSTER) ? { about: 'cluster' } : {}),
      ...(this.#has(at, ABOUT_OWN) ? { about: 'own' } : {}),
      ...(this.isMarkedServedAt(at) ? { served: true } : {}),
      ...(this.isRetryAt(at) ? { retry: true } : {}),
      ...(this.#has(at, IS_FINAL) ? { final: true } : {}),
      ...decodePayload(text, this.#cell(at, KIND)),
      ...(this.#has(at, HAS_LONG_VALUE) ? { value: this.#longValues.get(at) } : {}),
    }
  }

  *[Symbol.iterator](): Generator<HistoryEvent, void> {
    for (let at = 0; at < this.#length; at++) yield this.eventAt(at)
  }

  #has(at: number, flags: number): boolean {
    return (this.#cell(at, KIND) & flags) !== 0
  }

  #cell(at: number, column: number): number {
    return this.#block(at).cells[column * BLOCK_ROWS + (at & ROW_BITS)] ?? 0
  }

  #textStart(at: number): number {
    return (at & ROW_BITS) === 0 ? 0 : this.#cell(at - 1, TEXT_END)
  }

  #block(at: number): EventBlock {
    const block = at >= 0 && at < this.#length ? this.#blocks[at >> BLOCK_BITS] : undefined
    if (block === undefined) throw new RangeError(`there is no event ${at}: the history has ${this.#length}`)
    return block
  }
}

function emptyBlock(): EventBlock {
  return {
    times: new Float64Array(BLOCK_ROWS),
    cells: new Uint32Array(COLUMNS * BLOCK_ROWS),
    text: Buffer.allocUnsafeSlow(INITIAL_TEXT_BYTES),
  }
}

/** Encodes the event's fields that have no column of their own. The most common case, only a null value, becomes the empty string. */
function encodePayload({ value, was, lineage, facts, txn, errorText, shownAs }: HistoryEvent): string {
  const extras = [was, lineage, facts, txn, errorText, shownAs].filter((field) => field !== undefined)
  if (extras.length === 0) return value === null ? '' : (JSON.stringify(value) ?? '')
  return JSON.stringify([value, ...extras])
}

function decodePayload(
  text: string,
  kind: number,
): Pick<HistoryEvent, 'value' | 'was' | 'lineage' | 'facts' | 'txn' | 'errorText' | 'shownAs'> {
  if (text === '') return { value: null }
  const parsed: unknown = JSON.parse(text)
  if ((kind & (HAS_WAS | HAS_LINEAGE | HAS_FACTS | HAS_TXN | HAS_ERROR_TEXT | HAS_SHOWN_AS)) === 0) return { value: parsed }
  const [value, ...extras] = parsed as unknown[]
  return {
    value,
    ...((kind & HAS_WAS) === 0 ? {} : { was: extras.shift() as string | null }),
    ...((kind & HAS_LINEAGE) === 0 ? {} : { lineage: extras.shift() as VersionLineage }),
    ...((kind & HAS_FACTS) === 0 ? {} : { facts: extras.shift() as ResultFacts }),
    ...((kind & HAS_TXN) === 0 ? {} : { txn: extras.shift() as number }),
    ...((kind & HAS_ERROR_TEXT) === 0 ? {} : { errorText: extras.shift() as string }),
    ...((kind & HAS_SHOWN_AS) === 0 ? {} : { shownAs: extras.shift() as string }),
  }
}
