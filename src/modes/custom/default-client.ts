/** The client for a user's protocol that defines none. It is an ordinary role, so `explore` searches its behaviour too. */
import { protocol } from '../../protocol/public/index.ts'
import type { ClientOptions, Id, Me, Op, Result, Role } from '../../protocol/public/types.ts'
import { ProtocolMistake } from './protocol-errors.ts'

/** Messages between the default client and the nodes. `attempt` grows only when the client may ask afresh; null matches any attempt. */
export type RuntimeMessage =
  | { readonly type: '$request'; readonly op: Op; readonly attempt: number }
  | { readonly type: '$reply'; readonly id: string; readonly result: Result }
  | { readonly type: '$redirect'; readonly id: string; readonly attempt: number | null; readonly to: Id | null }

/** The client's state: `target` is the node asked for operation `id`; `inDoubt` means that an earlier node may still do the write. */
const state = { memory: { id: '', target: '', attempt: 0, inDoubt: false, isUnasked: false } }
type Client = Me<RuntimeMessage, typeof state>

/** After so many redirects of one operation, the client waits for its resend timer, so that it does not spin during an election. */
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
  const nextNode = (me: Client): Id => {
    const nodes = candidates(me)
    return nodes[(nodes.indexOf(me.memory.target) + 1) % nodes.length] ?? ''
  }
  const firstNode = (me: Client, op: Op): Id => {
    if (route !== undefined) {
      const routed = route(op, me.nodes)
      if (serves(routed)) return routed
      throw new ProtocolMistake(`route returned ${JSON.stringify(routed)}. Return a process that has a request handler`)
    }
    // A leftover id means that the previous operation timed out, so its node may be down: try the next one.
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
        memory.target = nextNode(me)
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
      // The next resend must go to this target. Moving on would skip the leader each time that a follower names it.
      else memory.isUnasked = true
    },
    $reply(me, { id, result }) {
      const { op } = me
      if (op?.id !== id) return
      // A refusal cannot end the operation while a silent node may have done it. A failure from `applyOp` is a real outcome, not a refusal.
      const isRefusal = !result.ok && result.was === undefined && result.code !== 'not-a-number'
      if (!isRefusal || !me.memory.inDoubt) finish(me, op, result)
    },
  })
}
