/** Notices that one client writes a key on both sides of a partition. A newcomer expects siblings from that, and gets none. */

import { quoteIfNeeded } from '../../language/parser/tokenizer.ts'
import type { NetworkPlan } from '../../network/fault-plan.ts'
import type { EndpointId, OperationResult } from '../../protocol/machine.ts'

export interface Put {
  readonly client: EndpointId
  readonly key: string
  readonly value: string
}

interface SplitPut extends Put {
  readonly version: string
  readonly coordinator: EndpointId
  /** The nodes that the coordinator was cut off from. */
  readonly unreached: readonly EndpointId[]
}

const OTHER_CLIENTS: readonly EndpointId[] = ['c1', 'c2', 'c3']
const MAX_QUOTED_LENGTH = 20

/** Reads only the fault plan and the results. A request or a clock reading would change the hash of a simulated run. */
export class SplitWrites {
  readonly #plan: NetworkPlan
  /** The latest put of each key, if it was made in a partition. */
  readonly #latest = new Map<string, SplitPut>()

  constructor(plan: NetworkPlan) {
    this.#plan = plan
  }

  /** Records an acknowledged put. Returns lines of advice if it replaces the client's own put on another side. */
  record(put: Put, { node: coordinator, lineage }: Pick<OperationResult, 'node' | 'lineage'>): readonly string[] | null {
    if (coordinator === undefined || lineage?.made === undefined) return null
    const earlier = this.#latest.get(put.key)
    const unreached = this.#plan.nodes.filter((id) => id !== coordinator && !this.#plan.isLinked(coordinator, id))
    if (unreached.length === 0) this.#latest.delete(put.key)
    else this.#latest.set(put.key, { ...put, version: lineage.made, coordinator, unreached })
    if (earlier?.client !== put.client || earlier.value === put.value || !lineage.over?.includes(earlier.version)) return null
    const isOtherSide = earlier.unreached.includes(coordinator) && unreached.includes(earlier.coordinator)
    return isOtherSide ? this.#adviceOn(earlier) : null
  }

  /** Suggests the replaced value again, because a second copy of the new value would be read as one value. */
  #adviceOn({ client, key, value, coordinator }: SplitPut): readonly string[] {
    const other = OTHER_CLIENTS.find((id) => id !== client && this.#plan.isLinked(id, coordinator))
    const writer = other === undefined ? `as=${client} blind` : `as=${other}`
    const command = `put ${shortWord(key, 'KEY')} ${shortWord(value, 'VALUE')} ${writer} via=${coordinator}`
    return [`No siblings: ${client} sent the context of its put on the other side, so this put replaces it.`, `To get siblings: ${command}`]
  }
}

function shortWord(text: string, placeholder: string): string {
  return text.length <= MAX_QUOTED_LENGTH ? quoteIfNeeded(text) : placeholder
}
