/** Works out which write each read of a key saw, although values may repeat: by the store's name for the version, or else by elimination. */
import { isEarlierWrite } from '../../../history/earlier-run-writes.ts'
import { INITIAL_VERSION } from '../../../models/transactions.ts'
import { type Interval, IntervalIndex } from './interval-index.ts'
import { comparableValue, type KeyAccess, type KnownValue } from './key-accesses.ts'
import type { RecordedTransaction } from './recorded-transactions.ts'

/** One version of a key. If it was ever installed, that happened within its interval. */
export interface KeyVersion extends Interval {
  /**
   * `final` and `intermediate` are writes: a transaction's last one to the key, or an earlier one. `unidentified` is what a read saw if
   * several writes fit. `garbage` is what it saw if none fits.
   */
  readonly kind: 'initial' | 'final' | 'intermediate' | 'unidentified' | 'garbage'
  readonly key: string
  readonly value: KnownValue
  readonly writer?: RecordedTransaction
  /** For garbage: the name of a known version that has another value, or that was written after the read. */
  readonly claimedVersion?: string
  /** For an unidentified version: lists the writes that fit. Not set if the store named it, and only writes without an answer fit. */
  readonly candidates?: () => Candidates
}

export interface Candidates {
  readonly versions: readonly KeyVersion[]
  /** False if more writes fit than are listed. */
  readonly isComplete: boolean
}

/** Of the writes of one value, this many of the latest are listed as candidates, and the first one. */
const MAX_CANDIDATES = 8

/** Versions by their value. Those with an unknown value are under `undefined`. */
type VersionsByValue = Map<KnownValue, IntervalIndex<KeyVersion>>

export class KeyVersions {
  readonly initial: KeyVersion
  readonly #byWrite = new Map<KeyAccess, KeyVersion>()
  readonly #byName = new Map<string, KeyVersion[]>()
  /** The final writes of transactions that did not fail, and the initial version. */
  readonly #installable = new IntervalIndex<KeyVersion>()
  readonly #byValue: VersionsByValue = new Map()
  readonly #unnamedByValue: VersionsByValue = new Map()
  /** By value: every write of it, also those that nobody should see. */
  readonly #allByValue = new Map<KnownValue, KeyVersion[]>()
  /** By the store's name for the version, or else by the read. */
  readonly #unidentified = new Map<string | KeyAccess, KeyVersion>()
  /** The values of the acknowledged writes whose versions have no name. */
  readonly #unnamedAcknowledged = new Set<KnownValue>()
  /** Whether the key is from an earlier run, of which the history has only the last value. */
  #hasEarlierRun = false

