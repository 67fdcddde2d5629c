/** A grow-only counter that spreads by gossip. `bench sim` compares it with object-role.ts, the same protocol as an object role. */
import { protocol } from 'splitbrain/protocol'

type Counts = Record<string, number>
const p = protocol<{ type: 'counts'; counts: Counts }>()

const server = p.role(
  { memory: { counts: {} as Counts } },
  {
    start: (me) => me.every('gossip', 100),
    timers: { gossip: (me) => me.send(me.peers, { type: 'counts', counts: me.memory.counts }) },
    counts({ memory: { counts } }, message) {
      for (const [id, count] of Object.entries(message.counts)) counts[id] = Math.max(counts[id] ?? 0, count)
    },
    request(me, op) {
      me.memory.counts[me.id] = (me.memory.counts[me.id] ?? 0) + 1
      me.ok(op, null)
    },
  },
)

const totalOf = (counts: Counts): number => Object.values(counts).reduce((sum, count) => sum + count, 0)

export default p.define({
  roles: { n: server },
  operations: { bump: {} },
  workload: () => ({ f: 'bump' }),
  atEnd: { 'all nodes have the same total': (world) => new Set(world.all(server).map(({ memory }) => totalOf(memory.counts))).size === 1 },
})
