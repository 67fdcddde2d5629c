/** The data that the first screen of a report is drawn from, for simulated and real runs. Times are nanoseconds since the run's start. */
import type { StallExplanation } from '../../events/saved-steps.ts'
import type { ElapsedTime, HandlerCall, StateChange, Step, StepPart } from '../../events/step-types.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { Json } from '../../util/exact-json.ts'

/** One event of one process, drawn as one row of the space-time diagram. */
export interface TraceStep {
  readonly atNs: number
  /** `complete` ends a client's operation, `event` is any other local event, and `violation` is the moment at which a rule broke. */
  readonly kind: Step['kind'] | 'complete' | 'event' | 'violation'
  /** Null for a step of the whole cluster, such as a partition. */
  readonly process: EndpointId | null
  /** One short sentence. If it is empty, the page describes the step by the message that it receives, with the body. */
  readonly text: string
  /** Set if `text` names the message that the step receives. The sentence of an operation's end may name only its result. */
  readonly namesMessage?: true
  /** The step's number in its schedule, as the debugger shows it. */
  readonly number?: number
  /** `violation` marks the step that breaks the rule. `witness` marks the other steps that prove it, and the path of a lost value. */
  readonly mark?: 'violation' | 'witness'
  /** A routine step, such as a heartbeat, gossip or the probe, is hidden until asked for. A step that matters is never routine. */
  readonly isRoutine?: true
  /** The state or status row of `process` after the step. Absent if it is unchanged or unknown; null if the process is down. */
  readonly state?: Json
  /** If absent, the page compares `state` with the process's previous state. */
  readonly changes?: readonly StateChange[]
  readonly handlers?: readonly HandlerCall[]
  /** The index in `handlers` of the one that `text` names. */
  readonly namedHandler?: number
  readonly notes?: readonly string[]
  readonly parts?: readonly StepPart[]
  readonly elapsed?: ElapsedTime
}

/** One arrow of the diagram. A message that is delivered twice has two entries. */
export interface TraceMessage {
  readonly from: EndpointId
  readonly to: EndpointId
  readonly type: string
  /** As in `MessageName`. Only a simulated message that never arrived has it. */
  readonly nth?: number
  /** The message without its type. Absent if it was not recorded. */
  readonly body?: Json
  /** The index in `Trace.steps` of the step that sent it. If null, the arrow starts just before `endStep`. */
  readonly sentStep: number | null
  /** The index in `Trace.steps` of the step that receives or drops it. If null, a short arrow at `sentStep` shows that it never arrived. */
  readonly endStep: number | null
  /** Why it never arrived, such as `cut` or `not delivered`. Absent if it arrived. */
  readonly lost?: string
  /** The logical timestamp of the send event, if the sender has a logical clock. */
  readonly stamp?: string
  /** Hides the arrow until asked for. An arrow is also hidden while its `endStep` is. */
  readonly isRoutine?: true
}

/** A sequence of steps, in the order in which they happened. */
export interface Trace {
  /** The diagram's columns, from left to right. */
  readonly processes: readonly EndpointId[]
  /** The state or status row of each process before the first step. */
  readonly initialStates: Readonly<Record<EndpointId, Json>>
  readonly steps: readonly TraceStep[]
  readonly messages: readonly TraceMessage[]
  /** Says which steps these are and what was left out, such as `The messages of the 3 operations that prove it.` */
  readonly caption: string
  /** Set if the steps are of another run than the folder's events, such as the shrunk run, whose times are its own. */
  readonly hasOwnTime?: true
  /** Set if the steps are those of a run whose shrinking did not finish. */
  readonly shrinkingStopped?: true
  /** Set if every change of state is known. Otherwise the states are samples, and may be older than the step. */
  readonly hasExactStates?: true
}

export interface MessageCount {
  readonly type: string
  readonly sent: number
  readonly lost: number
  readonly isRoutine?: true
}

/** How far one value came. */
export interface ValuePath {
  /** One sentence, such as `7 reached n1 and n2, but never n3.` */
  readonly summary: string
  /** `step` is an index in `Trace.steps`. */
  readonly hops: readonly { readonly text: string; readonly step: number | null }[]
}

export interface Cause {
  /** The name of the rule or check that broke. */
  readonly rule: string
  /** Replaces the usual heading, which calls `rule` violated. */
  readonly heading?: string
  /** What happened before a rule broke, without a claim that it is the cause. */
  readonly background?: string
  /** The writes that a broken rule names, such as `c1: put x 1`. */
  readonly writes?: readonly string[]
  /** One sentence that says what the rule requires. */
  readonly meaning?: string
  /** One sentence that says what went wrong. */
  readonly sentence: string
  /** `name` is what the user wrote, such as `versions: lww` or `--bug local-reads`, and `effect` is one sentence on what it did. */
  readonly responsible?: { readonly name: string; readonly effect: string }
  readonly valuePath?: ValuePath
  readonly stall?: StallExplanation
}

export interface Explanation {
  /** Null if no rule broke. */
  readonly cause: Cause | null
  /** Null if no steps are known. */
  readonly trace: Trace | null
  /** The messages of the whole run by type, the most frequent first. */
  readonly messageCounts: readonly MessageCount[]
}
