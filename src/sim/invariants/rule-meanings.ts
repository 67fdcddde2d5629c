/** What the simulator's rules require. Their names are stored in schedules, and many are too short to explain a failure. */
import { usesProtocolApi } from '../../protocol/machine-mode.ts'
import type { Mode } from '../../protocol/mode.ts'

/** These names denote a failure, not a rule, so a run cannot be said to break them. */
const FAILURES: ReadonlyMap<string, string> = new Map([
  ['exception', 'the code threw an exception'],
  ['mistake', 'the code used the protocol API incorrectly, or threw an exception'],
  ['too many steps', 'the run did not end within the step limit'],
])

/** The rules that the simulator applies to every protocol. */
const GENERAL_RULES: Readonly<Record<string, string>> = {
  assertion: 'every assertion in the code must hold',
  deterministic: 'two runs of the same seed must be identical',
  purity: 'the code must take time and random numbers only from the simulator',
  linearizable: 'clients must see the same results as with a single copy of the data',
  recovers: 'the cluster must serve its clients again after the faults end',
}

const BUILT_IN_RULES: Readonly<Record<string, string>> = {
  ...GENERAL_RULES,
  // Several modes
  client: 'each operation of a client must get exactly one valid result',
  message: 'messages and status replies must be valid, and must involve only nodes of the cluster',
  'nothing lost': 'the effect of an acknowledged write must not be lost',
  recovery: 'a node that restarts must find every record that it had synced to disk',
  scenario: 'each step of a scripted test scenario must have its expected result',
  clocks: 'logical clocks must follow the order of cause and effect',
  'durable before reply': 'a node must sync its state to disk before it sends a message that depends on it',
  'equal stores': 'replicas that applied the same log must store the same data',
  'exactly once': 'an operation must not take effect twice, even if it is retried',
  lease: 'no other node may take over while a leader or primary still uses its lease',
  liveness: 'the cluster must make progress when no fault prevents it',
  phantom: 'a read must return only values that were really written',
  prediction: 'no write may succeed while the faults should make the cluster unavailable',
  'read safety': 'a read must not return stale or uncommitted data',
  'refused for certain': 'an operation that was reported as failed must never take effect',
  'synced index': 'a node may count an entry as synced only when it is on its disk',
  // Raft
  'commit only the current term': 'a leader may commit an entry by counting replicas only if the entry is from its own term',
  'committed on a quorum of disks': 'a committed entry must be on the disks of a majority',
  'index order': 'a node may commit only entries that it has, apply only committed ones, and compact only applied ones',
  membership: 'a node must use the membership in its log, and change it only in steps whose majorities overlap',
  'monotonic commit': 'the commit index and the applied index of a running node must never decrease',
  'monotonic term': 'the term of a node must never decrease',
  'no gap': 'a log must have no missing entries',
  snapshot: 'a snapshot must be complete and match the committed log, and a node may install only one that a leader sent',
  'unique request ids': 'a node must not use one id for two read requests',
  'acknowledged log': "a follower may acknowledge only entries that match the leader's log",
  'committed immutable': 'a committed entry must never change or be deleted',
  compaction: 'log compaction must keep everything that a restart needs',
  'election restriction': 'a node must not vote for a candidate whose log is behind its own',
  'election safety': 'each term has at most one leader, elected by a majority',
  'equal sessions': 'replicas that applied the same log must have the same client sessions',
  'higher term': 'a node that learns of a higher term must move to that term',
  'leader append-only': 'a leader must never overwrite or delete entries of its own log',
  'leader completeness': 'a leader must have every entry that was committed in an earlier term',
  'log matching': 'two logs that share an entry must be equal up to that entry',
  'lost disk': 'a node that lost its disk must not count towards a majority until it is readmitted',
  'one vote a term': 'a node may vote for only one candidate in each term',
  'persist order': 'a node must store a new term before it stores entries of that term',
  progress: "a leader's record of how far its log is replicated must be correct",
  records: 'the records that a node writes to disk must be valid and match its state',
  'state machine safety': 'all nodes must commit the same entry at each index',
  // Dynamo
  'a removed node keeps nothing': 'a node that has left the cluster must not store any keys',
  'no acknowledged write lost': 'an acknowledged write must stay until a newer write replaces it',
  'no deleted value returns': 'a deleted value must not appear again',
  'nothing needed is dropped': 'a node may delete records from its disk only if a restart does not need them',
  'siblings are concurrent': 'a node may keep two versions of a key only if neither replaces the other',
  'all homes before reaping': 'a tombstone (the marker of a delete) must stay until every replica has received it',
  'clocks descend': 'a vector clock must include the writes that it describes',
  'counters never go back': 'a node must never use a counter of a vector clock for two writes',
  'hints are served': 'a read must also return the writes that a node holds for another replica (hints)',
  'hints only for absent homes': 'a node may hold a write for another replica (a hint) only if that replica seems down',
  'no false sibling': 'a read must not return a version together with the version that replaced it',
  'no hint forgotten': 'the writes that a node holds for other replicas (hints) must survive a restart',
  'source deletes last': 'a node that hands over data may delete it only when the receiver has it on disk',
  'strict reads are fresh': 'with strict quorums and R + W > N, a read must see every acknowledged write',
  // Primary-backup
  'log only grows': 'a log may become shorter only when its server reports that it discarded entries',
  'monotonic epoch': 'the epoch of a server must never decrease',
  'synced entries survive': 'entries that were synced to disk must survive a restart',
  'appointed incarnation': 'a primary that restarts must be appointed again before it serves',
  'candidates are whole': 'a server that may become the primary must have every acknowledged write',
  'nothing answered is given up': 'a server must not discard a write that it acknowledged',
  'one log an epoch': 'two logs that share an entry of one epoch must be equal up to that entry',
  'one primary an epoch': 'each epoch has one assignment of roles, with at most one primary',
  'replicated before answered': 'the primary may answer only after the required backups have the write',
  'the primary is whole': 'the primary must have every acknowledged write',
  'waits for a backup': 'a semi-synchronous primary must wait for a backup that is able to keep up',
  // Sharded
  locks: 'a lock must exclude other clients and transactions while it is held, and must be kept where its key is served',
  'no stray keys': 'a group may store only the keys of its own shards',
  tables: 'the rows of a table must match what clients wrote',
  'timestamp order': 'transactions must read and write as if they ran in the order of their timestamps',
  'all or nothing': 'a transaction must store all its writes or none of them',
  'all voted yes': 'a transaction may commit only as all its groups have voted',
  'constant total': 'transfers must not change the total balance of the accounts',
  'deduplication travels': 'the saved results of writes must move with their shard, so that retries are recognised',
  'first committer wins': 'of two concurrent transactions that write one key, only the first may commit',
  'history travels': 'the versions and timestamps of a shard must move with it',
  'keys travel': 'the keys of a shard must move with it, unchanged',
  'late orders': 'a delayed duplicate of a controller command must change nothing',
  'logged before sent': 'a vote or decision must be in the log before it is sent',
  'no part lost': 'every key range must always be stored by some group',
  'one decider': 'only the current leader of the controllers may answer',
  'one outcome': 'all participants of a transaction must agree on its outcome',
  'one owner': 'only one group may serve a key at a time',
  'restored alike': 'a group that is restored from a snapshot must behave as it did before',
  'stable snapshots': 'a read at a given timestamp must always return the same version',
  'true map': 'each version of the shard map must be unique, and match what the groups served',
  'true outcome': 'the outcome that a client reports must match what really happened',
  'true time': 'under strict isolation, the timestamps of commits must follow real time',
  // Jobs
  'a job ends': 'every job must eventually finish or fail',
  'an answered job is done': 'a job that was reported as done must really have run',
  'an attempt number is used once': 'each attempt at a task must have its own number',
  'bounded queue': 'a server must keep to its limits on waiting and running jobs',
  'bounded retries': 'a balancer may try a job only once on each server, and at most "tries" times in total',
  'counts agree': 'a balancer must count each of its jobs as either waiting or sent to a server',
  'done means reported': 'a task is done only after its worker has reported it',
  'no needless attempt': 'a task must not have more running attempts than allowed',
  'one attempt counts': 'only one attempt at a task may be accepted as its result',
  'one task at a time': 'a worker may run only one task of each kind at a time',
  'what is lost runs again': 'a task whose result was lost must run again',
  'work comes before the answer': 'a server may answer only after it has received and finished the job',
  'a job can be done': 'a valid job must not fail',
  'a question counts once': 'a server must count a repeated request as one job',
  'a restart loses tasks': 'the coordinator must notice that a restarted worker has lost its tasks',
  'a retired execution is over': 'a job run that workers were told to discard must not continue',
  'maps come first': 'a reduce task may begin only when all map tasks are done',
  'one process comes to the same': 'a job must give the same result as it does on a single process',
  'only a retired execution is dropped': 'a worker may discard a job run only after that run has ended',
  'only-lost': 'only partitions that were lost may be computed again',
  'same-result': 'a job must give the same result as it does without faults',
  'what is safe runs once': 'a task whose result is saved must not run again',
}

/** Returns what a failed run did, as the predicate of a sentence. */
export function describeFailure(rule: string): string {
  return FAILURES.has(rule) ? `stopped with an error of the kind "${rule}"` : `broke "${rule}"`
}

/** Returns the sentence that explains a rule, or null. A protocol's own rule may have the name of a built-in mode's rule, but not its meaning. */
export function ruleMeaning(mode: Mode, rule: string): string | null {
  if (FAILURES.has(rule)) return `"${rule}" means that ${FAILURES.get(rule)}.`
  const meanings = usesProtocolApi(mode) ? GENERAL_RULES : BUILT_IN_RULES
  return Object.hasOwn(meanings, rule) ? `The rule "${rule}" says that ${meanings[rule]}.` : null
}

/** Returns the meaning of a rule as an indented line of output, or null. */
export function explainRule(mode: Mode, rule: string): string | null {
  const meaning = ruleMeaning(mode, rule)
  return meaning === null ? null : `  ${meaning}`
}
