/** Maps a partition's name, which stays the same across ring changes, to the partition's number in the current ring. */
import type { NodeContext } from '../core/node-context.ts'
import type { PartitionedRing } from './ring-builder.ts'

export class PartitionNames {
  readonly #ctx: NodeContext
  #ring: PartitionedRing | null = null
  #indexByName: ReadonlyMap<string, number> = new Map()

  constructor(ctx: NodeContext) {
    this.#ctx = ctx
  }

  /** Returns the partition's number, or null if the current ring has no partition of that name. */
  find(name: unknown): number | null {
    const { ring } = this.#ctx.membership
    if (ring !== this.#ring) {
      this.#ring = ring
      this.#indexByName = new Map(Array.from({ length: ring.partitions }, (_, partition) => [ring.nameOf(partition), partition]))
    }
    return typeof name === 'string' ? (this.#indexByName.get(name) ?? null) : null
  }
}
