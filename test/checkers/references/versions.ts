/** References for stores with siblings. They work on the transitive closure of the relation "supersedes". */
import type { HistoryOperation } from '../../../src/history/operation-pairing.ts'
import type { Random } from '../../../src/protocol/random.ts'
import type { Answer, Store } from './generated-histories.ts'
import { attempted, type Reference, somePair, succeeded } from './reference.ts'

/** A write supersedes what its client has read or written, unless it is blind. A version's value is its name. */
function siblingStore(random: Random): Store {
  const contexts = new Map<string, readonly string[]>()
  const values = new Map<string, unknown>()
  const kinds = random.pick([
    ['get', 'put'],
    ['get', 'get', 'put', 'put', 'del'],
  ])
  let current: string[] = []
  let serial = 0
  const show = (seen: readonly string[]): Answer => ({ value: seen.flatMap((name) => values.get(name) ?? []), lineage: { seen } })
  return {
    last: new Array(random.between(1, 2)).fill({ f: 'get', key: 'x' }),
    ask(client) {
      const f = random.pick(kinds)
      return { f, key: 'x', value: f === 'put' ? `${client}.${++serial}` : null }
    },
    apply({ f, value, client = '' }) {
      if (f === 'get') {
        contexts.set(client, current)
        return show(current)
      }
      const made = String(value ?? `${client}.${++serial}`)
      const over = random.chance(0.3) ? [] : (contexts.get(client) ?? [])
      current = [...current.filter((name) => !over.includes(name)), made]
      values.set(made, value)
      contexts.set(client, [made])
      return { lineage: { made, over } }
    },
    spoil({ lineage }) {
      if (lineage?.seen === undefined || values.size === 0) return undefined
      const [seen, name] = [lineage.seen, random.pick([...values.keys()])]
      return show(seen.includes(name) ? seen.filter((other) => other !== name) : random.pick([[...seen, name], [name]]))
    },
  }
}

const seenBy = ({ completion }: HistoryOperation): readonly string[] => completion?.lineage?.seen ?? []
const nameOf = ({ completion }: HistoryOperation): string => completion?.lineage?.made ?? ''

class Lineage {
  readonly reads: readonly HistoryOperation[]
  readonly writes: readonly HistoryOperation[]
  /** The writes without an answer, of which the history does not tell what they superseded. */
  readonly unanswered: readonly HistoryOperation[]

  constructor(operations: readonly HistoryOperation[]) {
    this.reads = succeeded(operations, 'get')
    this.writes = succeeded(operations, 'put', 'del')
    this.unanswered = attempted(operations, 'put', 'del').filter(({ outcome }) => outcome === 'info')
  }

  writeOf(name: string): HistoryOperation | undefined {
    return this.writes.find((write) => nameOf(write) === name)
  }

  supersedes(newer: string, older: string): boolean {
    return this.writeOf(newer)?.completion?.lineage?.over?.some((name) => name === older || this.supersedes(name, older)) === true
  }

  covers(read: HistoryOperation, name: string): boolean {
    return seenBy(read).some((shown) => shown === name || this.supersedes(shown, name))
  }

  /** Tombstones get purged, so a deleted version may be missing, and so may a delete as long as nothing that it deleted is back. */
  reflects(read: HistoryOperation, name: string): boolean {
    if (this.covers(read, name)) return true
    if (this.writeOf(name)?.f === 'del') return !seenBy(read).some((shown) => this.supersedes(name, shown))
    return this.writes.some((write) => write.f === 'del' && write.begin < read.end && this.supersedes(nameOf(write), name))
  }

  /** Whether a write supersedes one that began only after its end, which no client can record. */
  get isAcausal(): boolean {
    return somePair(this.writes, (a, b) => a.end < b.begin && this.supersedes(nameOf(a), nameOf(b)))
  }
}

