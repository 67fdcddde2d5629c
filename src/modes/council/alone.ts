/** One process that decides: what it decides is on its own disk before anybody hears of it. */
import { unreachable } from '../../machine/assert.ts'
import { decodeList, encode } from '../../machine/codec.ts'
import {
  type EndpointId,
  emptyOutput,
  type Input,
  type InspectQuery,
  type Machine,
  type Message,
  type Output,
  type StepInput,
} from '../../machine/contract.ts'
import type { Decider, Keeper, MakeDecider } from './decider.ts'

export class Alone implements Machine, Keeper {
  readonly #decider: Decider
  /** A known-bad variant: it tells before the disk has it. */
  readonly #isHasty: boolean
  #position = 0
  #durable = 0
  #output: Output = emptyOutput()

  constructor(make: MakeDecider, isHasty: boolean) {
    this.#decider = make(this)
    this.#isHasty = isHasty
  }

  step({ nowUs, inputs }: StepInput): Output {
    this.#decider.at(nowUs)
    for (const input of inputs) this.#take(input)
    this.#decider.decide()
    const done = this.#output
    this.#output = emptyOutput()
    done.deadlineUs = this.#decider.deadlineUs
    return done
  }

  inspect({ what }: InspectQuery): unknown {
    return what === 'status' ? this.#decider.status : null
  }

  #take(input: Input): void {
    switch (input.kind) {
      case 'start':
        this.#start(input)
        return
      case 'message':
        this.#decider.receive(input.from, input.message)
        return
      case 'stored':
        this.#durable = Math.max(this.#durable, input.upTo)
        // Only the newest counts.
        if (input.upTo > 1) this.#output.compact.push({ stream: 'log', upTo: input.upTo - 1 })
        return
      case 'control':
        if (input.control.type === 'set') this.#decider.set(input.control.name, input.control.value)
        if (input.control.type === 'nodes') this.#decider.meet?.(input.control.nodes)
        return
      case 'tick':
        return
      default:
        unreachable(input)
    }
  }

  #start({ log, lostDisk }: Extract<Input, { kind: 'start' }>): void {
    const newest = log.map(readKept).findLast((text) => text !== null) ?? null
    this.#position = log.length
    this.#durable = log.length
    this.#decider.begin(newest, lostDisk && newest === null)
  }

  keep(text: string): void {
    this.#output.store.push({ stream: 'log', bytes: encode(['kept', text]) })
    this.#position++
  }

  get isSafe(): boolean {
    return this.#position <= this.#durable
  }

  tell(to: EndpointId, message: Message): void {
    if (this.isSafe || this.#isHasty) this.#output.send.push({ to, message })
    else this.#output.sendAfter.push({ to, message, stream: 'log', upTo: this.#position })
  }

  emit(type: string, fields: Readonly<Record<string, unknown>>): void {
    this.#output.events.push({ type, ...fields })
  }
}

/** Null for bytes that are no such record. */
function readKept(bytes: Uint8Array): string | null {
  const [name, text] = decodeList(bytes) ?? []
  return name === 'kept' && typeof text === 'string' ? text : null
}
