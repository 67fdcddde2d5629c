/** Requests of clients that go through the log, and the answers when their entries are applied (§8; dissertation §6.3). */

import type { EndpointId } from '../../machine/contract.ts'
import { reached } from '../../machine/situations.ts'
import type { ClientCommand } from '../led/command.ts'
import type { ClientMessage, RefusalCode } from '../led/messages.ts'
import { type Applied, hasSeen, NOTHING, type StoreResult } from '../led/store.ts'
import { readFence } from '../led/stores/fence.ts'
import { isOperand, isTimed } from '../led/stores/operations.ts'
import { tooLarge } from '../limits.ts'
import { NO_NUMBER } from '../rpc.ts'
import type { Command } from './entry.ts'
import { refuseClient } from './refusal.ts'
import { situations } from './situations.ts'
import { takeWhenDue } from './snapshot-taking.ts'
import type { RaftState, Waiter } from './state.ts'
import { handsOver } from './transfer.ts'

type Of<T extends ClientMessage['type']> = Extract<ClientMessage, { type: T }>

export function handleOpen(raft: RaftState, client: EndpointId, ask: Of<'open'>): void {
  const waiter: Waiter = { client, request: ask.request, attempt: ask.attempt }
  if (raft.leadership === null) {
    refuseClient(raft, waiter, 'no-leader', true)
    return
  }
  if (handsOver(raft)) {
    refuseClient(raft, waiter, 'handing-over', true)
    return
  }
  if (propose(raft, { kind: 'open', client, request: ask.request }, waiter) === null) refuseClient(raft, waiter, 'overloaded', true)
}

export function handleWrite(raft: RaftState, client: EndpointId, ask: Of<'write'>): void {
  const { session, serial, f, key, value, fence, op } = ask
  if (!isOperand(f, value) || (fence !== undefined && readFence(fence) === null)) {
    raft.drop('malformed-request')
    return
  }
  const waiter: Waiter = { client, request: ask.request, attempt: ask.attempt }
  const code = whyNot(raft, ask)
  if (code !== null) {
    refuseWrite(raft, waiter, ask, code)
    return
  }
  if (answeredAlready(raft, waiter, session, serial)) return
  const extras = {
    ...(isTimed(f) ? { atMs: raft.clock.read(raft.nowUs) } : {}),
    ...(fence === undefined ? {} : { fence }),
    ...(op === undefined ? {} : { op }),
  }
  const index = propose(raft, { kind: 'write', client, session, serial, f, key, value, ...extras }, waiter)
  if (index === null) {
    reached(situations.writeOverloaded)
    refuseWrite(raft, waiter, ask, 'overloaded')
    return
  }
  raft.attempts.take(session, ask.attempt)
  raft.leadership?.underWay.set(session, { serial, index, sinceUs: raft.nowUs })
}

function whyNot(raft: RaftState, ask: Of<'write'>): RefusalCode | null {
  if (tooLarge(ask.key, ask.value)) return 'too-large'
  if (raft.leadership === null) return 'no-leader'
  if (ask.life !== raft.life && raft.bug !== 'any-life') return 'other-life'
  if (handsOver(raft)) return 'handing-over'
  if (raft.bug === 'forget-refusals') return null
  // A second copy of what was refused: the client may have been told that it never happened.
  if (!raft.attempts.mustStayRefused(ask.session, ask.attempt)) return null
  reached(situations.refusedCopyReturned)
  return 'no-leader'
}

/** A copy of a request that was applied is answered from the session; of one under way, by that entry. */
function answeredAlready(raft: RaftState, waiter: Waiter, session: number, serial: number): boolean {
  if (raft.bug === 'no-sessions' || serial === NO_NUMBER) return false
  const known = raft.store.session(session)
  const underWay = raft.leadership?.underWay.get(session)
  if (raft.bug === 'volatile-answers' && underWay?.serial !== serial) return false
  if (hasSeen(known, serial)) {
    reached(situations.retryAnsweredFromSession)
    if (serial === known.serial && known.result !== null) reply(raft, waiter, known.result)
    return true
  }
  if (underWay?.serial !== serial) return false
  reached(situations.retryJoinedEntry)
  const { waiters } = raft.leadership ?? {}
  waiters?.set(underWay.index, { ...waiter, heard: waiters.get(underWay.index)?.heard ?? waiter.attempt })
  return true
}

/** Appends the command if the bound on uncommitted bytes allows; answers its index. */
function propose(raft: RaftState, command: Command, waiter: Waiter): number | null {
  const { leadership } = raft
  if (leadership === null || leadership.uncommittedBytes >= raft.options.uncommittedLimit) return null
  const { index, bytes } = raft.appendOwn(command)
  leadership.uncommittedBytes += bytes.length
  leadership.waiters.set(index, waiter)
  return index
}

/** Applies what is committed, in order and without gaps, and answers who waits. */
export function applyCommitted(raft: RaftState): void {
  while (raft.applied < raft.log.commit) {
    raft.applied++
    const index = raft.applied
    const command = raft.log.commandAt(index)
    raft.log.forgetCommand(index)
    const { result, expired } = apply(raft, index, command)
    if (expired !== null) {
      reached(situations.sessionExpired)
      raft.emit('session-expired', expired)
    }
    answerWaiter(raft, index, command, result)
    takeWhenDue(raft, index)
  }
  // In every step: what is applied in the first one, and what a snapshot brought, count from now.
  raft.clock.see(raft.store.timeMs, raft.nowUs)
}

function apply(raft: RaftState, index: number, command: Command): Applied {
  if (command.kind === 'noop' || command.kind === 'members') return NOTHING
  return raft.store.apply(index, raft.bug === 'own-clock' ? stampedHere(raft, command) : command)
}

function stampedHere(raft: RaftState, command: ClientCommand): ClientCommand {
  return command.kind === 'write' && command.atMs !== undefined ? { ...command, atMs: raft.clock.read(raft.nowUs) } : command
}

function answerWaiter(raft: RaftState, index: number, command: Command, result: StoreResult | null): void {
  const { leadership } = raft
  if (leadership === null) return
  const isLast = command.kind === 'write' && leadership.underWay.get(command.session)?.index === index
  // The bug: what it has answered, a leader knows only from its own memory.
  if (isLast && raft.bug !== 'volatile-answers') leadership.underWay.delete(command.session)
  const waiter = leadership.waiters.get(index)
  leadership.waiters.delete(index)
  if (waiter !== undefined && result !== null) reply(raft, waiter, result)
}

function reply(raft: RaftState, { client, request, attempt, heard = attempt }: Waiter, result: StoreResult): void {
  raft.send(client, { type: 'reply', request, heard, ...result, term: raft.term, leader: raft.leader, life: raft.life })
}

function refuseWrite(raft: RaftState, waiter: Waiter, ask: Of<'write'>, code: RefusalCode): void {
  refuseClient(raft, waiter, code, raft.attempts.refuseForCertain(ask, raft.life))
}
