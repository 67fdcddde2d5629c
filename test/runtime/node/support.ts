import { crc32 } from 'node:zlib'
import {
  type EndpointId,
  emptyOutput,
  type Input,
  type Machine,
  type Message,
  type Output,
  type StepInput,
} from '../../../src/protocol/machine.ts'
import { EMPTY_STREAM, type StoredStream } from '../../../src/runtime/node/host-interface.ts'
import { NodeCore, type NodeCoreOptions } from '../../../src/runtime/node/node-core.ts'

export { crc32 }

export const RUN = 7
export const NO_STREAMS = { log: EMPTY_STREAM, bulk: EMPTY_STREAM }

/** Wraps `bytes` as a stored stream with a single segment, which is how every stream starts. */
export function whole(bytes: Uint8Array, mark: Uint8Array | null): StoredStream {
  return { segments: [{ offset: 0, bytes }], mark }
}

/** A fake machine that records its inputs and returns the outputs scripted by the test. */
export class Scripted implements Machine {
  readonly steps: StepInput[] = []
  #next: ((output: Output, input: StepInput) => void)[] = []
  always: (output: Output, input: StepInput) => void = () => {}

  /** Queues a function that fills in the output of one future step. Queued functions are used in order. */
  answer(write: (output: Output, input: StepInput) => void): this {
    this.#next.push(write)
    return this
  }

  step(input: StepInput): Output {
    this.steps.push(input)
    const output = emptyOutput()
    this.always(output, input)
    this.#next.shift()?.(output, input)
    return output
  }

  inspect(): unknown {
    return { steps: this.steps.length }
  }

  get inputs(): Input[] {
    return this.steps.flatMap((step) => [...step.inputs])
  }

  get messages(): unknown[] {
    return this.inputs.flatMap((input) => (input.kind === 'message' ? [input.message] : []))
  }
}

export function makeCore(id: EndpointId, machine: Machine, more: Partial<NodeCoreOptions> = {}): NodeCore {
  return new NodeCore({ id, runId: RUN, incarnation: 1, machine, crc32, durable: true, ...more })
}

/** Returns a node core that started from an empty disk and has run its first turn, at time 0. */
export function startedCore(id: EndpointId, machine: Machine, more: Partial<NodeCoreOptions> = {}): NodeCore {
  const core = makeCore(id, machine, more)
  core.recover(NO_STREAMS, false)
  core.turn(0, 0)
  return core
}

/** The datagrams that carry these messages from one endpoint to another. */
export function datagramsOf(
  from: EndpointId,
  to: EndpointId,
  messages: readonly Message[],
  more: Partial<NodeCoreOptions> = {},
): Uint8Array[] {
  const machine = new Scripted().answer((output) => output.send.push(...messages.map((message) => ({ to, message }))))
  const core = makeCore(from, machine, more)
  core.recover(NO_STREAMS, false)
  const datagrams: Uint8Array[] = []
  // A large output is paced, so keep running turns until no deadline is left.
  for (let nowUs = 0; nowUs !== Number.POSITIVE_INFINITY; nowUs = core.deadlineUs)
    for (const { bytes } of core.turn(nowUs, 0).datagrams) datagrams.push(bytes)
  return datagrams
}

export function text(value: string): Uint8Array {
  return new TextEncoder().encode(value)
}
