/** Predicts the health of a sharded cluster from its groups and its controllers. */
import type { EndpointId } from '../../protocol/machine.ts'
import type { FaultView, PredictedHealth } from '../../protocol/mode.ts'
import { predictRaftHealth as predictGroup } from '../raft/view/health-prediction.ts'
import { controllerIds } from './controller/controller-ids.ts'
import { parseShardOptions } from './settings.ts'
import { isDirectoryPlacement } from './shard-map/placement.ts'
import { groupsOf } from './shard-map/shard-map.ts'
import { SINGLE_COORDINATOR } from './transactions/settings.ts'
import { asShardControllerStatus } from './view.ts'

/** Predicts each group's health separately. A group without a majority makes only its own shards unavailable. */
export function predictShardedHealth(view: FaultView): PredictedHealth {
  const { replicas } = parseShardOptions(view.settings)
  const groups = [...groupsOf(view.members, replicas)]
  const predictions = groups.map(([group, members]) => {
    const groupView = { ...view, members, nodes: view.nodes.filter(({ id }) => members.includes(id)), helpersDown: [] }
    return [group, predictGroup(groupView)] as const
  })
  const controllerFault = describeControllerFault(
    view,
    groups.flatMap(([, members]) => possibleLeaders(view, members)),
  )
  const unavailable = predictions.filter(([, { state }]) => state === 'unhealthy')
  const uncertain = predictions.some(([, predicted]) => predicted.uncertain) || (controllerFault !== null && keysWaitForController(view))
  const spare = Math.min(...predictions.map(([, predicted]) => predicted.spare))
  if (unavailable.length === predictions.length) return { state: 'unhealthy', uncertain, spare: 0, why: 'no group has a majority' }
  const owners = ownersOf(view)
  if (owners.length > 0 && owners.every((owner) => unavailable.some(([group]) => group === owner)))
    return { state: 'unhealthy', uncertain, spare: 0, why: 'no group with shards has a majority', writes: 'none' }
  const [first] = unavailable
  if (first !== undefined) return { state: 'degraded', uncertain, spare: 0, why: `${first[0]}: ${first[1].why}`, writes: 'some' }
  const degraded = predictions.find(([, { state }]) => state === 'degraded')
  if (degraded !== undefined) return { state: 'degraded', uncertain, spare, why: `${degraded[0]}: ${degraded[1].why}` }
  if (view.helpersDown.includes(SINGLE_COORDINATOR))
    return { state: 'degraded', uncertain, spare, why: `${SINGLE_COORDINATOR} down: no transaction can commit` }
  return {
    state: view.helpersDown.length === 0 ? 'healthy' : 'degraded',
    uncertain,
    spare,
    why: controllerFault ?? `all ${view.members.length} up and linked`,
  }
}

/** Returns the groups that may own a key, by the newest map of a controller. Empty if the map is unknown or changing. */
function ownersOf({ settings, helpers = [] }: FaultView): readonly string[] {
  const statuses = helpers.flatMap(({ status, lastStatus }) => asShardControllerStatus(status ?? lastStatus) ?? [])
  const [newest] = statuses.toSorted((a, b) => b.version - a.version)
  if (newest === undefined || newest.moves.length > 0) return []
  // A directory gives a new key to any group.
  const takingNewKeys = isDirectoryPlacement(parseShardOptions(settings).placement) ? newest.map.groups : []
  return [...new Set([...newest.map.parts.map(({ group }) => group), ...takingNewKeys])]
}

/** Returns the members that can lead their group: those that run and are linked with a majority of it. */
function possibleLeaders({ isUp, isLinked }: FaultView, members: readonly EndpointId[]): readonly EndpointId[] {
  const running = members.filter((id) => isUp(id))
  return running.filter((id) => 2 * running.filter((other) => other === id || isLinked(id, other)).length > members.length)
}

/** Says why a controller may be unable to command a group, or returns null. Followers do not forward its commands to their leader. */
function describeControllerFault(view: FaultView, leaders: readonly EndpointId[]): string | null {
  const controllers = controllerIds(view.settings)
  const down = controllers.filter((id) => view.helpersDown.includes(id))
  if (down.length > 0) return `${down.join(' ')} down: no shard can move`
  for (const controller of controllers) {
    const cutOff = leaders.find((id) => !view.isLinked(controller, id))
    if (cutOff !== undefined) return `${controller} cut off from ${cutOff}: shards may not move`
  }
  return null
}

/** Whether some key may be unavailable until a controller acts: a key that is new to the directory, or one of an unfinished shard. */
function keysWaitForController({ settings, helpers = [] }: FaultView): boolean {
  if (isDirectoryPlacement(parseShardOptions(settings).placement)) return true
  const statuses = helpers.flatMap(({ status }) => asShardControllerStatus(status) ?? [])
  return statuses.some(({ version, opening, moves }) => version === 0 || opening > 0 || moves.length > 0)
}
