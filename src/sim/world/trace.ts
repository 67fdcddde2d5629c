/** The trace of a simulated run: a hash over all events, and the most recent human-readable rows. */
import { crc32 } from 'node:zlib'

const TAIL_ROWS = 40

/** The kinds of event that go into the trace hash. Each is hashed as its position, from 1, so reordering them changes every hash. */
const KINDS = ['send', 'deliver', 'drop', 'turn', 'write', 'synced', 'fault', 'invoke', 'result'] as const
export type TraceKind = (typeof KINDS)[number]

export type RowListener = (row: string, atUs: number) => void

export class SimTrace {
  /** Whether anything is recorded. If not, the trace has neither rows nor a hash. */
  readonly isOn: boolean
  readonly #rows: string[] = []
  readonly #onRow: RowListener | null
  readonly #header = new Float64Array(4)
  readonly #headerBytes = new Uint8Array(this.#header.buffer)
  #low = 0
  #high = 0x9e3779b9

  constructor(onRow: RowListener | null, isOn = true) {
    this.isOn = isOn || onRow !== null
    this.#onRow = onRow
  }

  get isRead(): boolean {
    return this.#onRow !== null
  }

  /** Adds one event to the trace hash: its time, its kind, the number of the endpoint involved (`actor`), and any content. */
  hashEvent(atUs: number, kind: TraceKind, actor: number, content: Uint8Array | string | null): void {
    this.#header[0] = atUs
    this.#header[1] = KINDS.indexOf(kind) + 1
    this.#header[2] = actor
    this.#header[3] = content?.length ?? -1
    this.#low = crc32(this.#headerBytes, this.#low)
    if (content !== null) this.#low = crc32(typeof content === 'string' ? Buffer.from(content) : content, this.#low)
    this.#high = Math.imul((this.#high ^ this.#low) >>> 0, 0x85ebca6b) ^ (this.#high >>> 15)
  }

  /** Adds a human-readable row. Only the most recent rows are retained. */
  addRow(atUs: number, text: string): void {
    if (!this.isOn) return
    const line = `${(atUs / 1000).toFixed(3).padStart(11)} ${text}`
    this.#onRow?.(line, atUs)
    this.#rows.push(line)
    if (this.#rows.length > TAIL_ROWS * 2) this.#rows.splice(0, TAIL_ROWS)
  }

  tail(): string[] {
    return this.#rows.slice(-TAIL_ROWS)
  }

  /** Returns the hash of all events so far as sixteen hex digits. Identical runs have the same hash. */
  hash(): string | null {
    if (!this.isOn) return null
    return [this.#high, this.#low].map((word) => (word >>> 0).toString(16).padStart(8, '0')).join('')
  }
}
