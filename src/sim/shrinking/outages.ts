/** Finds the outages of a schedule, which names none: the servers that are down, and the links that deliver nothing. */
import { isClient } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { MS } from '../../protocol/time.ts'
import type { NamedMessage } from '../schedule/message-index.ts'
import { type Choice, nameOf } from '../schedule/schedule.ts'
import type { SteppedRun } from '../schedule/stepped-run.ts'

/** A message that is younger than this may simply be on its way. */
const IN_FLIGHT_US = 50 * MS

export interface OutageEnd {
  readonly choice: Choice
  /** When the outage began. */
  readonly sinceUs: number
}

export class Outages {
  readonly #run: SteppedRun
  readonly #downSinceUs = new Map<EndpointId, number>()
  /** For each receiver and sender, the messages that were sent since the link last delivered one. */
  readonly #unheard = new Map<EndpointId, Map<EndpointId, NamedMessage[]>>()
  #recordedMessages = 0

  constructor(run: SteppedRun) {
    this.#run = run
  }

  /** Call after each choice that was applied. */
  record(choice: Choice): void {
    const { all } = this.#run.messages
    for (; this.#recordedMessages < all.length; this.#recordedMessages++) this.#add(all[this.#recordedMessages] as NamedMessage)
    if (choice.does === 'deliver') this.#unheard.get(choice.to)?.delete(choice.from)
    else if (choice.does === 'restart') {
      this.#downSinceUs.delete(choice.node)
      this.#unheard.delete(choice.node)
    } else if ((choice.does === 'kill' || choice.does === 'power-cut') && !isClient(choice.node))
      this.#downSinceUs.set(choice.node, this.#run.nowUs)
  }

  /** Returns the steps that end the outages. A link counts only once it has lost messages that were sent more than `limitUs` apart. */
  ends(atUs: number, limitUs: number): OutageEnd[] {
    const ends: OutageEnd[] = [...this.#downSinceUs].map(([node, sinceUs]) => ({ choice: { does: 'restart', node }, sinceUs }))
    for (const [to, links] of this.#unheard) {
      for (const messages of this.#run.world.process(to)?.state === 'up' ? links.values() : []) {
        const sinceUs = messages[0]?.sentUs ?? 0
        if ((messages.at(-1)?.sentUs ?? 0) <= sinceUs + limitUs) continue
        const due = messages.find(({ sentUs }) => sentUs > sinceUs + limitUs) as NamedMessage
        if (due.sentUs + IN_FLIGHT_US < atUs) ends.push({ choice: { does: 'deliver', ...nameOf(due) }, sinceUs })
      }
    }
    return ends
  }

  #add(message: NamedMessage): void {
    const links = this.#unheard.get(message.to) ?? new Map<EndpointId, NamedMessage[]>()
    const messages = links.get(message.from) ?? []
    messages.push(message)
    this.#unheard.set(message.to, links.set(message.from, messages))
  }
}
