/** Every write that ran in any group, and the rules about it: it runs once, and its client is told the truth. */
import type { EndpointId, OperationResult } from '../machine/contract.ts'
import type { Change, KeyOwner, StoreAnswer } from '../modes/led/state-machine.ts'
import { Violation } from './monitor.ts'

export interface Site {
  readonly group: string
  readonly part: string
}

interface Write {
  readonly change: Change
  readonly answer: StoreAnswer
  readonly site: Site
}

/** A client names its operations `c1.LIFE.NUMBER`, counting from 1. A simulated client has one life. */
function numberOf({ op = '' }: Change): number {
  return Number(op.slice(op.lastIndexOf('.') + 1))
}

export class WriteLedger {
  /** By `client number`. */
  readonly #writes = new Map<string, Write>()
  /** `client number` of the writes that were reported as failed. */
  readonly #failed = new Set<string>()
  /** By key, then by client: the last write that ran. */
  readonly #last = new Map<string, Map<EndpointId, Write>>()
  /** By client: the highest number that ran. */
  readonly #newest = new Map<EndpointId, number>()

  whereItRan(change: Change): Site | null {
    return this.#writes.get(`${change.client} ${numberOf(change)}`)?.site ?? null
  }

  /** The number of the client's newest write that ran; 0 if none did. */
  newestOf(client: EndpointId): number {
    return this.#newest.get(client) ?? 0
  }

  ran(change: Change, answer: StoreAnswer, site: Site): void {
    const { client, f, key, op } = change
    if (op === undefined) return
    const name = `${client} ${numberOf(change)}`
    const first = this.#writes.get(name)
    if (first !== undefined)
      throw new Violation('exactly once', `${f} ${key} of ${client} ran in ${first.site.group}, and again in ${site.group}`)
    if (answer.status === 'ok' && this.#failed.has(name))
      throw new Violation('true outcome', `${f} ${key} ran in ${site.group} after ${client} reported that it failed`)
    const write = { change, answer, site }
    this.#writes.set(name, write)
    this.#last.set(key, (this.#last.get(key) ?? new Map<EndpointId, Write>()).set(client, write))
    this.#newest.set(client, Math.max(numberOf(change), this.#newest.get(client) ?? 0))
  }

  /** The client reports the end of its operation with this number, which is a write. */
  reported(client: EndpointId, number: number, { outcome, why }: OperationResult): void {
    const name = `${client} ${number}`
    const write = this.#writes.get(name)
    const tookEffect = write?.answer.status === 'ok'
    if (outcome === 'ok' && !tookEffect) throw new Violation('true outcome', `${client} reports ok for a write that no group ran`)
    if (outcome !== 'fail') return
    if (tookEffect)
      throw new Violation('true outcome', `${write.site.group} ran ${write.change.f} ${write.change.key}, but ${client} reports: ${why}`)
    this.#failed.add(name)
  }

  /** The owner of a key would not run any client's last write of it again, and still has the answer if the client may wait for it. */
  areKnownTo(group: string, owner: KeyOwner, key: string): void {
    for (const [client, { change, answer }] of this.#last.get(key) ?? []) {
      const again = owner.instead(change)
      const mayWait = numberOf(change) === this.#newest.get(client)
      if (again !== null && (!mayWait || (again.status === answer.status && again.value === answer.value))) continue
      const retry = again === null ? 'run it again' : 'give another answer'
      throw new Violation('deduplication travels', `${group} owns ${key}, and if ${client} retried its ${change.f} it would ${retry}`)
    }
  }
}
