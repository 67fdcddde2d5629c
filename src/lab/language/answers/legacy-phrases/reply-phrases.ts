/** The reasons in replies as the lab shows them, and as the protocols still send them. See `failure-reason-rewording.ts`. */

import type { PhraseChange } from '../../../../util/phrase-rewriter.ts'

export const REPLY_PHRASES: readonly PhraseChange[] = [
  [' siblings, but the limit is ', ' siblings, the limit is '],
  ['siblings would take {1} kB, but the limit', 'siblings would take {1} kB, the limit'],
  ['the remaining voters ({1}) would have no majority', 'of {1} too few would be left'],
  ['is not a member', 'is no member'],
  ['is being removed', 'is on its way out'],
  ['is contacting the remaining voters', 'asks those that would be left'],
  ['stays the leader, unless {1} still gets the request', 'leads on, unless {1} still hears of it'],
  ['the membership changed meanwhile', 'others changed the members'],
  ['the roles changed meanwhile', 'others changed who is what'],
  ['is already in the ring', 'is in the ring already'],
  ['is already joining', 'is joining already'],
  ['is a read-only replica, and', 'is only there to be read, and'],
  ['is already done, or does not exist', 'is done already, or never was there'],
  ['is not a position: with {1} a position is', 'is no place: with {1} a place is'],
]
