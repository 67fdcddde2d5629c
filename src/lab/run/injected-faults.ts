/** The faults that commands have put in force, with what undoes them. The network's plan and the cluster hold their effects. */

import type { NetworkPlan } from '../../network/fault-plan.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { ChaosOverrides } from './chaos-overrides.ts'
import type { LabTimer } from './lab-timers.ts'
import { SplitWrites } from './split-writes.ts'
import { type TimedFault, UndoStack } from './undo-stack.ts'

export interface ActiveChaos {
  readonly injected: number
  readonly stuck: readonly string[]
  /** The other undo commands that did not succeed, such as a `leave` that timed out. The cluster may serve all the same. */
  readonly unconfirmed: readonly string[]
  stop(): Promise<void>
  cancel(): void
}

export class InjectedFaults {
  readonly undoStack: UndoStack
  /** In the order of their injection. */
  readonly timedFaults = new Set<TimedFault>()
  /** The other timers: of a load or chaos, of a scheduled repair, and of a lease. The key is what a later command replaces one by. */
  readonly timers = new Map<unknown, LabTimer>()
  /** Nodes whose disks the lab damaged, with the cause. Such a node is expected to halt. */
  readonly damaged = new Map<EndpointId, string>()
  readonly splitWrites: SplitWrites
  readonly chaosOverrides = new ChaosOverrides()
  #lastTargets: readonly EndpointId[] = []
  #lastFault: string | null = null
  #chaos: ActiveChaos | null = null
  #chaosStarts = 0
  #backOffMs = 0

  constructor(plan: NetworkPlan) {
    this.undoStack = new UndoStack(plan)
    this.splitWrites = new SplitWrites(plan)
  }

  /** The nodes of the user's last fault command, which the node set `last` refers to. */
  get lastTargets(): readonly EndpointId[] {
    return this.#lastTargets
  }

  noteTargets(ids: readonly EndpointId[]): void {
    this.#lastTargets = ids
  }

  /** The newest command that disturbs the cluster, from the moment at which it begins. */
  get lastFault(): string | null {
    return this.#lastFault
  }

  /** Returns the function to call if the command is refused. */
  beginFault(command: string): () => void {
    const earlier = this.#lastFault
    this.#lastFault = command
    return () => {
      if (this.#lastFault === command) this.#lastFault = earlier
    }
  }

  get chaos(): ActiveChaos | null {
    return this.#chaos
  }

  /** The number of `chaos start` commands so far. It is part of the seed, so each start draws different faults. */
  get chaosStarts(): number {
    return this.#chaosStarts
  }

  /** `start` gets the number of this start, from 1. */
  startChaos<Chaos extends ActiveChaos>(start: (number: number) => Chaos): Chaos {
    const chaos = start(++this.#chaosStarts)
    this.#chaos = chaos
    return chaos
  }

  /** Resolves when chaos has undone its faults. It no longer counts as running from the call on. */
  async stopChaos(): Promise<void> {
    const chaos = this.#chaos
    this.#chaos = null
    await chaos?.stop()
  }

  /** The further time that the checks of liveness give a user's protocol after a fault with `hold=`. */
  get backOffMs(): number {
    return this.#backOffMs
  }

  allowBackOff(ms: number): void {
    this.#backOffMs = Math.max(this.#backOffMs, ms)
  }
}
