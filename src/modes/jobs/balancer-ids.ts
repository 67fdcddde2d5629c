/** The endpoint ids of the load balancers. */
import type { EndpointId } from '../../machine/contract.ts'
import type { Settings } from '../mode.ts'
import { parseJobsOptions } from './settings.ts'

export function balancerIds(settings: Settings): readonly EndpointId[] {
  return Array.from({ length: parseJobsOptions(settings).balancers }, (_, i) => `b${i}`)
}
