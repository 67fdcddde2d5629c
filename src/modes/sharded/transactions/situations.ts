/** The rare situations of transactions on the servers that simulations should reach, for coverage. */
import { declareSituations } from '../../../protocol/situations.ts'

export const situations = declareSituations('transactions', {
  wounded: 'an older transaction aborted a younger holder of a lock',
  woundedPrepared: 'a coordinator aborted a prepared transaction for an older one',
  lockExpired: 'the locks of a silent client expired',
  votesTimedOut: 'a coordinator aborted a transaction whose client and votes timed out',
  voteInherited: 'a new leader voted for a transaction that an earlier leader prepared',
  decisionInherited: 'a new coordinator announced a commit that an earlier one decided',
  commitWaited: 'a strict commit waited for its timestamp to pass',
  readWaited: 'a read without locks waited for a prepared write',
  plainWriteBlocked: 'a plain write met the lock of a transaction',
  plainReadBlocked: 'a plain read met a prepared write',
  abortedByMove: 'a shard that began to move aborted a holder of its locks',
  moveWaited: 'a move waited for a prepared transaction',
})
