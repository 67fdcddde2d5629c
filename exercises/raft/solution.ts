/** The reference solution: Figure 2 of Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm". § names its sections. */
import { applyOp, type Id, type Me, type Op, protocol, type Result } from 'splitbrain/protocol'
import { stages } from './rules.ts'

/** The most entries in one message. */
const MAX_BATCH = 20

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
  start(me) {
    if (me.bug('vote-not-persisted')) me.disk.votedFor = null
    resetElectionTimer(me)
  },

  timers: {
    // Candidates (§5.2)
    election(me) {
      stepDown(me, me.disk.term + 1)
      me.memory.role = 'candidate'
      me.disk.votedFor = me.id
      me.memory.votes = []
      resetElectionTimer(me)
      const lastLogIndex = me.disk.log.length
      me.send(me.peers, { type: 'requestVote', term: me.disk.term, lastLogIndex, lastLogTerm: termAt(me, lastLogIndex) })
      countVote(me, me.id)
    },
    heartbeat: replicateToAll,
  },

  // RequestVote (§5.2, §5.4.1)
  requestVote(me, { term, lastLogIndex, lastLogTerm }, from) {
    const { disk } = me
    if (term > disk.term) stepDown(me, term)
    const ownLastTerm = termAt(me, disk.log.length)
    const upToDate = lastLogTerm > ownLastTerm || (lastLogTerm === ownLastTerm && lastLogIndex >= disk.log.length)
    const free = disk.votedFor === null || disk.votedFor === from || me.bug('votes-twice')
    const granted = term === disk.term && free && (upToDate || me.bug('no-up-to-date-check'))
    if (granted) {
      disk.votedFor = from
      resetElectionTimer(me)
    }
    me.send(from, { type: 'vote', term: disk.term, granted })
  },

  vote(me, { term, granted }, from) {
    if (isCurrentReply(me, term) && me.memory.role === 'candidate' && granted) countVote(me, from)
  },

  // Leaders (§5.3). A read goes through the log too, because a leader may have been replaced without knowing it (§8).
  request(me, op) {
    if (me.memory.role !== 'leader') return me.redirect(op, me.memory.leader)
    if (op.f === 'who') return me.ok(op, me.id)
    if (op.f === 'get' && me.bug('read-without-log')) return me.reply(op, applyOp(me.memory.values, op))
    if (answerIfApplied(me, op) || isPending(me, op)) return
    me.disk.log.push({ term: me.disk.term, op })
    replicateToAll(me)
    advanceCommitIndex(me)
  },

  // AppendEntries (§5.3)
  appendEntries(me, { term, prevLogIndex, prevLogTerm, entries, leaderCommit }, from) {
    const { disk } = me
    const reply = (success: boolean, index: number): void => me.send(from, { type: 'appended', term: disk.term, success, index })
    if (term < disk.term) return reply(false, prevLogIndex + 1)
    stepDown(me, term)
    me.memory.leader = from
    resetElectionTimer(me)
    if (prevLogIndex > disk.log.length) return reply(false, disk.log.length + 1)
    const ownTerm = termAt(me, prevLogIndex)
    // The leader skips the whole conflicting term, instead of one entry for each round trip.
    if (ownTerm !== prevLogTerm && !me.bug('no-consistency-check'))
      return reply(false, disk.log.findIndex((entry) => entry.term === ownTerm) + 1)
    if (me.bug('truncate-on-stale-append')) disk.log.splice(prevLogIndex)
    for (const [offset, entry] of entries.entries()) {
      const index = prevLogIndex + offset + 1
      if (termAt(me, index) !== entry.term) disk.log.splice(index - 1, disk.log.length, entry)
    }
    const lastNew = prevLogIndex + entries.length
    commit(me, Math.min(leaderCommit, lastNew))
    reply(true, lastNew)
  },

  appended(me, { term, success, index }, from) {
    if (!isCurrentReply(me, term) || me.memory.role !== 'leader') return
    const { nextIndex, matchIndex } = me.memory
    const matched = matchIndex[from] ?? 0
    // A reply that is late or duplicated moves neither index, and so causes no further message.
    if (success && index > matched) {
      matchIndex[from] = index
      nextIndex[from] = index + 1
      advanceCommitIndex(me)
      if (index < me.disk.log.length) replicate(me, from)
    } else if (!success && index > matched && index < (nextIndex[from] ?? 0)) {
      nextIndex[from] = index
      replicate(me, from)
    }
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

function resetElectionTimer(me: Server): void {
  const shortest = Number(me.settings.electionMs)
  me.after('election', me.random.between(shortest, 2 * shortest))
}

/** Becomes a follower in `term`, which is the current term or a later one (§5.1). */
function stepDown(me: Server, term: number): void {
  if (term > me.disk.term) {
    me.disk.term = term
    me.disk.votedFor = null
    me.memory.leader = null
  }
  if (me.memory.role === 'leader') {
    me.cancel('heartbeat')
    resetElectionTimer(me)
  }
  me.memory.role = 'follower'
}

/** A reply of an earlier term answers another election, or describes another log. */
function isCurrentReply(me: Server, term: number): boolean {
  if (term > me.disk.term) stepDown(me, term)
  return term === me.disk.term || me.bug('no-term-check-on-replies')
}

function countVote(me: Server, voter: Id): void {
  const { memory } = me
  if (!memory.votes.includes(voter)) memory.votes.push(voter)
  if (memory.votes.length < me.majority) return
  memory.role = 'leader'
  memory.leader = me.id
  me.emit('elected', { term: me.disk.term })
  for (const peer of me.peers) {
    memory.nextIndex[peer] = me.disk.log.length + 1
    memory.matchIndex[peer] = 0
  }
  me.cancel('election')
  me.every('heartbeat', Number(me.settings.heartbeatMs))
  replicateToAll(me)
}

function replicateToAll(me: Server): void {
  for (const peer of me.peers) replicate(me, peer)
}

function replicate(me: Server, peer: Id): void {
  const prevLogIndex = (me.memory.nextIndex[peer] ?? 1) - 1
  me.send(peer, {
    type: 'appendEntries',
    term: me.disk.term,
    prevLogIndex,
    prevLogTerm: termAt(me, prevLogIndex),
    entries: me.disk.log.slice(prevLogIndex, prevLogIndex + MAX_BATCH),
    leaderCommit: me.memory.commitIndex,
  })
}

/** Commits the highest entry that a majority holds, if it is of the current term (§5.4.2). */
function advanceCommitIndex(me: Server): void {
  const held = [me.disk.log.length, ...Object.values(me.memory.matchIndex)].sort((a, b) => b - a)
  const index = held[me.majority - 1] ?? 0
  if (termAt(me, index) === me.disk.term || me.bug('commit-old-term')) commit(me, index)
}

/** The term of an entry, or 0 if there is none. */
function termAt(me: Server, index: number): number {
  return me.disk.log[index - 1]?.term ?? 0
}

/** Raises commitIndex to `index`, and applies the new entries. The leader answers their clients. */
function commit(me: Server, index: number): void {
  const { memory } = me
  for (const { op } of me.disk.log.slice(memory.commitIndex, Math.max(index, 0))) {
    memory.commitIndex++
    me.emit('applied', { index: memory.commitIndex, op: op.id })
    // A client repeats its request until it has an answer, so an operation can be in the log twice.
    if (op.seq > (memory.sessions[op.client]?.seq ?? 0) || me.bug('apply-twice'))
      memory.sessions[op.client] = { seq: op.seq, result: applyOp(memory.values, op) }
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

export default p.define({
  name: 'raft-solution',
  roles: { n: server },
  bugs: {
    'votes-twice': 'a server votes for one candidate in a term',
    'no-term-check-on-replies': 'a reply of an earlier term is ignored',
    'no-up-to-date-check': 'a server votes only for a log that is at least as up to date as its own',
    'no-consistency-check': 'a follower appends only behind an entry that matches',
    'truncate-on-stale-append': 'a follower deletes entries only from a conflict on',
    'commit-old-term': 'a leader counts replicas only for an entry of its own term',
    'read-without-log': 'a read goes through the log',
    'apply-twice': 'a repeated operation is applied once',
    'vote-not-persisted': 'a vote survives a restart',
  },
  ...stages[2].rules,
  explore: { ...stages[2].rules.explore, depth: 7 },
})