  constructor(key: string) {
    this.initial = { kind: 'initial', key, value: null, begin: -1, end: -1 }
    this.#installable.add(this.initial)
    addByValue(this.#byValue, this.initial)
    addByValue(this.#unnamedByValue, this.initial)
  }

  /** Adds a write. Call it in the order of the writers' `commitBegin`. */
  addWrite(writer: RecordedTransaction, write: KeyAccess): void {
    const { key, value } = write
    const kind = writer.writes.get(key) === write ? 'final' : 'intermediate'
    const version: KeyVersion = { kind, key, value, writer, begin: writer.commitBegin, end: writer.end }
    const isInstallable = kind === 'final' && writer.outcome !== 'fail'
    this.#hasEarlierRun ||= isEarlierWrite(write.operation.invoke)
    this.#byWrite.set(write, version)
    if (writer.version !== undefined) this.#byName.getOrInsert(writer.version, []).push(version)
    this.#allByValue.getOrInsert(comparableValue(value), []).push(version)
    if (!isInstallable) return
    this.#installable.add(version)
    addByValue(this.#byValue, version)
    if (writer.version !== undefined) return
    addByValue(this.#unnamedByValue, version)
    if (writer.outcome === 'ok') this.#unnamedAcknowledged.add(comparableValue(value))
  }

  writtenBy(write: KeyAccess): KeyVersion {
    return this.#byWrite.get(write) ?? this.initial
  }

  /** Returns the version that a read saw. The read must not follow a write of its own transaction to this key. */
  readBy(read: KeyAccess): KeyVersion {
    const { key, value, version: name, operation } = read
    if (name === INITIAL_VERSION && value === null) return this.initial
    const named = name === undefined ? [] : (this.#byName.get(name) ?? [])
    const exact = named.findLast((version) => mayBeEqual(version.value, value) && version.begin < operation.end)
    if (exact !== undefined) return exact
    // A name that no known write has belongs to a write whose answer was lost, or to one of an earlier run.
    const unnamed = name === undefined ? null : this.#eliminate(read, this.#unnamedByValue)
    if (unnamed !== null) return unnamed
    const garbage: KeyVersion = { kind: 'garbage', key, value, begin: -1, end: -1 }
    const hadBegun = ({ writer }: KeyVersion): boolean => (writer?.operations[0]?.begin ?? -1) < operation.end
    if (named.length > 0)
      return (
        named.findLast((version) => mayBeEqual(version.value, value) && hadBegun(version)) ?? { ...garbage, claimedVersion: name ?? '' }
      )
    if (name !== undefined && read.isRow)
      return this.#remember(name, value, () => ({ ...garbage, kind: 'unidentified', end: operation.end }))
    if (name !== undefined && this.#hasEarlierRun) return { ...garbage, kind: 'unidentified' }
    return this.#eliminate(read, this.#byValue) ?? this.#pickAny(value, hadBegun) ?? garbage
  }

  /** Returns a write of the value that had begun. One that may commit is preferred, since reading it may be no anomaly. */
  #pickAny(value: KnownValue, hadBegun: (version: KeyVersion) => boolean): KeyVersion | undefined {
    const begun = this.#allByValue.get(comparableValue(value))?.filter(hadBegun) ?? []
    return begun.findLast(({ kind, writer }) => kind === 'final' && writer?.outcome !== 'fail') ?? begun[0]
  }

  /** Returns the only version that the read can have seen, an unidentified version if there are several, or null if there is none. */
  #eliminate(read: KeyAccess, byValue: VersionsByValue): KeyVersion | null {
    const {
      key,
      value,
      version: name,
      operation: { end: readEnd },
    } = read
    const indexes = value === undefined ? [this.#installable] : [byValue.get(comparableValue(value)), byValue.get(undefined)]
    const fitting = indexes.flatMap((index) => (index !== undefined && index.countBefore(readEnd) > 0 ? [index] : []))
    const [only] = fitting
    if (only === undefined) return null
    if (fitting.length === 1 && only.countBefore(readEnd) === 1) return only.items[0] ?? null
    const begin = Math.min(...fitting.map(({ items }) => items[0]?.begin ?? -1))
    const end = Math.min(readEnd, Math.max(...fitting.map((index) => index.latestEndBefore(readEnd))))
    const isAmbiguous = name === undefined || this.#unnamedAcknowledged.has(comparableValue(value))
    const candidates = (): Candidates => candidatesBefore(fitting, readEnd)
    return this.#remember(name ?? read, value, () => ({ kind: 'unidentified', key, value, begin, end, ...(isAmbiguous && { candidates }) }))
  }

  #remember(id: string | KeyAccess, value: KnownValue, create: () => KeyVersion): KeyVersion {
    const known = this.#unidentified.get(id)
    const version = known !== undefined && mayBeEqual(known.value, value) ? known : create()
    this.#unidentified.set(id, version)
    return version
  }
}

function candidatesBefore(indexes: readonly IntervalIndex<KeyVersion>[], position: number): Candidates {
  const versions = indexes.flatMap((index) => {
    const count = index.countBefore(position)
    return [...index.items.slice(0, 1), ...index.items.slice(Math.max(1, count - MAX_CANDIDATES), count)]
  })
  return { versions, isComplete: indexes.every((index) => index.countBefore(position) <= MAX_CANDIDATES + 1) }
}

function addByValue(byValue: VersionsByValue, version: KeyVersion): void {
  const value = comparableValue(version.value)
  const index = byValue.getOrInsertComputed(value, () => new IntervalIndex())
  index.add(version)
}

export function mayBeEqual(a: KnownValue, b: KnownValue): boolean {
  return a === b || a === undefined || b === undefined || comparableValue(a) === comparableValue(b)
}

/** Returns a function that gives the versions of a key. */
export function indexVersions(transactions: readonly RecordedTransaction[]): (key: string) => KeyVersions {
  const keys = new Map<string, KeyVersions>()
  const versionsOf = (key: string): KeyVersions => keys.getOrInsertComputed(key, () => new KeyVersions(key))
  for (const writer of transactions.filter(({ writes }) => writes.size > 0).sort((a, b) => a.commitBegin - b.commitBegin))
    for (const access of writer.accesses) if (access.isWrite) versionsOf(access.key).addWrite(writer, access)
  return versionsOf
}
