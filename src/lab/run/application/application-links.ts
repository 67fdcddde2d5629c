/** Records when the lab slowed or held the links between the application and the servers. */

import { appIds } from '../../../application/app-spec.ts'
import type { NetworkPlan } from '../../../network/fault-plan.ts'
import type { LinkRules } from '../../../network/types.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { Settings } from '../../../protocol/mode.ts'
import type { Span } from '../../../report/outage.ts'

interface LinkState {
  readonly atNs: number
  /** The delays, rates and losses of the slow links, as a text that changes with them; empty if no link is slow. */
  readonly slowness: string
  /** Whether a hold kept every copy from the primary. */
  readonly isHeld: boolean
}

interface LinkedRun {
  readonly plan: NetworkPlan
  readonly settings: Settings
  readonly cluster: { readonly ids: readonly EndpointId[] }
  readonly clock: { nowNs(): number }
  summary(): { readonly leader: EndpointId | null }
}

export class ApplicationLinks {
  readonly #run: LinkedRun
  readonly #states: LinkState[] = []

  constructor(run: LinkedRun) {
    this.#run = run
  }

  /** Call it after each change of the network. */
  note(atNs: number): void {
    const { plan, settings, cluster } = this.#run
    const copies = appIds(settings)
    if (copies.length === 0) return
    const between = (a: EndpointId, b: EndpointId): readonly LinkRules[] => [plan.rules(a, b), plan.rules(b, a)]
    const slow = copies.flatMap((copy) => cluster.ids.flatMap((id) => between(copy, id))).filter(isSlow)
    const { leader } = this.#run.summary()
    this.#states.push({
      atNs,
      slowness: slow.map(({ delayMs, jitterMs, rate, loss }) => [delayMs, jitterMs, rate, loss]).join(),
      isHeld: leader !== null && copies.every((copy) => between(copy, leader).some(({ hold }) => hold)),
    })
  }

  get slow(): readonly Span[] {
    return this.#spans(({ slowness }) => slowness)
  }

  get held(): readonly Span[] {
    return this.#spans(({ isHeld }) => isHeld)
  }

  /** Returns the periods in which a property had one value, other than false or empty. */
  #spans(property: (state: LinkState) => string | boolean): readonly Span[] {
    const values = this.#states.map(property)
    const changes = this.#states.filter((_, at) => values[at] !== values[at - 1])
    const nowNs = this.#run.clock.nowNs()
    return changes.flatMap((state, at) => (property(state) ? [{ fromNs: state.atNs, toNs: changes[at + 1]?.atNs ?? nowNs }] : []))
  }
}

/** A link that loses everything is a cut. */
function isSlow({ delayMs, jitterMs, rate, loss }: LinkRules): boolean {
  return loss < 1 && delayMs + jitterMs + rate + loss > 0
}
