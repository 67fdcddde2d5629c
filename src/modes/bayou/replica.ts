/** A Bayou server. It answers reads and writes alone, whether or not it can reach another replica (§3). */
import type { Op } from 'splitbrain/protocol'
import { continueMeeting, gossip, meet, onBatch, pollMeetings, sendMissing } from './anti-entropy.ts'
import { hourOf } from './calendar.ts'
import { config, PRIMARY, p, type ReadResult } from './messages.ts'
import { argumentProblem } from './operations.ts'
import { accept, csnOf, progressOf, type Replica, recover, state } from './write-log.ts'

/** The most tentative writes that a log can hold. Each replica may contribute an equal share, which bounds the cost of a replay. */
const MAX_TENTATIVE = 2000

function read({ disk, memory }: Replica, isCommitted: boolean): ReadResult {
  const { bookings, rejected } = isCommitted ? memory.committedView : memory.fullView
  const stable = new Set(memory.committedView.bookings.map(({ write }) => write))
  return {
    csn: csnOf(disk),
    bookings: bookings.map(({ title, hour, write }) => ({ title, hour, tentative: !stable.has(write) })),
    rejected,
  }
}

function write(me: Replica, op: Op): void {
  const title = String(op.args.title)
  const { fullView } = me.memory
  const { tentative } = me.disk
  const share = Math.floor(MAX_TENTATIVE / me.nodes.length)
  if (op.f === 'cancel' && hourOf(fullView, title) === null && !fullView.rejected.includes(title))
    me.fail(op, 'no-meeting', `${me.id} does not know a meeting named ${title}. To see its calendar, type: calendar via=${me.id}`)
  else if (tentative.length >= share && tentative.filter(({ server }) => server === me.id).length >= share)
    me.fail(
      op,
      'log-full',
      `${me.id} has ${share} tentative writes of its own, which is the limit. To commit them, type: meet ${me.id} ${PRIMARY}`,
    )
  else me.ok(op, accept(me, title, op.f === 'book' ? [...(op.args.hours as number[])] : []))
}

export const replica = p.role(state, {
  start(me) {
    recover(me)
    me.after('gossip', me.random.between(1, config(me).period))
  },
  timers: { gossip, meetings: pollMeetings },
  request(me, op) {
    const problem = argumentProblem(op.f, op.args, me.nodes)
    if (problem !== null) me.fail(op, 'malformed', problem)
    else if (op.f === 'calendar') me.ok(op, read(me, op.args.committed === true), `at ${me.id}`)
    else if (op.f === 'meet') meet(me, op)
    else write(me, op)
  },
  ask: (me, { meeting }, from) => me.send(from, { type: 'have', progress: progressOf(me.disk), meeting }),
  have: (me, { progress, meeting }, from) => (meeting === null ? sendMissing(me, from, progress) : continueMeeting(me, meeting, progress)),
  writes: onBatch,
  row: ({ id, disk, memory }) => ({
    role: id === PRIMARY ? 'primary' : 'replica',
    committed: csnOf(disk),
    tentative: disk.tentative.length,
    undone: memory.undone,
  }),
})
