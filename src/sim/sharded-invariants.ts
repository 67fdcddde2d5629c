/** All invariants of sharded mode: Raft's in each group, those of ownership between the groups, and those of the controllers. */
import type { EndpointId } from '../machine/contract.ts'
import type { Settings } from '../modes/mode.ts'
import { readOptions as readRaftOptions } from '../modes/raft/settings.ts'
import type { ControllerStatus } from '../modes/sharded/controller.ts'
import { controllerIds } from '../modes/sharded/controller-ids.ts'
import { readOptions } from '../modes/sharded/settings.ts'
import { groupOf, groupsOf, type PlacedPart } from '../modes/sharded/shard-map.ts'
import { readController } from '../modes/sharded/view.ts'
import type { NodeStep, NodeTruth } from './monitor.ts'
import { readRaftStatus } from './raft-status.ts'
import { ControllerRules } from './sharded-controllers.ts'
import { GroupMonitors, REPLICAS } from './sharded-groups.ts'
import { ShardLedger } from './sharded-ledger.ts'
import { type Look, ReferenceReplica } from './sharded-replica.ts'

export class ShardedMonitor extends GroupMonitors {
  readonly ledger: ShardLedger
  readonly #replicas: ReadonlyMap<string, ReferenceReplica>
  readonly #controllers: readonly EndpointId[]
  readonly #controllerRules: ControllerRules
  #look: Look = () => null

  constructor(nodes: readonly EndpointId[], settings: Settings) {
    super(nodes)
    this.ledger = new ShardLedger(readOptions(settings).placement)
    const { sessions } = readRaftOptions(settings)
    this.#replicas = new Map(
      [...groupsOf(nodes, REPLICAS).keys()].map((group) => [group, new ReferenceReplica(group, this.ledger, sessions)]),
    )
    this.#controllers = controllerIds(settings)
    this.#controllerRules = new ControllerRules(this.ledger)
  }

  attach(look: Look): void {
    this.#look = look
  }

  override stepped(step: NodeStep): void {
    super.stepped(step)
    this.#replicas.get(groupOf(step.node, REPLICAS))?.stepped(step, this.#look)
  }

  helperStepped(step: NodeStep): void {
    this.#controllerRules.stepped(step)
  }

  /** Of the controllers that believe that they decide, the one with the newest map. */
  get decider(): (ControllerStatus & { readonly id: EndpointId }) | null {
    const deciding = this.#controllers.flatMap((id) => {
      const status = readController(this.#look(id, { what: 'status' }))
      return status?.role === 'controller' ? [{ ...status, id }] : []
    })
    return deciding.sort((a, b) => b.version - a.version)[0] ?? null
  }

  override unsettled(nodes: readonly NodeTruth[]): string | null {
    const why = this.#whyMapDiffers() ?? super.unsettled(nodes)
    if (why !== null) return why
    for (const { id, status } of nodes) this.#replicas.get(groupOf(id, REPLICAS))?.compare(id, readRaftStatus(status).applied, this.#look)
    return null
  }

  /** At rest every move is finished, and the map lists exactly the parts that the groups have open. */
  #whyMapDiffers(): string | null {
    const { decider } = this
    if (decider === null || decider.version === 0) return 'no controller has a map'
    if (decider.moving !== null) return `the move of ${decider.moving} is not finished`
    const show = ({ id, from, to, group }: PlacedPart, standing: string): string =>
      `${id} ("${from}" to "${to ?? ''}") ${standing} in ${group}`
    const mapped = new Set(decider.map.parts.map((part) => show(part, 'open')))
    const held = new Set(this.ledger.held.map(({ group, part }) => show({ ...part, group }, part.standing)))
    const unmapped = [...held].find((part) => !mapped.has(part))
    if (unmapped !== undefined) return `the map does not have ${unmapped}`
    const missing = [...mapped].find((part) => !held.has(part))
    if (missing !== undefined) return `only the map has ${missing}`
    const outsider = decider.map.parts.find(({ group }) => !decider.map.groups.includes(group))
    return outsider === undefined ? null : `${outsider.group} was drained, but still has ${outsider.id}`
  }
}
