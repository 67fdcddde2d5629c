/** Practical Byzantine Fault Tolerance (Castro and Liskov, OSDI 1999): a key-value store on 3f + 1 replicas, of which f may lie. */
import { protocol } from 'splitbrain/protocol'
import { client } from './client.ts'
import { agreement, always, sometimes } from './guarantees.ts'
import { lies } from './lies.ts'
import type { Message } from './messages.ts'
import { picture } from './picture.ts'
import { maxFaulty } from './quorums.ts'
import { replica } from './replica.ts'
import { scenarios } from './scenarios.ts'
import { describe, queries, subjects, summary, view } from './screen.ts'

/** A new-view message grows with the square of the number of replicas, and must stay below the limit of 1 MB for a message. */
const MAX_REPLICAS = 10
/** An operation waits long enough for a view change or two. */
const write = { timeoutMs: 10_000 }

export default protocol<Message>().define({
  name: 'pbft',
  nodes: 4,
  roles: { n: replica },
  client,
  operations: { get: { ...write, readOnly: true }, put: write, del: write, cas: write, add: write },
  settings: {
    viewTimeout: {
      default: 2000,
      kind: 'duration',
      min: 100,
      max: 600_000,
      help: 'how long a request may wait before the replicas replace the primary (a view change)',
    },
    checkpointEvery: {
      default: 10,
      kind: 'count',
      min: 1,
      max: 10,
      fixed: true,
      help: 'a replica takes a checkpoint after this many sequence numbers',
    },
  },
  validate(nodes) {
    if (nodes < 4) return `PBFT needs 3f + 1 replicas to tolerate f lying replicas, so the number of nodes must be at least 4, not ${nodes}`
    return nodes > MAX_REPLICAS ? `pbft mode supports at most ${MAX_REPLICAS} replicas, not ${nodes}` : null
  },
  lies,
  guarantees: { agreement },
  always,
  bugs: {
    'first-reply': { breaks: 'a client must wait for f + 1 equal replies, because f replicas may lie', caughtBy: 'linearizable' },
    'count-twice': { breaks: 'a client must count at most one reply from each replica', caughtBy: 'linearizable' },
    'no-verify': { breaks: 'every signature must be verified', caughtBy: 'agreement' },
    'ignore-digest': { breaks: 'a vote must count only for the request whose hash (digest) it contains', caughtBy: 'agreement' },
    'always-2f-plus-1': { breaks: 'any two quorums must share a correct replica, for every cluster size', caughtBy: 'agreement' },
    'no-commit-phase': { breaks: 'a request must not be executed before a quorum has prepared it', caughtBy: 'agreement' },
    'forget-prepared': { breaks: 'a view-change message must list the requests that its sender has prepared', caughtBy: 'agreement' },
    'lowest-view': {
      breaks: 'if prepared requests conflict, a new primary must keep the one from the highest view',
      caughtBy: 'agreement',
    },
    'trust-new-view': { breaks: "backups must check the new primary's proposals against the view-change messages", caughtBy: 'agreement' },
    'trust-state': { breaks: 'a state copied from another replica must match the hash of its checkpoint', caughtBy: 'agreement' },
  },
  faults: { liars: maxFaulty },
  recovers: { mustAnswer: true },
  progress: { quorum: (nodes) => nodes - maxFaulty(nodes) },
  configure: (random) => ({
    nodes: random.pick([4, 4, 4, 4, 4, 5, 7]),
    settings: { viewTimeout: random.pick([200, 500]), checkpointEvery: random.pick([2, 4, 10]) },
  }),
  scenarios,
  sometimes,
  queries,
  subjects,
  summary,
  describe,
  view,
  picture,
  about: {
    routineMessages: ['status', 'checkpoint'],
    claim: 'agree on one order of requests, even if some of them lie',
    tries: ['put city Oslo', 'lie n4 two-faced', 'get city'],
    glossary: {
      byzantine: 'A Byzantine replica may do anything: stay silent, lie, or tell different replicas different things.',
      view: 'A period with one primary. Views are numbered from 0, and the replicas are primary in turn.',
      'view-change': 'The backups replace a primary that does not get requests executed. Prepared requests keep their sequence numbers.',
      prepared: 'A quorum has accepted this request for this sequence number, so no other request can get that number in this view.',
      committed: 'A quorum of replicas has prepared the request, so it keeps its sequence number in all later views.',
      checkpoint: 'A copy of the state. It is stable when a quorum has signed its digest, and then replaces the log before it.',
    },
  },
})
