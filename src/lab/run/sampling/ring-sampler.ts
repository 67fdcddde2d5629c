/** Samples the consistent-hashing ring, and the preference lists of recently mentioned keys. */
import type { KeyPlacement, SampleEvent } from '../../../events/event-types.ts'
import type { ClusterInspector, Mode } from '../../../protocol/mode.ts'
import { ChangeDetector } from './change-detector.ts'

const MAX_KEYS = 5

export class RingSampler {
  #keys: readonly string[] = []
  readonly #changes = new ChangeDetector()

  mention(keys: readonly string[]): void {
    for (const key of keys) this.#keys = [key, ...this.#keys.filter((other) => other !== key)].slice(0, MAX_KEYS)
  }

  /** Samples the ring and the preference lists. Returns null if nothing changed, or if the mode has neither. */
  sample(
    { display: { ringLayout: ring } = {}, topology: { replicasOf } = {} }: Pick<Mode, 'display' | 'topology'>,
    port: ClusterInspector,
  ): Extract<SampleEvent, { type: 'ring' }> | null {
    if (ring === undefined && replicasOf === undefined) return null
    const keys = replicasOf === undefined ? [] : this.#keys.map((key): KeyPlacement => ({ key, ...replicasOf(port, key) }))
    const sample = { type: 'ring', ring: ring?.(port.nodes(), port.settings) ?? null, keys } as const
    return this.#changes.ifChanged(sample)
  }
}
