/** A store in shards on a calm network, and the verbs that lead it to a moment. */
import type { EndpointId } from '../../machine/contract.ts'
import { type Placement, placeOf } from '../../modes/sharded/placement.ts'
import { readOptions } from '../../modes/sharded/settings.ts'
import { groupOf, NO_MAP, type PlacedPart, partAt, type ShardMap } from '../../modes/sharded/shard-map.ts'
import { sharded } from '../../modes/sharded/sharded.ts'
import { readController } from '../../modes/sharded/view.ts'
import type { Endpoint } from '../endpoint.ts'
import { Violation } from '../monitor.ts'
import { CALM, type NetworkProfile } from '../network.ts'
import { GroupMonitors } from '../sharded-groups.ts'
import { ShardedMonitor } from '../sharded-invariants.ts'
import { Scene } from './scene.ts'

const NODES: readonly EndpointId[] = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6']
export const KEY = 'city'

interface SceneOptions {
  readonly bug?: string
  readonly nodes?: readonly EndpointId[]
  /** On top of the defaults. */
  readonly settings?: Readonly<Record<string, string>>
  readonly network?: NetworkProfile
  /** Also check the rules of ownership and of the controllers. Without them a known-bad variant goes on until a client sees the harm. */
  readonly allInvariants?: boolean
}

/** Two groups unless said. */
export class ShardScene extends Scene {
  readonly #placement: Placement

  constructor(seed: number, { bug = 'none', nodes = NODES, settings = {}, network = CALM, allInvariants = false }: SceneOptions = {}) {
    const monitor = (ids: readonly EndpointId[]): GroupMonitors =>
      allInvariants ? new ShardedMonitor(ids, settings) : new GroupMonitors(ids)
    super({ mode: sharded, seed, bug, nodes, settings, network, monitor })
    this.#placement = readOptions(settings).placement
  }

  get controller(): Endpoint {
    const [controller] = this.world.helpers
    if (controller === undefined) throw new Violation('scenario', 'there is no controller')
    return controller
  }

  get map(): ShardMap {
    return readController(this.controller.inspect({ what: 'status' }))?.map ?? NO_MAP
  }

  /** The part of a key, the group that has it, and another one. */
  place(key = KEY): { readonly part: string; readonly group: string; readonly other: string } {
    const part = this.#part(key)
    if (part === null) throw new Violation('scenario', `${key} has no part`)
    return { part: part.id, group: part.group, other: part.group === 'g1' ? 'g2' : 'g1' }
  }

  untilIn(group: string): void {
    this.until(`${group} has the part`, () => this.#part(KEY)?.group === group)
  }

  /** Null while the controller is dead, too. */
  #part(key: string): PlacedPart | null {
    return partAt(this.map, placeOf(key, this.#placement))
  }

  nodesOf(group: string): readonly Endpoint[] {
    return this.world.nodes.filter(({ id }) => groupOf(id, 3) === group)
  }

  isOpen(group: string, part: string): boolean {
    return this.nodesOf(group).some((node) => {
      const known = node.inspect({ what: 'mode', about: 'parts', args: { key: part } }) as { readonly standing?: string } | null
      return known?.standing === 'open'
    })
  }

  mustRead(rule: string, wanted: string): void {
    const { value } = this.ask('c5', 'get', KEY)
    if (value !== wanted) throw new Violation(rule, `get ${KEY} showed ${value}, not ${wanted}`)
  }
}
