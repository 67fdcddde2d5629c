/** Runs a scripted fault that is written as a generator, which yields the microseconds that it wants to wait. */
import type { EndpointId, OperationResult } from '../machine/contract.ts'
import type { Random } from '../machine/random.ts'
import { MS, SECOND } from '../machine/time.ts'
import { groupOf } from '../modes/sharded/shard-map.ts'
import { readController } from '../modes/sharded/view.ts'
import type { Arena } from './arena.ts'
import type { FaultScript } from './scripted-fault.ts'
import { REPLICAS } from './sharded-groups.ts'
import type { Ask } from './trial.ts'

export type Steps<T> = Generator<number, T, void>

const POLL_US = 5 * MS
/** A script gives up a step after this: random faults go on meanwhile, and may have made it impossible. */
const PATIENCE_US = 2 * SECOND

export class ScriptRunner {
  readonly script: FaultScript
  readonly arena: Arena
  readonly random: Random
  readonly controllers: readonly EndpointId[]
  /** Each opens the links of one cut that is still in force. */
  readonly #menders = new Set<() => void>()

  constructor(script: FaultScript) {
    this.script = script
    this.arena = script.arena
    this.random = script.random
    this.controllers = script.arena.helpers.map(({ id }) => id)
  }

  /** However the steps end, their cuts are mended. */
  run(steps: Steps<void>, done: () => void): void {
    const step = steps.next()
    if (step.done !== true) {
      this.script.after(step.value, () => this.run(steps, done))
      return
    }
    for (const mend of this.#menders) mend()
    done()
  }

  serversOf(group: string): readonly EndpointId[] {
    return this.arena.nodes.flatMap(({ id }) => (groupOf(id, REPLICAS) === group ? [id] : []))
  }

  decides(controller: EndpointId): boolean {
    return readController(this.arena.helpers.find(({ id }) => id === controller)?.inspect({ what: 'status' }))?.role === 'controller'
  }

  /** Cuts one direction. Returns a function that mends it early. */
  cut(senders: readonly EndpointId[], receivers: readonly EndpointId[]): () => void {
    const change = (how: 'cut' | 'join'): void => {
      for (const from of senders) for (const to of receivers) this.arena.network[how](from, to)
    }
    const mend = (): void => {
      if (this.#menders.delete(mend)) change('join')
    }
    this.arena.say(`cut ${senders.join(' ')} > ${receivers.join(' ')}`)
    change('cut')
    this.#menders.add(mend)
    return mend
  }

  /** False if the condition does not come true in time. */
  *until(holds: () => boolean): Steps<boolean> {
    for (let waitedUs = 0; !holds(); waitedUs += POLL_US) {
      if (waitedUs >= PATIENCE_US) return false
      yield POLL_US
    }
    return true
  }

  /** Sends a request unless the client is busy, and does not wait for the answer. */
  begin(client: EndpointId, ask: Ask, timeoutUs = PATIENCE_US): { hasEnded(): boolean } {
    let hasEnded = false
    const isSent = this.script.ask(client, ask, timeoutUs, () => {
      hasEnded = true
    })
    return { hasEnded: () => hasEnded || !isSent }
  }

  /** Waits until the client is free, sends the request, and waits for the answer. */
  *succeeds(client: EndpointId, ask: Ask): Steps<boolean> {
    const results: OperationResult[] = []
    if (yield* this.until(() => this.script.ask(client, ask, PATIENCE_US, (result) => results.push(result))))
      yield* this.until(() => results.length > 0)
    return results[0]?.outcome === 'ok'
  }
}
