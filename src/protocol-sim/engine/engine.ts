/**
 * The fast engine: makes the choices of a schedule as `ScheduleRun` does, but on interned state, with memoised handlers, and without bytes
 * or a log. A snapshot costs the copy of one short array. The engine only proposes schedules; the simulator gives the verdict.
 */
import { assert, unreachable } from '../../protocol/assert.ts'
import type { Id, Role } from '../../protocol/public/types.ts'
import { STEP_US } from '../../sim/schedule/schedule-run.ts'
import type { SimClock } from '../../sim/world/clock.ts'
import { afterCrash, type InternedState, internState } from '../../user-protocol/interned/state.ts'
import { SEQS_PER_INCARNATION, toOp } from '../../user-protocol/operations.ts'
import { initialState } from '../../user-protocol/process-state.ts'
import { roleOf } from '../../user-protocol/resolved-definition.ts'
import { timerName } from '../../user-protocol/step-text.ts'
import { CallCache, type ClusterSetup } from './call-cache.ts'
import { addEvent, addMark, removeEvents } from './records.ts'
import { copyProcess, newProcess } from './snapshots.ts'
import { StateRules } from './state-rules.ts'
import { completeWrite, type TurnHost, Turns, updateDeadline } from './turn.ts'
import { type ClusterState, type EngineChoice, type Input, type Manner, NEVER, NONE, type Packet, type Process } from './types.ts'

const AT_ONCE: Manner = {}

export class Engine implements TurnHost {
  /** The state that the next step changes. Assign a copy of a snapshot to continue from there. */
  cluster: ClusterState
  readonly setup: ClusterSetup
  readonly cache: CallCache
  readonly rules: StateRules
  readonly turns: Turns = new Turns(this)
  /** For each process, the state of its role before the first start. */
  readonly initialStates: readonly InternedState[]
  readonly #indexes: ReadonlyMap<Id, number>

  /** All processes are down. `startEngine` returns a running cluster. */
  constructor(setup: ClusterSetup, clocks: readonly SimClock[]) {
    const { program, ids } = setup
    this.setup = setup
    this.cache = new CallCache(setup)
    this.rules = new StateRules(this)
    this.initialStates = ids.map((id) => internState(this.cache.table, initialState(roleOf(program, id) as Role)))
    this.#indexes = new Map(ids.map((id, index) => [id, index]))
    this.cluster = {
      processes: this.initialStates.map((state, index) => newProcess(index, state, clocks[index] as SimClock)),
      nowUs: 0,
      stepCount: 0,
      lastStep: null,
      lastPacket: null,
      lastEvent: null,
      lastMark: null,
      violated: null,
      hasUncheckedWipe: false,
    }
  }

  process(index: number): Readonly<Process> {
    return this.cluster.processes[index] as Process
  }

  /** Returns -1 if there is no such process. */
  indexOf(id: Id): number {
    return this.#indexes.get(id) ?? -1
  }

  /** Returns the time at which a choice would be made. */
  timeOf(choice: EngineChoice): number {
    const earliestUs = this.#earliestUs(choice)
    if (choice.does !== 'timer') return earliestUs
    const { batch, deadlineUs, timers, clock } = this.process(this.indexOf(choice.node))
    if (batch.length > 0 || deadlineUs === NEVER) return earliestUs
    const named = choice.name === undefined ? undefined : timers.find(({ input }) => timerName(input.name) === choice.name)
    return Math.max(earliestUs, deadlineUs, named === undefined ? 0 : clock.trueUs(named.atUs))
  }

  /** The receiver must be up. */
  deliver(packet: Packet, manner: Manner = AT_ONCE): void {
    this.#give(this.#beginStep(packet.input.to, this.#earliestUs(manner), packet, manner), packet.input, manner)
  }

