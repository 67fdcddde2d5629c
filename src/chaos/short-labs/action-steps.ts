/** What `splitbrain chaos` knows about an action after running it without faults. A node's name is its id, or a variable such as `$lead`. */
import type { ActionRequest } from '../../drivers/operator.ts'

export interface ActArguments extends ActionRequest {
  /** Null if the action has no `{key}`. */
  readonly key: string | null
}

export interface ActionStep {
  /** The command that waits for the step, without a time limit. Null for the end of the action's program. */
  readonly command: string | null
  /** The node that logs the step, or else that of the action. */
  readonly node: string
  /** How the progress and the summary name the step. */
  readonly label: string
  /** How long after the action's start the step came. */
  readonly afterMs: number
  /** Set if the traffic of a load would be mistaken for that of the step. */
  readonly needsSilence?: true
}

export interface ActionSteps {
  /** Arguments with which the action succeeds on a new cluster. */
  readonly call: ActArguments
  /** In the order in which they came. */
  readonly steps: readonly [ActionStep, ...ActionStep[]]
  /** The nodes that take part, with that of the call first. */
  readonly nodes: readonly string[]
  /** The further nodes that have the action, and that a lab can name. */
  readonly peers: readonly string[]
  /** The commands that give the variables among these names their nodes. */
  readonly bindings: readonly string[]
  /** The delay of the links between the nodes; 0 if they carry nothing. */
  readonly delayMs: number
  /** For an action with a second node: the steps that it has while these other calls of it run, which may block it halfway. */
  readonly transfers?: readonly { readonly beside: readonly ActArguments[]; readonly steps: ActionSteps['steps'] }[]
}

export interface FailedAction {
  readonly name: string
  readonly tries: number
  /** The last command, and its answer. */
  readonly command: string
  readonly answer: string
}
