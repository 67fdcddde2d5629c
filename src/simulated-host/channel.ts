/** One direction of the channel between a parent and its child process or thread. */
import type { EventLoop, Task } from './event-loop.ts'
import type { Emitter } from './platform.ts'
import { OrderedDelivery, type Timing } from './timing.ts'

export class Channel {
  readonly #loop: EventLoop
  readonly #timing: Timing
  readonly #task: Task
  readonly #receiver: Emitter
  readonly #order = new OrderedDelivery()
  /** As in Node, messages wait until the receiver listens. */
  readonly #unread: unknown[] = []

  constructor(loop: EventLoop, timing: Timing, task: Task, receiver: Emitter) {
    this.#loop = loop
    this.#timing = timing
    this.#task = task
    this.#receiver = receiver
    receiver.on('newListener', (name: string) => {
      if (name === 'message') for (const _ of this.#unread) this.behindMessages(() => this.#readOne())
    })
  }

  /** The caller passes a copy, which the receiver owns. */
  post(message: unknown): void {
    this.behindMessages(() => {
      this.#unread.push(message)
      this.#readOne()
    })
  }

  /** Runs a function in the receiving task, after the messages that were sent so far. */
  behindMessages(run: () => void): void {
    const atUs = this.#order.arrivalUs(this.#loop.taskNowUs + this.#timing.durationUs('message', this.#task.id))
    this.#loop.at(atUs, run, this.#task)
  }

  #readOne(): void {
    if (this.#unread.length > 0 && this.#receiver.listenerCount('message') > 0) this.#receiver.emit('message', this.#unread.shift())
  }
}
