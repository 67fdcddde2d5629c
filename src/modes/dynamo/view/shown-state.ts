/** What the steps of a simulated run show of a Dynamo node: its state and its messages. */
import type { Message } from '../../../protocol/machine.ts'
import { withoutUsualFields } from '../../shared/usual-fields.ts'
import { truncate } from '../../shared/value-truncation.ts'
import type { NodeKernel } from '../core/node-kernel.ts'
import type { InMemoryReplicaStore } from '../storage/replica-store.ts'
import type { CausalContext, Dot, KeyCopy, ValueVersion } from '../versions/version-types.ts'
import { formatClock } from './clock-format.ts'

const MAX_VALUE_LENGTH = 40
const USUAL_FIELDS = {
  life: 1,
  home: null,
  other: null,
  arriving: null,
  durable: false,
  cause: 'replicate',
  history: null,
  maybe: false,
  versions: null,
}

/** Copies are immutable, so each is formatted once. */
const shownCopies = new WeakMap<KeyCopy, object>()

export function shownNodeState(kernel: NodeKernel, copies: InMemoryReplicaStore): object {
  const { membership, hints, detector, transfers } = kernel
  const keys = copies.partitions().flatMap((partition) => copies.keysIn(partition))
  const byKey = (pairs: readonly (readonly [string, KeyCopy | null])[]): object =>
    Object.fromEntries(pairs.map(([key, copy]) => [key, copy && shownCopy(copy)]))
  return {
    keys: byKey(keys.sort().map((key) => [key, copies.get(key)])),
    hints: Object.fromEntries(hints.replicas.map((replica) => [replica, byKey(hints.copiesFor(replica))])),
    suspects: detector.down.join(' '),
    awaits: kernel.openCalls,
    members: membership.ring.members.join(' '),
    ...(!membership.isMember && { isMember: false }),
    ...(copies.bufferedCount > 0 && { bufferedWrites: copies.bufferedCount }),
    ...(transfers.incoming > 0 && { partitionsToReceive: transfers.incoming }),
    ...(transfers.outgoing > 0 && { copiesToHandOff: transfers.outgoing }),
  }
}

/** Leaves out the digest of the sender's ring, which nearly every message has. */
export function readableDynamoMessage(message: Message): Message {
  const { map: _, ...fields } = readable(message) as Message & { readonly map?: unknown }
  return message.type === 'other-life' ? fields : withoutUsualFields(fields, USUAL_FIELDS)
}

function readable(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value
  if (Array.isArray(value)) return value.map(readable)
  if ('kind' in value && 'node' in value && 'by' in value) return `${value.kind} ${value.node}`
  if ('seen' in value && 'versions' in value) return shownCopy(value as KeyCopy)
  if ('clock' in value && 'dots' in value) return formatContext(value as CausalContext)
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, readable(field)]))
}

/** Names each version by its dot, so that a removed sibling does not look like a change of the others. */
function shownCopy(copy: KeyCopy): object {
  const known = shownCopies.get(copy)
  if (known !== undefined) return known
  const hasClocks = Object.keys(copy.seen.clock).length + copy.seen.dots.length > 0
  const shown: Record<string, string> = {}
  for (const version of copy.versions) {
    const dot = formatDot(version.dot)
    shown[dot in shown ? `${dot} ${version.op}` : dot] = formatVersion(version, hasClocks)
  }
  if (hasClocks) shown.seen = formatContext(copy.seen)
  shownCopies.set(copy, shown)
  return shown
}

/** The time of the write is shown where it matters: it picks the winner if there are no clocks, and gives a tombstone its age. */
function formatVersion({ value, op, clock, wallMs }: ValueVersion, hasClocks: boolean): string {
  const own = Object.keys(clock).length > 0 ? `, clock ${formatClock(clock)}` : ''
  const time = value === null || !hasClocks ? `, at ${wallMs} ms` : ''
  return `${value === null ? 'deleted' : truncate(value, MAX_VALUE_LENGTH)} (write ${op}${own}${time})`
}

function formatContext({ clock, dots }: CausalContext): string {
  return [formatClock(clock), ...dots.map(formatDot)].join(' + ')
}

function formatDot({ actor, n }: Dot): string {
  return `(${actor},${n})`
}
