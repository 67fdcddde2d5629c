/**
 * A process beside the nodes that decides something for all: who is the primary, which group has which part. What it decides is kept before anybody
 * hears of it, on its own disk (alone.ts) or in a log that two of three have (on-raft.ts).
 */
import type { EndpointId, Message } from '../../machine/contract.ts'

export interface Keeper {
  /** In the place of what was kept before. */
  keep(text: string): void
  /** Whether a crash now would take nothing of what was kept so far. */
  readonly isSafe: boolean
  /** Leaves once everything that was kept so far is safe. `asDecider`: and only if nobody else decides by then. */
  tell(to: EndpointId, message: Message, asDecider: boolean): void
  emit(type: string, fields: Readonly<Record<string, unknown>>): void
}

export interface Decider {
  /** Each step begins with it. */
  at(nowUs: number): void
  /** From now on it decides, from what was kept last; null: nothing was. `forgot`: the disk that had it is gone. */
  begin(kept: string | null, forgot: boolean): void
  receive(from: EndpointId, raw: unknown): void
  /** Once in each step. */
  decide(): void
  /** When it wants the next one. */
  readonly deadlineUs: number
  readonly status: unknown
  /** While another one decides: what is known from what was kept last. */
  standby(kept: string | null): unknown
  set(name: string, value: string): void
  /** The nodes of the cluster have changed (`HelperKind.followsNodes`). */
  meet?(nodes: readonly EndpointId[]): void
}

export type MakeDecider = (keeper: Keeper) => Decider
