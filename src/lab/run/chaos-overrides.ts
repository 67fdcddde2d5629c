/** Remembers the clock skews, drifts and disk delays that chaos has replaced, so that the user's own come back when chaos ends its fault. */
import type { EndpointId } from '../../protocol/machine.ts'

type Quantity = 'skewMs' | 'drift' | 'slowMs'

export class ChaosOverrides {
  readonly #overrides = new Map<`${Quantity} ${EndpointId}`, { readonly previous: number; readonly injected: number }>()

  /**
   * Returns the value that chaos should set. If `wanted` is 0, chaos is ending its fault: the earlier value is restored, unless the user has
   * changed the value since.
   */
  change(quantity: Quantity, id: EndpointId, current: number, wanted: number): number {
    if (wanted !== 0) {
      this.#overrides.set(`${quantity} ${id}`, { previous: current, injected: wanted })
      return wanted
    }
    const restored = this.usersValue(quantity, id, current)
    this.#overrides.delete(`${quantity} ${id}`)
    return restored
  }

  /** Returns the value that chaos has replaced with `current`, or else `current`. */
  usersValue(quantity: Quantity, id: EndpointId, current: number): number {
    const override = this.#overrides.get(`${quantity} ${id}`)
    return override?.injected === current ? override.previous : current
  }
}
