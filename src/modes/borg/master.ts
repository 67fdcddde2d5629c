/** The Borgmaster (§3.1). It stores jobs, polls the machines, and replaces the tasks of those that do not answer (§3.3). */
import type { Id, Op, Result } from 'splitbrain/protocol'
import { type Assignment, activeAssignments, findJob, machinesWith, masterState, pendingQueue } from './cell-state.ts'
import { config, type Job, POLL_MS, type Poll, p, plural, rank, tasksOf } from './messages.ts'
import { jobProblem, MAX_JOBS } from './operations.ts'
import { type Master, revoke, schedule } from './scheduler.ts'

/** After a disk loss, revisions start at the incarnation times this number, so that no attempt gets the number of an earlier one. */
const REVISIONS_PER_INCARNATION = 1_000_000
const MAX_WITHDRAWN_NAMES = 64

const assignmentsOn = (me: Master, id: Id): Assignment[] => Object.values(me.disk.assignments).filter(({ machine }) => machine === id)

/** Each poll lists all that the machine should run, so the next poll makes up for a lost one. */
function sendPolls(me: Master, reason: 'timer' | 'change'): void {
  const active = activeAssignments(me)
  for (const id of me.nodes) {
    const report = me.memory.machines[id]?.report ?? null
    const wanted = active.filter(({ machine }) => machine === id).map(({ task, attempt, cores }) => ({ task, attempt, cores }))
    if (me.bug('never-kill-twin'))
      wanted.push(...(report?.running ?? []).filter(({ task }) => (me.disk.assignments[task]?.machine ?? id) !== id))
    const poll: Poll = {
      type: 'poll',
      master: me.incarnation,
      revision: me.disk.revision,
      incarnation: report?.incarnation ?? 0,
      confirmed: report?.sentAt ?? 0,
      wanted: report === null || (me.bug('send-changes-only') && reason === 'timer') ? null : wanted,
    }
    // `send` waits until the assignments are on disk, so that a restarted master knows every attempt that may be running.
    if (me.bug('send-before-store')) me.sendNow(id, poll)
    else me.send(id, poll)
  }
}

function scheduleAndPoll(me: Master): void {
  me.memory.needsScheduling = false
  schedule(me)
  sendPolls(me, 'change')
}

/** Gives up an attempt on a machine that is down. The attempt may still be running there, until a poll gets through (§3.3). */
function abandon(me: Master, { task, attempt, machine }: Assignment): void {
  delete me.disk.assignments[task]
  me.disk.revision++
  me.emit('abandoned', { task, attempt, machine })
}

/** §4: moves are rate-limited, because a network partition looks like the failure of many machines. Returns whether any task moved. */
function moveTasksOfDownMachines(me: Master): boolean {
  const { unreachable, moveRate } = config(me)
  if (unreachable === 'wait') return false
  me.memory.moveBudget = (me.memory.moveBudget % 1) + (moveRate * POLL_MS) / 1000
  const stranded = machinesWith(me, 'down').flatMap((id) => assignmentsOn(me, id))
  const moved = stranded.sort((a, b) => rank(b.priority) - rank(a.priority)).slice(0, Math.floor(me.memory.moveBudget))
  for (const assignment of moved) abandon(me, assignment)
  return moved.length > 0
}

/** §3.3: a machine that misses several polls is down. The master counts polls, not time, so its own pause condemns no machine. */
function countMissedPolls(me: Master): boolean {
  let changed = false
  for (const [id, machine] of Object.entries(me.memory.machines)) {
    if (machine.status === 'down' || machine.missedPolls++ * POLL_MS < config(me).silence) continue
    machine.status = 'down'
    me.emit('declared-down', { machine: id })
    changed = true
  }
  return changed
}

const done = (note: string): Result => ({ ok: true, value: null, note })
const refusal = (code: string, why: string): Result => ({ ok: false, code, why })

