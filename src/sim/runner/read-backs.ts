/**
 * Read-backs: a client writes a key through one node, and other clients then read it through all other nodes at once. That exposes a node
 * which still serves old data. A random load seldom does, since it follows redirects, waits for silent nodes, and overwrites the key.
 */
import type { EndpointId } from '../../protocol/machine.ts'
import type { Random } from '../../protocol/random.ts'
import { MS } from '../../protocol/time.ts'
import type { FaultInjector } from '../nemesis/fault-injector.ts'
import { idsOf } from '../nemesis/links.ts'
import type { ClientRequest, SendRequest } from '../nemesis/scripted-fault.ts'
import type { World } from '../world/world.ts'
import type { Scenario } from './scenario.ts'

/** The functions return a request that is pinned to the node `via`, or null if the workload has no such request for the client. */
export interface ReadBackPlan {
  readonly random: Random
  /** After a refusal, the write has the same operation and key. */
  drawWrite(client: EndpointId, via: EndpointId, refused?: ClientRequest): ClientRequest | null
  drawRead(client: EndpointId, via: EndpointId, key: string): ClientRequest | null
}

export interface ReadBackHost {
  readonly world: World
  readonly injector: FaultInjector
  readonly scenario: Scenario
  readonly send: SendRequest
  isLoadRunning(): boolean
}

const MIN_INTERVAL_US = 100 * MS
/** The interval is this share of the time since a fault began or ended, so that timeouts of all lengths are met equally often. */
const INTERVAL_SHARE = 0.2
/** The writer soon moves on from a silent node. */
const MIN_TIMEOUT_US = 200 * MS

export class ReadBacks {
  readonly #host: ReadBackHost
  readonly #plan: ReadBackPlan
  /** The read-backs have clients of their own, since those of the load may be waiting or cut off. */
  readonly #writer: EndpointId
  readonly #readers: ReadonlyMap<EndpointId, EndpointId>
  readonly #reading = new Set<EndpointId>()
  #isWriting = false
  #lastBegunUs = 0

  constructor(host: ReadBackHost, plan: ReadBackPlan) {
    const { nodes, clients } = host.scenario
    this.#host = host
    this.#plan = plan
    this.#writer = `c${clients.length + 1}`
    this.#readers = new Map(nodes.map((node, at) => [node, `c${clients.length + 2 + at}`]))
  }

  /** Begins read-backs for as long as the load runs. */
  start(): void {
    const { world, isLoadRunning } = this.#host
    world.at(world.now() + MIN_INTERVAL_US, () => {
      if (!isLoadRunning()) return
      if (!this.#isWriting && world.now() >= this.#lastBegunUs + this.#intervalUs) {
        this.#lastBegunUs = world.now()
        this.#write(this.#plan.random.shuffle(this.#bestConnectedNodes()))
      }
      this.start()
    })
  }

  get #intervalUs(): number {
    const { world, injector } = this.#host
    return Math.floor(INTERVAL_SHARE * (world.now() - (injector.actions.at(-1)?.atUs ?? 0)))
  }

  /** A write through a node that is cut off would block it, or show it that it is out of date. */
  #bestConnectedNodes(): EndpointId[] {
    const { nodes, servers, network } = this.#host.world
    const isOpen = (from: EndpointId, to: EndpointId): boolean => !network.isCut(from, to) && !network.isHeld(from, to)
    const countLinks = (id: EndpointId): number => servers.filter((other) => isOpen(id, other.id) && isOpen(other.id, id)).length
    const running = idsOf(nodes.filter(({ state }) => state === 'up'))
    const most = Math.max(...running.map(countLinks))
    return running.filter((id) => countLinks(id) === most)
  }

  /** Tries the nodes in turn, until one acknowledges a write. */
  #write([node, ...others]: readonly EndpointId[], refused?: ClientRequest): void {
    const { send, isLoadRunning } = this.#host
    const request = node === undefined || !isLoadRunning() ? null : this.#plan.drawWrite(this.#writer, node, refused)
    this.#isWriting = request !== null
    if (request === null) return
    send(this.#writer, request, Math.max(MIN_TIMEOUT_US, this.#intervalUs), ({ outcome }) => {
      this.#soon(() => (outcome === 'ok' ? this.#readBack(request) : this.#write(others, request)))
    })
  }

  /** A read lasts until the next read-back, so that one is waiting when a paused node wakes. */
  #readBack({ key, via }: ClientRequest): void {
    const { send, isLoadRunning } = this.#host
    this.#isWriting = false
    for (const [node, reader] of this.#readers) {
      const request = node === via || this.#reading.has(reader) || !isLoadRunning() ? null : this.#plan.drawRead(reader, node, key)
      if (request === null) continue
      this.#reading.add(reader)
      send(reader, request, MIN_TIMEOUT_US + this.#intervalUs, () => this.#reading.delete(reader))
    }
  }

  /** An operation follows another in the history only if it begins strictly later. */
  #soon(run: () => void): void {
    const { world } = this.#host
    world.at(world.now() + 1, run)
  }
}
