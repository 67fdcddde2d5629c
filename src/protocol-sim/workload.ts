/** The clients' requests in a simulated run of a user's protocol, and their history as the protocol's own rules see it. */

import { ABANDONED } from '../protocol/abandoned-result.ts'
import type { EndpointId, OperationResult } from '../protocol/machine.ts'
import type { HistoryEntry, Op, Result } from '../protocol/public/types.ts'
import type { Random } from '../protocol/random.ts'
import type { ClientRequest, Workload } from '../sim/sim-test.ts'
import { toModeRequest } from '../user-protocol/mode.ts'
import { toHistoryEntry, toOp } from '../user-protocol/operations.ts'
import type { Program } from '../user-protocol/resolved-definition.ts'
import { drawRequest } from '../user-protocol/rules-and-workload.ts'
import { RestingKeys } from './rare-writes.ts'
import type { CustomScenario } from './scenario.ts'

/** Matches the `unique` of a request, such as `c1-7`, with its client and its serial number. */
export const UNIQUE_VALUE = /\b(c\d+)-([1-9]\d{0,8})/g

const MAX_KEY_DRAWS = 5
const MAX_FITTING_DRAWS = 50

export class CustomWorkload implements Workload {
  /** The history of operations, in order of invocation. Times are in milliseconds. */
  readonly entries: HistoryEntry[] = []
  readonly #program: Program
  readonly #scenario: CustomScenario
  readonly #nowUs: () => number
  /** Each client's newest operation, with its index in `entries`. */
  readonly #newest = new Map<EndpointId, { readonly op: Op; readonly at: number; readonly startMs: number }>()
  readonly #serials = new Map<EndpointId, number>()
  readonly #results = new Map<EndpointId, Result>()
  readonly #lastSeen = new Map<string, string | null>()
  readonly #restingKeys: RestingKeys | null
  #firstKey = ''

  constructor(program: Program, scenario: CustomScenario, nowUs: () => number) {
    this.#program = program
    this.#scenario = scenario
    this.#nowUs = nowUs
    this.#restingKeys = scenario.rareWrites === true ? new RestingKeys(program, scenario.seed) : null
  }

  next(client: EndpointId, random: Random): ClientRequest {
    const { pinned, nodes, clients, calm } = this.#scenario
    const request = this.#drawForLoad(client, random)
    if (!random.chance(pinned)) return request
    const ownNode = calm === true ? nodes[clients.indexOf(client) % nodes.length] : undefined
    return { via: ownNode ?? random.pick(nodes), ...request }
  }

  #drawForLoad(client: EndpointId, random: Random): ClientRequest {
    if (this.#scenario.calm === true) return this.#drawPreferred(client, random, MAX_KEY_DRAWS, (drawn) => this.#hasFirstKey(drawn))
    const resting = this.#restingKeys
    if (resting === null) return this.draw(client, random)
    const request = this.#drawPreferred(client, random, MAX_FITTING_DRAWS, (drawn) => resting.allows(drawn))
    resting.record(request)
    return request
  }

  /** Whether the request has the key of the run's first request, or none. */
  #hasFirstKey({ key }: ClientRequest): boolean {
    this.#firstKey ||= key
    return key === '' || key === this.#firstKey
  }

  /** Returns the last draw if none is preferred. A user's workload chooses its own keys, and may never give this client such a request. */
  #drawPreferred(client: EndpointId, random: Random, maxDraws: number, isPreferred: (request: ClientRequest) => boolean): ClientRequest {
    const serial = this.#serials.get(client) ?? 0
    for (let draws = 1; ; draws++) {
      // A workload may follow the serial numbers, as when it alternates two operations, so a new draw must skip none.
      this.#serials.set(client, serial)
      const request = this.draw(client, random)
      if (isPreferred(request) || draws === maxDraws) return request
    }
  }

  /** Returns a fitting request that the workload gives this client next and that may go to the node `via`; null if none is found. */
  drawAt(via: EndpointId, client: EndpointId, random: Random, fits: (request: ClientRequest) => boolean): ClientRequest | null {
    const serial = this.#serials.get(client) ?? 0
    for (let left = MAX_FITTING_DRAWS; left > 0; left--) {
      const request = { via, ...this.draw(client, random) }
      if (request.via === via && fits(request)) return request
      this.#serials.set(client, serial)
    }
    return null
  }

  /** Generates a random request that may go to any node. */
  draw(client: EndpointId, random: Random): ClientRequest {
    const { keys, nodes } = this.#scenario
    const serial = (this.#serials.get(client) ?? 0) + 1
    this.#serials.set(client, serial)
    const context = { client, unique: `${client}-${serial}`, random, nodes }
    return toModeRequest(drawRequest(this.#program, context, { keys, lastSeen: (key) => this.#lastSeen.get(key) ?? null }), this.#program)
  }

  onRequest(client: EndpointId, request: ClientRequest, nowUs: number): void {
    // The requests of a schedule were not drawn here, and the recovery phase must not use their unique values again.
    for (const [, owner = '', serial] of JSON.stringify(request).matchAll(UNIQUE_VALUE))
      this.#serials.set(owner, Math.max(Number(serial), this.#serials.get(owner) ?? 0))
    const op = toOp(request, client, 0, this.#program)
    this.#newest.set(client, { op, at: this.entries.length, startMs: nowUs / 1000 })
    this.entries.push(toHistoryEntry(op, null, nowUs / 1000, Number.POSITIVE_INFINITY))
  }

  /** Records an operation's result as the protocol returned it, since the lab's `OperationResult` holds only text. */
  onEnded(client: EndpointId, result: Result): void {
    this.#results.set(client, result)
  }

  onResult(client: EndpointId, { outcome, code, value, was }: OperationResult): void {
    const [newest, result] = [this.#newest.get(client), this.#results.get(client)]
    if (newest === undefined || result === undefined || (outcome === 'info' && code !== ABANDONED.code)) return
    const { op, at, startMs } = newest
    this.entries[at] = {
      ...toHistoryEntry(op, result, startMs, this.#nowUs() / 1000),
      outcome: outcome === 'info' ? 'unknown' : outcome,
    }
    if (outcome === 'ok' || was !== undefined) this.#lastSeen.set(op.key, was ?? value ?? op.value)
  }
}
