/** Decides whether a transaction's reads are possible at one place in the commit order. */
import { hasOneView, type Visibility } from './levels.ts'
import { isRead, isWrite, type Kind, shownBy, type Transaction, writtenTo } from './transaction.ts'

export interface Commit {
  readonly transaction: Transaction
  /** The earlier commits that it must have seen. To see more never helps a later transaction, so no larger view is tried. */
  readonly view: readonly Commit[]
}

interface Rules {
  readonly kind: Kind
  readonly visibility: Visibility
  /** The commits that precede the transaction in its process or in real time, if the level cares. */
  readonly due: readonly Commit[]
}

/** One read, as the version of its key that it returned. */
interface Sight {
  /** The writers of the values that it shows. */
  readonly seen: readonly Commit[]
  /** The writers of newer versions. */
  readonly missed: readonly Commit[]
  readonly isBeforeOwnWrite: boolean
}

/** Returns null if the transaction cannot commit next. */
export function commitAfter(order: readonly Commit[], transaction: Transaction, rules: Rules): Commit | null {
  if (rules.visibility === 'uncommitted') return { transaction, view: [] }
  const sights: Sight[] = []
  for (const [at, step] of transaction.steps.entries()) {
    if (!isRead(step)) continue
    const sight = sightOf(order, transaction, at, rules)
    if (sight === null) return null
    sights.push(sight)
  }
  const view = viewOf(order, transaction, sights, rules)
  const mustSee = (sight: Sight, at: number): readonly Commit[] => {
    if (rules.visibility === 'monotonic') return sights.slice(0, at).flatMap(({ seen }) => seen)
    if (rules.visibility === 'cursor') return sight.isBeforeOwnWrite ? order : []
    return view
  }
  const missesTooMuch = sights.some((sight, at) => mustSee(sight, at).some((commit) => sight.missed.includes(commit)))
  return missesTooMuch ? null : { transaction, view }
}

/** Tries each version of the key: the committed ones, and on top of the newest those that the reader itself has made so far. */
function sightOf(order: readonly Commit[], { steps }: Transaction, at: number, { kind, visibility }: Rules): Sight | null {
  const read = steps[at]
  if (read === undefined) return null
  const [, key] = read
  const writers = order.filter(({ transaction }) => writes(transaction, key))
  const own = writtenTo(key, steps.slice(0, at))
  const shown = shownBy(read)
  const isBeforeOwnWrite = writtenTo(key, steps.slice(at)).length > 0
  const values: number[] = []
  const isShown = (): boolean =>
    kind === 'rw-register' ? shown[0] === values.at(-1) : shown.length === values.length && shown.every((value, i) => value === values[i])
  const mayMissOwn = !hasOneView(visibility)
  for (let count = 0; count <= writers.length; count++) {
    values.push(...writtenTo(key, writers[count - 1]?.transaction.steps ?? []))
    if (!isShown() || (own.length > 0 && !mayMissOwn)) continue
    const older = writers.slice(0, count)
    return { seen: kind === 'rw-register' ? older.slice(-1) : older, missed: writers.slice(count), isBeforeOwnWrite }
  }
  for (const value of own) {
    values.push(value)
    if (isShown() && (mayMissOwn || value === own.at(-1)))
      return { seen: kind === 'rw-register' ? [] : writers, missed: [], isBeforeOwnWrite }
  }
  return null
}

/** The smallest set of commits that the level makes visible to all reads of the transaction. */
function viewOf(order: readonly Commit[], { steps }: Transaction, sights: readonly Sight[], { visibility, due }: Rules): readonly Commit[] {
  if (!hasOneView(visibility)) return []
  if (visibility === 'latest') return order
  const seen = sights.flatMap((sight) => sight.seen)
  if (visibility === 'atomic') return seen
  const rivals = order.filter(({ transaction }) => steps.some((step) => isWrite(step) && writes(transaction, step[1])))
  const direct = [...seen, ...rivals, ...due]
  if (visibility === 'update-atomic') return direct
  if (visibility === 'transitive') return [...new Set(direct.flatMap((commit) => [commit, ...commit.view]))]
  return order.slice(0, order.findLastIndex((commit) => direct.includes(commit)) + 1)
}

function writes({ steps }: Transaction, key: number): boolean {
  return steps.some((step) => isWrite(step) && step[1] === key)
}