function submit(me: Master, op: Op): Result {
  const problem = jobProblem(op.args, me)
  if (problem !== null) return refusal('malformed', problem)
  const { tasks, cores, priority } = op.args as Omit<Job, 'name'>
  const old = findJob(me, op.key)
  if (old !== undefined) {
    // §4: a submission is idempotent, so a client without an answer can simply repeat it.
    if (old.tasks === tasks && old.cores === cores && old.priority === priority) return done('already submitted')
    return refusal(
      'exists',
      `a different job named ${op.key} already exists. Remove it with the command "withdraw", or choose another name`,
    )
  }
  if (me.disk.jobs.length >= MAX_JOBS)
    return refusal('too-many-jobs', `the limit of ${MAX_JOBS} jobs is reached. Remove a job with the command "withdraw"`)
  me.disk.jobs.push({ name: op.key, tasks, cores, priority })
  scheduleAndPoll(me)
  return { ok: true, value: null }
}

function withdraw(me: Master, op: Op): Result {
  const job = findJob(me, op.key)
  if (job === undefined) return refusal('no-job', `there is no job ${op.key}. To list the jobs, type: jobs`)
  for (const task of tasksOf(job)) revoke(me, task)
  me.disk.jobs = me.disk.jobs.filter(({ name }) => name !== op.key)
  me.disk.withdrawn = [...new Set([op.key, ...(me.disk.withdrawn ?? [])])].slice(0, MAX_WITHDRAWN_NAMES)
  scheduleAndPoll(me)
  return { ok: true, value: null }
}

function abandonMachine(me: Master, op: Op): Result {
  const id = String(op.args.machine)
  if (!machinesWith(me, 'down').includes(id)) return refusal('not-down', `${id} is not a machine that the master has declared down`)
  const stranded = assignmentsOn(me, id)
  for (const assignment of stranded) abandon(me, assignment)
  scheduleAndPoll(me)
  return done(`gave up ${plural(stranded.length, 'task')}`)
}

export const master = p.role(masterState, {
  start(me) {
    if (me.lostDisk && me.disk.revision === 0) me.disk.revision = me.incarnation * REVISIONS_PER_INCARNATION
    // After a restart each machine has a whole `silence` to answer, and keeps its tasks.
    for (const id of me.nodes) me.memory.machines[id] = { status: 'unknown', missedPolls: 0, report: null }
    sendPolls(me, 'timer')
    me.after('poll', POLL_MS)
  },
  timers: {
    poll(me) {
      me.after('poll', POLL_MS)
      const declaredDown = countMissedPolls(me)
      if (moveTasksOfDownMachines(me) || declaredDown || me.memory.needsScheduling) scheduleAndPoll(me)
      else sendPolls(me, 'timer')
    },
  },
  request(me, op) {
    if (op.f === 'submit') me.reply(op, submit(me, op))
    else if (op.f === 'withdraw') me.reply(op, withdraw(me, op))
    else if (op.f === 'abandon') me.reply(op, abandonMachine(me, op))
    else if (machinesWith(me, 'up').length === 0)
      me.fail(op, 'no-machine', 'the master cannot reach any machine. To undo the faults, type: recover')
    else
      me.ok(
        op,
        me.disk.jobs.map(({ name }) => name),
      )
  },
  report(me, report, id) {
    const { status, report: last } = me.memory.machines[id] ?? {}
    if (last && (report.incarnation - last.incarnation || report.sentAt - last.sentAt) < 0) return
    me.memory.machines[id] = { status: 'up', missedPolls: 0, report }
    if (status === 'down') me.emit('answered', { machine: id })
    const stopped = assignmentsOn(me, id).filter(({ revoked }) => revoked !== null && revoked <= report.revision)
    for (const { task } of stopped) delete me.disk.assignments[task]
    if (stopped.length > 0 || status !== 'up' || report.incarnation !== last?.incarnation) me.memory.needsScheduling = true
  },
  row: (cell) => ({
    assigned: activeAssignments(cell).length,
    queued: pendingQueue(cell).length,
    silent: machinesWith(cell, 'down').length + machinesWith(cell, 'unknown').length,
  }),
})
