/** Gives a node its capacity. A message that carries operations reaches the machine only when the node has had the time for it. */

import { type Capacity, PEER_LIMITS, readCapacity, withSetting } from '../../protocol/capacity.ts'
import { PROBE } from '../../protocol/endpoint-ids.ts'
import type { Input, Machine, Work } from '../../protocol/machine.ts'
import type { Settings } from '../../protocol/mode.ts'
import { Fifo } from '../../util/fifo-queue.ts'

type MessageInput = Extract<Input, { kind: 'message' }>

/** Like a socket's buffer, a full queue drops a message. */
const MAX_WAITING = 32_768
/** A shorter wait is well below every timeout, so the sender need not hear of it. */
const MIN_ANNOUNCED_US = 50_000
const LIMITS_BY_KIND: Readonly<Partial<Record<Work['kind'], number>>> = { request: 1, 'peer-request': PEER_LIMITS }
const ONE_OPERATION: Work = { kind: 'ordered', operations: 1 }

export class WorkQueue {
  readonly #machine: Machine
  readonly #drop: () => void
  readonly #waiting = new Fifo<{ readonly input: MessageInput; readonly operations: number }>()
  #capacity: Capacity
  #waitingOperations = 0
  /** The message that the node works on. It reaches the machine at `#freeUs`. */
  #current: MessageInput | null = null
  #freeUs = 0

  constructor(machine: Machine, settings: Settings, drop: () => void) {
    this.#machine = machine
    this.#drop = drop
    this.#capacity = readCapacity(settings)
  }

  /** Whether inputs must pass the queue. A node without a capacity still empties it. */
  get isInUse(): boolean {
    return this.#capacity.operationUs > 0 || this.#hasWork
  }

  get #hasWork(): boolean {
    return this.#current !== null || this.#waiting.length > 0
  }

  get deadlineUs(): number {
    return this.#hasWork ? Math.ceil(this.#freeUs) : Number.POSITIVE_INFINITY
  }

  /** Returns false for a setting that is not about the queue. */
  set(name: string, value: string): boolean {
    const earlier = this.#capacity
    this.#capacity = withSetting(earlier, name, value)
    return this.#capacity !== earlier
  }

  /** Returns the inputs for the machine's next step: the messages whose work is done, and those of `inputs` that need not wait. */
  pass(inputs: readonly Input[], nowUs: number): Input[] {
    const passed: Input[] = []
    this.#work(passed, nowUs)
    for (const input of inputs) {
      if (input.kind === 'message') this.#admit(input, passed, nowUs)
      else passed.push(input)
    }
    return passed
  }

  #admit(input: MessageInput, passed: Input[], nowUs: number): void {
    const work = this.#workOf(input)
    const { operationUs, queueLimitUs } = this.#capacity
    const waitUs = Math.max(0, this.#freeUs - nowUs) + this.#waitingOperations * operationUs
    if (work === null) passed.push(input)
    else if (waitUs > queueLimitUs * (LIMITS_BY_KIND[work.kind] ?? Number.POSITIVE_INFINITY)) passed.push({ ...input, queue: 'refused' })
    else if (this.#waiting.length >= MAX_WAITING) this.#drop()
    else {
      const doneInUs = Math.ceil(waitUs + work.operations * operationUs)
      const isAnnounced = this.#machine.workOf !== undefined && Number.isFinite(queueLimitUs) && doneInUs >= MIN_ANNOUNCED_US
      if (isAnnounced) passed.push({ ...input, queue: { doneInUs } })
      if (!this.#hasWork) this.#freeUs = Math.max(this.#freeUs, nowUs)
      this.#waiting.push({ input, operations: work.operations })
      this.#waitingOperations += work.operations
      this.#work(passed, nowUs)
    }
  }

  /** The next message begins when the last one was due, and not when the host noticed that. A late timer therefore costs no capacity. */
  #work(passed: Input[], nowUs: number): void {
    while (this.#freeUs <= nowUs) {
      if (this.#current !== null) passed.push(this.#current)
      this.#current = null
      const next = this.#waiting.shift()
      if (next === undefined) return
      this.#waitingOperations -= next.operations
      // A repeated message may have become needless while it waited.
      const { kind, operations } = this.#workOf(next.input) ?? { kind: 'ordered', operations: 0 }
      this.#freeUs += Math.min(operations, next.operations) * this.#capacity.operationUs
      if (kind === 'background') passed.push(next.input)
      else this.#current = next.input
    }
  }

  #workOf({ from, message }: MessageInput): Work | null {
    if (from === PROBE) return null
    return this.#machine.workOf === undefined ? ONE_OPERATION : this.#machine.workOf(from, message)
  }
}
