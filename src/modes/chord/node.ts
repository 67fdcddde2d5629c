/** The role of a Chord node, and the commands that its operator can give it. */
import type { ActionSpec } from 'splitbrain/protocol'
import { config, idealPointers, initialRing, keyId, peerOf } from './identifiers.ts'
import { abandon, beginLookup, continueSurvey, fixFinger, hasLookup, nextHop, onHop, resendLookups } from './lookup.ts'
import { answerPointers, onAlive, onDead, rectify, resendQuestions, stabilise } from './stabilisation.ts'
import { isMember, type Node, nodeState, p, ROUND_MS } from './state.ts'

/** With `auto-join`, the chance in each round that a node outside the ring decides to join. */
const JOIN_CHANCE = 0.25

/** Zave: the ring starts complete, with more nodes than a successor list has entries. It does not grow from a single node. */
function initialise(me: Node): void {
  const ring = initialRing(me.nodes, config(me))
  const index = ring.findIndex(({ node }) => node === me.id)
  me.disk.id = peerOf(me.id, config(me)).id
  me.disk.hasLeft = me.lostDisk
  if (index < 0 || me.lostDisk) return
  const { successors, predecessor, fingers } = idealPointers(ring, index, config(me))
  Object.assign(me.disk, { successors, predecessor })
  me.memory.fingers = fingers
}

/** Rounds vary in length, so that two neighbours do not keep finding each other busy. */
function scheduleRound(me: Node): void {
  me.after('round', me.random.between(0.75 * ROUND_MS, 1.25 * ROUND_MS))
}

/** A newcomer looks up its own identifier. The last node on that path precedes it. */
function searchPlace(me: Node): void {
  const { joining, id } = me.disk
  if (joining === null || me.memory.step !== null || hasLookup(me, ({ kind }) => kind === 'join')) return
  beginLookup(me, { kind: 'join' }, id, joining.seed ?? me.random.pick(me.peers))
}

function maintain(me: Node): void {
  stabilise(me)
  fixFinger(me)
}

export const node = p.role(nodeState, {
  start(me) {
    me.memory.fingers = Array.from({ length: config(me).bits }, () => null)
    if (me.disk.id < 0) initialise(me)
    scheduleRound(me)
  },
  timers: {
    round(me) {
      scheduleRound(me)
      resendQuestions(me)
      resendLookups(me)
      if (!isMember(me)) {
        if (config(me).autoJoin && me.random.chance(JOIN_CHANCE)) me.disk.joining ??= { seed: null }
        searchPlace(me)
      } else if (config(me).stabilise === 'auto') maintain(me)
    },
  },
  request(me, op) {
    if (!isMember(me)) {
      if (op.via === undefined) me.redirect(op)
      else me.fail(op, 'outside', `${me.id} is not in the ring. Try: join ${me.id}`)
    } else if (op.f === 'survey') continueSurvey(me, op, 0, 0)
    else if (!hasLookup(me, (purpose) => 'op' in purpose && purpose.op.id === op.id))
      beginLookup(me, { kind: 'client', op }, keyId(op.key, config(me)))
  },
  'get-pointers': (me, { id }, from) => answerPointers(me, id, from),
  pointers: (me, pointers) => onAlive(me, pointers.id, pointers),
  busy: (me, { id }) => onAlive(me, id, null),
  absent: (me, { id }) => onDead(me, id),
  notify: (me, { peer }) => rectify(me, peer),
  route: (me, { id, key, avoid, background }, from) =>
    me.send(from, { type: 'routed', id, hop: nextHop(me, key, avoid), ...(background && { background }) }),
  routed: (me, { id, hop }, from) => onHop(me, id, hop, from),
  row: ({ disk, memory }) => ({
    member: isMember({ disk }) ? 'yes' : disk.joining === null ? 'no' : 'joining',
    identifier: disk.id,
    predecessor: disk.predecessor?.node ?? null,
    successor: disk.successors[0]?.node ?? null,
    hops: memory.meanHops,
  }),
})

export const actions: Record<string, ActionSpec> = {
  join: {
    help: 'lets a node join the ring. It asks the member SEED for its position; without SEED, it asks random nodes',
    args: { 'seed?': 'node' },
    examples: ['join n8', 'join n8 n1'],
    run(me: Node, { seed = null }) {
      if (isMember(me)) return { error: `${me.id} is already in the ring` }
      if (seed !== null && !me.peers.includes(seed))
        return { error: `${seed} cannot be the seed (the node that ${me.id} contacts to join). Name another node of the cluster` }
      me.disk.joining = { seed }
      searchPlace(me)
      return `ok ${me.id} looks for its place in the ring`
    },
  },
  leave: {
    help: 'makes a node leave the ring without telling the other nodes, so they treat it as dead',
    examples: ['leave n3'],
    run(me: Node) {
      if (!isMember(me) && me.disk.joining === null) return { error: `${me.id} is not in the ring` }
      for (const id of Object.keys(me.memory.lookups)) abandon(me, id)
      Object.assign(me.disk, { successors: [], predecessor: null, joining: null, hasLeft: true })
      Object.assign(me.memory, { fingers: me.memory.fingers.map(() => null), nextFinger: 0, step: null, predecessorCheck: null })
      me.emit('left')
      return `ok ${me.id} has left the ring`
    },
  },
  stabilise: {
    help: 'makes a node update its successors and one entry of its finger table, once. Use it after: set stabilise=manual',
    examples: ['stabilise n3'],
    run(me: Node) {
      if (!isMember(me)) return { error: `${me.id} is not in the ring. Try: join ${me.id}` }
      if (me.memory.step !== null) return `ok ${me.id} is already stabilising, and waits for an answer from ${me.memory.step.to}`
      maintain(me)
      return `ok ${me.id} asks its successor ${me.disk.successors[0]?.node}`
    },
  },
}
