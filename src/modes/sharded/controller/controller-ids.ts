/** The endpoint ids of the shard controllers, which own the shard map. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { Settings } from '../../../protocol/mode.ts'
import { parseShardOptions } from '../settings.ts'

export function controllerIds(settings: Settings): readonly EndpointId[] {
  return parseShardOptions(settings).controller === 'raft' ? ['v0', 'v1', 'v2'] : ['v0']
}
