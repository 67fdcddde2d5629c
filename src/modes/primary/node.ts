/** A server in primary mode. Each step handles its inputs in order, then sends replies, ships entries and writes snapshots in one batch. */

import { assert, unreachable } from '../../protocol/assert.ts'
import { isNode } from '../../protocol/endpoint-ids.ts'
import type { Control, EndpointId, Input, InspectQuery, Machine, MachineTimer, Output, StepInput, Work } from '../../protocol/machine.ts'
import type { NodeMachineOptions } from '../../protocol/mode.ts'
import { reached } from '../../protocol/situations.ts'
import { LiveOptions } from '../shared/settings-reader.ts'
import { type PrimaryPeerMessage, parsePrimaryMessage } from './messages.ts'
import { handleShip, isFromPrimary } from './replication/follower.ts'
import { followerReportOf, handleShipped, shipLog } from './replication/log-shipping.ts'
import { applyRoleMap, clearDiskLoss } from './role-transitions.ts'
import { ServerState } from './server-state.ts'
import { redirectRefusedClients, releaseReplies, semiDeadlineUs } from './serving/client-replies.ts'
import { handleOpen, handleRead, handleWrite } from './serving/client-requests.ts'
import { expireLease, renewLease } from './serving/lease.ts'
import { recordHeldReplies } from './serving/request-reasons.ts'
import type { PrimaryOptions } from './settings.ts'
import { parsePrimaryOptions, settings } from './settings.ts'
import { serverTimers, shownServerState } from './shown-state.ts'
import { situations } from './situations.ts'
import { inspect } from './status-queries.ts'
import { recoverFromWal } from './storage/recovery.ts'
import { advanceSnapshotWrite, compactAfterSnapshot, handleSnapshotAck, handleSnapshotChunk } from './storage/snapshots.ts'
import { handleQueued, workOf } from './work.ts'

export class PrimaryNode implements Machine {
  readonly #state: ServerState
  readonly #liveOptions: LiveOptions<PrimaryOptions>

  constructor(options: NodeMachineOptions) {
    this.#state = new ServerState(options)
    this.#liveOptions = new LiveOptions(settings, parsePrimaryOptions, options.settings)
  }

