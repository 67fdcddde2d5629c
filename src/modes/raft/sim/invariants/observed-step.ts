/** One step of a Raft node as the invariants see it: messages received and sent, and the state before and after. */
import type { EndpointId, MachineEvent, Output, StepInput } from '../../../../protocol/machine.ts'
import type { Membership } from '../../membership/membership.ts'
import type { RaftMessage } from '../../messages.ts'
import type { DecodedEntry } from '../../storage/wal-records.ts'
import type { BriefRaftStatus } from '../node-status.ts'
import type { RaftLogModel } from './log-model.ts'

/** A message and its peer: the sender if it was received, the recipient if it was sent. */
export interface ObservedMessage {
  readonly peer: EndpointId
  readonly message: RaftMessage
}

export interface RaftStep {
  readonly id: EndpointId
  /** Time on the node's own monotonic clock, which continues across restarts. */
  readonly nowUs: number
  readonly received: readonly ObservedMessage[]
  /** The messages sent in this step, including those still waiting for an fsync. */
  readonly sent: readonly ObservedMessage[]
  readonly events: readonly MachineEvent[]
  readonly appended: readonly DecodedEntry[]
  /** Number of entries that the cluster had committed before the step. */
  readonly committed: number
  /** The status before the step; null in the first step of an incarnation. */
  readonly before: BriefRaftStatus | null
  readonly after: BriefRaftStatus
  readonly log: RaftLogModel
  /** The configurations in effect before and after the step. An invariant must hold under at least one of them. */
  readonly memberships: readonly Membership[]
}

export function receivedMessagesOf({ inputs }: StepInput): readonly ObservedMessage[] {
  const received: ObservedMessage[] = []
  for (const input of inputs) if (input.kind === 'message') received.push({ peer: input.from, message: input.message as RaftMessage })
  return received
}

export function sentMessagesOf({ send, sendAfter }: Output): readonly ObservedMessage[] {
  return (sendAfter.length === 0 ? send : [...send, ...sendAfter]).map(({ to, message }) => ({ peer: to, message: message as RaftMessage }))
}

export function wasLeaderThroughout({ before, after }: Pick<RaftStep, 'before' | 'after'>): boolean {
  return before?.role === 'leader' && after.role === 'leader' && before.term === after.term
}
