/** Primary-backup: your solution. README.md explains the stages. */
import { type Op, protocol } from 'splitbrain/protocol'
import { type ClientMessage, rulesOf } from './rules.ts'

/** The stage that `sim` and `explore` check. Raise it as you go. */
const STAGE = 1

// Add your own messages here: ClientMessage | { type: 'copy'; … }
type Message = ClientMessage

const p = protocol<Message>()

/** The rules read `disk.log` and `disk.alone`. Add any fields that you need. */
const state = { disk: { log: [] as Op[], alone: false }, memory: {} }

const server = p.role(state, {
  ask(me, _message) {
    me.assert(false, 'ask is not written yet. Replace this line: log the operation on n1, and send the client an answer')
    // Stage 1: on n1, add message.op to the log, once. Send its result to op.client in an `answer`.
    // Stages 2 and 3: copy the log to n2. Answer only when n2 has the operation.
  },
  alarm(_me) {
    // Stage 4: a client thinks that your partner is dead. Ask v0 whether you may go on alone.
  },
  // The labs read these columns.
  row: ({ disk }) => ({ entries: disk.log.length, alone: disk.alone ? 'yes' : 'no' }),
})

// Stage 4: the referee lets one server go on alone, and never the other.
const referee = p.role({ disk: {} }, {})

export default p.define({
  ...rulesOf(STAGE),
  roles: { n: server, v0: referee },
})
