/** Derives the next configuration. Learner changes take one step; voter changes take two, through joint consensus (Raft paper §6). */
import { compareIds } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { Membership, type MembershipFields } from './membership.ts'

export function withLearner(before: Membership, id: EndpointId, standby: boolean): Membership {
  const standbys = standby ? withId(before.standbys, id) : before.standbys
  return applyChange(before, { learners: withId(before.learners, id), standbys })
}

/** Marks or unmarks a learner as a standby: one that is promoted only on request, not automatically once it has caught up. */
export function withStandbyFlag(before: Membership, id: EndpointId, standby: boolean): Membership {
  return applyChange(before, { standbys: standby ? withId(before.standbys, id) : withoutId(before.standbys, id) })
}

export function withPromoted(before: Membership, id: EndpointId): Membership {
  return applyChange(before, {
    voters: withId(before.voters, id),
    learners: withoutId(before.learners, id),
    standbys: withoutId(before.standbys, id),
  })
}

export function withoutMember(before: Membership, id: EndpointId): Membership {
  return applyChange(before, {
    voters: withoutId(before.voters, id),
    learners: withoutId(before.learners, id),
    standbys: withoutId(before.standbys, id),
  })
}

/** Returns a configuration in which a node that lost its disk is a learner again, trusted from `incarnation` on. */
export function withReadmitted(before: Membership, id: EndpointId, incarnation: number): Membership {
  return applyChange(before, {
    voters: withoutId(before.voters, id),
    learners: withId(before.learners, id),
    since: { ...before.since, [id]: incarnation },
  })
}

export function leaveJoint(joint: Membership): Membership {
  return new Membership(pruneRemoved({ ...fieldsOf(joint), outgoing: [] }))
}

function applyChange(before: Membership, fields: Partial<MembershipFields>): Membership {
  const changesVoters = fields.voters !== undefined && fields.voters.length !== before.voters.length
  return new Membership(pruneRemoved({ ...fieldsOf(before), ...fields, outgoing: changesVoters ? before.voters : [] }))
}

function pruneRemoved(fields: Required<MembershipFields>): MembershipFields {
  const { ids } = new Membership(fields)
  return { ...fields, since: Object.fromEntries(Object.entries(fields.since).filter(([id]) => ids.includes(id))) }
}

function fieldsOf({ voters, outgoing, learners, standbys, since }: Membership): Required<MembershipFields> {
  return { voters, outgoing, learners, standbys, since }
}

function withId(ids: readonly EndpointId[], id: EndpointId): readonly EndpointId[] {
  return ids.includes(id) ? ids : [...ids, id].sort(compareIds)
}

function withoutId(ids: readonly EndpointId[], id: EndpointId): readonly EndpointId[] {
  return ids.filter((other) => other !== id)
}
