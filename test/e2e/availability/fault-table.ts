/**
 * Which faults of one node each design hides from its clients, according to its paper. A reason that starts with "our" describes our
 * code instead. A design hides a fault if, once it has detected the fault, every request is served as fast as before. The modes of real
 * servers are absent: they run no code of ours.
 */

/** `$x` is the faulty node. `rest` is the other nodes, without clients and helpers. */
export const FAULTS = {
  crash: 'kill $x',
  pause: 'sleep $x',
  isolation: 'isolate $x',
  cut: 'cut $x | rest',
  'cut outwards': 'cut $x -> rest',
  'cut inwards': 'cut rest -> $x',
  'cut from the clients': 'cut $x | clients',
  'slow links': 'link $x | rest delay=60ms',
  'lossy links': 'link $x | rest loss=40%',
  'failing disk': 'disk $x fail',
  'full disk': 'disk $x full',
  'slow disk': 'disk $x slow=400ms',
}

export type Fault = keyof typeof FAULTS

export interface Design {
  /** The mode, and the role of the faulty node. */
  readonly name: string
  /** The front matter of its labs. */
  readonly settings: Readonly<Record<string, string | number>>
  /** The commands that set `$x`. */
  readonly victim: string
  /** Options of `load start`. */
  readonly load?: string
  /** Requests per second, from four clients. By default 60. */
  readonly rate?: number
  /** A timeout just above the calm latency, and below the design's own timeouts. By default 100ms. */
  readonly shortTimeout?: string
  /** How long the design may take to detect a fault, by its default timeouts. By default 4s. */
  readonly detection?: string
  /** Why the design hides the faults that are not in `shows`. */
  readonly hides: string
  /** The faults that clients notice, each with the reason. */
  readonly shows?: Readonly<Partial<Record<Fault, string>>>
}

const all = (faults: readonly Fault[], reason: string) => Object.fromEntries(faults.map((fault) => [fault, reason]))

const CUTS: Fault[] = ['cut', 'cut outwards', 'cut inwards']
const BAD_LINKS: Fault[] = ['slow links', 'lossy links']
const KEYS = 'keys=40 mix=put:50,get:50'

const FOLLOWER = {
  load: KEYS,
  hides: 'an entry commits with the fastest majority (Raft §5.3), and pre-vote keeps a cut-off node from disturbing it (dissertation §9.6)',
}
const LEADER = {
  load: KEYS,
  hides: 'a leader without a majority steps down (dissertation §6.2), and commits without its own disk (§10.2.1)',
  shows: {
    'cut from the clients': 'its heartbeats still arrive, so it stays leader, and the followers redirect clients to it (dissertation §6.2)',
    ...all(BAD_LINKS, 'every request passes through the leader, which is replaced only when its heartbeats stop (Raft §5.2)'),
  },
}
const DYNAMO = {
  victim: 'let x = n2',
  load: KEYS,
  hides:
    'R and W are below N (Dynamo §4.5), any node can coordinate a read, and any node of the preference list a write (§6.4), and clients prefer the one that replies fastest (§5)',
}
const WAITS_FOR_ALL = all([...BAD_LINKS, 'slow disk'], 'our primary waits for every replica, and only a silent one is replaced')

export const DYNAMO_NODE: Design = { ...DYNAMO, name: 'a Dynamo node', settings: { mode: 'dynamo', nodes: 5 } }
export const RAFT_LEADER: Design = { ...LEADER, name: 'a Raft leader', settings: { mode: 'raft', nodes: 5 }, victim: 'let x = leader' }

/** The designs that every run of CI tests. */
export const CORE_DESIGNS: readonly Design[] = [
  DYNAMO_NODE,
  RAFT_LEADER,
  { ...FOLLOWER, name: 'a Raft follower', settings: { mode: 'raft', nodes: 5 }, victim: 'let x = follower' },
]

