/** The data of shrinking. A plan is an edited trace: its replay skips the steps that no longer apply, and gives a new trace. */
import type { EndpointId, Message } from '../../protocol/machine.ts'
import type { SimViolation } from '../runner/run-violation.ts'
import type { Scenario, ScenarioChanges } from '../runner/scenario.ts'
import type { Choice } from '../schedule/schedule.ts'

export interface TraceStep {
  readonly choice: Choice
  /** The position in the trace that the step comes from, from 1. */
  readonly id: number
  /** When the step happened. It is unknown for a step that no run has made yet. */
  readonly timeUs?: number
  /** What identifies a delivered message after an edit has changed its `nth`. */
  readonly sent?: {
    /** The id of the step that sent it. */
    readonly by: number
    readonly message: Message
    readonly isDuplicate: boolean
  }
}

/** Stands for up to `limit` deliveries: first of what the last `after` steps have sent, and then of what those deliveries send. */
export interface Flush {
  readonly after: number
  readonly limit: number
  /** The processes that receive nothing. */
  readonly except: readonly EndpointId[]
}

/**
 * Which message a delivery takes if the step that had sent it sends it no more. `sender`: none. `nearest`: a pending one of that type and
 * link, if possible with equal content. `newest` always takes the last pending one. `any-link` also lets the receiver or the sender differ.
 * See Scott et al., "Minimizing Faulty Executions of Distributed Systems" (NSDI 2016).
 */
export type Matching = 'sender' | 'nearest' | 'newest' | 'any-link'

export interface Plan {
  readonly steps: readonly (TraceStep | Flush)[]
  /** Default: `nearest`. */
  readonly matching?: Matching
  /** Default: those of the trace that was edited. */
  readonly changes?: ScenarioChanges
}

export interface Trace {
  readonly steps: readonly TraceStep[]
  readonly changes: ScenarioChanges
  readonly scenario: Scenario
}

/** A trace that the simulator has run. */
export interface ConfirmedTrace extends Trace {
  readonly violation: SimViolation
  /** Whether the last step broke an invariant. Otherwise the history or the recovery phase shows the violation. */
  readonly failsInStep: boolean
}

export function withChoice(step: TraceStep, choice: Choice): TraceStep {
  return { ...step, choice }
}

export function without(step: TraceStep, ...fields: readonly ('atUs' | 'batched' | 'unsynced' | 'once' | 'survives')[]): TraceStep {
  if (!fields.some((field) => field in step.choice)) return step
  const choice: Record<string, unknown> = { ...step.choice }
  for (const field of fields) delete choice[field]
  return withChoice(step, choice as Choice)
}

/** Returns the processes that a choice names. */
export function processesIn(choice: Choice): EndpointId[] {
  if (choice.does === 'recover') return []
  return 'to' in choice ? [choice.from, choice.to] : 'client' in choice ? [choice.client] : [choice.node]
}

/** Renames processes, also where a request names one, as a request to join does. */
export function renamed(steps: readonly TraceStep[], names: ReadonlyMap<EndpointId, EndpointId>): TraceStep[] {
  const name = (id: EndpointId): EndpointId => names.get(id) ?? id
  return steps.map((step) => {
    const { choice } = step
    if (choice.does === 'recover') return step
    if ('to' in choice) return withChoice(step, { ...choice, from: name(choice.from), to: name(choice.to) })
    if (choice.does !== 'invoke') return withChoice(step, { ...choice, node: name(choice.node) })
    const { key, value, via } = choice.request
    const request = {
      ...choice.request,
      ...{ key: name(key), value: typeof value === 'string' ? name(value) : value },
      ...(via !== undefined && { via: name(via) }),
    }
    return withChoice(step, { ...choice, client: name(choice.client), request })
  })
}

/** Returns, for each step, the step at the beginning of its chain of messages. */
export function originsOf(steps: readonly TraceStep[]): TraceStep[] {
  const origins: TraceStep[] = []
  for (const step of steps) origins.push(origins[(step.sent?.by ?? 0) - 1] ?? step)
  return origins
}

/** Returns the step with its disk writes completed within it; null for a step that only completes one. */
export function withInstantSync(step: TraceStep): TraceStep | null {
  return step.choice.does === 'sync' ? null : without(step, 'unsynced', 'batched', 'once', 'survives')
}
