/** A harness in which five clients call one server over a lossy network in virtual time. It records the history of their results. */
import { checkers } from '../../../src/checkers/registry.ts'
import type { HistoryEvent, OperationRequest } from '../../../src/history/event-types.ts'
import { completionEvent, invokeEvent } from '../../../src/history/operation-events.ts'
import { ProcessNumbering } from '../../../src/history/process-numbering.ts'
import { raft } from '../../../src/modes/raft/mode.ts'
import { sharded } from '../../../src/modes/sharded/mode.ts'
import type { OperationResult } from '../../../src/protocol/machine.ts'
import type { MachineMode } from '../../../src/protocol/machine-mode.ts'
import { SECOND } from '../../../src/protocol/time.ts'
import { CLIENTS, DirectedCluster } from '../../../src/sim/directed/directed-cluster.ts'
import { createNoopChecker } from '../../../src/sim/invariants/invariant-checker.ts'
import { FAULT_FREE_NETWORK, type NetworkProfile } from '../../../src/sim/world/network.ts'
import type { World } from '../../../src/sim/world/world.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 1_000_000 }
/** A network that loses one message in five, in each direction. */
export const LOSSY = { ...FAULT_FREE_NETWORK, loss: 0.2 }

export class Calls {
  readonly results: OperationResult[] = []
  readonly #history: HistoryEvent[] = []
  readonly #processes = new ProcessNumbering()
  readonly #asked = new Map<string, { readonly request: OperationRequest; readonly process: number }>()
  readonly #world: World

  /** The network starts fault-free. It becomes lossy only after every client has a session and knows the leader. */
  constructor(rpc: string, { mode = raft, network = LOSSY }: { readonly mode?: MachineMode; readonly network?: NetworkProfile } = {}) {
    this.#world = new DirectedCluster({
      mode,
      seed: 1,
      bug: 'none',
      nodes: ['n1'],
      settings: { rpc, ...(mode === sharded && { replicas: '1', groups: '1' }) },
      createChecker: () => ({ ...createNoopChecker(), needsStatus: false }),
      onResult: (client, result) => this.#ended(client, result),
    }).world
    this.#world.runUntil(SECOND)
    this.all('add', 'n', '0')
    this.results.length = 0
    this.#world.network.setProfile(network)
  }

  /** Sends the operation from every client and runs until each has an answer or has timed out. */
  all(f: string, key: string, value: string | null, timeoutUs = 50 * SECOND): void {
    for (const client of CLIENTS) this.#ask(client, f, key, value, timeoutUs)
    this.#untilAnswered()
  }

  one(client: string, f: string, key: string, value: OperationRequest['value']): OperationResult {
    this.#ask(client, f, key, value, 50 * SECOND)
    this.#untilAnswered()
    return this.results.at(-1) as OperationResult
  }

  /** Turns off message loss and reads the final value of `key`. */
  read(key: string): string | null {
    this.#world.network.setProfile(FAULT_FREE_NETWORK)
    this.#world.runUntil(this.#world.now() + SECOND)
    return this.one('c1', 'get', key, null).value ?? null
  }

  count(outcome: OperationResult['outcome']): number {
    return this.results.filter((result) => result.outcome === outcome).length
  }

  judge(name: string): string {
    const verdict = checkers.get(name)?.check(this.#history, LIMITS)
    return `${verdict?.verdict}: ${verdict?.why}`
  }

  /** The timestamp for the next event: its position in the history, so that no two events have the same time. */
  get #moment(): number {
    return this.#history.length + 1
  }

  #ask(client: string, f: string, key: string, value: OperationRequest['value'], timeoutUs: number): void {
    const request = { f, key, value, timeoutMs: timeoutUs / 1_000 }
    const process = this.#processes.begin(client, this.#moment)
    this.#asked.set(client, { request, process })
    this.#history.push({ ...invokeEvent(client, request, this.#moment), process })
    this.#world.invoke(client, { id: this.#history.length, f, key, value, timeoutUs })
  }

  #ended(client: string, result: OperationResult): void {
    const asked = this.#asked.get(client)
    if (asked === undefined) return
    this.#asked.delete(client)
    const event = { ...completionEvent(client, asked.request, result, this.#moment), process: asked.process }
    this.#processes.end(client, asked.process, event.type, event.time)
    this.#history.push(event)
    this.results.push(result)
  }

  #untilAnswered(): void {
    if (!this.#world.runUntil(this.#world.now() + 60 * SECOND, () => this.#asked.size === 0)) throw new Error('a client was never answered')
  }
}
