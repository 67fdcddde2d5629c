/** The reference solution of the primary-backup exercise. Each `me.bug` switches on a typical mistake. */
import { applyOp, type Me, type Op, protocol } from 'splitbrain/protocol'
import { type ClientMessage, rulesOf } from './rules.ts'

type Message =
  ClientMessage | { type: 'copy'; at: number; ops: Op[] } | { type: 'have'; length: number } | { type: 'claim' } | { type: 'granted' }

const p = protocol<Message>()

/** `copied` counts the entries that the backup has confirmed. `waiting` holds the positions of the entries that clients wait for. */
const state = { disk: { log: [] as Op[], alone: false }, memory: { copied: 0, waiting: [] as number[] } }
type Server = Me<Message, typeof state>

/** Keeps a `copy` well below the size limit of a message. */
const MAX_BATCH = 20

/** Replays the log up to `at`, so that a repeated request gets the same result. */
function answer(me: Server, at: number) {
  const op = me.disk.log[at]
  if (!op) return
  const values = {}
  for (const earlier of me.disk.log.slice(0, at)) if (earlier.key === op.key) applyOp(values, earlier)
  me.send(op.client, { type: 'answer', id: op.id, result: applyOp(values, op) })
}

function copyToBackup(me: Server) {
  const at = me.memory.copied
  const send = me.bug('copy-before-disk') ? me.sendNow : me.send
  send('n2', { type: 'copy', at, ops: me.disk.log.slice(at, at + MAX_BATCH) })
}

const server = p.role(state, {
  ask(me, { op }) {
    const { disk, memory } = me
    if (me.id !== 'n1' && !disk.alone) return
    let at = me.bug('log-repeats') ? -1 : disk.log.findLastIndex(({ id }) => id === op.id)
    if (at < 0) at = disk.log.push(op) - 1
    if (disk.alone || at < memory.copied) return answer(me, at)
    if (me.bug('answer-early')) answer(me, at)
    if (!memory.waiting.includes(at)) memory.waiting.push(at)
    // The client repeats its request, so a lost copy needs no timer.
    copyToBackup(me)
  },
  copy(me, { at, ops }, from) {
    const { log, alone } = me.disk
    // The fence: without a confirmation, the old primary can answer nothing new.
    if (alone && !me.bug('no-fence')) return
    if (me.bug('append-blindly')) log.push(...ops.filter((op) => !log.some(({ id }) => id === op.id)).slice(-1))
    else if (at <= log.length) log.push(...ops.slice(log.length - at))
    const send = me.bug('confirm-before-disk') ? me.sendNow : me.send
    send(from, { type: 'have', length: log.length })
  },
  have(me, { length }) {
    const { memory } = me
    if (length <= memory.copied) return
    memory.copied = length
    for (const at of memory.waiting) if (at < length) answer(me, at)
    memory.waiting = memory.waiting.filter((at) => at >= length)
    if (length < me.disk.log.length) copyToBackup(me)
  },
  alarm(me) {
    if (!me.disk.alone) me.send('v0', { type: 'claim' })
  },
  granted(me) {
    me.disk.alone = true
  },
  row: ({ disk }) => ({ entries: disk.log.length, alone: disk.alone ? 'yes' : 'no' }),
})

const referee = p.role(
  { disk: { winner: '' } },
  {
    claim(me, _, from) {
      me.disk.winner ||= from
      // Every claim repeats the grant, because the winner may have lost it and may get no more alarms.
      me.send(me.bug('grant-both') ? from : me.disk.winner, { type: 'granted' })
    },
  },
)

export default p.define({
  ...rulesOf(4),
  name: 'primary-backup',
  roles: { n: server, v0: referee },
  bugs: {
    'log-repeats': 'a repeated request counts once',
    'answer-early': 'the primary answers only when the backup has the operation',
    'append-blindly': 'the backup keeps the order of the primary',
    'copy-before-disk': 'the primary copies only what is on its own disk',
    'confirm-before-disk': 'the backup confirms only what is on its disk',
    'no-fence': 'a backup that goes on alone ignores the old primary',
    'grant-both': 'the referee lets only one server go on alone',
  },
})
