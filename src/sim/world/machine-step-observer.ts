/** Wraps a machine and reports each step's input and output to an observer. */
import type { InspectQuery, Machine, Output, StepInput } from '../../protocol/machine.ts'

export class ObservedMachine implements Machine {
  readonly #inner: Machine
  readonly #onStep: (input: StepInput, output: Output, machine: Machine) => void

  constructor(inner: Machine, onStep: (input: StepInput, output: Output, machine: Machine) => void) {
    this.#inner = inner
    this.#onStep = onStep
  }

  step(input: StepInput): Output {
    const output = this.#inner.step(input)
    this.#onStep(input, output, this.#inner)
    return output
  }

  inspect(query: InspectQuery): unknown {
    return this.#inner.inspect(query)
  }
}
