// A key-value register on one server. It survives a crash, because a reply leaves only when `disk` is durable.
import { applyOp, protocol } from 'splitbrain/protocol'

const p = protocol()
const state = { disk: { values: {} as Record<string, string> } }

const server = p.role(state, {
  request(me, op) {
    me.reply(op, applyOp(me.disk.values, op))
  },
})

export default p.define({
  roles: { n1: server },
  operations: ['get', 'put', 'cas'],
  recovers: { mustAnswer: true },
})
