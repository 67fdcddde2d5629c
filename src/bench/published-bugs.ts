/** The bugs of `examples/published-bugs/` that `bench search` looks for. Each has a scenario of its name, which proves that it can be reached. */

/** The names of bugs, by their file. */
export const PUBLISHED_BUGS: Readonly<Record<string, readonly string[]>> = {
  'viewstamped/protocol.ts': ['truncate', 'client-table'],
  'viewstamped/with-wipes.ts': ['diskless'],
  'raft/protocol.ts': ['figure-8', 'early-change', 'overlapping-removals', 'duplicate-vote'],
  'multi-paxos/protocol.ts': ['accept-without-promise', 'stale-promise'],
  'held-out/kafka/protocol.ts': ['offset-only-truncation', 'early-isr-join'],
  'held-out/zab/protocol.ts': ['epoch-before-history', 'ack-before-history'],
  'held-out/mongodb/protocol.ts': ['position-without-term', 'commit-point-ahead', 'no-oplog-commitment'],
}
