/** Drives the real client or load balancer through the `Machine` interface, against nodes whose answers the test scripts. */

import { DynamoClient } from '../../../../src/modes/dynamo/client/client.ts'
import { DynamoLoadBalancer } from '../../../../src/modes/dynamo/client/load-balancer.ts'
import { buildRing } from '../../../../src/modes/dynamo/ring/ring-builder.ts'
import type { Ring, RingChange } from '../../../../src/modes/dynamo/ring/ring-types.ts'
import type { DynamoReply } from '../../../../src/modes/dynamo/rpc/client-messages.ts'
import { parseDynamoOptions } from '../../../../src/modes/dynamo/settings.ts'
import type { Control, EndpointId, Input, Machine, Operation, OperationResult, Output } from '../../../../src/protocol/machine.ts'
import { seededRandom } from '../../../../src/protocol/random.ts'

export type Fields = Readonly<Record<string, unknown>> & { readonly type: string }
/** Returns a node's answer to a request, which may be malformed, or null for no answer. */
export type Script = (node: EndpointId, request: Fields) => DynamoReply | Fields | null | undefined

export interface Asked extends Fields {
  readonly to: EndpointId
  readonly atUs: number
}

export const NODES: readonly EndpointId[] = ['n1', 'n2', 'n3', 'n4', 'n5']

export function founders(nodes: readonly EndpointId[] = NODES): readonly RingChange[] {
  return nodes.map((node) => ({ kind: 'join', node, at: 0, by: node }))
}

export function ringOf(history: readonly RingChange[]): Ring {
  return buildRing(history, parseDynamoOptions({}), { distinct: true })
}

export const HISTORY = founders()
export const RING = ringOf(founders())

/** Returns the key's preference list. */
export function homesOf(key: string): readonly EndpointId[] {
  return RING.preferenceListOf(RING.partitionOf(key))
}

export class Scripted {
  readonly asked: Asked[] = []
  readonly results: OperationResult[] = []
  script: Script
  /** The latency of each scripted answer. */
  delayUs = 1_000
  delayOf = (_node: EndpointId): number => this.delayUs
  nowUs = 0
  readonly #machine: Machine
  readonly #inbox: { readonly atUs: number; readonly input: Input }[] = []
  #deadlineUs = Number.POSITIVE_INFINITY
  #nextId = 1

  constructor(
    script: Script,
    { settings = {}, role = 'client', incarnation = 1 }: { settings?: Record<string, string>; role?: string; incarnation?: number } = {},
  ) {
    this.script = script
    const random = seededRandom('scripted')
    this.#machine =
      role === 'client'
        ? new DynamoClient({ id: 'c1', nodes: NODES, settings, random })
        : new DynamoLoadBalancer({ id: 'b0', nodes: NODES, settings, random })
    this.feed([{ kind: 'start', log: [], bulk: [], lostDisk: false, incarnation }])
  }

  get status(): unknown {
    return this.#machine.inspect({ what: 'status' })
  }

  /** The requests sent so far, excluding probes and those for the membership map. */
  get requests(): readonly Asked[] {
    return this.asked.filter(({ type }) => type !== 'map' && type !== 'probe')
  }

  get probes(): readonly Asked[] {
    return this.asked.filter(({ type }) => type === 'probe')
  }

  get maps(): readonly Asked[] {
    return this.asked.filter(({ type }) => type === 'map')
  }

  control(control: Control): void {
    this.feed([{ kind: 'control', control }])
  }

  invoke(f: string, key: string, value: Operation['value'] = null, more: Partial<Operation> = {}): number {
    const id = this.#nextId++
    this.control({ type: 'invoke', operation: { id, f, key, value, timeoutUs: 3_000_000, ...more } })
    return id
  }

  /** Invokes an operation and runs until it completes, which every operation must do. */
  call(f: string, key: string, value: Operation['value'] = null, more: Partial<Operation> = {}): OperationResult {
    const id = this.invoke(f, key, value, more)
    return this.await(id)
  }

  await(id: number): OperationResult {
    this.runUntil(() => this.results.some((result) => result.id === id))
    const result = this.results.find((one) => one.id === id)
    if (result === undefined) throw new Error(`operation ${id} did not end`)
    return result
  }

  run(us: number): void {
    const end = this.nowUs + us
    this.runUntil(() => this.#nextUs() > end)
    this.nowUs = end
  }

  runUntil(done: () => boolean): void {
    for (let turns = 0; turns < 10_000 && !done(); turns++) {
      const at = this.#nextUs()
      if (at === Number.POSITIVE_INFINITY) return
      this.nowUs = Math.max(this.nowUs, at)
      const due = this.#inbox.filter(({ atUs }) => atUs <= this.nowUs)
      for (const one of due) this.#inbox.splice(this.#inbox.indexOf(one), 1)
      this.feed(due.length > 0 ? due.map(({ input }) => input) : [{ kind: 'tick' }])
    }
  }

  /** Delivers an arbitrary message to the machine, unchanged. */
  tell(from: EndpointId, message: unknown): Output {
    return this.feed([{ kind: 'message', from, message }])
  }

  feed(inputs: readonly Input[]): Output {
    const output = this.#machine.step({ nowUs: this.nowUs, wallMs: 0, inputs })
    this.#deadlineUs = output.deadlineUs
    this.results.push(...output.results)
    for (const { to, message } of output.send) {
      const request = message as Fields
      this.asked.push({ ...request, to, atUs: this.nowUs })
      const answer = this.script(to, request)
      if (answer === null || answer === undefined) continue
      this.#inbox.push({
        atUs: this.nowUs + this.delayOf(to),
        input: { kind: 'message', from: to, message: { ...answer, re: request.id } },
      })
    }
    return output
  }

  #nextUs(): number {
    return this.#inbox.reduce((next, { atUs }) => Math.min(next, atUs), this.#deadlineUs)
  }
}
