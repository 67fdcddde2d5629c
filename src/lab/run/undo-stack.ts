/** The user's faults in the order of their injection, each with the way to reverse it. */
import type { NetworkPlan } from '../../network/fault-plan.ts'
import { FaultLayers } from './fault-layers.ts'
import { NetworkEdits } from './network-edits.ts'

/** Bounds the memory of a session in which `every` injects faults for hours. */
const MAX_FAULTS = 1000

export interface Reversal {
  /** What was done, such as `restarted n3`. */
  readonly text: string
  /** The command that comes nearest to it, such as `restart n3`, for the timeline and for `minimise`. */
  readonly command: string
}

export interface ReversibleFault {
  /** The command that injected the fault, such as `kill n3`. */
  readonly text: string
  /** False once something else has ended the fault, such as `restart` or `heal`, and while a later fault covers it. */
  isActive(): boolean
  /** Drops a fault that is not active, so that it stays ended when the faults around it are reversed. */
  forget(): void
  /** Ends the fault. Returns null if that changed nothing, because the fault was not active. */
  reverse(): Promise<Reversal | null>
}

/** A fault whose `for=` is running. */
export interface TimedFault {
  /** The command as it was typed, such as `kill leader for=30s`. */
  readonly text: string
  /** The lab time at which the `for=` is over. */
  readonly endNs: number
  /** The timer also runs after something else has ended the fault, so ask `fault.isActive()`. */
  readonly fault: ReversibleFault
}

export interface IrreversibleFault {
  readonly text: string
  readonly whyIrreversible: string
}

export type InjectedFault = ReversibleFault | IrreversibleFault

export class UndoStack {
  readonly network: NetworkEdits
  readonly layers = new FaultLayers()
  #faults: InjectedFault[] = []

  constructor(plan: NetworkPlan) {
    this.network = new NetworkEdits(plan)
  }

  push(fault: InjectedFault): void {
    this.#faults.push(fault)
    if (this.#faults.length > MAX_FAULTS) this.#faults.shift()
  }

  /** Returns the newest fault that has not ended, and forgets the ended ones after it. */
  peek(): InjectedFault | undefined {
    for (let fault = this.#faults.at(-1); fault !== undefined; fault = this.#faults.at(-1)) {
      if ('whyIrreversible' in fault || fault.isActive()) return fault
      fault.forget()
      this.#faults.pop()
    }
    return undefined
  }

  remove(fault: InjectedFault): void {
    this.#faults = this.#faults.filter((other) => other !== fault)
  }

  clear(): void {
    this.#faults = []
    this.network.clear()
    this.layers.clear()
  }
}
