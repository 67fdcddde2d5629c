/** Encoding and decoding of a node's disk records, and a buffer of the most recent ones for the `log` command. */
import { assert } from '../../../protocol/assert.ts'
import { decode, encodeTransient } from '../../../protocol/codec.ts'
import { isNode } from '../../../protocol/endpoint-ids.ts'
import type { Stream } from '../../../protocol/machine.ts'
import type { DynamoRecord } from '../core/node-context.ts'
import { parseCopy } from '../versions/version-parsers.ts'

export function streamOf(record: DynamoRecord): Stream {
  return record.kind === 'hint' || record.kind === 'hint-gone' ? 'bulk' : 'log'
}

export function encodeDynamoRecord(record: DynamoRecord): Uint8Array {
  return encodeTransient(record)
}

/** Decodes a disk record. Its checksum was already verified, so an unreadable record is a bug and stops the node. */
export function decodeDynamoRecord(bytes: Uint8Array, where: string): DynamoRecord {
  const record = parseRecord(decode(bytes))
  assert(record !== null, `${where} is not readable`)
  return record
}

function parseRecord(raw: unknown): DynamoRecord | null {
  if (typeof raw !== 'object' || raw === null) return null
  const { kind, key, home, sinceMs, history, arriving, writes, reaped: rawPurged, copy: rawCopy } = raw as Readonly<Record<string, unknown>>
  if (kind === 'map') return { kind, history, arriving }
  if (kind === 'made') return { kind, writes }
  if (typeof key !== 'string') return null
  if (kind === 'drop') return { kind, key, reaped: parseCopy(rawPurged) ?? null }
  const copy = kind === 'hint-gone' ? undefined : parseCopy(rawCopy)
  if (kind === 'copy' || kind === 'reaped') return copy === undefined ? null : { kind, key, copy }
  if (typeof home !== 'string' || !isNode(home)) return null
  if (kind === 'hint-gone') return { kind, home, key }
  if (kind !== 'hint' || copy === undefined || typeof sinceMs !== 'number') return null
  return { kind, home, key, copy, sinceMs }
}

export interface RecordSummary {
  readonly stream: Stream
  /** The 1-based position in the stream, counting recovered records. */
  readonly position: number
  readonly kind: DynamoRecord['kind']
  readonly key: string | null
  /** Number of versions in the record's copy, or 0 if it has no copy. */
  readonly versions: number
  readonly home: string | null
}

const MAX_LINES = 200

/** The most recent disk records, in write order, for the `log` command. Recovered ones come first: the main log's, then the hints'. */
export class RecentRecords {
  #lines: RecordSummary[] = []

  add(position: number, record: DynamoRecord): void {
    this.#lines.push({
      stream: streamOf(record),
      position,
      kind: record.kind,
      key: 'key' in record ? record.key : null,
      versions: 'copy' in record ? record.copy.versions.length : 0,
      home: 'home' in record ? record.home : null,
    })
    if (this.#lines.length >= 2 * MAX_LINES) this.#lines = this.#lines.slice(-MAX_LINES)
  }

  newest(limit: number): readonly RecordSummary[] {
    return this.#lines.slice(-Math.max(0, Math.min(limit, MAX_LINES)))
  }
}
