/** Drops or holds back the messages that a directed scenario selects. A message is judged when its receiver is about to handle it. */
import type { Input } from '../protocol/machine.ts'
import type { Id, Message } from '../protocol/public/types.ts'
import { callExplained } from '../user-protocol/protocol-errors.ts'
import { fromWire } from '../user-protocol/wire-messages.ts'

export interface MessageFilter {
  matches(message: Message, from: Id, to: Id): boolean
  /** The messages held back so far; null for a filter that drops them. */
  readonly held: { readonly to: Id; readonly input: Input }[] | null
}

export class MessageFilters {
  readonly active = new Set<MessageFilter>()
  readonly #released = new Map<Id, Input[]>()

  /** Ends a filter. Its held messages join their receivers' next step, unless `wake` returns false because the receiver is down. */
  end(filter: MessageFilter, wake: (id: Id) => boolean): void {
    if (!this.active.delete(filter)) return
    for (const { to, input } of filter.held ?? []) if (wake(to)) this.#released.set(to, [...(this.#released.get(to) ?? []), input])
  }

  /** Returns the inputs that the process `to` really gets in one step. */
  apply(to: Id, inputs: readonly Input[], addRow: ((text: string) => void) | null): readonly Input[] {
    if (this.active.size === 0 && this.#released.size === 0) return inputs
    const released = this.#released.get(to) ?? []
    this.#released.delete(to)
    const all = inputs[0]?.kind === 'start' ? [...inputs, ...released] : [...released, ...inputs]
    return all.filter((input) => {
      const message = input.kind === 'message' ? fromWire(input.message) : null
      if (input.kind !== 'message' || message === null) return true
      const selects = ({ matches }: MessageFilter): boolean => matches(message, input.from, to)
      const filter = [...this.active].find((each) => callExplained("in a scenario's drop or hold", selects, each))
      if (filter === undefined) return true
      filter.held?.push({ to, input })
      addRow?.(`${message.type} from ${input.from} to ${to} is ${filter.held === null ? 'dropped' : 'held back'}`)
      return false
    })
  }
}
