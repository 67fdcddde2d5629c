import type { EndpointId } from './machine.ts'
import type { TraceEvent } from './public/types.ts'

/** The parts of a run that a broken rule needs in order to fail with the same message. */
export interface RuleWitness {
  /** Positions among the run's operations, in the order of invocation. */
  readonly operations: readonly number[]
  readonly events: readonly TraceEvent[]
  /** The fields that the rule read, in that order, with paths as in a `StateChange`. `name` is the last part of the path. */
  readonly fields: readonly { readonly process: EndpointId; readonly path: string; readonly name: string; readonly value: unknown }[]
}