export const OTHER_DESIGNS: readonly Design[] = [
  { ...LEADER, name: 'a Raft leader of three nodes', settings: { mode: 'raft', nodes: 3 }, victim: 'let x = leader' },
  { ...DYNAMO, name: 'a Dynamo node of three', settings: { mode: 'dynamo', nodes: 3 } },
  { ...DYNAMO, name: 'a Dynamo node in strict quorums', settings: { mode: 'dynamo', nodes: 5, quorum: 'strict' } },
  {
    ...DYNAMO,
    name: 'a Dynamo node behind a load balancer',
    settings: { mode: 'dynamo', nodes: 5, coordination: 'server' },
    shows: all(BAD_LINKS, 'the other nodes forward a request to the first replica that is up, however slow it is (Dynamo §4.5, §6.4)'),
  },
  {
    name: 'a primary',
    settings: { mode: 'primary', nodes: 3 },
    victim: 'let x = primary',
    load: KEYS,
    detection: '6s',
    hides: 'our monitor removes a silent server from the view, and promotes a backup if that was the primary',
    shows: { ...WAITS_FOR_ALL, 'cut from the clients': 'our monitor still hears the primary, and only the primary serves' },
  },
  {
    name: 'a backup',
    settings: { mode: 'primary', nodes: 3 },
    victim: 'let x = backup',
    load: KEYS,
    detection: '6s',
    hides: 'our monitor removes a silent server from the view, and promotes a backup if that was the primary',
    shows: WAITS_FOR_ALL,
  },
  // No command names the leader of a shard, so each member of one group takes its turn.
  ...['n1', 'n2', 'n3'].map((node) => ({
    ...LEADER,
    name: `${node}, which may lead a shard`,
    settings: { mode: 'sharded' },
    victim: `let x = ${node}`,
  })),
  { ...FOLLOWER, name: "a shard's follower", settings: { mode: 'sharded' }, victim: 'let x = n2\nsleep $x\nwait 2s\nrecover' },
  {
    name: 'a job server',
    settings: { mode: 'jobs' },
    victim: 'let x = n2',
    shortTimeout: '250ms',
    hides: 'our load balancer sends no jobs to a silent server, and servers need neither each other nor a disk',
  },
  {
    name: 'a cache',
    settings: { mode: 'memcache' },
    victim: 'let x = n2',
    load: 'keys=40',
    shortTimeout: '250ms',
    hides: 'reads go to the gutter (Memcache §3.3), and the database invalidates in the background (§4.1)',
  },
  {
    name: 'a PBFT backup',
    settings: { mode: 'pbft' },
    victim: 'let x = n2',
    load: 'keys=40',
    hides: 'each phase waits for the fastest 2f + 1 replicas, and a client for f + 1 (PBFT §4.1, §4.2)',
  },
  {
    name: 'a PBFT primary',
    settings: { mode: 'pbft' },
    victim: 'let x = n1',
    load: 'keys=40',
    detection: '6s',
    hides: 'a client that gets no reply asks all replicas, and these change the view (PBFT §4.1, §4.4)',
    shows: {
      'cut from the clients': 'each request reaches the primary only through the backups, after the client has timed out (PBFT §4.1)',
      ...all([...BAD_LINKS, 'slow disk'], 'a primary is replaced only if a request takes longer than the view timeout (PBFT §4.4)'),
    },
  },
  {
    name: 'a chunkserver',
    settings: { mode: 'gfs' },
    victim: 'let x = n2',
    detection: '10s',
    hides: 'the master notices a silent chunkserver (GFS §2.6.2), and grants a new lease after the old one has expired (§3.1)',
    shows: {
      ...all([...CUTS, ...BAD_LINKS, 'slow disk'], 'an append waits for every replica (GFS §3.1), and the master still hears this one'),
      'cut from the clients': 'the master still hears it, so it may stay the primary of a chunk (GFS §3.1)',
    },
  },
  {
    name: 'a Chord node',
    settings: { mode: 'chord' },
    victim: 'let x = n2',
    detection: '10s',
    hides: 'successor lists and stabilisation route around a failed node (Chord §5.2), and a lookup writes nothing',
    shows: {
      ...all(CUTS, 'the paper assumes that a node which clients reach is also reached by the ring'),
      ...all(BAD_LINKS, 'fingers are chosen by identifier, and not by latency (Chord §4.3)'),
    },
  },
  ...['n1', 'n2'].map((node) => ({
    name: node === 'n1' ? "Bayou's primary" : 'a Bayou replica',
    settings: { mode: 'bayou' },
    victim: `let x = ${node}`,
    hides: 'any one replica serves reads and writes, and a client may change its replica (Bayou §3)',
    shows: { 'slow disk': 'our replica logs a write before it answers, and our client stays with a replica that answers' },
  })),
  {
    name: 'a Borg machine',
    settings: { mode: 'borg' },
    victim: 'let x = n2',
    hides: 'the master alone answers requests, and polls the machines in the background (Borg §3.1, §3.3)',
  },
  {
    name: 'an NFS server',
    settings: { mode: 'nfs' },
    victim: 'let x = n1',
    hides: 'nothing',
    shows: all(Object.keys(FAULTS) as Fault[], 'there is one server, and clients wait until it is back'),
  },
  {
    name: 'a Bitcoin node',
    // A payment waits for a block, so blocks must come often.
    settings: { mode: 'bitcoin', difficulty: 10, hashrate: 20 },
    victim: 'let x = n2',
    rate: 20,
    shortTimeout: '1s',
    hides: 'a wallet may ask any node, and nodes leave and rejoin at will (Bitcoin §12)',
    shows: all(
      [...CUTS, ...BAD_LINKS, 'slow disk'],
      'our wallet asks one node, and cannot tell that it is behind. In the paper, a user asks nodes until he is sure of the longest chain (Bitcoin §8)',
    ),
  },
]

export function hiddenFaults({ shows = {} }: Design): Fault[] {
  return (Object.keys(FAULTS) as Fault[]).filter((fault) => !(fault in shows))
}