/** No read shows what nobody wrote, and the last one reflects every acknowledged write. */
export function versions(forbidsFalseSiblings: boolean): Reference {
  return {
    name: 'siblings',
    store: siblingStore,
    judge(operations) {
      const lineage = new Lineage(operations)
      const { reads, writes, unanswered } = lineage
      const isPhantom = (read: HistoryOperation, name: string): boolean => {
        const write = lineage.writeOf(name)
        return write === undefined ? !unanswered.some(({ invoke }) => name.startsWith(`${invoke.client}.`)) : write.begin > read.end
      }
      if (reads.some((read) => seenBy(read).some((name) => isPhantom(read, name)))) return 'invalid'
      if (lineage.isAcausal) return 'any'
      if (forbidsFalseSiblings && reads.some((read) => somePair(seenBy(read), (a, b) => lineage.supersedes(a, b)))) return 'invalid'
      const last = reads.at(-1)
      if (last === undefined) return 'not invalid'
      const due = writes.filter(({ end }) => end < last.begin)
      if (due.some((write) => !lineage.reflects(last, nameOf(write)))) return unanswered.length > 0 ? 'any' : 'invalid'
      return writes.length > 0 && due.length === writes.length ? 'valid' : 'unknown'
    },
  }
}

/** The four guarantees of Terry et al. (1994). */
export const sessions: Reference = {
  name: 'siblings',
  store: siblingStore,
  judge(operations) {
    const lineage = new Lineage(operations)
    const { reads, writes, unanswered } = lineage
    const earlier = (list: readonly HistoryOperation[], { invoke, begin }: HistoryOperation): HistoryOperation[] =>
      list.filter((other) => other.invoke.client === invoke.client && other.end < begin)
    const requiredOf = (read: HistoryOperation): string[] => [
      ...earlier(writes, read).map(nameOf),
      ...earlier(reads, read).flatMap(seenBy),
      ...seenBy(read)
        .flatMap((name) => lineage.writeOf(name) ?? [])
        .flatMap((write) => [...earlier(writes, write).slice(-1).map(nameOf), ...earlier(reads, write).slice(-1).flatMap(seenBy)]),
    ]
    if (lineage.isAcausal) return 'any'
    if (reads.some((read) => requiredOf(read).some((name) => !lineage.reflects(read, name))))
      return unanswered.length > 0 ? 'any' : 'invalid'
    return reads.some((read) => earlier([...reads, ...writes], read).length > 0) ? 'valid' : 'not invalid'
  },
}

/** Each read reflects the latest of the writes that were acknowledged before it. */
export const freshReads: Reference = {
  name: 'siblings',
  store: siblingStore,
  judge(operations) {
    const lineage = new Lineage(operations)
    const { reads, writes, unanswered } = lineage
    const dueAt = (read: HistoryOperation): string[] => {
      const names = writes.filter(({ end }) => end < read.begin).map(nameOf)
      return names.filter((name) => !names.some((other) => lineage.supersedes(other, name)))
    }
    if (lineage.isAcausal) return 'any'
    if (reads.some((read) => dueAt(read).some((name) => !lineage.reflects(read, name)))) return unanswered.length > 0 ? 'any' : 'invalid'
    return reads.some((read) => dueAt(read).length > 0) ? 'valid' : 'unknown'
  },
}

/** A read is stale if it lacks the write that was acknowledged last before it, or an earlier sibling that a later read still shows. */
export const staleness: Reference = {
  name: 'siblings',
  store: siblingStore,
  judge(operations) {
    const { reads, writes, unanswered, isAcausal } = new Lineage(operations)
    if (unanswered.length > 0 || isAcausal) return 'any'
    return reads.some(({ begin }) => writes.some(({ end }) => end < begin)) ? 'valid' : 'unknown'
  },
  figure(operations) {
    const lineage = new Lineage(operations)
    const reads = lineage.reads.filter(({ begin }) => lineage.writes.some(({ end }) => end < begin))
    const stale = reads.filter((read) => {
      const due = lineage.writes.filter(({ end }) => end < read.begin)
      const showsLaterWrite = ({ end }: HistoryOperation): boolean =>
        seenBy(read).some((name) => (lineage.writeOf(name)?.begin ?? -1) > end)
      const isShownLater = (name: string): boolean => reads.some((other) => other.begin > read.begin && seenBy(other).includes(name))
      return due.some(
        (write) =>
          !lineage.covers(read, nameOf(write)) &&
          (isShownLater(nameOf(write)) || (due.every(({ end }) => end <= write.end) && !showsLaterWrite(write))),
      )
    })
    return `${stale.length} of ${reads.length} reads were stale`
  },
}
