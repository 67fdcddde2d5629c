/** Chooses what the reads of a store's transaction see, as freely as its level allows. */
import type { Random } from '../../../../src/protocol/random.ts'
import { hasOneView, type Visibility } from './levels.ts'
import { isRead, isWrite, KEYS, type Kind, type Step, writtenTo } from './transaction.ts'

/** A committed transaction in a store's log. */
export interface Entry {
  readonly process: number
  readonly steps: readonly Step[]
  /** The entries that its reads saw. */
  readonly view: ReadonlySet<Entry>
}

export interface Reader {
  readonly kind: Kind
  readonly visibility: Visibility
  readonly steps: readonly Step[]
  /** The log up to the transaction's own place. */
  readonly before: readonly Entry[]
  /** The entries that precede it in its process or in real time, if the level cares. */
  readonly due: readonly Entry[]
}

export interface Reading {
  /** The values that each read finds, oldest first, by the position of its step. */
  readonly found: ReadonlyMap<number, readonly number[]>
  readonly view: ReadonlySet<Entry>
}

export function valuesOf(key: number, entries: readonly Entry[]): number[] {
  return entries.flatMap(({ steps }) => writtenTo(key, steps))
}

export function read(reader: Reader, random: Random): Reading {
  const { kind, visibility, steps, before } = reader
  const found = new Map<number, number[]>()
  const view = hasOneView(visibility) ? oneView(reader, random) : new Set<Entry>()
  for (const [at, step] of steps.entries()) {
    if (!isRead(step)) continue
    const [, key] = step
    const writers = writersOf(key, before)
    const own = hasOneView(visibility) || random.chance(0.6) ? writtenTo(key, steps.slice(0, at)) : []
    if (!hasOneView(visibility)) {
      if (visibility !== 'monotonic') view.clear()
      const holdsCursor = visibility === 'cursor' && writtenTo(key, steps.slice(at)).length > 0
      const isNewest = holdsCursor || (kind === 'list-append' && own.length > 0) || random.chance(0.4)
      for (const entry of writers.slice(0, isNewest ? undefined : random.between(0, writers.length))) view.add(entry)
    }
    const visible = writers.slice(0, writers.findLastIndex((entry) => view.has(entry)) + 1)
    if (visibility === 'monotonic' && kind === 'list-append') for (const entry of visible) view.add(entry)
    found.set(at, [...valuesOf(key, visible), ...own])
  }
  return { found, view }
}

function oneView({ kind, visibility, steps, before, due }: Reader, random: Random): Set<Entry> {
  if (visibility === 'latest') return new Set(before)
  const rivals = rivalsOf(steps, before)
  if (visibility === 'snapshot') {
    const oldest = before.findLastIndex((entry) => rivals.includes(entry) || due.includes(entry)) + 1
    return new Set(before.slice(0, random.pick([oldest, random.between(oldest, before.length)])))
  }
  const view = new Set(before.filter((entry) => random.chance(0.5) || (visibility !== 'atomic' && rivals.includes(entry))))
  // A list shows every element below the newest one that it has.
  const listKeys = KEYS.filter((key) => kind === 'list-append' && steps.some((step) => isRead(step) && step[1] === key))
  for (const key of listKeys) {
    const readsOwn = steps.some((step, at) => isRead(step) && step[1] === key && writtenTo(key, steps.slice(0, at)).length > 0)
    if (readsOwn) for (const entry of writersOf(key, before)) view.add(entry)
  }
  // The loop also visits the entries that it adds.
  for (const entry of view) {
    const older = before.slice(0, before.indexOf(entry))
    const below = listKeys.flatMap((key) => (writtenTo(key, entry.steps).length > 0 ? writersOf(key, older) : []))
    const causes = visibility === 'transitive' ? [...entry.view, ...rivalsOf(entry.steps, older)] : []
    for (const other of [...below, ...causes]) view.add(other)
  }
  return view
}

function writersOf(key: number, entries: readonly Entry[]): Entry[] {
  return entries.filter(({ steps }) => writtenTo(key, steps).length > 0)
}

/** The entries that write a key which these steps write too. */
function rivalsOf(steps: readonly Step[], entries: readonly Entry[]): Entry[] {
  return steps.filter(isWrite).flatMap(([, key]) => writersOf(key, entries))
}
