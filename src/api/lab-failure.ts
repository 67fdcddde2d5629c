/** The error of an expectation, a rule or a final check that does not hold. */
import type * as Api from '../api-types.ts'
import type { FailureReport } from './lab-thread-messages.ts'

export class LabFailure extends Error implements Api.LabFailure {
  // Set the class name explicitly, because minification of the bundle renames the class.
  static override readonly name = 'LabFailure'
  override readonly name: string = 'LabFailure'
  readonly code = 'expectation'
  readonly expected: string
  readonly actual: string
  readonly events: readonly Api.LabEvent[]
  readonly reportPath: string
  declare readonly simulated?: Api.Simulation

  constructor(...[expected, actual, events = [], reportPath = '', simulated]: ConstructorParameters<typeof Api.LabFailure>) {
    super(`expected ${expected}: ${actual}${simulated === undefined ? '' : ` (simulated, timing ${simulated.timing})`}`)
    this.expected = expected
    this.actual = actual
    this.events = events
    this.reportPath = reportPath
    if (simulated !== undefined) this.simulated = simulated
  }
}

export function labFailureOf({ expected, actual, events, folder, simulated }: FailureReport): LabFailure {
  return new LabFailure(expected, actual, events, folder, simulated)
}
