/** What the generator must know about each mode. Every setting and command here is one under which the mode keeps its guarantees. */
import { ACCOUNTS } from '../../../src/modes/bitcoin/payments.ts'

export interface ModeProfile {
  readonly sizes: readonly number[]
  /** The choices of each setting. */
  readonly settings?: Readonly<Record<string, readonly string[]>>
  readonly fixed?: Readonly<Record<string, string>>
  /** The helpers that exist under all these settings. */
  readonly helpers?: readonly string[]
  /** The requests of client number `i`. By default a get and a put. */
  readonly read?: (i: number) => string
  readonly write?: (i: number) => string
  /** Requests without which a final check would have nothing to judge. */
  readonly opening?: readonly string[]
  /** The mode's own steps, such as a wipe that it survives, or a change of members. */
  readonly steps?: readonly string[]
  /** Commands that deny service without a fault, and the one that undoes their settings. */
  readonly overloads?: readonly string[]
  readonly relief?: string
  /** Settings under which a fault takes longer to show than the probe needs. */
  readonly longTimeouts?: readonly Readonly<Record<string, string>>[]
  /** A name that `write(0)` uses, for each kind of argument of the mode's subjects. */
  readonly names?: Readonly<Record<string, string>>
}

/** Only a cluster whose copies are complete survives a wipe. */
const WHOLE = 'load stop\nawait all\nrecover'

export const PROFILES = {
  raft: {
    sizes: [3, 4, 5],
    settings: {
      preset: ['fast', 'default'],
      'pre-vote': ['on', 'off'],
      sync: ['always', 'batch'],
      'snapshot-after': ['20', '100'],
      'keep-tail': ['5', '50'],
      inflight: ['1', '4'],
      reads: ['index', 'lease'],
    },
    longTimeouts: [{ election: '3s-4s' }],
    opening: ['lock door for=1s'],
    // Raft tolerates the loss of a minority's disks, so it is always the same node.
    steps: ['wipe n3', 'transfer n1', 'transfer n2'],
  },
  dynamo: {
    sizes: [3, 4, 5],
    settings: {
      r: ['1', '2', '3'],
      w: ['1', '2', '3'],
      quorum: ['sloppy', 'strict'],
      sync: ['always', 'batch'],
      strategy: ['1', '2', '3'],
      'read-repair': ['async', 'blocking', 'off'],
      'hinted-handoff': ['on', 'off'],
      detector: ['local', 'swim'],
      coordination: ['client', 'server'],
    },
    longTimeouts: [{ 'detector-timeout': '4s' }],
    // The final check `converged` waits for two rounds of anti-entropy.
    fixed: { 'anti-entropy-every': '1s' },
    // The balancer exists only with coordination=server. Otherwise its faults are refused.
    helpers: ['b0'],
    steps: ['set r=1', 'set r=3', 'set w=1', 'set w=3', `${WHOLE}\nexpect converged within 30s\nwipe n3`],
  },
  primary: {
    sizes: [2, 3, 4],
    settings: { controller: ['one', 'raft'], lease: ['1s', '2s'], 'keep-tail': ['5', '50'] },
    helpers: ['v0'],
    longTimeouts: [{ lease: '5s' }, { silence: '4s' }],
    steps: ['promote backup', `${WHOLE}\nwipe backup\nrecover`],
  },
  sharded: {
    sizes: [6],
    settings: { controller: ['one', 'raft'], placement: ['slots', 'directory'] },
    helpers: ['v0'],
    longTimeouts: [{ election: '3s-4s' }],
    // These keys lie in both groups.
    read: (i) => `get ${'abcd'[i % 4]}`,
    write: (i) => `put ${'abcd'[i % 4]} ${i}`,
    steps: ['wipe n6', 'recover\ndrain g2\nadd g2'],
  },
  jobs: {
    sizes: [2, 3, 4],
    // A queue must hold the twelve requests that test the badge, or they would be an overload of their own.
    settings: { policy: ['least', 'pull', 'two-choices'], balancers: ['1', '2'], queue: ['12', '50'], tries: ['1', '2'] },
    helpers: ['b0', 'q0'],
    longTimeouts: [{ silence: '4s' }],
    read: (i) => `job r${i}`,
    write: (i) => `job w${i}`,
    steps: ['wipe n1'],
    overloads: ['set work=500ms\nload start rate=20/s clients=64\nwait 4s', 'set broken=n1,n2'],
    relief: 'set work=20ms broken=none',
  },
  nfs: {
    sizes: [1],
    read: () => 'ls',
    write: (i) => `create f${i}`,
    names: { FILE: 'f', CLIENT: 'c0' },
    opening: ['create f', 'write f 0 x', 'close f'],
  },
  memcache: {
    sizes: [2, 3],
    settings: { gutter: ['on', 'off'] },
    helpers: ['d0', 'g0'],
    longTimeouts: [{ 'lease-time': '4s' }],
    steps: ['wipe n1'],
    overloads: ['set read-time=4s\nload start rate=20/s clients=32\nwait 4s'],
    relief: 'set read-time=5ms',
  },
  bayou: {
    sizes: [2, 3, 4],
    read: () => 'calendar',
    write: (i) => `book m${i} 10 11`,
    steps: ['meet n1 n2'],
    longTimeouts: [{ period: '2s' }],
    names: { TITLE: 'm0' },
  },
  borg: {
    sizes: [3, 4],
    helpers: ['v0'],
    read: () => 'jobs',
    write: (i) => `submit j${i}`,
    steps: ['wipe n1'],
    longTimeouts: [{ silence: '4s' }],
    names: { TASK: 'j0.0', RACK: 'r1' },
  },
  gfs: {
    sizes: [3, 4, 5],
    helpers: ['v0'],
    read: () => 'read log',
    write: (i) => `append log r${i}`,
    longTimeouts: [{ silence: '4s' }, { lease: '5s' }],
    names: { FILE: 'log' },
  },
  chord: {
    // One node starts outside, and Zave's invariant needs four members after another has left.
    sizes: [6, 7],
    // Chord survives a partition only if no node takes the others for dead.
    fixed: { silence: '10m' },
    read: (i) => `lookup r${i}`,
    write: (i) => `lookup w${i}`,
    steps: ['recover\nleave n3\nwait 1s\njoin n3\nrecover'],
  },
  pbft: { sizes: [4], longTimeouts: [{ 'view-timeout': '4s' }] },
  bitcoin: {
    sizes: [3, 4],
    fixed: { difficulty: '8', hashrate: '32' },
    read: () => 'balance bob',
    // Concurrent payments of one account would spend the same coin, and one of them would rightly get no answer.
    write: (i) => `pay ${ACCOUNTS[i % ACCOUNTS.length]} n1 1 confirmations=0 timeout=3s`,
    steps: ['mine n1'],
    names: { ACCOUNT: 'bob' },
  },
} as const satisfies Record<string, ModeProfile>

export type ModeName = keyof typeof PROFILES

export function profileOf(mode: ModeName): Required<ModeProfile> {
  const requests = { read: (i: number) => `get v${i}`, write: (i: number) => `put v${i} 1` }
  return {
    settings: {},
    fixed: {},
    helpers: [],
    opening: [],
    steps: [],
    overloads: [],
    relief: '',
    longTimeouts: [],
    names: { KEY: 'v0' },
    ...requests,
    ...PROFILES[mode],
  }
}

/** In these modes, any node coordinates a get with `via=`, so the badge is compared with each node's answers. */
export function isAskedByNode(mode: ModeName): mode is 'raft' | 'dynamo' {
  return mode === 'raft' || mode === 'dynamo'
}
