/** The user's faults in the order of their injection, each with the way to reverse it. */
import type { NetworkPlan } from '../../network/fault-plan.ts'

/** Bounds the memory of a session in which `every` injects faults for hours. */
const MAX_FAULTS = 1000

export interface ReversibleFault {
  /** The command that injected the fault, such as `kill n3`. */
  readonly text: string
  /** For a network fault: the user's network faults without it. */
  readonly networkBefore?: NetworkPlan
  /** False once something else has ended the fault, such as `restart` or `heal`. */
  isActive(): boolean
  /** Ends the fault, and describes what it did. */
  reverse(): Promise<string>
}

export interface IrreversibleFault {
  readonly text: string
  readonly whyIrreversible: string
}

export type InjectedFault = ReversibleFault | IrreversibleFault

export class UndoStack {
  #faults: InjectedFault[] = []

  push(fault: InjectedFault): void {
    this.#faults.push(fault)
    if (this.#faults.length > MAX_FAULTS) this.#faults.shift()
  }

  /** Returns the newest fault that has not ended, and forgets the ended ones after it. */
  peek(): InjectedFault | undefined {
    const at = this.#faults.findLastIndex((fault) => 'whyIrreversible' in fault || fault.isActive())
    this.#faults.length = at + 1
    return this.#faults[at]
  }

  pop(): InjectedFault | undefined {
    return this.peek() && this.#faults.pop()
  }

  /** Applies a repair to the saved network states, so that `undo` never brings a repaired fault back. */
  repairNetwork(repair: (plan: NetworkPlan) => void): void {
    for (const fault of this.#faults) {
      if ('networkBefore' in fault && fault.networkBefore !== undefined) repair(fault.networkBefore)
    }
  }

  clear(): void {
    this.#faults = []
  }
}
