/** Decides a consistency model by trying every order of commits. The writes of each key take effect in that order. */
import type { Level } from './levels.ts'
import { isRead, type Kind, type Step, shownBy, type Transaction, writtenTo } from './transaction.ts'
import { type Commit, commitAfter } from './visibility.ts'

type Order = (a: Transaction, b: Transaction) => boolean

/** `commitsFirst` orders commits further, without making one visible to the other. */
export function hasExecution(kind: Kind, all: readonly Transaction[], level: Level, commitsFirst: Order = () => false): boolean {
  const reads = all.flatMap(({ steps }) => steps.filter(isRead))
  if (!reads.every((read) => showsOnlyWrites(read, all))) return false
  const readsAnything = level.visibility === 'uncommitted'
  const fitsDirtyReads = (order: readonly Commit[]): boolean => kind === 'rw-register' || reads.every((read) => isDirtyPrefix(read, order))
  const extend = (order: readonly Commit[], left: readonly Transaction[]): boolean => {
    if (readsAnything && !fitsDirtyReads(order)) return false
    // A transaction of unknown outcome that is left over has aborted.
    if (left.every(({ outcome }) => outcome === 'info')) return true
    return left.some((next) => {
      if (left.some((other) => precedes(other, next, level) || commitsFirst(other, next))) return false
      const due = order.filter((commit) => precedes(commit.transaction, next, level))
      const commit = commitAfter(order, next, { kind, visibility: level.visibility, due })
      const rest = left.filter((other) => other !== next)
      return commit !== null && extend([...order, commit], rest)
    })
  }
  const candidates = all.filter(({ outcome }) => outcome !== 'fail')
  return extend([], candidates)
}

function precedes(a: Transaction, b: Transaction, { order }: Level): boolean {
  return a.end < b.begin && (order === 'realtime' || (order === 'process' && a.process === b.process))
}

/** No level lets a read invent a value, or show one twice. */
function showsOnlyWrites(read: Step, all: readonly Transaction[]): boolean {
  const written = all.flatMap(({ steps }) => writtenTo(read[1], steps))
  const shown = shownBy(read)
  return new Set(shown).size === shown.length && shown.every((value) => written.includes(value))
}

/**
 * Under read uncommitted a list may hold the appends of transactions that abort, and its reader may commit at any time. Without those
 * appends it is still a prefix of the committed list.
 */
function isDirtyPrefix(read: Step, order: readonly Commit[]): boolean {
  const committed = order.flatMap(({ transaction }) => writtenTo(read[1], transaction.steps))
  return shownBy(read)
    .filter((element) => committed.includes(element))
    .every((element, at) => element === committed[at])
}
