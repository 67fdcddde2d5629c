/** The scope of an epoch: one configuration of the cluster, with few clients and operations, so that states recur. */
import type { Id } from '../../protocol/public/types.ts'
import type { Random } from '../../protocol/random.ts'
import type { FaultModel } from '../../sim/fault-model.ts'
import type { Scenario } from '../../sim/runner/scenario.ts'
import { drawRandomScenario } from '../../sim/search/search.ts'
import type { SimulatedMode } from '../../sim/simulation.ts'
import type { Program } from '../../user-protocol/resolved-definition.ts'
import type { Engine } from '../engine/engine.ts'
import { type EngineStart, startEngine } from '../engine/start-engine.ts'
import { type AllowedFaults, allowedFaults, faultModelOf, LONGEST_SHORT_FAULT_US } from '../scenario.ts'
import { Requests } from './requests.ts'

/** Seeds have two to five clients. Only busy ones add states, unless they run the user's code. */
const CLIENT_COUNTS = [2, 3, 4]
/** The operations of an epoch beyond one for each node. */
const SPARE_OPERATIONS = [0, 2, 2, 6, 16]
/**
 * In some epochs, operations are pinned to a node and time out before their first resend. They then stay where they first arrived, and their
 * clients are soon free. In the others, operations outlive several faults.
 */
const SHORT_TIMEOUTS: ClientPolicy = { pinned: 0.7, timeoutsMs: [30, 30, 30, 150, 150, 150, 950] }
const LONG_TIMEOUTS: ClientPolicy = { pinned: 0.2, timeoutsMs: [150, 950, 20_050, 20_050] }

interface ClientPolicy {
  /** The probability that an operation is pinned. */
  readonly pinned: number
  readonly timeoutsMs: readonly number[]
}

export interface Scope {
  readonly start: EngineStart
  /** Its cluster has started, and has no write in flight. */
  readonly engine: Engine
  readonly scenario: Scenario
  readonly faults: AllowedFaults
  readonly model: FaultModel
  /** An older message is lost. */
  readonly maxAgeUs: number
  readonly liars: { readonly nodes: readonly Id[]; readonly lies: readonly string[] }
  readonly requests: Requests
  readonly clientPolicy: ClientPolicy
  readonly majority: number
  /** The archive takes no snapshot with more operations. A run may go beyond, since it takes some to reveal a lost write. */
  readonly maxOperations: number
  /** The numbers of the processes. Servers are the nodes and helpers, and actors the processes that run the user's code. */
  readonly nodes: readonly number[]
  readonly servers: readonly number[]
  readonly clients: readonly number[]
  readonly actors: readonly number[]
}

export function drawScope(mode: SimulatedMode, program: Program, bug: string, random: Random): Scope {
  const { seed, clients } = drawRandomScenario(mode, random)
  const clientCount = clients.length === 0 ? 0 : random.pick(CLIENT_COUNTS)
  const start = { mode, bug, seed, changes: { clients: Array.from({ length: clientCount }, (_, at) => `c${at + 1}`) } }
  const { engine, run } = startEngine(program, start)
  for (const { id: node, disk, hasInput } of run.world.processes) {
    if (disk.isWriting('log')) engine.apply({ does: 'sync', node, stream: 'log' })
    else if (hasInput) engine.apply({ does: 'timer', node })
  }
  const { scenario } = run.test
  const model = faultModelOf(program, scenario)
  const hasLongTimer = run.world.servers.some(({ id }) => run.namedTimers(id).some(({ dueUs }) => dueUs > LONGEST_SHORT_FAULT_US))
  const hasOwnClient = program.client === program.definition.client
  const processes = [...engine.setup.ids.keys()]
  const servers = processes.slice(0, run.world.servers.length)
  return {
    start,
    engine,
    scenario,
    faults: allowedFaults(program),
    model,
    // The moves were tuned on short timers, with messages of at most this age.
    maxAgeUs: hasLongTimer || !allowedFaults(program).loss ? model.delayUs : Math.min(model.delayUs, LONGEST_SHORT_FAULT_US),
    liars: model.liars?.() ?? { nodes: [], lies: [] },
    requests: new Requests(engine, random),
    clientPolicy: random.pick([SHORT_TIMEOUTS, LONG_TIMEOUTS, hasOwnClient ? LONG_TIMEOUTS : SHORT_TIMEOUTS]),
    majority: Math.floor(scenario.nodes.length / 2) + 1,
    maxOperations: scenario.nodes.length + random.pick(SPARE_OPERATIONS),
    nodes: processes.slice(0, scenario.nodes.length),
    servers,
    clients: processes.slice(servers.length),
    actors: hasOwnClient ? processes : servers,
  }
}
