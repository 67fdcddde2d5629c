/** The elections of liferaft, with its own log in memory. See docs/guides/libraries.md. */
import Raft from '@markwylde/liferaft'
import Log from '@markwylde/liferaft/log.js'
import FixedRaft from 'liferaft-fixed'
import memdown from 'memdown'
import { protocol } from 'splitbrain/protocol'

const p = protocol()
const state = { memory: { role: 'stopped', term: 0 } }
const TIMING = { heartbeat: 250, 'election min': 500, 'election max': 1000 }

/** Checks the election restriction (Raft paper, 5.4.1) for two logs that end in the same term. */
function checkVote(me, voter, candidate) {
  const isShorter = candidate.term === voter.term && candidate.index < voter.index
  me.assert(!isShorter, 'no vote for a candidate with a shorter log')
}

const server = p.objectRole(state, {
  create(me) {
    const Version = me.settings.fixed ? FixedRaft : Raft
    const raft = new Version(me.id, { ...TIMING, Log, adapter: memdown })
    for (const peer of me.peers) raft.join(peer, (packet) => me.send(peer, packet))
    return raft
  },
  receive(raft, packet, from, me) {
    raft.emit('data', packet, async (replyOrPromise) => {
      const reply = await replyOrPromise
      if (reply?.data?.granted) checkVote(me, reply.last, packet.last)
      if (reply) me.send(from, reply)
    })
  },
  async request(raft, op, me) {
    if (raft.state === Raft.LEADER) await raft.command(op.id)
    else me.redirect(op)
  },
  show: (raft) => ({ role: Raft.states[raft.state].toLowerCase(), term: raft.term }),
  row: ({ memory }) => memory,
})

export default p.define({
  roles: { n: server },
  nodes: 3,
  operations: { propose: { help: "appends a command to the leader's log" } },
  settings: { fixed: { default: false, fixed: true, help: 'runs version 1.4.0 instead of 1.3.1' } },
  // The library stores neither term nor vote, and expects one reply to a request.
  faults: { crash: false, duplicate: false, clock: false },
})
