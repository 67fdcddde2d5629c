/** Replicas of a Yjs map, under all default faults. See docs/guides/libraries.md. */
import { protocol } from 'splitbrain/protocol'
import * as Y from 'yjs'

const p = protocol()
const state = { disk: { updates: [] }, memory: { values: {} } }

const replica = p.objectRole(state, {
  create(me) {
    const doc = new Y.Doc()
    for (const update of me.disk.updates) Y.applyUpdate(doc, update)
    doc.on('update', (update, origin) => {
      me.disk.updates.push(update)
      if (origin !== 'peer' && me.settings.push) me.send(me.peers, { type: 'update', update })
    })
    // Yjs leaves retransmission to its transport, so each replica asks for what it has missed.
    const pull = () => me.send(me.peers, { type: 'pull', have: Y.encodeStateVector(doc) })
    setInterval(pull, 1000)
    return doc
  },
  receive(doc, message, from, me) {
    if (message.type === 'pull') {
      me.send(from, { type: 'update', update: Y.encodeStateAsUpdate(doc, message.have) })
      return
    }
    const keys = [...doc.getMap().keys()]
    Y.applyUpdate(doc, message.update, 'peer')
    for (const key of keys) me.assert(doc.getMap().has(key), 'a key stays until it is deleted')
  },
  request(doc, op) {
    if (op.f === 'put') doc.getMap().set(op.key, op.value)
    return doc.getMap().get(op.key)
  },
  show: (doc) => ({ values: doc.getMap().toJSON() }),
})

const contents = ({ memory }) => JSON.stringify(Object.entries(memory.values).sort())

export default p.define({
  roles: { n: replica },
  nodes: 3,
  settings: { push: { default: true, help: 'sends each update at once' } },
  checks: [], // A CRDT does not promise linearizability.
  atEnd: { converged: (world) => new Set(world.all(replica).map(contents)).size === 1 },
})
