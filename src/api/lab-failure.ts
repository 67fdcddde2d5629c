/** The error of an expectation or an `always` rule that does not hold. */
import type * as Api from '../api-types.ts'

export class LabFailure extends Error implements Api.LabFailure {
  // Set the class name explicitly, because minification of the bundle renames the class.
  static override readonly name = 'LabFailure'
  override readonly name: string = 'LabFailure'
  readonly code = 'expectation'
  readonly expected: string
  readonly actual: string
  readonly events: readonly Api.LabEvent[]
  readonly reportPath: string

  constructor(...[expected, actual, events = [], reportPath = '']: ConstructorParameters<typeof Api.LabFailure>) {
    super(`expected ${expected}: ${actual}`)
    this.expected = expected
    this.actual = actual
    this.events = events
    this.reportPath = reportPath
  }
}
