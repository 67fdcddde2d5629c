/**
 * The user's faults on single values of a process, such as its clock's offset. A later fault covers an earlier one on the same value, and
 * either may end first.
 */
import type { EndpointId } from '../../protocol/machine.ts'

export type FaultedValue = 'process' | 'skewMs' | 'drift' | 'slowMs' | 'full' | 'fail' | 'lie'

/** Bounds the memory of a session in which `every` sets the same value for hours. */
const MAX_LAYERS = 1000

export interface FaultLayer<T = unknown> {
  /** The value to restore when the fault ends. */
  previous: T
  readonly injected: T
}

export class FaultLayers {
  /** Oldest first, by value and process. */
  readonly #layers = new Map<string, FaultLayer[]>()

  add(name: FaultedValue, id: EndpointId, layer: FaultLayer): void {
    // A value that no fault has set shows that a repair has ended the earlier faults.
    const earlier = this.top(name, id, layer.previous) === undefined ? [] : this.#of(name, id)
    this.#layers.set(`${name} ${id}`, [...earlier, layer].slice(-MAX_LAYERS))
  }

  /** Returns the fault that is in force, given the present value. */
  top(name: FaultedValue, id: EndpointId, current: unknown): FaultLayer | undefined {
    const newest = this.#of(name, id).at(-1)
    return newest?.injected === current ? newest : undefined
  }

  /** Forgets a fault. The fault that covers it then restores the value from before both. */
  remove(name: FaultedValue, id: EndpointId, layer: FaultLayer): void {
    const layers = this.#of(name, id)
    const at = layers.indexOf(layer)
    if (at < 0) return
    layers.splice(at, 1)
    const covering = layers[at]
    if (covering !== undefined) covering.previous = layer.previous
  }

  clear(): void {
    this.#layers.clear()
  }

  #of(name: FaultedValue, id: EndpointId): FaultLayer[] {
    return this.#layers.get(`${name} ${id}`) ?? []
  }
}
