/** The errors with which a node ends a test. They carry the cause as data, so that `mark` does not depend on their wording. */
import { NodeDidNotStart } from '../../util/io/environment-errors.ts'

/** `stderr` has the last lines of the node's standard error. */
export type NodeFailure =
  | { readonly kind: 'exit'; readonly code: number | null; readonly signal: string | null; readonly stderr: readonly string[] }
  | { readonly kind: 'timeout'; readonly stderr: readonly string[] }
  | { readonly kind: 'wrong-reply' }

/** A node failed before it had answered `init` and the workload's set-up request. */
export class NodeSetUpFailed extends NodeDidNotStart {
  readonly failure: NodeFailure

  constructor(node: string, why: string, failure: NodeFailure) {
    super(node, why)
    this.failure = failure
  }
}

export class NodeEndedTest extends Error {
  readonly failure: NodeFailure

  constructor(message: string, failure: NodeFailure) {
    super(message)
    this.failure = failure
  }
}

/** Returns null for an error of the lab or the machine. */
export function nodeFailureOf(error: unknown): NodeFailure | null {
  return error instanceof NodeSetUpFailed || error instanceof NodeEndedTest ? error.failure : null
}
