/** The consistency models, each as what a read must see and which transactions must commit in order. */

/**
 * - `uncommitted`: a read may see any write (Adya's PL-1).
 * - `committed`: each read sees any committed version (PL-2).
 * - `cursor`: the same, but a read that a write of its key follows sees the newest version (PL-CS).
 * - `monotonic`: a read sees every transaction that an earlier read saw (Bailis et al.).
 * - `atomic`: all reads see the same transactions (Cerone et al.: INT and EXT).
 * - `update-atomic`: these include the earlier writers of the keys that the reader writes (NOCONFLICT).
 * - `transitive`: they also include all that those saw (TRANSVIS), which is Adya's PL-2+.
 * - `snapshot`: they are a prefix of the commit order (PREFIX).
 * - `latest`: they are all that committed earlier (TOTALVIS).
 */
export const VISIBILITIES = [
  'uncommitted',
  'committed',
  'cursor',
  'monotonic',
  'atomic',
  'update-atomic',
  'transitive',
  'snapshot',
  'latest',
] as const

export type Visibility = (typeof VISIBILITIES)[number]

export const ORDERS = ['any', 'process', 'realtime'] as const

export interface Level {
  readonly visibility: Visibility
  /** The order that the commits respect. Under `snapshot` and `latest`, a transaction also sees those that precede it in this order. */
  readonly order: (typeof ORDERS)[number]
}

export const LEVELS = {
  'read-uncommitted': { visibility: 'uncommitted', order: 'any' },
  'read-committed': { visibility: 'committed', order: 'any' },
  'monotonic-atomic-view': { visibility: 'monotonic', order: 'any' },
  'read-atomic': { visibility: 'atomic', order: 'any' },
  'update-atomic': { visibility: 'update-atomic', order: 'any' },
  'cursor-stability': { visibility: 'cursor', order: 'any' },
  'consistent-view': { visibility: 'transitive', order: 'any' },
  // Only reads by predicate tell repeatable read from serializability.
  'repeatable-read': { visibility: 'latest', order: 'any' },
  'snapshot-isolation': { visibility: 'snapshot', order: 'any' },
  serializable: { visibility: 'latest', order: 'any' },
  'strong-session-read-uncommitted': { visibility: 'uncommitted', order: 'process' },
  'strong-session-read-committed': { visibility: 'committed', order: 'process' },
  'strong-session-snapshot-isolation': { visibility: 'snapshot', order: 'process' },
  'strong-session-serializable': { visibility: 'latest', order: 'process' },
  'strong-read-uncommitted': { visibility: 'uncommitted', order: 'realtime' },
  'strong-read-committed': { visibility: 'committed', order: 'realtime' },
  'strong-snapshot-isolation': { visibility: 'snapshot', order: 'realtime' },
  'strict-serializable': { visibility: 'latest', order: 'realtime' },
} as const satisfies Record<string, Level>

export type Model = keyof typeof LEVELS

export const MODELS = Object.keys(LEVELS) as Model[]

/** Whether all reads of a transaction share one view, which includes its own earlier writes. */
export function hasOneView(visibility: Visibility): boolean {
  return !['uncommitted', 'committed', 'cursor', 'monotonic'].includes(visibility)
}
