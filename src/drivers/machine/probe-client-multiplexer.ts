/** The health probe runs one client per node behind a single endpoint, so that a paused node does not delay the other probes. */

import { isHelper, PROBE } from '../../protocol/endpoint-ids.ts'
import type { EndpointId, Input, Machine, Output, StepInput } from '../../protocol/machine.ts'
import { emptyOutput } from '../../protocol/machine.ts'
import type { MachineMode } from '../../protocol/machine-mode.ts'
import type { Settings } from '../../protocol/mode.ts'
import { seededRandom } from '../../protocol/random.ts'
import { Ed25519Signatures } from '../../util/io/ed25519-signatures.ts'

export interface ProbeMachineOptions {
  readonly mode: MachineMode
  /** The nodes and proxies to probe. */
  readonly endpoints: readonly EndpointId[]
  readonly settings: Settings
  readonly seed: string
}

interface NodeClient {
  readonly machine: Machine
  deadlineUs: number
  started: boolean
}

/** Runs one probe client per target. Each operation must name its target in `via`, and have an id that is unique across all targets. */
export class ProbeMachine implements Machine {
  readonly #options: ProbeMachineOptions
  readonly #clients = new Map<EndpointId, NodeClient>()
  /** The `start` input, which is replayed to clients that are added later. */
  #start: Input | null = null

  constructor(options: ProbeMachineOptions) {
    this.#options = options
    this.watch(options.endpoints)
  }

  /** Replaces the set of probed endpoints. Pending probes of a removed endpoint never complete. */
  watch(endpoints: readonly EndpointId[]): void {
    const { mode, settings, seed } = this.#options
    const nodes = endpoints.filter((id) => !isHelper(id))
    for (const node of this.#clients.keys()) if (!endpoints.includes(node)) this.#clients.delete(node)
    for (const node of endpoints) {
      if (this.#clients.has(node)) continue
      const random = seededRandom(`${seed}/${PROBE}/${node}`)
      const machine = mode.createClient({ id: PROBE, nodes, settings, random, signatures: new Ed25519Signatures(seed) })
      this.#clients.set(node, { machine, deadlineUs: Number.POSITIVE_INFINITY, started: false })
    }
  }

  step(input: StepInput): Output {
    const merged = emptyOutput()
    this.#start ??= input.inputs.find(({ kind }) => kind === 'start') ?? null
    for (const [node, client] of this.#clients) {
      const relevant = input.inputs.filter((item) => isInputFor(node, item) && (item.kind !== 'tick' || client.deadlineUs <= input.nowUs))
      const inputs = client.started || this.#start === null || relevant.includes(this.#start) ? relevant : [this.#start, ...relevant]
      client.started = this.#start !== null
      if (inputs.length > 0) {
        const output = client.machine.step({ ...input, inputs })
        merged.send.push(...output.send)
        merged.results.push(...output.results)
        client.deadlineUs = output.deadlineUs
      }
      merged.deadlineUs = Math.min(merged.deadlineUs, client.deadlineUs)
    }
    return merged
  }

  inspect(): unknown {
    return { nodes: [...this.#clients.keys()] }
  }
}

function isInputFor(node: EndpointId, input: Input): boolean {
  switch (input.kind) {
    case 'message':
      // A proxy that passes on the answer to a probe names the probe's target.
      return ((input.message as { probed?: unknown }).probed ?? input.from) === node
    case 'control':
      return input.control.type === 'invoke' && input.control.operation.via === node
    case 'start':
    case 'tick':
    case 'stored':
      return true
  }
}
