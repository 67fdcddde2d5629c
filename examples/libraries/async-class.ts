/** Checks that a BatchedStore is linearizable, also across crashes. See docs/guides/libraries.md. */
import { setTimeout as sleep } from 'node:timers/promises'
import { protocol } from 'splitbrain/protocol'
import { BatchedStore, type Storage } from './batched-store.ts'

const p = protocol()
const state = { disk: { values: {} as Record<string, string> } }
const WRITE_MS = 40

const server = p.objectRole(state, {
  create(me) {
    const storage: Storage = {
      read: async (key) => me.disk.values[key],
      async write(batch) {
        await sleep(WRITE_MS)
        for (const [key, value] of batch) me.disk.values[key] = value
      },
    }
    return new BatchedStore(storage, me.bug('joins-late'))
  },
  request: (store, op) => (op.value === null ? store.get(op.key) : store.put(op.key, op.value)),
  show: (store) => ({ pending: Object.fromEntries(store.pending) }),
})

export default p.define({
  roles: { n1: server },
  bugs: { 'joins-late': { breaks: 'a write is stored before it is acknowledged', caughtBy: 'linearizable' } },
})
