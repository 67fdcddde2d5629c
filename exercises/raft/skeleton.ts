/** Your Raft. README.md has the stages and the commands. Fill in each TODO. */
import { applyOp, type Id, type Me, type Op, protocol, type Result } from 'splitbrain/protocol'
import { stages } from './rules.ts'

/** The rules that count without --stage: 0 is election, 1 replication, 2 persistence. */
const { rules } = stages[0]

type Entry = { term: number; op: Op }
type Message =
  | { type: 'requestVote'; term: number; lastLogIndex: number; lastLogTerm: number }
  | { type: 'vote'; term: number; granted: boolean }
  | { type: 'appendEntries'; term: number; prevLogIndex: number; prevLogTerm: number; entries: Entry[]; leaderCommit: number }
  // On success, `index` is the last entry that matches the leader's log. Otherwise it is the entry that the leader should send next.
  | { type: 'appended'; term: number; success: boolean; index: number }

const state = {
  // Entries count from 1, as in the paper: entry i is log[i - 1].
  disk: { term: 0, votedFor: null as Id | null, log: [] as Entry[] },
  memory: {
    role: 'follower' as 'follower' | 'candidate' | 'leader',
    leader: null as Id | null,
    votes: [] as Id[],
    commitIndex: 0,
    nextIndex: {} as Record<Id, number>,
    matchIndex: {} as Record<Id, number>,
    values: {} as Record<string, string>,
    /** Each client's newest applied operation. */
    sessions: {} as Record<Id, { seq: number; result: Result }>,
  },
}
type Server = Me<Message, typeof state>
const p = protocol<Message>()

const server = p.role(state, {
  start(_me) {
    // TODO election: set the election timer to between one and two times me.settings.electionMs.
    // TODO persistence: this also runs after a crash. Keep what is in me.disk.
  },

  timers: {
    election(_me) {
      // TODO election: begin a new term, vote for yourself, and ask me.peers for their votes.
    },
    heartbeat(_me) {
      // TODO election: as the leader, send appendEntries to me.peers, every me.settings.heartbeatMs.
      // TODO replication: give each peer up to 20 entries, from its nextIndex on.
    },
  },

  requestVote(_me, _message, _from) {
    // TODO election: grant at most one vote in a term.
    // TODO replication: refuse a candidate whose log is less up to date than yours.
  },

  vote(_me, _message, _from) {
    // TODO election: with me.majority votes, become the leader and call me.emit('elected', { term: me.disk.term }).
  },

  request(me, op) {
    if (me.memory.role !== 'leader') return me.redirect(op, me.memory.leader)
    if (op.f === 'who') return me.ok(op, me.id)
    if (answerIfApplied(me, op) || isPending(me, op)) return
    // TODO replication: append the operation to the log, and send it to the peers.
  },

  appendEntries(_me, _message, _from) {
    // TODO election: follow a leader whose term is not older than yours, and set me.memory.leader.
    // TODO replication: check the previous entry, store the new ones, and call commit.
  },

  appended(_me, _message, _from) {
    // TODO election: step down if the reply has a higher term.
    // TODO replication: move nextIndex and matchIndex, and call commit for what a majority holds.
  },

  row: ({ disk, memory }) => ({
    role: memory.role,
    term: disk.term,
    vote: disk.votedFor,
    follows: memory.leader,
    last: disk.log.length,
    commit: memory.commitIndex,
  }),
})

// The functions below are complete. Call them where you need them.

/** The term of an entry, or 0 if there is none. */
export function termAt(me: Server, index: number): number {
  return me.disk.log[index - 1]?.term ?? 0
}

/** Raises commitIndex to `index`, and applies the new entries. The leader answers their clients. */
export function commit(me: Server, index: number): void {
  const { memory } = me
  for (const { op } of me.disk.log.slice(memory.commitIndex, Math.max(index, 0))) {
    memory.commitIndex++
    me.emit('applied', { index: memory.commitIndex, op: op.id })
    // A client repeats its request until it has an answer, so an operation can be in the log twice.
    if (op.seq > (memory.sessions[op.client]?.seq ?? 0)) memory.sessions[op.client] = { seq: op.seq, result: applyOp(memory.values, op) }
    if (memory.role === 'leader') answerIfApplied(me, op)
  }
}

/** Returns whether the operation has been applied. If so, its client gets the result. */
function answerIfApplied(me: Server, op: Op): boolean {
  const session = me.memory.sessions[op.client]
  if (session?.seq === op.seq) me.reply(op, session.result)
  return session !== undefined && session.seq >= op.seq
}

/** Whether this leader has appended the operation in its own term, and not yet committed it. */
function isPending(me: Server, op: Op): boolean {
  return me.disk.log.slice(me.memory.commitIndex).some((entry) => entry.op.id === op.id && entry.term === me.disk.term)
}

export default p.define({ roles: { n: server }, ...rules })
