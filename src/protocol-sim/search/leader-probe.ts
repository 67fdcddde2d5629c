/** Tells which nodes would take a write now, as a leader does. Moves use that to aim requests and timeouts without knowing the protocol. */
import type { Id } from '../../protocol/public/types.ts'
import type { Random } from '../../protocol/random.ts'
import { SESSIONS } from '../../user-protocol/interned/state.ts'
import { toOp } from '../../user-protocol/operations.ts'
import { isKeyValue } from '../../user-protocol/resolved-definition.ts'
import type { Input } from '../engine/types.ts'
import type { Scope } from './scope.ts'

/** The probe is a key-value write if one is among this many, since a leader may put off others, such as a change of membership. */
const DRAWN_WRITES = 40
/** No client of a guided run makes this many operations. */
const PROBE_SEQ = 1_000

export class LeaderProbe {
  readonly #scope: Scope
  /** For each node, a request that is newer than all others. Empty unless the protocol has the default client. */
  readonly #probes: readonly Input[] = []

  constructor(scope: Scope, random: Random) {
    const { engine, nodes, clients, actors, requests } = scope
    const [client] = clients
    this.#scope = scope
    if (client === undefined || actors.includes(client)) return
    const { ids, program } = engine.setup
    const writes = Array.from({ length: DRAWN_WRITES }, () => requests.draw(client, 'write', random))
    const write = writes.find(({ f }) => isKeyValue(program, f)) ?? random.pick(writes)
    const op = toOp(write, ids[client] as Id, PROBE_SEQ, program)
    const message = { type: '$request', op, attempt: 0 }
    this.#probes = nodes.map((node) => engine.cache.messageFor(client, node, message))
  }

  /** Whether a write would change the state of the process. Without a probe, every running process counts. */
  serves(index: number): boolean {
    const { engine } = this.#scope
    const process = engine.process(index)
    const probe = this.#probes[index]
    if (probe === undefined || !process.isUp) return process.isUp
    return engine.cache.call(process, probe, engine.cluster.nowUs).patches.some(({ part }) => part !== SESSIONS)
  }

  /** Returns the nodes that serve, or those that do not. If there are none, all nodes stand in. */
  nodes(serving: boolean): readonly number[] {
    const { nodes } = this.#scope
    const found = nodes.filter((node) => this.serves(node) === serving)
    return found.length > 0 ? found : nodes
  }
}
