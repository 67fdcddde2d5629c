/** When the primary may answer: once every server that counts has what the answer speaks of. And how a server says no. */
import type { RefusalCode } from '../led/messages.ts'
import type { Asked } from '../led/turned-away.ts'
import type { Duty } from './duty.ts'
import { mayServe } from './lease.ts'
import { encodeAnswered } from './record.ts'
import { followersIn } from './role-map.ts'
import type { ServerState } from './state.ts'

/** A client that was turned away is told of a new primary for so long. */
const REMEMBERED_US = 2_000_000

/** `definite`: this attempt will certainly never take effect. */
export function refuseClient(state: ServerState, asked: Asked, code: RefusalCode, definite: boolean): void {
  const { map, life, nowUs } = state
  const { client, request, attempt } = asked
  if (code === 'no-leader') state.turnedAway.add({ asked: { client, request, attempt }, definite, told: map.primary, atUs: nowUs })
  // Who has just started again is not the primary yet, though the map says so.
  const leader = code === 'no-leader' && map.primary === state.id ? null : map.primary
  const nodes = [...(map.primary === null ? [] : [map.primary]), ...followersIn(map)]
  const more = nodes.length === 0 ? {} : { nodes }
  state.send(client, { type: 'refusal', request, attempt, code, definite, term: map.epoch, leader, life, ...more })
}

/** At the end of a step: whoever was turned away hears of the primary that there is now. */
export function tellOfPrimary(state: ServerState): void {
  const { map, turnedAway, nowUs } = state
  if (map.primary === null || turnedAway.isEmpty) return
  for (const { asked, definite } of turnedAway.take(map.primary, nowUs - REMEMBERED_US, nowUs))
    refuseClient(state, asked, 'no-leader', definite)
}

/** At the end of a step, before anything new is sent. */
export function answer(state: ServerState): void {
  const { duty } = state
  if (duty === null) return
  duty.settled = Math.max(duty.settled, settledNow(state, duty))
  state.promised = Math.max(state.promised, duty.settled)
  if (duty.pending.length === 0 || !mayServe(state, 'answer')) return
  const before = state.answered
  let done = 0
  for (const { client, reply, index, round, isWrite } of duty.pending) {
    if (index > duty.settled || !isConfirmed(state, duty, round)) break
    done++
    state.send(client, reply)
    if (isWrite) state.answered = Math.max(state.answered, index)
    else state.reads++
  }
  duty.pending.splice(0, done)
  // Should it be replaced, it can say what it had promised, also after a restart.
  if (state.answered > before && state.options.replication !== 'sync') state.storeRecord(encodeAnswered(state.answered))
}

function settledNow(state: ServerState, duty: Duty): number {
  const { options, map, log } = state
  const own = state.bug === 'reply-before-sync' ? log.last : log.durable
  const matches = map.backups.map((id) => duty.shipments.get(id)?.match ?? 0)
  if (options.replication === 'async' || matches.length === 0) return own
  if (options.replication === 'sync') return Math.min(own, ...matches)
  const best = Math.max(...matches)
  waitForOne(state, duty, best)
  return duty.alone ? own : Math.min(own, best)
}

/** replication=semi: the primary gives up waiting after a while, and waits again once a backup has caught up. */
function waitForOne(state: ServerState, duty: Duty, best: number): void {
  const { nowUs, options, log } = state
  if (best >= log.last) {
    if (duty.alone) state.emit('waits-again', { epoch: state.map.epoch })
    duty.alone = false
    duty.waitingSinceUs = null
    return
  }
  duty.waitingSinceUs ??= nowUs
  if (duty.alone || nowUs - duty.waitingSinceUs < options.semiWaitUs) return
  duty.alone = true
  state.emit('answers-alone', { epoch: state.map.epoch, after: options.semiWaitUs / 1_000 })
}

/** When the next look at a backup that is waited for is due. */
export function semiDeadlineUs({ duty, options }: ServerState): number {
  const waits = options.replication === 'semi' && duty !== null && !duty.alone && duty.waitingSinceUs !== null
  return waits ? (duty.waitingSinceUs ?? 0) + options.semiWaitUs : Number.POSITIVE_INFINITY
}

/** Without a lease only the backups can tell that nobody has replaced this primary: each of them has to follow it still. */
function isConfirmed({ options, map, bug }: ServerState, duty: Duty, round: number): boolean {
  if (round === 0 || bug === 'local-reads' || options.replication !== 'sync') return true
  return map.backups.every((id) => (duty.shipments.get(id)?.round ?? 0) >= round)
}
