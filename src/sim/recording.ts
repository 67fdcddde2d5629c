/** What was done and asked in a run, with the time of each: enough to do it again, whole or in part. */
import type { EndpointId } from '../machine/contract.ts'
import type { SettingSpec } from '../modes/mode.ts'
import type { Arena, Links } from './arena.ts'
import type { Deed } from './deeds.ts'
import type { Endpoint } from './endpoint.ts'
import type { NetworkProfile } from './network.ts'
import type { Ask } from './trial.ts'

/** A deed belongs to a fault, and so does what undoes it: they are kept or left out together. */
export interface DoneDeed {
  readonly atUs: number
  readonly fault: number
  readonly deed: Deed
}

export interface DoneAsk {
  readonly atUs: number
  readonly client: EndpointId
  readonly ask: Ask
  readonly timeoutUs: number
}

export interface Recording {
  readonly deeds: readonly DoneDeed[]
  readonly asks: readonly DoneAsk[]
  /** Then every fault is over. */
  readonly peaceUs: number
}

/** Stands between the fault mix and the world, and writes down what passes. */
export class RecordingArena implements Arena {
  readonly deeds: DoneDeed[] = []
  readonly network: Links
  readonly #arena: Arena
  #fault = 0
  #faults = 0
  #isOver = false

  constructor(arena: Arena) {
    this.#arena = arena
    this.network = {
      cut: (from, to) => this.#pass({ does: 'cut', from, to }, () => arena.network.cut(from, to)),
      join: (from, to) => this.#pass({ does: 'mend', from, to }, () => arena.network.join(from, to)),
      hold: (from, to) => this.#pass({ does: 'hold', from, to }, () => arena.network.hold(from, to)),
      shape: (profile: NetworkProfile) => this.#pass({ does: 'network', profile }, () => arena.network.shape(profile)),
    }
  }

  /** What undoes everything in the end belongs to no fault. */
  stop(): void {
    this.#isOver = true
  }

  begins(): void {
    this.#fault = ++this.#faults
    this.#arena.begins()
  }

  get nodes(): readonly Endpoint[] {
    return this.#arena.nodes
  }

  get helpers(): readonly Endpoint[] {
    return this.#arena.helpers
  }

  get liveSettings(): readonly SettingSpec[] {
    return this.#arena.liveSettings
  }

  now(): number {
    return this.#arena.now()
  }

  /** What happens later belongs to the fault that planned it. */
  at(atUs: number, run: () => void): void {
    const fault = this.#fault
    this.#arena.at(atUs, () => {
      this.#fault = fault
      run()
    })
  }

  leader(): Endpoint | null {
    return this.#arena.leader()
  }

  mayLose(node: Endpoint): boolean | null {
    return this.#arena.mayLose(node)
  }

  forgot(node: Endpoint): boolean {
    return this.#arena.forgot(node)
  }

  crash(node: Endpoint, powerCut: boolean): void {
    this.#pass({ does: powerCut ? 'power-cut' : 'kill', node: node.id }, () => this.#arena.crash(node, powerCut))
  }

  wipe(node: Endpoint): void {
    this.#pass({ does: 'wipe', node: node.id }, () => this.#arena.wipe(node))
  }

  restart(node: Endpoint): void {
    this.#pass({ does: 'restart', node: node.id }, () => this.#arena.restart(node))
  }

  sleep(node: Endpoint): void {
    this.#pass({ does: 'sleep', node: node.id }, () => this.#arena.sleep(node))
  }

  wake(node: Endpoint): void {
    this.#pass({ does: 'wake', node: node.id }, () => this.#arena.wake(node))
  }

  slowDisk(id: EndpointId, extraUs: number): void {
    this.#pass({ does: 'slow-disk', node: id, extraUs }, () => this.#arena.slowDisk(id, extraUs))
  }

  bendClock(node: Endpoint, rate: number, jumpMs: number): void {
    this.#pass({ does: 'clock', node: node.id, rate, jumpMs }, () => this.#arena.bendClock(node, rate, jumpMs))
  }

  set(node: Endpoint, name: string, value: string): void {
    this.#pass({ does: 'set', node: node.id, name, value }, () => this.#arena.set(node, name, value))
  }

  releaseHeld(): void {
    this.#pass({ does: 'release' }, () => this.#arena.releaseHeld())
  }

  /** The question itself is written down with those of the clients; a node that is not there yet has to start. */
  change(...[what, node, done]: Parameters<Arena['change']>): boolean {
    const { incarnation } = node
    const isAsked = this.#arena.change(what, node, done)
    if (node.incarnation > incarnation) this.#note({ does: 'restart', node: node.id })
    return isAsked
  }

  order(): string | null {
    return this.#arena.order()
  }

  say(text: string): void {
    this.#arena.say(text)
  }

  #pass(deed: Deed, act: () => void): void {
    this.#note(deed)
    act()
  }

  #note(deed: Deed): void {
    if (!this.#isOver) this.deeds.push({ atUs: this.now(), fault: this.#fault, deed })
  }
}
