/** One-line descriptions of the events that Dynamo nodes emit. */
import type { EndpointId, MachineEvent } from '../../../protocol/machine.ts'
import { shortDigest } from './cluster-summary.ts'
import { plural, sanitizeForDisplay } from './text-format.ts'

const CAUSE_LABELS: Readonly<Record<string, string>> = {
  hint: 'from a hint',
  'read-repair': 'by read repair',
  merkle: 'by comparing trees',
  transfer: 'with its key range',
}

const FORMATTERS: Readonly<Record<string, (node: EndpointId, event: MachineEvent) => string>> = {
  'peers-down': (node, { peers, why }) => `${node} marked ${formatNodes(peers)} as down: ${pluralizeReason(peers, String(why))}`,
  'peers-up': (node, { peers, why }) => `${node} marked ${formatNodes(peers)} as up again: ${pluralizeReason(peers, String(why))}`,
  map: (node, { members, digest }) => `${node} uses membership map ${shortDigest(String(digest))}: ${formatNodes(members)}`,
  arrived: (node) => `${node} has received all key ranges it is a replica of`,
  'handed-over': (node, { partition, keys }) =>
    `${node} handed key range ${partition} over and dropped ${plural(Number(keys), 'copy', 'copies')}`,
  sync: (node, { peer, partition, cause, moved, whole }) =>
    `${node} and ${peer} exchanged ${plural(Number(moved), 'copy', 'copies')} of ${partition}${cause === 'transfer' ? ', which moves' : ''}${whole === true ? '' : ', and more remain'}`,
  'hints-kept': (node, { home, key }) => `${node} keeps a copy of key ${formatKey(key)} as a hint, until it reaches ${home}`,
  'hints-delivered': (node, { home, count }) => `${node} delivered ${plural(Number(count), 'hint', 'hints')} for ${home}: none is left`,
  healed: (node, { key, cause, nth }) =>
    `${node} got key ${formatKey(key)} ${CAUSE_LABELS[String(cause)] ?? String(cause)}${Number(nth) >= 10 ? `, repair number ${nth}` : ''}`,
  'many-siblings': (node, { key, siblings, limit }) =>
    `${node} has ${siblings} siblings of key ${formatKey(key)}; its limit is ${limit} siblings`,
  'lost-disk': (node) => `${node} lost its disk: it uses a new name in vector clocks`,
  removed: (node, { copies, hints }) =>
    `${node} learns that it was removed: it deletes ${plural(Number(copies), 'copy', 'copies')} and ${plural(Number(hints), 'hint', 'hints')} that it never handed over`,
  'setting-refused': (node, { name, why }) => `${node} refused the setting ${name}: ${why}`,
}

/** Describes a node's event in one line, or returns null if the event is not shown to users. */
export function describeDynamoEvent(node: EndpointId, event: MachineEvent): string | null {
  if (event.told === false) return null
  return Object.hasOwn(FORMATTERS, event.type) ? (FORMATTERS[event.type]?.(node, event) ?? null) : null
}

function formatNodes(members: unknown): string {
  if (!Array.isArray(members) || members.length === 0) return 'nobody'
  return members.length <= 12 ? members.join(' ') : `${members.length} nodes`
}

/** Adapts the failure detector's reason, which is worded for one peer, to a line that lists several. */
function pluralizeReason(peers: unknown, why: string): string {
  return Array.isArray(peers) && peers.length > 1 ? why.replace('hear it', 'hear them').replace(/\bit\b/g, 'they') : why
}

function formatKey(key: unknown): string {
  return sanitizeForDisplay(String(key), 30)
}
