/** The protocol of plain-handlers.ts as an object role. `bench sim` compares the two. */
import { protocol } from 'splitbrain/protocol'

type Counts = Record<string, number>
const p = protocol<{ type: 'counts'; counts: Counts }>()

const server = p.objectRole(
  { memory: { counts: {} as Counts } },
  {
    create(me) {
      const counts: Counts = {}
      const gossip = (): void => me.send(me.peers, { type: 'counts', counts })
      setInterval(gossip, 100)
      return counts
    },
    receive(counts, message) {
      for (const [id, count] of Object.entries(message.counts)) counts[id] = Math.max(counts[id] ?? 0, count)
    },
    request(counts, _op, me) {
      counts[me.id] = (counts[me.id] ?? 0) + 1
    },
    show: (counts) => ({ counts }),
  },
)

const totalOf = (counts: Counts): number => Object.values(counts).reduce((sum, count) => sum + count, 0)

export default p.define({
  roles: { n: server },
  operations: { bump: {} },
  workload: () => ({ f: 'bump' }),
  atEnd: { 'all nodes have the same total': (world) => new Set(world.all(server).map(({ memory }) => totalOf(memory.counts))).size === 1 },
})
