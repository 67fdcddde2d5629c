/**
 * A schedule is a start state and a list of choices. When it is replayed, nothing happens by itself: a message arrives, a timer fires and
 * a process crashes only if a choice says so. A message that no choice delivers is lost or late, so partitions and pauses need no choices.
 */
import type { MessageName } from '../../events/step-types.ts'
import type { EndpointId, Stream } from '../../protocol/machine.ts'
import type { FaultAction } from '../nemesis/fault-actions.ts'
import type { ScenarioChanges } from '../runner/scenario.ts'
import type { ClientRequest } from '../sim-test.ts'
import type { SurvivingBytes } from '../world/disk.ts'
import type { Recovery, WorldInput } from '../world/world.ts'

/** A choice that gives a process an input, and then lets it take a turn. In its turn, a process also fires the timers that are due. */
export type InputChoice = (
  | ({ readonly does: 'deliver' } & MessageName)
  /**
   * Advances the time to the timer `name` of a user's protocol, or else to the process's next
   * deadline. The time stays if the process has batched inputs to handle.
   */
  | { readonly does: 'timer'; readonly node: EndpointId; readonly name?: string }
  /** Completes the disk write that an `unsynced` choice left in flight. */
  | { readonly does: 'sync'; readonly node: EndpointId; readonly stream: Stream }
  | { readonly does: 'invoke'; readonly client: EndpointId; readonly request: ClientRequest; readonly timeoutUs: number }
  | { readonly does: 'restart'; readonly node: EndpointId }
  | Extract<FaultAction, { does: 'set' }>
  /** Runs one of the `actions` of a user's protocol. */
  | Extract<WorldInput, { does: 'act' }>
  /** Makes a client end its operation with an unknown outcome, as the recovery phase does with one that it no longer waits for. */
  | { readonly does: 'give-up'; readonly node: EndpointId }
) & {
  /** The process takes no turn yet, and handles this input together with the next ones. */
  readonly batched?: true
  /** The process's disk writes stay in flight. By default they complete within the step. */
  readonly unsynced?: true
  /** The process takes only one turn, which handles a limited number of inputs. By default it takes turns until none is left. */
  readonly once?: true
}

export type Choice = (
  | InputChoice
  /** `drop` removes a pending message, and `duplicate` adds a copy of one. Both matter only for what counts as pending. */
  | ({ readonly does: 'drop' | 'duplicate' } & MessageName)
  /** By default, nothing survives that was not synced. */
  | { readonly does: 'kill' | 'power-cut'; readonly node: EndpointId; readonly survives?: SurvivingBytes }
  | { readonly does: 'wipe'; readonly node: EndpointId }
  /** Takes the timeout from a client's operation, as the recovery phase does under at-least-once delivery. */
  | { readonly does: 'keep-waiting'; readonly node: EndpointId }
  | Extract<FaultAction, { does: 'clock' | 'lie' }>
  /** Ends all faults, lets the cluster run by itself, and runs the mode's final checks. No choice can follow it. */
  | Recovery
) & {
  /** The earliest time of the step. Without it, the step follows the previous one at once. */
  readonly atUs?: number
}

export interface Schedule {
  /** The seed gives the cluster's size and settings, and each process's own randomness. */
  readonly seed: number
  /** What differs from the seed's scenario. */
  readonly changes?: ScenarioChanges
  readonly choices: readonly Choice[]
}

/** Returns the process that acts in a choice, or is acted on. */
export function processOf(choice: Choice): EndpointId | null {
  if (choice.does === 'recover') return null
  return 'to' in choice ? choice.to : 'client' in choice ? choice.client : choice.node
}

export function keyOf({ from, to, type, nth }: MessageName): string {
  return `${from} ${to} ${type} ${nth}`
}

export function nameOf({ from, to, type, nth }: MessageName): MessageName {
  return { from, to, type, nth }
}
