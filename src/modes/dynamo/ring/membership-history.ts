/**
 * Functions on a membership history, a set of joins and leaves (Dynamo §4.8.1). Changes are applied in a fixed order, regardless of arrival
 * order.
 */
import { compareIds } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { fingerprint } from '../../shared/ring-hash.ts'
import type { RingChange } from './ring-types.ts'

/** Removes duplicates, and sorts the changes by Lamport time, node, kind and author. */
export function sortChanges(history: readonly RingChange[]): readonly RingChange[] {
  return history.every(followsPrevious) ? history : [...history].sort(compareChanges).filter(followsPrevious)
}

function followsPrevious(change: RingChange, i: number, all: readonly RingChange[]): boolean {
  const previous = i === 0 ? undefined : all[i - 1]
  return previous === undefined || compareChanges(previous, change) < 0
}

function compareChanges(a: RingChange, b: RingChange): number {
  return a.at - b.at || compareText(a.node, b.node) || compareText(a.kind, b.kind) || compareText(a.by, b.by)
}

function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0
}

function changeKeyOf({ kind, node, at, by }: RingChange): string {
  return JSON.stringify([at, node, kind, by])
}

/** Returns the nodes whose last change is a join, sorted by number. */
export function ringMembersOf(history: readonly RingChange[]): readonly EndpointId[] {
  const last = new Map<EndpointId, RingChange>()
  for (const change of sortChanges(history)) last.set(change.node, change)
  return [...last.values()]
    .filter(({ kind }) => kind === 'join')
    .map(({ node }) => node)
    .sort(compareIds)
}

/**
 * Returns the nodes that were removed by force and have not rejoined. Their data must be rejected: they may have missed a delete whose
 * tombstone has since been purged. So a forced removal acts like a disk loss, and a write that only the removed node held is lost.
 */
export function removedNodesOf(history: readonly RingChange[]): ReadonlySet<EndpointId> {
  const removed = new Set<EndpointId>()
  for (const { kind, node, by } of sortChanges(history)) {
    if (kind === 'join') removed.delete(node)
    else if (by !== node) removed.add(node)
  }
  return removed
}

/** If all members have left concurrently, returns the last one to leave, which has to rejoin. Returns null while the ring has members. */
export function lastToLeave(history: readonly RingChange[]): EndpointId | null {
  if (ringMembersOf(history).length > 0) return null
  return sortChanges(history).findLast(({ kind, node, by }) => kind === 'leave' && by === node)?.node ?? null
}

/**
 * Whether the history `now` is `before` plus exactly one change, which is later than all others. If so, no node can have had an
 * intermediate history.
 */
export function isDirectSuccessor(before: readonly RingChange[], now: readonly RingChange[]): boolean {
  const latest = (history: readonly RingChange[]): number => history.reduce((max, { at }) => Math.max(max, at), 0)
  return now.length === before.length + 1 && latest(now) > latest(before)
}

export function historyDigestOf(history: readonly RingChange[]): string {
  return fingerprint(sortChanges(history).map(changeKeyOf).join('\n'))
}

/**
 * Formats a history as one line. `n1` is an initial member, `+n6.4.n2` a join at time 4 recorded by n2, and `-n4.7.n1` a leave. An initial
 * join recorded by another node also uses the `+` form.
 */
export function formatMembershipHistory(history: readonly RingChange[]): string {
  return sortChanges(history)
    .map(({ kind, node, at, by }) =>
      kind === 'join' && at === 0 && by === node ? node : `${kind === 'join' ? '+' : '-'}${node}.${at}.${by}`,
    )
    .join(' ')
}

export function parseMembershipHistory(text: string): readonly RingChange[] {
  const changes = text.split(' ').flatMap((word): RingChange[] => {
    const [, sign, node, at, by] = /^([+-]?)([a-z]\d+)(?:\.(\d+)\.([a-z]\d+))?$/.exec(word) ?? []
    if (node === undefined || (sign === '') !== (at === undefined)) return []
    return [{ kind: sign === '-' ? 'leave' : 'join', node, at: Number(at ?? 0), by: by ?? node }]
  })
  return sortChanges(changes)
}
