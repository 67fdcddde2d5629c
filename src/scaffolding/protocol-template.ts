/** The protocol that `splitbrain new --protocol` writes, in TypeScript or in JavaScript. */

export const TEMPLATE_BUG = 'answer-early'

export function protocolTemplate(language: 'ts' | 'js'): string {
  const typed = (text: string): string => (language === 'ts' ? text : '')
  return `// A store on two nodes. The primary n1 orders the writes and copies them to the backup n2, which answers the reads.
// A write is answered only when the backup has it, so no read misses it. The API: docs/guides/protocol.md in the package.
import { applyOp, ${typed('type Me, type Op, ')}protocol } from 'splitbrain/protocol'

${typed(`type Message = { type: 'copy'; number: number; op: Op } | { type: 'have'; number: number }\n`)}const p = protocol${typed('<Message>')}()

// State is plain data. \`disk\` survives a crash; a \`memory\` beside it would not.
const primaryState = { disk: { copied: 0, waiting: []${typed(' as Op[]')} } }
const backupState = { disk: { applied: 0, values: {}${typed(' as Record<string, string>')} } }

// Messages can be lost, so the oldest waiting write is sent until the backup confirms it.
function copyNext(me${typed(': Me<Message, typeof primaryState>')}) {
  const op = me.disk.waiting[0]
  if (op === undefined) return me.cancel('resend')
  me.send('n2', { type: 'copy', number: me.disk.copied + 1, op })
  me.after('resend', 50)
}

const primary = p.role(primaryState, {
  start: copyNext, // runs after each crash too
  timers: { resend: copyNext },

  // A client's put or get arrives. The same put never arrives twice.
  request(me, op) {
    if (op.f === 'get') return me.redirect(op, 'n2')
    me.disk.waiting.push(op)
    if (me.bug('${TEMPLATE_BUG}')) me.ok(op) // only with --bug ${TEMPLATE_BUG}
    if (me.disk.waiting.length === 1) copyNext(me)
  },

  // Each type of message has a handler of that name.
  have(me, { number }) {
    const op = me.disk.waiting[0]
    if (op === undefined || number !== me.disk.copied + 1) return // an old or duplicated message
    me.disk.copied++
    me.disk.waiting.shift()
    me.ok(op)
    copyNext(me)
  },
})

const backup = p.role(backupState, {
  request(me, op) {
    if (op.f === 'get') me.reply(op, applyOp(me.disk.values, op))
    else me.redirect(op, 'n1')
  },

  copy(me, { number, op }, from) {
    if (number === me.disk.applied + 1) {
      applyOp(me.disk.values, op)
      me.disk.applied = number
    }
    me.send(from, { type: 'have', number: me.disk.applied }) // leaves once the changes above are on disk
  },
})

export default p.define({
  roles: { n1: primary, n2: backup },
  client: { route: (op) => (op.f === 'get' ? 'n2' : 'n1') },
  bugs: { '${TEMPLATE_BUG}': 'a write is answered only when the backup has it' },
  recovers: { mustAnswer: true }, // once the faults have ended, every kind of operation must get an answer

  // The clients' history is checked for linearizability. A rule of your own is checked after every step.
  always: {
    'the backup has every copied write': (world) =>
      world.all(primary).every((n1) => world.all(backup).every((n2) => n1.disk.copied <= n2.disk.applied)),
  },
})
`
}
