// Chain replication (van Renesse and Schneider, 2004). Writes enter at the head and pass down the chain. The tail answers reads.
// There is no master that repairs the chain: writes wait until a crashed node is back.
import { applyOp, type Me, type Op, protocol } from 'splitbrain/protocol'

type Message =
  | { type: 'update'; after: number; ops: Op[] } // the writes that follow write number `after`
  | { type: 'ack'; upTo: number } // the tail has applied this many writes

const p = protocol<Message>()

/** `sent` holds the last applied writes, which the tail has not yet acknowledged. */
const state = { disk: { values: {} as Record<string, string>, applied: 0, sent: [] as Op[] } }
type Node = Me<Message, typeof state>

const MAX_BATCH = 8

const neighbour = (me: Node, step: number) => me.nodes[me.nodes.indexOf(me.id) + step]
const acknowledged = ({ disk }: Pick<Node, 'disk'>) => disk.applied - disk.sent.length
const serverFor = (op: Op, nodes: readonly string[]) => nodes.at(op.f === 'get' ? -1 : 0) ?? 'n1'

function apply(me: Node, op: Op) {
  applyOp(me.disk.values, op)
  me.disk.applied++
  if (neighbour(me, 1)) me.disk.sent.push(op)
  else if (!neighbour(me, -1)) me.ok(op)
}

function forward(me: Node) {
  const next = neighbour(me, 1)
  if (!next || me.disk.sent.length === 0) return me.cancel('resend')
  me.send(next, { type: 'update', after: acknowledged(me), ops: me.disk.sent.slice(0, MAX_BATCH) })
  me.after('resend', 50)
}

function acknowledge(me: Node) {
  const previous = neighbour(me, -1)
  if (previous) me.send(previous, { type: 'ack', upTo: acknowledged(me) })
}

const node = p.role(state, {
  start: forward,
  timers: { resend: forward },
  request(me, op) {
    const server = serverFor(op, me.nodes)
    if (op.f === 'get' && (me.id === server || me.bug('read-anywhere'))) return me.reply(op, applyOp(me.disk.values, op))
    if (me.id !== server) return me.redirect(op, server)
    apply(me, op)
    forward(me)
  },
  update(me, { after, ops }) {
    const fresh = after <= me.disk.applied ? ops.slice(me.disk.applied - after) : []
    for (const op of fresh) apply(me, op)
    if (fresh.length > 0) forward(me)
    if (acknowledged(me) > after) acknowledge(me)
  },
  ack(me, { upTo }) {
    if (upTo <= acknowledged(me)) return
    const done = me.disk.sent.splice(0, upTo - acknowledged(me))
    // The head answers, since it is the node that a client asks again if the reply is lost.
    if (!neighbour(me, -1)) for (const op of done) me.ok(op)
    acknowledge(me)
    forward(me)
  },
  row: ({ disk }) => ({ applied: disk.applied, waiting: disk.sent.length }),
})

export default p.define({
  roles: { n: node },
  explore: { depth: 14 },
  bugs: { 'read-anywhere': 'a read returns only writes that the tail has' },
  picture: (world) => ({
    tiers: [{ name: 'chain', members: world.nodes }],
    links: [],
    arrows: world.nodes.slice(1).map((to, i) => ({ from: world.nodes[i] ?? to, to })),
    nodes: Object.fromEntries(
      world.all(node).map(({ id, disk }, i, chain) => {
        const label = i === 0 ? 'head' : i === chain.length - 1 ? 'tail' : 'middle'
        const holds = Object.entries(disk.values).map(([key, value]) => ({
          text: `${key}=${value}`,
          tentative: disk.sent.some((op) => op.key === key),
        }))
        return [id, { label, holds: holds.slice(0, 20) }]
      }),
    ),
  }),
  recovers: { mustAnswer: true },
  always: {
    'no node is ahead of its predecessor': (world) =>
      world.all(node).every(({ disk }, i, chain) => disk.applied <= (chain[i - 1]?.disk.applied ?? Number.POSITIVE_INFINITY)),
  },
})
