// A last-writer-wins store that does not break ties, so two concurrent writes never converge.
import { protocol } from 'splitbrain/protocol'

class Store {
  entries = new Map()
  constructor(id, broadcast) {
    this.id = id
    setInterval(() => broadcast([...this.entries]), 100)
  }
  set(key, value) {
    const version = (this.entries.get(key)?.version ?? 0) + 1
    this.entries.set(key, { value, version, writer: this.id })
  }
  merge(entries) {
    for (const [key, theirs] of entries) {
      const ours = this.entries.get(key)
      if (!ours || theirs.version > ours.version) this.entries.set(key, theirs)
    }
  }
}

const p = protocol()

const replica = p.objectRole(
  { memory: { contents: '' } },
  {
    create: (me) => new Store(me.id, (entries) => me.send(me.peers, { type: 'gossip', entries })),
    receive: (store, message) => store.merge(message.entries),
    request: (store, op) => store.set(op.key, op.value),
    show: (store) => ({
      contents: [...store.entries]
        .map(([key, { value }]) => `${key}=${value}`)
        .sort()
        .join(),
    }),
  },
)

export default p.define({
  roles: { n: replica }, // every node
  nodes: 3,
  operations: ['put'],
  checks: [], // the default is linearizability, which Store does not promise
  faults: { crash: false },
  atEnd: { converged: (world) => new Set(world.all(replica).map((n) => n.memory.contents)).size === 1 },
})
