/** Tracks recent writes by id: a duplicated request can create two versions, and superseding one must supersede both. */
import { assert } from '../../../protocol/assert.ts'
import { reached } from '../../../protocol/situations.ts'
import { readList, readPair } from '../../../util/schema.ts'
import { readKey } from '../../shared/message-field-schemas.ts'
import { situations } from '../situations.ts'
import { hasDot, isSameDot } from './causal-context.ts'
import { parseVersion } from './version-parsers.ts'
import type { KeyCopy, ValueVersion } from './version-types.ts'

/** Capacity of each of the two tables of recent writes (newer and older), so at least this many writes are always remembered. */
const MAX_WRITES = 10_000

/** Maximum number of versions remembered for one write. A correct client never retries a write through more coordinators than this. */
const MAX_DOTS_PER_WRITE = 8

interface WriteEntry {
  readonly key: string
  /** The first version that the write created, without its value. */
  readonly first: ValueVersion
  /** Further versions of the same write, created by retries and so with different dots (version ids). */
  others: readonly ValueVersion[]
}

const NO_OTHERS: readonly ValueVersion[] = []

export class RecentWrites {
  #young = new Map<string, WriteEntry>()
  #old = new Map<string, WriteEntry>()

  /** Remembers the versions. Returns whether one of their writes is known to have created more than one version. */
  add(key: string, versions: readonly ValueVersion[]): boolean {
    let hasDuplicates = false
    for (const version of versions) {
      const entry = this.#find(key, version.op)
      if (entry === null) this.#insert(key, version)
      else if (!isKnown(entry, version) && entry.others.length + 1 < MAX_DOTS_PER_WRITE)
        entry.others = [...entry.others, withoutValue(version)]
      hasDuplicates ||= entry !== null && entry.others.length > 0
    }
    return hasDuplicates
  }

  /** The recent writes as plain data, oldest first. Saved to disk before log compaction drops the records that they came from. */
  get record(): unknown {
    return [...this.#old.values(), ...this.#young.values()]
      .slice(-MAX_WRITES)
      .map(({ key, first, others }) => [key, [first, ...others].map(pack)])
  }

  recover(raw: unknown): void {
    for (const [key, versions] of parseRecentWrites(raw)) this.add(key, versions)
  }

  find(key: string, op: string): ValueVersion | null {
    return this.#find(key, op)?.first ?? null
  }

  /**
   * Returns the copy without superseded duplicates. If a write has two versions (from two coordinators) and one was superseded, the other
   * is dropped too.
   */
  withoutSuperseded(key: string, copy: KeyCopy): KeyCopy {
    const { seen, versions } = copy
    const surviving = versions.filter((version) => !this.#isSuperseded(key, version, copy))
    if (surviving.length === versions.length) return copy
    reached(situations.twinDropped)
    return { seen, versions: surviving }
  }

  #isSuperseded(key: string, version: ValueVersion, { seen, versions }: KeyCopy): boolean {
    const entry = this.#find(key, version.op)
    if (entry === null) return false
    const isGone = ({ dot }: ValueVersion): boolean =>
      !isSameDot(dot, version.dot) && hasDot(seen, dot) && !versions.some((other) => isSameDot(other.dot, dot))
    return isGone(entry.first) || entry.others.some(isGone)
  }

  #insert(key: string, version: ValueVersion): void {
    if (this.#young.size >= MAX_WRITES) {
      this.#old = this.#young
      this.#young = new Map()
    }
    this.#young.set(version.op, { key, first: withoutValue(version), others: NO_OTHERS })
  }

  #find(key: string, op: string): WriteEntry | null {
    const found = this.#young.get(op) ?? this.#old.get(op)
    return found?.key === key ? found : null
  }
}

function withoutValue({ dot, clock, op, wallMs }: ValueVersion): ValueVersion {
  return { dot, clock, value: null, op, wallMs }
}

function isKnown({ first, others }: WriteEntry, { dot }: ValueVersion): boolean {
  return isSameDot(first.dot, dot) || others.some((other) => isSameDot(other.dot, dot))
}

/** Encodes a version as a tuple, since field names would take most of the space. */
function pack({ op, dot, clock, wallMs }: ValueVersion): unknown {
  return [op, dot.actor, dot.n, wallMs, clock]
}

function unpack(raw: unknown): ValueVersion | undefined {
  if (!Array.isArray(raw)) return undefined
  const [op, actor, n, wallMs, clock] = raw as readonly unknown[]
  return parseVersion({ op, dot: { actor, n }, wallMs, clock, value: null })
}

export function parseRecentWrites(raw: unknown): readonly (readonly [string, readonly ValueVersion[]])[] {
  const parsed = readList(raw, (item) => readPair(item, readKey, (versions) => readList(versions, unpack, MAX_DOTS_PER_WRITE)), MAX_WRITES)
  assert(parsed !== undefined, 'the writes of a record are readable')
  return parsed
}
