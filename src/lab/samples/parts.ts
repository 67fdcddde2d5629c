/** Samples the assignment of shards to replica groups whenever it changes. */
import type { Mode, NodeView, Settings } from '../../modes/mode.ts'
import type { SampleEvent } from '../../stream/events.ts'

export class ShardMapSampler {
  #lastJson = 'null'

  sample(
    { shardLayout: parts }: Pick<Mode, 'shardLayout'>,
    all: readonly NodeView[],
    settings: Settings,
  ): Extract<SampleEvent, { type: 'parts' }> | null {
    const shardMap = parts?.(all, settings) ?? null
    const json = JSON.stringify(shardMap)
    if (json === this.#lastJson) return null
    this.#lastJson = json
    return { type: 'parts', parts: shardMap }
  }
}