  step({ nowUs, inputs }: StepInput): Output {
    const state = this.#state
    state.nowUs = nowUs
    for (const input of inputs) this.#handleInput(input)
    releaseReplies(state)
    redirectRefusedClients(state)
    shipLog(state)
    advanceSnapshotWrite(state)
    state.log.trim(state.options.keepTail, this.#firstNeededIndex())
    if (nowUs >= state.nextPingUs) {
      recordHeldReplies(state)
      this.#ping()
    }
    return state.finish(this.#deadlineUs())
  }

  shownState(): object {
    return shownServerState(this.#state)
  }

  pendingTimers(): readonly MachineTimer[] {
    return serverTimers(this.#state)
  }

  get dropped(): ReadonlyMap<string, number> {
    return this.#state.dropped
  }

  workOf(_from: EndpointId, message: unknown): Work | null {
    return workOf(this.#state, message)
  }

  inspect(query: InspectQuery): unknown {
    return inspect(this.#state, query)
  }

  #handleInput(input: Input): void {
    const state = this.#state
    switch (input.kind) {
      case 'start':
        this.#start(input)
        return
      case 'message':
        if (input.queue === undefined) this.#receive(input.from, input.message)
        else handleQueued(state, input.from, input.message, input.queue)
        return
      case 'stored':
        state.durable = Math.max(state.durable, input.upTo)
        state.log.markDurable(state.durable)
        compactAfterSnapshot(state)
        return
      case 'tick':
        expireLease(state)
        return
      case 'control':
        this.#control(input.control)
        return
      default:
        unreachable(input)
    }
  }

  #start({ log, lostDisk, incarnation }: Extract<Input, { kind: 'start' }>): void {
    const state = this.#state
    assert(state.position === 0, 'start comes first and once')
    state.incarnation = incarnation
    recoverFromWal(state, log)
    if (lostDisk && log.length === 0) {
      state.lost = true
      state.storeMap()
      state.emit('lost-disk')
      reached(situations.diskLost)
    }
  }

  #receive(from: EndpointId, raw: unknown): void {
    const state = this.#state
    const message = parsePrimaryMessage(raw)
    if (message === null) {
      state.drop('malformed')
      return
    }
    switch (message.type) {
      case 'open':
        handleOpen(state, from, message)
        return
      case 'write':
        handleWrite(state, from, message)
        return
      case 'read':
        handleRead(state, from, message)
        return
      case 'change':
      case 'ping':
        state.drop('not-for-a-server')
        return
      case 'map':
        if (state.monitors.includes(from)) this.#onMonitorReply(message)
        else state.drop('not-the-monitor')
        return
      default:
        if (isNode(from)) this.#receivePeer(from, message)
        else state.drop('not-a-server')
    }
  }

  #receivePeer(from: EndpointId, message: Exclude<PrimaryPeerMessage, { type: 'ping' | 'map' }>): void {
    const state = this.#state
    switch (message.type) {
      case 'ship':
        handleShip(state, from, message)
        return
      case 'shipped':
        handleShipped(state, from, message)
        return
      case 'deposed':
        applyRoleMap(state, message.map)
        return
      case 'state':
        if (isFromPrimary(state, from, message.epoch) && message.epoch === state.map.epoch) handleSnapshotChunk(state, from, message)
        return
      case 'state-wanted':
        handleSnapshotAck(state, from, message)
    }
  }

  #onMonitorReply({ map, confirms, leaseUs, sentUs, life: incarnation }: Extract<PrimaryPeerMessage, { type: 'map' }>): void {
    const state = this.#state
    applyRoleMap(state, map)
    // Ignore the rest of the reply if its role map is outdated, or if it answers a ping from before this server's restart. That ping was
    // timed on another clock and may predate a disk loss.
    if (incarnation !== state.incarnation || map.epoch !== state.map.epoch) return
    if (state.lost && map.others.includes(state.id)) clearDiskLoss(state)
    if (confirms && state.primaryState !== null) state.primaryState.isConfirmed = true
    renewLease(state, leaseUs, sentUs)
  }

  #ping(): void {
    const state = this.#state
    const { log, map, lost, promised, incarnation, nowUs, options } = state
    state.nextPingUs = nowUs + options.pingUs
    const lastEpoch = log.epochAt(log.durable) ?? 0
    for (const monitor of state.monitors) {
      const position = { last: log.durable, lastEpoch, epoch: map.epoch }
      state.send(monitor, { type: 'ping', ...position, lost, promised, life: incarnation, sentUs: nowUs, ...followerReportOf(state) })
    }
  }

  #firstNeededIndex(): number {
    const activeFollowers = [...(this.#state.primaryState?.followers.values() ?? [])].filter(
      ({ isPositionKnown: isKnown, lastAckUs: heardUs }) => isKnown && this.#isRecent(heardUs),
    )
    return Math.min(
      Number.POSITIVE_INFINITY,
      ...activeFollowers.map(({ match, sending }) => Math.max(match, sending?.snapshot.about.index ?? 0) + 1),
    )
  }

  #isRecent(heardUs: number): boolean {
    return this.#state.nowUs - heardUs < this.#state.options.silenceUs
  }

  #control(control: Control): void {
    const state = this.#state
    if (control.type !== 'set') {
      state.drop('control-not-for-a-server')
      return
    }
    const why = this.#liveOptions.set(control.name, control.value)
    state.options = this.#liveOptions.now
    if (why !== null) state.emit('setting-refused', { name: control.name, why })
  }

  #deadlineUs(): number {
    const state = this.#state
    const { primaryState, leaseUntilUs, nextPingUs } = state
    if (primaryState === null) return nextPingUs
    const leaseEndsUs = leaseUntilUs > Number.NEGATIVE_INFINITY ? leaseUntilUs : Number.POSITIVE_INFINITY
    return Math.min(nextPingUs, primaryState.nextRoundUs, leaseEndsUs, semiDeadlineUs(state))
  }
}
