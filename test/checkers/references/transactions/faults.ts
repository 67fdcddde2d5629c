/** The faulty forms of a store of transactions. A level may allow the anomaly of a form, which must then pass. */
import { type Level, ORDERS, VISIBILITIES } from './levels.ts'
import type { Kind } from './transaction.ts'

/** These stores work at a lower level than they claim. */
const LOWER_LEVELS: Readonly<Record<string, Partial<Level>>> = {
  'stale read': { order: 'process' },
  'stale read in a session': { order: 'any' },
  'write skew': { visibility: 'snapshot' },
  'long fork': { visibility: 'transitive', order: 'any' },
  'causality violation': { visibility: 'update-atomic' },
  'lost update': { visibility: 'atomic' },
  'fractured read': { visibility: 'monotonic' },
  'read skew': { visibility: 'committed' },
}

const ANY_KIND = [
  'aborted read',
  'intermediate read',
  'future read',
  'circular information flow',
  'missed own write',
  'dirty write',
  'dirty update',
  'lost write',
  'garbage read',
] as const
const LISTS_ONLY = ['duplicate elements', 'diverging lists', 'swapped appends'] as const

export type Fault = (typeof ANY_KIND)[number] | (typeof LISTS_ONLY)[number]

export function levelWith(fault: string | null, level: Level): Level {
  return { ...level, ...LOWER_LEVELS[fault ?? ''] }
}

export function faultsOf(kind: Kind, level: Level): string[] {
  const lower = Object.keys(LOWER_LEVELS).filter((fault) => isBelow(levelWith(fault, level), level))
  if (level.visibility !== 'uncommitted') return [...lower, ...ANY_KIND, ...(kind === 'list-append' ? LISTS_ONLY : [])]
  if (kind === 'rw-register') return ['dirty write', 'circular information flow', 'garbage read']
  return [...lower, 'dirty write', 'dirty update', 'lost write', 'garbage read', ...LISTS_ONLY]
}

function isBelow(a: Level, b: Level): boolean {
  const visibility = VISIBILITIES.indexOf(a.visibility) - VISIBILITIES.indexOf(b.visibility)
  const order = ORDERS.indexOf(a.order) - ORDERS.indexOf(b.order)
  return visibility < 0 || (visibility === 0 && order < 0)
}