  /** The caller checks that the choice can be made, as `ScheduleRun.whyNot` does. */
  apply(choice: EngineChoice): void {
    const index = this.indexOf(choice.does === 'invoke' ? choice.client : choice.node)
    assert(index >= 0, 'a choice names a process of the cluster')
    const process = this.#beginStep(index, this.timeOf(choice), null, choice)
    switch (choice.does) {
      case 'timer':
      case 'sync':
        if (choice.does === 'sync') completeWrite(process)
        this.#give(process, null, choice)
        break
      case 'invoke':
        this.#give(process, this.#invoke(process, choice), choice)
        break
      case 'act':
        this.#give(process, this.cache.inputFor(index, 'action', choice.name, choice.args), choice)
        break
      case 'restart':
        this.#give(process, this.#boot(process), choice)
        break
      case 'give-up':
        process.giveUpUs = process.clock.localUs(this.cluster.nowUs)
        updateDeadline(process)
        this.#give(process, null, choice)
        break
      case 'keep-waiting':
        process.giveUpUs = NEVER
        updateDeadline(process)
        break
      case 'kill':
      case 'power-cut':
        // The engine has no bytes, so it takes a write for complete if any of them survive.
        if (choice.survives?.log !== undefined) completeWrite(process)
        this.#crash(process)
        break
      case 'wipe':
        assert(!process.isUp, 'a process is down when it loses its disk')
        process.synced = this.initialStates[index] as InternedState
        process.state = process.synced
        process.wipedIncarnation = process.incarnation
        this.cluster.hasUncheckedWipe = true
        break
      case 'lie':
        process.lie = choice.how
        process.hasLied ||= choice.how !== null
        break
      case 'clock':
        process.clock = process.clock.copy()
        process.clock.drift(this.cluster.nowUs, choice.rate)
        process.clock.jumpWall(choice.jumpMs)
        updateDeadline(process)
        break
      default:
        unreachable(choice)
    }
  }

  checkInvariants(): void {
    this.cluster.hasUncheckedWipe = false
    this.cluster.violated ??= this.rules.brokenInvariant()
  }

  #earliestUs({ atUs }: Manner): number {
    return atUs === undefined ? this.cluster.nowUs + STEP_US : Math.max(this.cluster.nowUs, atUs)
  }

  /** Records the step, and returns a copy of its process that no snapshot shares. */
  #beginStep(index: number, atUs: number, packet: Packet | null, choice: EngineChoice | Manner): Process {
    const { cluster } = this
    const process = copyProcess(this.process(index))
    cluster.processes[index] = process
    cluster.nowUs = atUs
    cluster.stepCount++
    cluster.lastStep = { packet, choice, previous: cluster.lastStep }
    this.turns.beginStep()
    return process
  }

  #give(process: Process, input: Input | null, { batched, unsynced }: Manner): void {
    assert(process.isUp, 'a process is up when it gets an input')
    if (batched !== true) this.turns.take(process, input, unsynced !== true)
    else if (input !== null) process.batch = [...process.batch, input]
  }

  #invoke(process: Process, { client, request, timeoutUs }: Extract<EngineChoice, { does: 'invoke' }>): Input {
    assert(process.invocation === null, 'a client has one operation at a time')
    const op = toOp(request, client, ++process.seq, this.setup.program)
    const input = this.cache.inputFor(process.index, 'invoke', op.f, op)
    process.invocation = { input, request, timeoutUs, step: this.cluster.stepCount }
    addMark(this.cluster, process.invocation, undefined, 0)
    return input
  }

  #boot(process: Process): Input {
    assert(!process.isUp, 'a process is down when it starts')
    process.isUp = true
    process.seq = process.incarnation * SEQS_PER_INCARNATION
    process.incarnation++
    process.drawn = 0
    return this.cache.inputFor(process.index, 'start', 'start', null)
  }

  #crash(process: Process): void {
    assert(process.isUp, 'a process is up when it crashes')
    const { cluster, cache } = this
    const undone = process.writes.flatMap(({ events }) => events)
    if (undone.length > 0) removeEvents(cluster, undone)
    addEvent(cluster, cache.table.intern({ type: 'crashed', from: this.setup.ids[process.index] }), process.incarnation, false)
    this.turns.endOperation(process, null)
    process.isUp = false
    process.state = afterCrash(cache.table, process.synced, this.initialStates[process.index] as InternedState)
    process.writes = NONE
    process.timers = NONE
    process.batch = NONE
    process.deadlineUs = NEVER
    this.checkInvariants()
  }
}
