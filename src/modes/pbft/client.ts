/** The client (§4.1). It believes a result only when f + 1 replicas have signed it, because one of those is correct. */
import { type Id, protocol } from 'splitbrain/protocol'
import { isAuthentic, type Message, sign } from './messages.ts'
import { maxFaulty, primaryOf } from './quorums.ts'

/** A new-view message holds a copy of each request in the log for each replica of a quorum, so requests must be small. */
export const MAX_REQUEST_CHARACTERS = 300

const state = { memory: { view: 0, timestamp: -1, replies: [] as { signer: Id; view: number; result: string }[] } }

export const client = protocol<Message>().role(state, {
  request(me, { id, seq: timestamp, f, key, value, expected = null }) {
    if (JSON.stringify([key, value, expected]).length > MAX_REQUEST_CHARACTERS)
      return me.fail(
        id,
        'too-large',
        `the request is too large: the limit is ${MAX_REQUEST_CHARACTERS} characters. Use a shorter key or value`,
      )
    const isRetry = me.memory.timestamp === timestamp
    // An operation may time out before its first retry. Unless the next one asks all replicas, they never suspect a dead primary.
    const wasUnanswered = me.memory.timestamp !== -1 && me.memory.replies.length === 0
    if (!isRetry) Object.assign(me.memory, { timestamp, replies: [] })
    const request = sign(me, { type: 'client-request', timestamp, f, key, value, expected })
    const first = me.op?.via ?? (wasUnanswered ? me.nodes : primaryOf(me.nodes, me.memory.view))
    me.send(isRetry ? me.nodes : first, request)
  },
  reply(me, reply) {
    const { signer, view } = reply
    const { replies } = me.memory
    if (me.op?.seq !== reply.timestamp || reply.client !== me.id || !me.nodes.includes(signer)) return
    if (replies.some((other) => other.signer === signer) && !me.bug('count-twice')) return
    if (!isAuthentic(me, reply)) return
    const result = JSON.stringify(reply.result)
    replies.push({ signer, view, result })
    const matching = replies.filter((other) => other.result === result)
    if (matching.length <= maxFaulty(me.nodes.length) && !me.bug('first-reply')) return
    // A liar could name any view. The lowest of f + 1 is not above that of a correct replica.
    me.memory.view = Math.min(...matching.map((other) => other.view))
    me.reply(me.op, reply.result)
  },
})
