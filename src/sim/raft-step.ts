/** One step of a Raft node as the rules on votes, reads and answers see it: what it heard, what it said, and its state before and after. */
import type { EndpointId, MachineEvent, Output, StepInput } from '../machine/contract.ts'
import type { DecodedEntry } from '../modes/raft/entry.ts'
import type { Membership } from '../modes/raft/membership.ts'
import type { RaftMessage } from '../modes/raft/messages.ts'
import type { LogModel } from './raft-log-model.ts'
import type { RaftStatus } from './raft-status.ts'

/** A message, with its sender if it was heard and its receiver if it was said. */
export interface Exchanged {
  readonly peer: EndpointId
  readonly message: RaftMessage
}

export interface RaftStep {
  readonly id: EndpointId
  /** On the node's own monotonic clock, which runs on across its restarts. */
  readonly nowUs: number
  readonly heard: readonly Exchanged[]
  /** Includes messages that still wait for the disk. */
  readonly said: readonly Exchanged[]
  readonly events: readonly MachineEvent[]
  /** The entries that it stored in this step. */
  readonly appended: readonly DecodedEntry[]
  /** How many entries the cluster had committed before the step. */
  readonly committed: number
  /** Null in the first step of an incarnation. */
  readonly before: RaftStatus | null
  readonly after: RaftStatus
  /** Its log after the step. */
  readonly log: LogModel
  /** The configurations in force before and after the step. A rule holds if it holds under one of them. */
  readonly memberships: readonly Membership[]
}

export function heardIn({ inputs }: StepInput): readonly Exchanged[] {
  const heard: Exchanged[] = []
  for (const one of inputs) if (one.kind === 'message') heard.push({ peer: one.from, message: one.message as RaftMessage })
  return heard
}

export function saidIn({ send, sendAfter }: Output): readonly Exchanged[] {
  return (sendAfter.length === 0 ? send : [...send, ...sendAfter]).map(({ to, message }) => ({ peer: to, message: message as RaftMessage }))
}

/** Whether the node led one and the same term before and after the step. */
export function ledThroughout({ before, after }: Pick<RaftStep, 'before' | 'after'>): boolean {
  return before?.role === 'leader' && after.role === 'leader' && before.term === after.term
}
