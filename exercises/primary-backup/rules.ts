/** The teacher's part of the primary-backup exercise: the client, the rules and the stages. Marking uses the teacher's copy of this file. */
import { type Definition, type Op, protocol, type Result, type World } from 'splitbrain/protocol'

/** The messages between the client and the servers. */
export type ClientMessage = { type: 'ask'; op: Op } | { type: 'answer'; id: string; result: Result } | { type: 'alarm' }

/** The fields of a server's disk that the rules read. */
export interface ServerDisk {
  log: Op[]
  alone: boolean
}

/** A client raises the alarm once it has sent an operation this often. */
const ALARM_AT_TRY = 4
/** With this operation, c1 begins a false alarm at one server, so that long runs have a failover whatever the faults are. */
const FALSE_ALARM_AT_SEQ = 12

function client(raisesAlarms: boolean) {
  return protocol<ClientMessage>().role(
    { memory: { seq: 0, tries: 0 } },
    {
      request(me, op) {
        const { memory } = me
        memory.tries = memory.seq === op.seq ? Math.min(memory.tries + 1, ALARM_AT_TRY) : 1
        memory.seq = op.seq
        me.send(op.via ?? me.nodes, { type: 'ask', op })
        if (!raisesAlarms) return
        if (memory.tries === ALARM_AT_TRY) {
          for (const to of me.nodes) me.emit('alarm', { to })
          me.send(me.nodes, { type: 'alarm' })
        }
        if (me.id === 'c1' && op.seq === FALSE_ALARM_AT_SEQ && memory.tries === 1) me.every('falseAlarm', 200, me.random.pick(me.nodes))
      },
      timers: {
        falseAlarm(me, to: string) {
          me.emit('alarm', { to, repeats: true })
          me.send(to, { type: 'alarm' })
        },
      },
      answer(me, { id, result }, by) {
        if (me.op?.id !== id) return
        me.emit('answered', { id, by })
        me.reply(id, result)
      },
    },
  )
}

function servers(w: World) {
  return w
    .all()
    .filter(({ id }) => w.nodes.includes(id))
    .map(({ id, up, disk }) => {
      const { log, alone } = disk as Partial<ServerDisk>
      return { id, up, log: Array.isArray(log) ? log : [], alone: alone === true }
    })
}

/** Only the clients' events count: a server cannot excuse itself. */
function seen(w: World, type: string) {
  return w.events(type).filter(({ from }) => from.startsWith('c') || from.startsWith('l'))
}

function loggedOnce(w: World) {
  for (const { id, log } of servers(w)) {
    const ids = new Set<string>()
    const again = log.find((op) => ids.size === ids.add(op.id).size)
    if (again) return `${id} has operation ${again.id} twice in disk.log. A request can arrive again: look for its id first.`
  }
  return true
}

/** With `onBoth`, the partner must have the operation too, unless the server that answered is alone. */
function answersAreLogged(w: World, onBoth: boolean) {
  const all = servers(w)
  const answers = seen(w, 'answered')
  for (const server of all) {
    const ids = new Set(server.log.map((op) => op.id))
    const needs = (by: unknown) => by === server.id || (onBoth && !all.some(({ id, alone }) => id === by && alone))
    const lost = answers.find(({ id, by }) => !ids.has(String(id)) && needs(by))
    if (lost)
      return `${lost.by} answered operation ${lost.id}, but it is not in disk.log of ${server.id}. Answer only when it is safe on that disk.`
  }
  return true
}

function backupFollows(w: World) {
  const [primary, backup] = servers(w)
  if (!primary || !backup || backup.alone) return true
  const at = backup.log.findIndex((op, index) => op.id !== primary.log[index]?.id)
  return (
    at < 0 ||
    `disk.log[${at}] is ${backup.log[at]?.id} on n2, but ${primary.log[at]?.id ?? 'missing'} on n1. The backup's log must be a prefix of the primary's.`
  )
}

function aloneByRight(w: World) {
  const [first, second] = servers(w).filter(({ alone }) => alone)
  if (second) return 'n1 and n2 both go on alone: a split brain. The referee may grant that to one server only, even after its own crash.'
  return !first || seen(w, 'alarm').some(({ to }) => to === first.id) || `${first.id} goes on alone, but no client sent it an alarm.`
}

function someAnswer(w: World) {
  return seen(w, 'answered').length > 0 || `No client got an answer. In ask, log the operation and send { type: 'answer', id, result }.`
}

function takesOver(w: World) {
  const alarm = seen(w, 'alarm').find(({ repeats }) => repeats)
  return (
    !alarm || servers(w).some(({ alone }) => alone) || `${alarm.to} keeps getting alarms, but no server goes on alone. Ask the referee.`
  )
}

const NETWORK = { loss: true, duplicate: true, crash: false, pause: false, partition: false, clock: false, wipe: false }
const EVERYTHING = { ...NETWORK, crash: true, pause: true, partition: true, clock: true, long: true }

const oneServer = {
  nodes: 2,
  client: client(false),
  resendMs: 200,
  operations: ['put', 'get', 'append'],
  workload({ unique, random }) {
    const f = random.pick(['put', 'append', 'get', 'get'])
    return { f, key: random.pick(['x', 'y']), value: f === 'get' ? null : `${unique};` }
  },
  // A probe's reads would fill the log, and raise alarms of their own.
  probe: false,
  faults: NETWORK,
  recovers: { mustAnswer: true },
  checks: ['linearizable'],
  always: { 'an operation is logged once': loggedOnce, 'an answered operation is logged': (w) => answersAreLogged(w, false) },
  atEnd: { 'clients get answers': someAnswer },
  // So many resends lead to an alarm.
  explore: {
    clients: 1,
    operations: [
      [
        { f: 'put', key: 'x', value: '1' },
        { f: 'get', key: 'x' },
      ],
    ],
    crashes: 1,
    timers: ALARM_AT_TRY - 1,
    depth: 16,
  },
} satisfies Partial<Definition>

const backup = {
  ...oneServer,
  always: {
    'an operation is logged once': loggedOnce,
    'an answered operation is on both servers': (w) => answersAreLogged(w, true),
    'the backup follows the primary': backupFollows,
    'at most one server goes on alone, after an alarm': aloneByRight,
  },
} satisfies Partial<Definition>

const failover = {
  ...backup,
  client: client(true),
  faults: EVERYTHING,
  atEnd: { ...backup.atEnd, 'an alarm leads to a failover': takesOver },
  sometimes: { 'the backup answers': (w) => seen(w, 'answered').some(({ by }) => by === 'n2') },
} satisfies Partial<Definition>

export const stages = [
  { name: 'one-server', points: 2, seeds: 5, rules: oneServer },
  { name: 'backup', points: 3, seeds: 10, rules: backup },
  { name: 'crashes', points: 2, seeds: 30, rules: { ...backup, faults: EVERYTHING } },
  { name: 'failover', points: 3, seeds: 30, rules: failover },
] as const

/** The rules of a stage, counted from 1. */
export function rulesOf(stage: number): Partial<Definition> {
  const found = stages[stage - 1]
  if (!found) throw new Error(`there is no stage ${stage}. Choose 1 to ${stages.length}`)
  return found.rules
}
