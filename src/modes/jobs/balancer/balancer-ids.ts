/** The endpoint ids of the load balancers. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { Settings } from '../../../protocol/mode.ts'
import { parseJobsOptions } from '../settings.ts'

export function balancerIds(settings: Settings): readonly EndpointId[] {
  return Array.from({ length: parseJobsOptions(settings).balancers }, (_, i) => `b${i}`)
}
