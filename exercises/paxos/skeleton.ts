/** Paxos: your solution. README.md explains the stages. */
import { protocol } from 'splitbrain/protocol'
import { type ClientMessage, type Decree, rulesOf } from './rules.ts'

/** The stage that `sim` and `explore` check. Raise it as you go. */
const STAGE = 1

// Add your own messages here: ClientMessage | { type: 'prepare'; key: string; ballot: number } | …
type Message = ClientMessage

const p = protocol<Message>()

/** The rules read `disk.decrees`. A new decree is { promised: 0, accepted: null }. Add any fields that you need. */
const state = { disk: { decrees: {} as Record<string, Decree> }, memory: {} }

const node = p.role(state, {
  propose(me, _message, _client) {
    me.assert(false, 'propose is not written yet. Replace this line: choose a ballot, and ask all nodes for a promise')
    // Phase 1: choose a new ballot for message.key. Ask all nodes for a promise.
    // Phase 2: with promises from a majority, ask all nodes to accept a value.
    // When a majority has accepted it, send the client an `answer`.
  },
  // Add a handler for each of your messages.

  // The labs read this column.
  row: ({ disk }) => ({ accepted: Object.values(disk.decrees).filter(({ accepted }) => accepted).length }),
})

export default p.define({
  ...rulesOf(STAGE),
  roles: { n: node },
})
