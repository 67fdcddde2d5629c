/**
 * What a fragment stores under the key of a row: the columns on one line, and the bookkeeping of updates as JSON on a second one. A row that was never
 * updated has no second line, nor has any row that an earlier version stored.
 */

export interface RowRecord {
  /** As `storedText` writes them. Null: the row is not here. A record stays behind as a tombstone when its row moves away. */
  readonly columns: string | null
  /** Grows with each write, so a record never has the same text twice and a delayed compare-and-set cannot succeed. */
  readonly version: number
  /** Set while the row is moving away. `to`: the part of its new fragment. `id`: the version with which the lock was taken. */
  readonly lock?: { readonly to: string; readonly id: number } | undefined
  /** By the part of another fragment, the id of the newest lock there whose move was committed here. */
  readonly commits?: Readonly<Record<string, number>> | undefined
}

/** `text`: null where nothing is stored. */
export function readRecord(text: string | null): RowRecord {
  const at = text?.lastIndexOf('\n') ?? -1
  if (text === null || at === -1) return { columns: text, version: 0 }
  try {
    const { version, lock, commits, tombstone } = JSON.parse(text.slice(at + 1))
    if (Number.isSafeInteger(version)) return { columns: tombstone === true ? null : text.slice(0, at), version, lock, commits }
  } catch {
    // Earlier versions let `put` write any text under the key of a row.
  }
  return { columns: text, version: 0 }
}

/** The text of the next version of a record. */
export function revised(record: RowRecord, changes: Partial<Omit<RowRecord, 'version'>>): string {
  const { columns, version, lock, commits } = { ...record, ...changes }
  return `${columns ?? ''}\n${JSON.stringify({ version: version + 1, lock, commits, ...(columns === null && { tombstone: true }) })}`
}
