/** The client is a wallet. It holds the accounts' keys, asks one node for coins, signs a payment, and waits for its confirmations. */
import type { Me, Op } from 'splitbrain/protocol'
import { type Payment, signPayment, sum } from './payments.ts'
import { type Message, p } from './state.ts'

const state = { memory: { id: '', node: '', isAnswered: true, payment: null as Payment | null } }
type Wallet = Me<Message, typeof state>

function ask(me: Wallet, { id, args, via }: Op): void {
  const { node, payment } = me.memory
  me.memory.isAnswered = false
  if (payment !== null) me.send(via ?? node, { type: 'submit', id, payment })
  else me.send(via ?? node, { type: 'get-coins', id, owner: String(args.from ?? args.account), amount: Number(args.amount ?? 0) })
}

export const wallet = p.role(state, {
  request(me, op) {
    const { memory, nodes } = me
    if (memory.id !== op.id) Object.assign(memory, { id: op.id, payment: null })
    if (memory.node === '') memory.node = nodes.at((Number(me.id.slice(1)) - 1) % nodes.length) ?? ''
    else if (!memory.isAnswered) memory.node = nodes[(nodes.indexOf(memory.node) + 1) % nodes.length] ?? ''
    ask(me, op)
  },
  coins(me, { id, balance, inputs, isPoolFull }, node) {
    const { op, memory } = me
    if (op?.id !== id || memory.payment !== null) return
    Object.assign(memory, { node, isAnswered: true })
    if (op.f === 'balance') return me.ok(op, balance)
    const [from, to, amount] = [String(op.args.from), String(op.args.to), Number(op.args.amount)]
    if (sum(inputs) < amount)
      return me.fail(op, 'no-funds', `${from} can spend only ${sum(inputs)} according to ${node}, but the payment needs ${amount}`)
    if (isPoolFull) return me.fail(op, 'overloaded', `the pool of unconfirmed payments on ${node} is full. Try again after the next block`)
    // A signed payment may get into a block at any later time, so from here on the operation can time out but never fail.
    memory.payment = signPayment({ from, to, amount, inputs, memo: id }, (text) => me.sign(text, from))
    ask(me, op)
  },
  receipt(me, { id, confirmations }, node) {
    const { op } = me
    if (op?.id !== id || confirmations === null) return
    Object.assign(me.memory, { node, isAnswered: true })
    const asked = Number(op.args.confirmations)
    if (asked === 0 || confirmations >= Math.max(asked, Number(me.settings['min-confirmations']))) me.ok(op, confirmations)
  },
})
