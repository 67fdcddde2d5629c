/** Finds the owner of a key (§4.3). A lookup is iterative: the node that began it asks each node on the path itself (§6.1). */
import type { Id, Op } from 'splitbrain/protocol'
import { between, config, fingerStart, type Peer, upTo } from './identifiers.ts'
import { beginStep } from './stabilisation.ts'
import { type Hop, type Lookup, type Node, newQuestionId, type Purpose, ROUND_MS } from './state.ts'

/** The longest wait for one hop. Avoiding a live node by mistake only lengthens the path, so this may be shorter than `silence`. */
const MAX_HOP_MS = 1000
const MAX_LOOKUP_MS = 5000
/** The lab's health probe, whose lookups are not in the history. */
export const PROBE = 'p0'

/** Returns the key's owner if that is the successor, and else the closest finger before the key. Null if no usable successor is left. */
export function nextHop(me: Node, key: number, avoid: readonly Id[]): Hop | null {
  // An avoided node may be only slow, so it still owns its keys. A newcomer's lookup can ask it first and end at its old predecessor.
  let closest = me.disk.successors.find(({ node, id }) => !avoid.includes(node) || upTo(me.disk.id, key, id))
  if (closest === undefined) return null
  if (upTo(me.disk.id, key, closest.id)) return { peer: closest, isOwner: true }
  for (const finger of config(me).fingers ? me.memory.fingers : []) {
    if (finger === null || avoid.includes(finger.node)) continue
    if (between(closest.id, finger.id, key)) closest = finger
    else if (me.bug('finger-as-owner') && upTo(me.disk.id, key, finger.id)) return { peer: finger, isOwner: true }
  }
  return { peer: closest, isOwner: false }
}

function sendRoute(me: Node, id: string, { purpose, path, key, avoid }: Lookup): void {
  const background = purpose.kind === 'finger' || (purpose.kind === 'client' && purpose.op.client === PROBE)
  me.send(path.slice(-1), { type: 'route', id, key, avoid, ...(background && { background }) })
}

export function beginLookup(me: Node, purpose: Purpose, key: number, first: Id = me.id): void {
  const id = newQuestionId(me)
  const lookup = { purpose, key, path: [first], avoid: [], waitedMs: 0, ageMs: 0 }
  me.memory.lookups[id] = lookup
  sendRoute(me, id, lookup)
}

export function hasLookup(me: Node, matches: (purpose: Purpose) => boolean): boolean {
  return Object.values(me.memory.lookups).some(({ purpose }) => matches(purpose))
}

/** Begins the next lookup of a survey: a random key, from a random node. */
export function continueSurvey(me: Node, op: Op, done: number, hops: number): void {
  const key = Math.floor(me.random.next() * 2 ** config(me).bits)
  beginLookup(me, { kind: 'survey', op, done, hops }, key, me.random.pick(me.nodes))
}

/** §5.1, `fix_fingers`: looks up the start of one finger. The fingers take turns. */
export function fixFinger(me: Node): void {
  const index = me.memory.nextFinger
  if (!hasLookup(me, ({ kind }) => kind === 'finger'))
    beginLookup(me, { kind: 'finger', index }, fingerStart(me.disk.id, index, config(me).bits))
}

/** §4.4: the owner of one finger's start also owns all later starts up to its own identifier, so they need no lookup. */
function setFingers(me: Node, first: number, owner: Peer): void {
  const { bits } = config(me)
  let index = first
  do me.memory.fingers[index++] = owner
  while (index < bits && upTo(me.disk.id, fingerStart(me.disk.id, index, bits), owner.id))
  me.memory.nextFinger = index % bits
}

function finish(me: Node, { purpose, key, path }: Lookup, owner: Peer): void {
  if (purpose.kind === 'client') {
    const { id, client } = purpose.op
    if (client !== PROBE) {
      me.emit('resolved', { id })
      me.memory.lastLookup = { key, path, owner: owner.node }
    }
    me.ok(purpose.op, { id, key, owner, path })
  } else if (purpose.kind === 'finger') setFingers(me, purpose.index, owner)
  else if (purpose.kind === 'join') beginStep(me, 'join', path.at(-1) as Id)
  else {
    const [lookups, hops] = [purpose.done + 1, purpose.hops + path.length - 1]
    if (lookups < Number(purpose.op.args.lookups)) continueSurvey(me, purpose.op, lookups, hops)
    else {
      const mean = Math.round((100 * hops) / lookups) / 100
      me.memory.meanHops = mean
      me.emit('surveyed', { lookups, mean })
      me.ok(purpose.op, { lookups, mean })
    }
  }
}

export function abandon(me: Node, id: string): void {
  const { purpose, key } = me.memory.lookups[id] as Lookup
  if ('op' in purpose) me.fail(purpose.op, 'no-route', `${me.id} could not find the owner of key ${key}. To see the pointers, type: ring`)
  delete me.memory.lookups[id]
}

/** Handles a node's answer in a lookup. If the node is silent or knows no way on, `hop` is null, and the lookup goes back one node. */
export function onHop(me: Node, id: string, hop: Hop | null, from: Id): void {
  const lookup = me.memory.lookups[id]
  if (lookup === undefined || lookup.path.at(-1) !== from) return
  if (hop?.isOwner) {
    finish(me, lookup, hop.peer)
    delete me.memory.lookups[id]
    return
  }
  // A late answer may name a node that the lookup has given up since. The next round asks again.
  if (hop !== null && lookup.avoid.includes(hop.peer.node)) return
  lookup.waitedMs = 0
  if (hop !== null) lookup.path.push(hop.peer.node)
  else if (lookup.path.length > 1) lookup.avoid.push(lookup.path.pop() as Id)
  else if (lookup.purpose.kind === 'survey' && from !== me.id) Object.assign(lookup, { path: [me.id], avoid: [] })
  else {
    abandon(me, id)
    return
  }
  sendRoute(me, id, lookup)
}

export function resendLookups(me: Node): void {
  for (const [id, lookup] of Object.entries(me.memory.lookups)) {
    lookup.waitedMs += ROUND_MS
    lookup.ageMs += ROUND_MS
    if (lookup.ageMs >= MAX_LOOKUP_MS) abandon(me, id)
    else if (lookup.waitedMs >= Math.min(config(me).silence, MAX_HOP_MS)) onHop(me, id, null, lookup.path.at(-1) as Id)
    else sendRoute(me, id, lookup)
  }
}
