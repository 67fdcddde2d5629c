/** The endpoint ids of the monitors, the processes that detect failures and appoint the primary. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { Settings } from '../../../protocol/mode.ts'
import { parsePrimaryOptions } from '../settings.ts'

export const MONITOR: EndpointId = 'v0'
const RAFT_MONITORS: readonly EndpointId[] = [MONITOR, 'v1', 'v2']

export function monitorIds(settings: Settings): readonly EndpointId[] {
  return parsePrimaryOptions(settings).controller === 'raft' ? RAFT_MONITORS : [MONITOR]
}
