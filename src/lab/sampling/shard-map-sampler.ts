/** Samples the assignment of shards to replica groups whenever it changes. */

import type { SampleEvent } from '../../events/event-types.ts'
import type { Mode, NodeView, Settings } from '../../protocol/mode.ts'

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
