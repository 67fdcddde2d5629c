/** The commands of a directed scenario that inject faults and advance time. `DirectedCluster` and the public `Script` share them. */
import type { EndpointId } from '../../protocol/machine.ts'
import { MS } from '../../protocol/time.ts'
import { Violation } from '../invariants/invariant-checker.ts'
import type { SimEndpoint } from '../world/endpoint.ts'
import { setLinks } from '../world/network.ts'
import type { World } from '../world/world.ts'

export abstract class ClusterCommands {
  readonly world: World
  #hasLinkFault = false

  constructor(world: World) {
    this.world = world
  }

  /** Returns a node, helper or client. Throws if there is none with this id. */
  abstract process(id: EndpointId): SimEndpoint

  /** Called for each fault that a command injects or undoes. */
  protected onFault(_kind: 'fault' | 'undone', _text: string): void {}

  protected onLinkFault(text: string): void {
    this.#hasLinkFault = true
    this.onFault('fault', text)
  }

  /** Runs until the condition holds or the time has passed, and returns whether it holds. */
  wait(ms: number, condition?: () => boolean): boolean {
    return this.world.runUntil(this.world.now() + Math.round(ms * MS), condition)
  }

  /** Runs until the condition holds. Throws Violation on timeout, since a scenario that misses its target state proves nothing. */
  until(what: string, condition: () => boolean, withinMs = 40_000): void {
    if (!this.wait(withinMs, condition)) throw new Violation('scenario', `timed out after ${withinMs} ms waiting for: ${what}`)
  }

  kill(id: EndpointId): void {
    this.crash(id, false)
  }

  powercut(id: EndpointId): void {
    this.crash(id, true)
  }

  /** Kills a node if it is up, and erases its disk. */
  wipe(id: EndpointId): void {
    this.kill(id)
    this.#announce(`wipe ${id}`)
    this.world.wipe(this.process(id))
  }

  /** Starts a process, after killing it if it is up. This also starts a spare node. */
  restart(id: EndpointId): void {
    this.kill(id)
    this.onFault('undone', `restart ${id}`)
    this.world.restart(this.process(id))
  }

  sleep(id: EndpointId): void {
    if (this.process(id).state !== 'up') return
    this.#announce(`sleep ${id}`)
    this.world.pause(this.process(id))
  }

  wake(id: EndpointId): void {
    if (this.process(id).state !== 'asleep') return
    this.onFault('undone', `wake ${id}`)
    this.world.resume(this.process(id))
  }

  /** Moves a process's wall clock. */
  clock(id: EndpointId, byMs: number): void {
    this.#announce(`the clock of ${id} jumps by ${byMs} ms`)
    this.world.skewClock(this.process(id), this.process(id).clock.rate, byMs)
  }

  /** Blocks the links between two sets of processes, in both directions. A link that was cut twice must be joined twice. */
  cut(group: readonly EndpointId[], others: readonly EndpointId[]): void {
    const text = `cut ${group.join(' ')} from ${others.join(' ')}`
    this.world.log(text)
    this.onLinkFault(text)
    setLinks(this.world, group, others, 'cut')
  }

  join(group: readonly EndpointId[], others: readonly EndpointId[]): void {
    setLinks(this.world, group, others, 'join')
  }

  /** Reopens every link, and ends the network's loss and delay. */
  heal(): void {
    this.world.log('heal')
    if (this.#hasLinkFault) this.onFault('undone', 'heal')
    this.#hasLinkFault = false
    this.world.healNetwork()
  }

  protected crash(id: EndpointId, isPowerCut: boolean): void {
    if (this.process(id).state === 'down') return
    this.world.log(`kill ${id}`)
    this.onFault('fault', `${isPowerCut ? 'power-cut' : 'kill'} ${id}`)
    this.world.crash(this.process(id), isPowerCut)
  }

  #announce(fault: string): void {
    this.world.log(fault)
    this.onFault('fault', fault)
  }
}
