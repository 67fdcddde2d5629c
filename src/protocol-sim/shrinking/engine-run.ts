/** Makes the choices of a schedule on the fast engine, behind the interface of the simulator's `ScheduleRun`. */
import type { Message } from '../../protocol/machine.ts'
import type { Id } from '../../protocol/public/types.ts'
import { lastingFaultsOf } from '../../sim/liveness/lasting-faults.ts'
import type { Scenario } from '../../sim/runner/scenario.ts'
import type { DiskView } from '../../sim/schedule/lost-disks.ts'
import { MessageIndex, type NamedMessage } from '../../sim/schedule/message-index.ts'
import { typeInSchedule } from '../../sim/schedule/message-log.ts'
import { type Choice, processOf } from '../../sim/schedule/schedule.ts'
import { STEP_US } from '../../sim/schedule/schedule-run.ts'
import { type ServerStates, toServerState } from '../../sim/schedule/stepped-run.ts'
import type { TrialRun } from '../../sim/shrinking/shrink-engine.ts'
import { DISK, MEMORY } from '../../user-protocol/interned/state.ts'
import { plainOf } from '../../user-protocol/interned/values.ts'
import { ProtocolMistake } from '../../user-protocol/protocol-errors.ts'
import { isClientId } from '../../user-protocol/resolved-definition.ts'
import { timerName } from '../../user-protocol/step-text.ts'
import type { Json } from '../../util/exact-json.ts'
import { diskViewOf } from '../engine/disk-view.ts'
import type { Engine } from '../engine/engine.ts'
import type { Packet, Process } from '../engine/types.ts'
import { recover } from './recovery.ts'
import type { TrialCluster } from './trial-cluster.ts'

interface EngineMessage extends NamedMessage {
  readonly packet: Packet
}

export class EngineRun implements TrialRun {
  readonly messages = new MessageIndex<EngineMessage>()
  readonly world: TrialCluster
  readonly scenario: Scenario
  readonly disks: DiskView
  needsSimulator = false
  readonly #engine: Engine
  readonly #waitUs: number
  readonly #callsBefore: number
  #hasRecovered = false
  /** The rule that the recovery phase found violated. */
  #unmet: string | null = null

  /** `waitUs` is how long the recovery phase waits before it suspects a stall. */
  constructor(cluster: TrialCluster, waitUs: number) {
    cluster.reset()
    this.world = cluster
    this.scenario = cluster.scenario
    this.disks = diskViewOf(cluster.engine)
    this.#engine = cluster.engine
    this.#waitUs = waitUs
    this.#callsBefore = cluster.engine.turns.calls
    this.#addMessages(cluster.firstPackets)
  }

  get nowUs(): number {
    return this.#engine.cluster.nowUs
  }

  get turns(): number {
    return this.#engine.turns.calls - this.#callsBefore
  }

  get newestSuccess(): object | null {
    const { lastMark } = this.#engine.cluster
    return lastMark?.result?.ok === true ? lastMark : null
  }

  get #isOver(): boolean {
    return this.#engine.cluster.violated !== null || this.#hasRecovered || this.needsSimulator
  }

  serverStates(): ServerStates {
    const servers = this.#engine.setup.ids.filter((id) => !isClientId(id))
    return new Map(servers.map((id) => [id, stateOf(this.#engine.process(this.#engine.indexOf(id)))]))
  }

  canMake(choice: Choice): boolean {
    if (this.#isOver) return false
    if (choice.does === 'deliver') return this.world.process(choice.to)?.state === 'up' && this.messages.find(choice) !== undefined
    if (choice.does === 'recover') return true
    const process = this.world.process(processOf(choice) ?? '')
    if (process === undefined) return choice.does === 'invoke' && this.#engine.indexOf(choice.client) >= 0
    switch (choice.does) {
      case 'invoke':
        return process.state === 'up' && !process.isBusy
      case 'give-up':
      case 'keep-waiting':
        return process.isBusy
      case 'timer':
        return process.hasInput || Number.isFinite(process.deadlineUs)
      case 'sync':
        return process.disk.isWriting(choice.stream)
      case 'restart':
      case 'wipe':
        return process.state === 'down'
      case 'act':
      case 'set':
      case 'kill':
      case 'power-cut':
        return process.state === 'up'
      default:
        return true
    }
  }

  timeOf(choice: Choice): number {
    if (choice.does === 'recover') return this.nowUs
    return choice.does === 'timer' ? this.#engine.timeOf(choice) : Math.max(this.nowUs, choice.atUs ?? this.nowUs + STEP_US)
  }

  apply(choices: Iterable<Choice>): void {
    try {
      for (const choice of choices) {
        if (this.canMake(choice)) this.#apply(choice)
        this.needsSimulator ||= this.world.isFull
        if (this.#isOver) return
      }
    } catch (error) {
      // The protocol's workload has thrown, or a request is invalid.
      if (!(error instanceof ProtocolMistake)) throw error
      this.needsSimulator = true
    }
  }

  suspect(): string | null {
    return this.world.rules.judge() ?? this.#unmet
  }

  #apply(choice: Choice): void {
    if (choice.does === 'recover') {
      const pending = this.scenario.lossless === true ? this.messages.all.filter(({ deliveries }) => deliveries === 0) : []
      const inFlight = pending.map(({ packet }) => packet)
      this.#hasRecovered = true
      this.#unmet = recover(this.world, inFlight, lastingFaultsOf(choice), this.#waitUs)
      return
    }
    if (choice.does === 'deliver') {
      const message = this.messages.find(choice) as EngineMessage
      message.deliveries++
      this.#engine.deliver(message.packet, choice)
    } else if (choice.does === 'set' && choice.value === this.scenario.settings[choice.name]) {
      // The recovery phase of a seed restores every setting, changed or not.
      this.world.wake(choice.node, choice)
    } else if ('nth' in choice || choice.does === 'set') this.needsSimulator = true
    else this.world.apply(choice)
    this.#addMessages(this.#engine.turns.sent)
  }

  #addMessages(packets: readonly Packet[]): void {
    const { ids } = this.#engine.setup
    for (const packet of byReceiver(packets)) {
      const { input, sentIn, sentUs } = packet
      const from = ids[input.from] as Id
      const to = ids[input.to] as Id
      const type = typeInSchedule(input.name)
      const nth = this.messages.series({ from, to, type }).length + 1
      this.messages.append({ from, to, type, nth, message: input.content.plain as Message, sentIn, sentUs, deliveries: 0, packet })
    }
  }
}

function stateOf({ state, isUp, timers }: Readonly<Process>): Json {
  const shown = { disk: plainOf(state.items[DISK]), ...(isUp && { memory: plainOf(state.items[MEMORY]) }) }
  return toServerState(
    shown,
    timers.map(({ input }) => timerName(input.name)),
  )
}

/** Returns the messages of a step in the simulator's order, where those to one receiver share a datagram. */
function byReceiver(packets: readonly Packet[]): readonly Packet[] {
  if (packets.length <= 2) return packets
  const rank = (packet: Packet): number => packets.findIndex(({ input }) => input.to === packet.input.to)
  return packets.toSorted((a, b) => rank(a) - rank(b))
}
