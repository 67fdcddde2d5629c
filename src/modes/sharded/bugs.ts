/** Deliberate bugs of sharded mode. Each omits one rule of shard migration or of tables on purpose, to show that a check catches it. */
import type { BugSpec } from '../../protocol/mode.ts'
import { transactionBugs } from './transactions/bugs.ts'

export const bugs: readonly BugSpec[] = [
  {
    name: 'serve-while-frozen',
    breaks: 'a group keeps serving a shard while the shard moves to another group',
    caughtBy: 'nothing-lost, linearizable',
  },
  {
    name: 'sessions-stay-behind',
    breaks: 'the deduplication table does not move with a shard, so a retried write is applied again',
    caughtBy: 'linearizable',
  },
  {
    name: 'install-twice',
    breaks: 'a shard that is delivered twice overwrites newer writes',
    caughtBy: 'nothing-lost, linearizable',
  },
  { name: 'null-nowhere', breaks: 'rows whose range column is null match no fragment, and are silently lost', caughtBy: 'tables' },
  { name: 'move-inserts-only', breaks: 'a row that moves to another fragment is not deleted from the old one', caughtBy: 'tables' },
  {
    name: 'gather-ignores-silent',
    breaks: 'a select reports a partial result as complete when a group does not answer',
    caughtBy: 'tables',
  },
  { name: 'range-asks-one', breaks: 'a select of a range asks only the first of the shards that it needs', caughtBy: 'tables' },
  {
    name: 'accept-old-map',
    breaks: 'a group executes a controller command from an outdated version of the shard map',
    caughtBy: 'nothing-lost, linearizable',
  },
  {
    name: 'first-map-again',
    breaks: 'a controller that lost its disk uses the initial shard map, and does not ask the groups which shards they have',
    caughtBy: 'the simulator: keys that clients wrote are not found',
  },
  ...transactionBugs,
]
