/** An engine that runs many schedules from one start. As in the simulator, a client outside the scenario starts with its first operation. */
import type { Stream } from '../../protocol/machine.ts'
import type { Id } from '../../protocol/public/types.ts'
import type { ProcessStatus } from '../../sim/schedule/stepped-run.ts'
import { drawSimTest } from '../../sim/simulation.ts'
import type { InternedState } from '../../user-protocol/interned/state.ts'
import type { Program } from '../../user-protocol/resolved-definition.ts'
import type { Engine } from '../engine/engine.ts'
import { RunRules } from '../engine/run-rules.ts'
import { copyCluster, copyProcess, newProcess } from '../engine/snapshots.ts'
import { type EngineStart, startEngine } from '../engine/start-engine.ts'
import { type ClusterState, type EngineChoice, type Manner, type Packet, toArray, WAKE } from '../engine/types.ts'
import type { CustomScenario } from '../scenario.ts'

/** An estimate of the heap size of a rule's cached result. */
const RESULT_BYTES = 40

export class TrialCluster {
  readonly engine: Engine
  readonly rules: RunRules
  readonly scenario: CustomScenario
  /** A client that has not started counts as down. */
  readonly processes: readonly EngineProcess[]
  /** The messages that the processes send when they start. */
  readonly firstPackets: readonly Packet[]
  readonly #start: ClusterState
  readonly #maxBytes: number

  constructor(program: Program, start: EngineStart, laterClients: readonly Id[], maxBytes: number) {
    this.scenario = drawSimTest(start.mode, start.seed, start.changes).scenario as CustomScenario
    const clients = [...new Set([...this.scenario.clients, ...laterClients])]
    const { engine } = startEngine(program, { ...start, changes: { ...start.changes, clients } })
    for (const id of clients.slice(this.scenario.clients.length)) {
      const { index, clock } = engine.process(engine.indexOf(id))
      engine.cluster.processes[index] = newProcess(index, engine.initialStates[index] as InternedState, clock)
    }
    this.engine = engine
    this.rules = new RunRules(engine)
    this.processes = engine.setup.ids.map((id) => new EngineProcess(engine, id))
    this.firstPackets = toArray(engine.cluster.lastPacket).filter(({ input }) => engine.process(input.from).isUp)
    this.#start = engine.cluster
    this.#maxBytes = maxBytes
  }

  get bytes(): number {
    return this.engine.cache.bytes + RESULT_BYTES * (this.engine.rules.evaluations + this.rules.evaluations)
  }

  get isFull(): boolean {
    return this.engine.cache.bytes > this.#maxBytes
  }

  reset(): void {
    this.engine.cluster = copyCluster(this.#start)
  }

  /** Returns undefined for a process that has never started. */
  process(id: Id): EngineProcess | undefined {
    const index = this.engine.indexOf(id)
    return index >= 0 && this.engine.process(index).incarnation > 0 ? this.processes[index] : undefined
  }

  apply(choice: EngineChoice): void {
    const { engine } = this
    if (choice.does === 'invoke' && this.process(choice.client) === undefined) {
      const { stepCount, lastStep, nowUs } = engine.cluster
      engine.apply({ does: 'restart', node: choice.client, batched: true })
      // The start of the client is a part of the step that invokes it.
      Object.assign(engine.cluster, { stepCount, lastStep, nowUs })
    }
    engine.apply(choice)
  }

  /** Gives a process an input that calls no handler. */
  wake(node: Id, manner: Manner): void {
    const { engine } = this
    const process = copyProcess(engine.process(engine.indexOf(node)))
    process.batch = [...process.batch, WAKE]
    engine.cluster.processes[process.index] = process
    engine.apply({ ...manner, does: 'timer', node })
  }
}

class EngineProcess implements ProcessStatus {
  readonly id: Id
  readonly disk = { isWriting: (stream: Stream): boolean => stream === 'log' && this.#engine.process(this.#index).writes.length > 0 }
  readonly #engine: Engine
  readonly #index: number

  constructor(engine: Engine, id: Id) {
    this.id = id
    this.#engine = engine
    this.#index = engine.indexOf(id)
  }

  get state(): ProcessStatus['state'] {
    return this.#engine.process(this.#index).isUp ? 'up' : 'down'
  }

  get hasInput(): boolean {
    return this.#engine.process(this.#index).batch.length > 0
  }

  get deadlineUs(): number {
    return this.#engine.process(this.#index).deadlineUs
  }

  get isBusy(): boolean {
    return this.#engine.process(this.#index).invocation !== null
  }
}
