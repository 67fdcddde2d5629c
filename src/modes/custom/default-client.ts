/** The client of a protocol that brings none. It is an ordinary role, so `explore` searches its behaviour too. */
import { protocol } from '../../protocol/public/index.ts'
import type { ClientOptions, Id, Me, Op, Result, Role } from '../../protocol/public/types.ts'

/** The runtime's own messages. `attempt` increases only when the client may ask a node afresh. */
export type RuntimeMessage =
  | { readonly type: '$request'; readonly op: Op; readonly attempt: number }
  | { readonly type: '$reply'; readonly id: string; readonly result: Result }
  | { readonly type: '$redirect'; readonly id: string; readonly attempt: number; readonly to: Id | null }

/** `target` is the node that is asked, for the operation `id`. */
const state = { memory: { id: '', target: '', attempt: 0 } }
type Client = Me<RuntimeMessage, typeof state>

/** After so many redirects of one operation, the client waits for its resend timer, so that it does not spin during an election. */
const MAX_PROMPT_REDIRECTS = 3

export function defaultClient({ route, delivery = 'at-most-once' }: ClientOptions): Role {
  const nextNode = ({ nodes, memory }: Client): Id => nodes[(nodes.indexOf(memory.target) + 1) % nodes.length] ?? ''
  const ask = (me: Client, op: Op): void => me.send(op.via ?? me.memory.target, { type: '$request', op, attempt: me.memory.attempt })
  return protocol<RuntimeMessage>().role(state, {
    request(me, op) {
      const { memory, nodes } = me
      if (memory.id !== op.id) {
        // An operation that is still noted here has timed out, so its node may be down.
        const last = memory.id === '' ? memory.target : nextNode(me)
        memory.target = route?.(op, nodes) ?? (last || (nodes[Number(me.id.slice(1)) % nodes.length] ?? ''))
        memory.id = op.id
        memory.attempt = 0
      } else if (delivery === 'at-least-once' || (op.f === 'get' && route === undefined)) memory.target = nextNode(me)
      ask(me, op)
    },
    $redirect(me, { id, attempt, to }, from) {
      const { op, memory } = me
      if (op?.id !== id || attempt !== memory.attempt || from !== (op.via ?? memory.target)) return
      if (op.via !== undefined && delivery === 'at-most-once')
        return me.fail(op, 'redirected', `${from} sends clients to ${to ?? 'another node'}`)
      memory.target = to ?? nextNode(me)
      memory.attempt++
      if (memory.attempt <= MAX_PROMPT_REDIRECTS && op.via === undefined) ask(me, op)
    },
    $reply(me, { id }) {
      if (me.memory.id === id) Object.assign(me.memory, { id: '', attempt: 0 })
    },
  })
}
