/**
 * The newest writes that came by, by their names, and what became of each. The network may bring a request twice, to one node or to
 * two: minted twice it has two events, and whoever replaces one of them means both.
 */

import { assert } from '../../machine/assert.ts'
import { reached } from '../../machine/situations.ts'
import { readKey, readList, readPair } from '../shape.ts'
import { readVersion } from './shape.ts'
import { situations } from './situations.ts'
import { has, same } from './versions/causality.ts'
import type { Copy, Version } from './versions.ts'

/** Of a generation; two are kept, so at least so many of the newest are known. */
const MOST_WRITES = 10_000

/** A write that was sent to more nodes than this at once has a strange client. */
const MOST_EVENTS = 8

interface Made {
  readonly key: string
  /** Without its value, as are the others. */
  readonly first: Version
  /** Of further events. */
  others: readonly Version[]
}

const NO_OTHERS: readonly Version[] = []

export class RecentWrites {
  #young = new Map<string, Made>()
  #old = new Map<string, Made>()

  add(key: string, versions: readonly Version[]): void {
    for (const version of versions) {
      const known = this.#find(key, version.op)
      if (known === null) this.#begin(key, version)
      else if (!isKnown(known, version) && known.others.length + 1 < MOST_EVENTS)
        known.others = [...known.others, { ...version, value: null }]
    }
  }

  /** The newest of them as plain data, the oldest first: a record tells them to a later life, once the copies that did are gone. */
  get record(): unknown {
    return [...this.#old.values(), ...this.#young.values()]
      .slice(-MOST_WRITES)
      .map(({ key, first, others }) => [key, [first, ...others].map(pack)])
  }

  recover(raw: unknown): void {
    for (const [key, versions] of readWrites(raw)) this.add(key, versions)
  }

  find(key: string, op: string): Version | null {
    return this.#find(key, op)?.first ?? null
  }

  /** The copy without versions of writes that, minted elsewhere as well, are known here to have been replaced. */
  withoutReplaced(key: string, copy: Copy): Copy {
    const { seen, versions } = copy
    const left = versions.filter((version) => !this.#isReplaced(key, version, copy))
    if (left.length === versions.length) return copy
    reached(situations.twinDropped)
    return { seen, versions: left }
  }

  #isReplaced(key: string, version: Version, { seen, versions }: Copy): boolean {
    const made = this.#find(key, version.op)
    if (made === null) return false
    const isGone = ({ dot }: Version): boolean =>
      !same(dot, version.dot) && has(seen, dot) && !versions.some((other) => same(other.dot, dot))
    return isGone(made.first) || made.others.some(isGone)
  }

  #begin(key: string, version: Version): void {
    if (this.#young.size >= MOST_WRITES) {
      this.#old = this.#young
      this.#young = new Map()
    }
    this.#young.set(version.op, { key, first: { ...version, value: null }, others: NO_OTHERS })
  }

  #find(key: string, op: string): Made | null {
    const found = this.#young.get(op) ?? this.#old.get(op)
    return found?.key === key ? found : null
  }
}

function isKnown({ first, others }: Made, { dot }: Version): boolean {
  return same(first.dot, dot) || others.some((other) => same(other.dot, dot))
}

/** Without the names of the fields, which would be most of it. */
function pack({ op, dot, clock, wallMs }: Version): unknown {
  return [op, dot.actor, dot.n, wallMs, clock]
}

function unpack(raw: unknown): Version | undefined {
  if (!Array.isArray(raw)) return undefined
  const [op, actor, n, wallMs, clock] = raw as readonly unknown[]
  return readVersion({ op, dot: { actor, n }, wallMs, clock, value: null })
}

/** What a record says of them, key by key. Throws for what was not written here. */
export function readWrites(raw: unknown): readonly (readonly [string, readonly Version[]])[] {
  const read = readList(raw, (one) => readPair(one, readKey, (versions) => readList(versions, unpack, MOST_EVENTS)), MOST_WRITES)
  assert(read !== undefined, 'the writes of a record are readable')
  return read
}
