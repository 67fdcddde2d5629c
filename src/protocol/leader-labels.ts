/** The words that a mode displays for its leader, followers and election terms, with defaults. */
import type { LeaderLabels, Mode } from './mode.ts'

export type DisplayLabels = Pick<LeaderLabels, 'lead' | 'term'>

/** Labels for a mode that declares none, and for runs recorded without labels. */
export const DEFAULT_LEADER_LABELS: LeaderLabels = {
  lead: 'leader',
  follow: 'follower',
  followAll: 'followers',
  term: 'term',
  event: 'became-leader',
}

export function leaderLabelsOf({ topology: { leaderLabels = DEFAULT_LEADER_LABELS } = {} }: Pick<Mode, 'topology'>): LeaderLabels {
  return leaderLabels
}

const LEADING_ROLES: readonly string[] = ['leader', 'primary', 'controller', 'coordinator']

/** Whether a subject of `expect` with this name, also one of a user's protocol, tells which process leads the others. */
export function isLeaderSubject(mode: Pick<Mode, 'topology'>, name: string): boolean {
  return name === leaderLabelsOf(mode).lead || LEADING_ROLES.includes(name)
}

/** The field `why` of the event `stepped-down`, if the leader has lost its majority. */
export const QUORUM_LOST = 'it cannot reach a majority'
