/**
 * Follows the sentences in the field `conditions` of each helper's status. With them a mode marks in the space-time diagram what no message
 * shows, such as the end of a lease.
 */
import type { EndpointId } from '../../protocol/machine.ts'
import type { RunEventBody } from './run-event.ts'

export class HelperConditions {
  readonly #known = new Map<EndpointId, readonly string[]>()

  /** Returns an event for each condition that has begun or ended since the helper's previous status. */
  changesIn(helper: EndpointId, status: unknown): readonly RunEventBody[] {
    const before = this.#known.get(helper) ?? []
    const now = conditionsOf(status)
    this.#known.set(helper, now)
    const changed = [...before, ...now].filter((text) => before.includes(text) !== now.includes(text))
    return changed.map((text) => ({ kind: 'condition', text, holds: now.includes(text) }))
  }
}

function conditionsOf(status: unknown): readonly string[] {
  const { conditions } = (status ?? {}) as { readonly conditions?: unknown }
  return Array.isArray(conditions) ? conditions.map(String) : []
}
