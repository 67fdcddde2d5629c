/** A server of primary mode: takes a step's inputs in order, then does what they have made possible, once. */

import { assert, unreachable } from '../../machine/assert.ts'
import type { Control, EndpointId, Input, InspectQuery, Machine, Output, StepInput } from '../../machine/contract.ts'
import { isNode } from '../../machine/ids.ts'
import { reached } from '../../machine/situations.ts'
import type { NodeRoleOptions, Settings } from '../mode.ts'
import { answer, semiDeadlineUs, tellOfPrimary } from './answers.ts'
import { dropReplaced, handleWanted, handleWhole, writeWhole } from './copies.ts'
import { handleShip, isFromPrimary } from './following.ts'
import { inspect } from './inspect.ts'
import { endLease, renewLease } from './lease.ts'
import { type PeerMessage, parseMessage } from './messages.ts'
import { monitorIds } from './monitor-ids.ts'
import { recover } from './recovery.ts'
import { handleOpen, handleRead, handleWrite } from './requests.ts'
import { beAsNew, learnMap } from './roles.ts'
import { readOptions, settings } from './settings.ts'
import { handleShipped, reportOf, ship } from './shipping.ts'
import { situations } from './situations.ts'
import { ServerState } from './state.ts'

export class PrimaryNode implements Machine {
  readonly #state: ServerState
  readonly #monitors: readonly EndpointId[]
  #given: Settings

  /** Throws RangeError for settings that do not parse and for an unknown bug. */
  constructor(options: NodeRoleOptions) {
    this.#state = new ServerState(options)
    this.#given = options.settings
    this.#monitors = monitorIds(options.settings)
  }

  step({ nowUs, inputs }: StepInput): Output {
    const state = this.#state
    state.nowUs = nowUs
    for (const input of inputs) this.#take(input)
    answer(state)
    tellOfPrimary(state)
    ship(state)
    writeWhole(state)
    state.log.trim(state.options.keepTail, this.#neededFrom())
    if (nowUs >= state.nextPingUs) this.#ping()
    return state.finish(this.#deadlineUs())
  }

  inspect(query: InspectQuery): unknown {
    return inspect(this.#state, query)
  }

  #take(input: Input): void {
    const state = this.#state
    switch (input.kind) {
      case 'start':
        this.#start(input)
        return
      case 'message':
        this.#receive(input.from, input.message)
        return
      case 'stored':
        state.durable = Math.max(state.durable, input.upTo)
        state.log.storedUpTo(state.durable)
        dropReplaced(state)
        return
      case 'tick':
        endLease(state)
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
    state.life = incarnation
    recover(state, log)
    if (lostDisk && log.length === 0) {
      state.lost = true
      state.storeMap()
      state.emit('lost-disk')
      reached(situations.diskLost)
    }
  }

  #receive(from: EndpointId, raw: unknown): void {
    const state = this.#state
    const message = parseMessage(raw)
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
        if (this.#monitors.includes(from)) this.#hearMonitor(message)
        else state.drop('not-the-monitor')
        return
      default:
        if (isNode(from)) this.#receivePeer(from, message)
        else state.drop('not-a-server')
    }
  }

  #receivePeer(from: EndpointId, message: Exclude<PeerMessage, { type: 'ping' | 'map' }>): void {
    const state = this.#state
    switch (message.type) {
      case 'ship':
        handleShip(state, from, message)
        return
      case 'shipped':
        handleShipped(state, from, message)
        return
      case 'deposed':
        learnMap(state, message.map)
        return
      case 'state':
        if (isFromPrimary(state, from, message.epoch) && message.epoch === state.map.epoch) handleWhole(state, from, message)
        return
      case 'state-wanted':
        handleWanted(state, from, message)
    }
  }

  #hearMonitor({ map, confirms, leaseUs, sentUs, life }: Extract<PeerMessage, { type: 'map' }>): void {
    const state = this.#state
    learnMap(state, map)
    // What a former life asked was asked on another clock, and perhaps before it lost its disk.
    if (life !== state.life || map.epoch !== state.map.epoch) return
    if (state.lost && map.others.includes(state.id)) beAsNew(state)
    if (confirms && state.duty !== null) state.duty.isConfirmed = true
    renewLease(state, leaseUs, sentUs)
  }

  #ping(): void {
    const state = this.#state
    const { log, map, lost, promised, life, nowUs, options } = state
    state.nextPingUs = nowUs + options.pingUs
    const lastEpoch = log.epochAt(log.durable) ?? 0
    for (const monitor of this.#monitors) {
      const place = { last: log.durable, lastEpoch, epoch: map.epoch }
      state.send(monitor, { type: 'ping', ...place, lost, promised, life, sentUs: nowUs, ...reportOf(state) })
    }
  }

  /** The first entry that a server still waits for. */
  #neededFrom(): number {
    const waiting = [...(this.#state.duty?.shipments.values() ?? [])].filter(({ isKnown, heardUs }) => isKnown && this.#isHeard(heardUs))
    return Math.min(Number.POSITIVE_INFINITY, ...waiting.map(({ match, sending }) => Math.max(match, sending?.whole.about.index ?? 0) + 1))
  }

  #isHeard(heardUs: number): boolean {
    return this.#state.nowUs - heardUs < this.#state.options.silenceUs
  }

  #control(control: Control): void {
    const state = this.#state
    if (control.type !== 'set') {
      state.drop('control-not-for-a-server')
      return
    }
    if (settings.find(({ name }) => name === control.name)?.live !== true) {
      state.emit('setting-refused', { name: control.name, why: 'not a live setting' })
      return
    }
    const changed = { ...this.#given, [control.name]: control.value }
    try {
      state.options = readOptions(changed)
      this.#given = changed
    } catch (error) {
      state.emit('setting-refused', { name: control.name, why: error instanceof Error ? error.message : String(error) })
    }
  }

  #deadlineUs(): number {
    const state = this.#state
    const { duty, leaseUntilUs, nextPingUs } = state
    if (duty === null) return nextPingUs
    const leaseEndsUs = leaseUntilUs > Number.NEGATIVE_INFINITY ? leaseUntilUs : Number.POSITIVE_INFINITY
    return Math.min(nextPingUs, duty.nextRoundUs, leaseEndsUs, semiDeadlineUs(state))
  }
}
