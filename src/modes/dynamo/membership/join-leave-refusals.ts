/** Replies that refuse a join or a leave. */
import type { Respond, RingMembership } from '../core/node-context.ts'

/** Refuses a join or leave. `maybe` means that the change may have been recorded despite the refusal. */
export function refuseChange(reply: Respond, why: string, maybe = false): void {
  reply({ type: 'refused', code: 'no-change', why, maybe })
}

/** Refuses a leave request for a non-member. An earlier attempt may have caused the leave, so waits until the membership is on disk. */
export function refuseNonMember(reply: Respond, node: string, { history, position }: Pick<RingMembership, 'history' | 'position'>): void {
  reply({ type: 'refused', code: 'no-member', why: `${node} is not in the ring`, maybe: false, history }, position)
}
