/** Predicts the health of a jobs cluster from the active faults. */
import { abbreviateIds } from '../../protocol/endpoint-ids.ts'
import type { FaultView, PredictedHealth } from '../../protocol/mode.ts'
import { formatFaultTolerance } from '../../util/fault-tolerance-label.ts'
import { balancerIds } from './balancer/balancer-ids.ts'
import { coordinatorIds } from './mapreduce/coordinator/coordinator-ids.ts'
import { parseJobsOptions } from './settings.ts'

export function predictJobsHealth(view: FaultView): PredictedHealth {
  const balancers = balancerIds(view.settings)
  const up = balancers.filter((id) => !view.helpersDown.includes(id))
  if (up.length === 0) return { state: 'unhealthy', uncertain: view.isImpaired, spare: 0, why: 'no balancer is up: no job can be sent' }
  const serving = view.members.filter((id) => view.isUp(id) && up.some((balancer) => view.isLinked(balancer, id)))
  if (serving.length === 0) return { state: 'unhealthy', uncertain: view.isImpaired, spare: 0, why: 'no balancer reaches a server' }
  const { broken, coordinator } = parseJobsOptions(view.settings)
  const failing = serving.filter((id) => broken.includes(id))
  const spare = serving.length - failing.length - 1
  if (failing.length > 0) {
    const why = `every job fails on ${abbreviateIds(failing)}`
    const uncertain = view.isImpaired
    return spare < 0 ? { state: 'unhealthy', uncertain, spare: 0, why, writes: 'none' } : { state: 'degraded', uncertain, spare, why }
  }
  const isUseful = (balancer: string): boolean => up.includes(balancer) && serving.some((id) => view.isLinked(balancer, id))
  const missing = [...view.members.filter((id) => !serving.includes(id)), ...balancers.filter((id) => !isUseful(id))]
  if (missing.length === 0) {
    const coordinators = coordinatorIds(coordinator).filter((id) => view.helpersDown.includes(id))
    const why = coordinators.length === 0 ? formatFaultTolerance(spare, 'whole') : `${coordinators.join(' ')} down: tasks may wait`
    return {
      state: coordinators.length === 0 ? 'healthy' : 'degraded',
      uncertain: view.isImpaired,
      spare,
      why: `all ${view.members.length} up and linked; ${why}`,
    }
  }
  return {
    state: 'degraded',
    uncertain: view.isImpaired,
    spare,
    why: `${abbreviateIds(missing)} cut off or down; ${formatFaultTolerance(spare, 'broken')}`,
  }
}
