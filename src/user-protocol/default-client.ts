/**
 * The client that is used if a user's protocol defines none. It is written as an ordinary role, so `explore` searches its behaviour too.
 */

import { isFailure } from '../protocol/abandoned-result.ts'
import { protocol } from '../protocol/public/index.ts'
import type { ClientOptions, Id, Me, Op, Result, Role } from '../protocol/public/types.ts'
import { ProtocolMistake } from './protocol-errors.ts'

/**
 * Messages between the default client and the nodes. `attempt` increases when the client follows a redirect, but not when it resends. A
 * redirect with a null `attempt` is not tied to one attempt.
 */
export type RuntimeMessage =
  | { readonly type: '$request'; readonly op: Op; readonly attempt: number }
  | { readonly type: '$reply'; readonly id: string; readonly result: Result }
  | { readonly type: '$redirect'; readonly id: string; readonly attempt: number | null; readonly to: Id | null }

/**
 * The client's state. `id` is the current operation and `target` the node being asked. `inDoubt` is set if a node asked earlier never
 * answered, and so may still apply the write.
 */
const state = { memory: { id: '', target: '', attempt: 0, inDoubt: false, isUnasked: false } }
type Client = Me<RuntimeMessage, typeof state>

/**
 * After this many redirects of one operation, the client follows the next one only when its resend timer fires, so that it does not spin
 * during an election.
 */
const MAX_PROMPT_REDIRECTS = 3

export interface ProtocolFacts {
  isRead(f: string): boolean
  /** Whether the process has a `request` handler. */
  serves(id: Id): boolean
}

export function defaultClient({ route, delivery = 'at-most-once' }: ClientOptions, { isRead, serves }: ProtocolFacts): Role {
  const reachable = (me: Client): readonly Id[] => (me as Client & { readonly reachable: readonly Id[] }).reachable
  const isUsable = (me: Client, id: Id): boolean => serves(id) && (reachable(me).includes(id) || !me.nodes.includes(id))
  const candidates = (me: Client): readonly Id[] => {
    const near = reachable(me).filter(serves)
    return near.length > 0 ? near : me.nodes.filter(serves)
  }
  const nextNode = (me: Client, skipped = 0): Id => {
    const nodes = candidates(me)
    return nodes[(nodes.indexOf(me.memory.target) + 1 + (skipped % Math.max(1, nodes.length - 1))) % nodes.length] ?? ''
  }
  const firstNode = (me: Client, op: Op): Id => {
    if (route !== undefined) {
      const routed = route(op, me.nodes)
      if (serves(routed)) return routed
      throw new ProtocolMistake(
        `route returned ${JSON.stringify(routed)}, but it must return the id of a process that has a request handler`,
      )
    }
    // If an id is still set, the previous operation timed out. Its node may be down, so start with the next node.
    if (me.memory.id !== '') return nextNode(me)
    const nodes = candidates(me)
    return isUsable(me, me.memory.target) ? me.memory.target : (nodes[Number(me.id.slice(1)) % nodes.length] ?? '')
  }
  const ask = (me: Client, op: Op): void => me.send(op.via ?? me.memory.target, { type: '$request', op, attempt: me.memory.attempt })
  const finish = (me: Client, op: Op, result: Result): void => {
    Object.assign(me.memory, { id: '', attempt: 0, inDoubt: false })
    me.reply(op, result)
  }
  return protocol<RuntimeMessage>().role(state, {
    request(me, op) {
      const { memory } = me
      if (op.via !== undefined && !serves(op.via)) return me.fail(op, 'unsupported', `${op.via} has no request handler`)
      if (memory.id !== op.id) Object.assign(memory, { target: firstNode(me, op), id: op.id, attempt: 0, inDoubt: false })
      else if (!memory.isUnasked && (delivery === 'at-least-once' || (isRead(op.f) && route === undefined))) {
        const silent = memory.target
        // The node after a silent leader may be its follower in a minority, and redirect the client back each time.
        memory.target = nextNode(me, memory.attempt > MAX_PROMPT_REDIRECTS ? memory.attempt : 0)
        memory.inDoubt ||= !isRead(op.f) && op.via === undefined && memory.target !== silent
      }
      memory.isUnasked = false
      ask(me, op)
    },
    $redirect(me, { id, attempt, to }, from) {
      const { op, memory } = me
      if (op?.id !== id || from !== (op.via ?? memory.target)) return
      const mustMatch = delivery === 'at-most-once' && !isRead(op.f)
      if (attempt !== memory.attempt && (attempt !== null || mustMatch)) return
      if (op.via !== undefined && (delivery === 'at-most-once' || isRead(op.f)))
        return finish(me, op, { ok: false, code: 'redirected', why: `${from} sends clients to ${to ?? 'another node'}` })
      memory.target = to !== null && isUsable(me, to) ? to : nextNode(me)
      memory.attempt++
      if (memory.attempt <= MAX_PROMPT_REDIRECTS && op.via === undefined) ask(me, op)
      // Make the next resend go to this new target. A resend may otherwise move on to the next node, and so skip the leader that the
      // redirect named.
      else memory.isUnasked = true
    },
    $reply(me, { id, result }) {
      const { op } = me
      if (op?.id !== id) return
      // Ignore a refusal if a node that never answered may have applied the write. A cas conflict or `not-a-number` is no refusal but the
      // operation's real outcome.
      const isRefusal = isFailure(result) && result.was === undefined && result.code !== 'not-a-number'
      if (!isRefusal || !me.memory.inDoubt) finish(me, op, result)
    },
  })
}
