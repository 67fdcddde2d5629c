/** What clients ask of a server. */

import type { EndpointId } from '../../machine/contract.ts'
import { PROBE_KEY } from '../../machine/ids.ts'
import { reached } from '../../machine/situations.ts'
import type { ClientCommand } from '../led/command.ts'
import type { ClientMessage, NodeReply, RefusalCode, Seen } from '../led/messages.ts'
import { hasSeen, type StoreResult } from '../led/store.ts'
import { isOperand, operationsOf } from '../led/stores/operations.ts'
import type { Asked } from '../led/turned-away.ts'
import { tooLarge } from '../limits.ts'
import { refuseClient } from './answers.ts'
import { type Duty, MOST_PENDING } from './duty.ts'
import { mayServe } from './lease.ts'
import { beginRound } from './shipping.ts'
import { situations } from './situations.ts'
import type { ServerState } from './state.ts'

type Of<T extends ClientMessage['type']> = Extract<ClientMessage, { type: T }>

export const WRITES = operationsOf('keys')

export function handleOpen(state: ServerState, client: EndpointId, { request, attempt }: Of<'open'>): void {
  const { duty } = state
  const asked = { client, request, attempt }
  const code = whyNobody(state)
  if (code !== null) refuseClient(state, asked, code, true)
  else if (duty !== null) run(state, duty, asked, { kind: 'open', client, request })
}

export function handleWrite(state: ServerState, client: EndpointId, ask: Of<'write'>): void {
  const { session, serial, f, key, value, request, attempt } = ask
  if (!WRITES.includes(f) || !isOperand(f, value)) {
    state.drop('malformed-request')
    return
  }
  const asked = { client, request, attempt }
  const code = whyNot(state, ask)
  if (code !== null) {
    refuseClient(state, asked, code, state.attempts.refuseForCertain(ask, state.life))
    return
  }
  const { duty } = state
  if (duty === null) return
  state.attempts.take(session, attempt)
  const known = state.store.session(session)
  if (hasSeen(known, serial) && state.bug !== 'no-sessions') {
    reached(situations.writeRepeated)
    // It was applied before, perhaps a moment ago: its answer waits for the others as the first one does.
    if (serial === known.serial && known.result !== null) hold(state, duty, asked, known.result, true)
    return
  }
  run(state, duty, asked, { kind: 'write', client, session, serial, f, key, value })
}

/** Why this server answers no client now; null if it does. */
function whyNobody(state: ServerState): 'no-leader' | 'no-lease' | 'overloaded' | null {
  const { duty, map, id } = state
  // It may have started again, and have no word of the monitor yet: then nobody is the primary.
  if (duty === null) return 'no-leader'
  if (!mayServe(state, 'request')) return map.primary === id ? 'no-lease' : 'no-leader'
  return duty.pending.length >= MOST_PENDING ? 'overloaded' : null
}

function whyNot(state: ServerState, ask: Of<'write'>): RefusalCode | null {
  if (tooLarge(ask.key, ask.value)) return 'too-large'
  const nobody = whyNobody(state)
  if (nobody === 'no-leader' || nobody === 'no-lease') return nobody
  if (ask.life !== state.life) return 'other-life'
  if (nobody !== null) return nobody
  // A second copy of what was refused: the client may have been told that it never happened.
  return state.attempts.mustStayRefused(ask.session, ask.attempt) ? 'no-leader' : null
}

/** The primary applies at once, and answers when the others have it. */
function run(state: ServerState, duty: Duty, asked: Asked, command: ClientCommand): void {
  const entry = state.appendOwn(command)
  const result = state.apply(entry)
  if (result === null) return
  // So that checks know which write came after which. A repeated question finds only the result, and its answer names no entry.
  const isWritten = command.kind === 'write' && result.status === 'ok'
  hold(state, duty, asked, isWritten ? { ...result, facts: { ...result.facts, epoch: entry.epoch, entry: entry.index } } : result, true)
}

function hold(state: ServerState, duty: Duty, asked: Asked, result: StoreResult, isWrite: boolean, round = 0): void {
  const { client, attempt } = asked
  duty.pending.push({ client, reply: replyOf(state, asked, result), attempt, index: state.log.last, round, isWrite })
}

function replyOf({ map, life, log }: ServerState, { request, attempt }: Asked, result: StoreResult): Extract<NodeReply, { type: 'reply' }> {
  const at = { term: log.lastEpoch, index: log.last }
  return { type: 'reply', request, heard: attempt, ...result, term: map.epoch, leader: map.primary, life, at }
}

export function handleRead(state: ServerState, client: EndpointId, { request, attempt, key, seen }: Of<'read'>): void {
  const { duty, options, nowUs } = state
  const asked = { client, request, attempt }
  const result: StoreResult = { status: 'ok', value: state.store.read(key), session: 0 }
  if (duty !== null && mayServe(state, 'request')) {
    if (state.bug === 'local-reads') {
      state.reads++
      state.send(client, replyOf(state, asked, result))
    } else if (duty.pending.length >= MOST_PENDING) refuseClient(state, asked, 'overloaded', true)
    else hold(state, duty, asked, result, false, confirmingRound(state, duty))
    return
  }
  const isProbe = key === PROBE_KEY
  if (isProbe && nowUs - state.heardServingUs < options.silenceUs) {
    // Whoever asks this wants to know whether a server does its part. A backup does, while it follows a primary that serves.
    state.send(client, replyOf(state, asked, result))
    return
  }
  // That copies can be read does not make a cluster whole in which nobody takes writes.
  const onlyPrimary = options.reads === 'primary' || isProbe
  if (duty !== null && onlyPrimary) {
    refuseClient(state, asked, 'no-lease', true)
    return
  }
  if (onlyPrimary || state.lost || isBehind(state, seen)) refuseClient(state, asked, 'no-leader', true)
  else state.send(client, replyOf(state, asked, result))
}

/** A copy is there to be read, but a client may have seen more than it has. What a newer epoch does not have is gone, and nobody waits for it. */
function isBehind({ log, bug }: ServerState, seen: Seen | undefined): boolean {
  if (seen === undefined || bug === 'forget-position') return false
  if (bug === 'position-across-epochs') return seen.index > log.last
  return seen.term > log.lastEpoch || (seen.term === log.lastEpoch && seen.index > log.last)
}

/** Without a lease a read needs a round that begins after it came. */
function confirmingRound(state: ServerState, duty: Duty): number {
  if (Number.isFinite(state.options.leaseUs) || state.options.replication !== 'sync' || state.map.backups.length === 0) return 0
  reached(situations.readConfirmedByRound)
  // Reads that come in one step share a round.
  if (duty.roundAtUs !== state.nowUs) beginRound(state, duty)
  duty.roundAtUs = state.nowUs
  return duty.round
}
