/** Labs that must not pass. The bundled labs all pass, so only these can reveal a false pass. */

export interface FailingLab {
  /** Lines of the front matter. The default is Raft on one node. */
  readonly front?: readonly string[]
  /** The commands. The one that starts with `!` must fail or get the warning, if that has a line. A line that starts with `=` is an expected answer. */
  readonly steps: readonly string[]
  /** The observation that the failure must report, or the code of the warning. */
  readonly reason: RegExp
  /** Set if the simulated computer cannot run the lab. */
  readonly needsProcesses?: true
}

const PUT = 'put a 1 timeout=20s'
const SOON = 'within 100ms'
const THREE = ['nodes: 3']
const DYNAMO = ['mode: dynamo', 'nodes: 5']
const PRIMARY = ['mode: primary', 'nodes: 3']
const OLD = [PUT, 'let old = leader']
const SHARDED = ['mode: sharded', 'nodes: 6']
const COMMIT = ['begin timeout=20s', PUT, 'commit timeout=20s']
const TIMEOUT = [PUT, 'sleep n1', 'put a 2 timeout=100ms', '=unknown timeout']
const LOSS = [PUT, 'wipe n1 as=amnesiac', 'restart n1', 'get a timeout=20s']
const LONE_REPLICA = ['mode: dynamo', 'nodes: 1', 'n: 1', 'r: 1', 'w: 1']
const LOST_COPY = [PUT, 'wipe n1', 'restart n1', 'get a timeout=20s']
const EVENTS = [PUT, 'let a = sent(c0)', PUT, 'let b = sent(c0)']
const LOAD = ['load start clients=2 rate=20/s timeout=500ms', 'expect acked > 0 within 20s']
const FROZEN_LOAD = [PUT, 'load start rate=20/s timeout=1s', 'sleep n1', 'wait 2s', 'wake n1', 'load stop']
const APPLICATION = {
  front: ['mode: ./service.yaml', 'app: { start: node app.mjs, write: "POST /orders/{id}", read: GET /orders }'],
  needsProcesses: true,
} as const
const HANG = ['write timeout=20s', 'exec echo hang > orders.txt.bug', 'write timeout=300ms', '=unknown timeout']

/** By the subject's name in `help expect`, or by the kind of a mode's subject. */
export const SUBJECTS: Readonly<Record<string, FailingLab>> = {
  healthy: { steps: [PUT, 'kill n1', '!expect healthy within 1s'], reason: /it is unhealthy/ },
  degraded: { steps: [PUT, `!expect degraded ${SOON}`], reason: /it is healthy/ },
  unhealthy: { steps: [PUT, `!expect unhealthy ${SOON}`], reason: /it is healthy/ },
  recovered: { steps: [...LOAD, 'kill n1', '!expect recovered within 1s'], reason: /requests failed/ },
  predicted: { steps: ['kill n1', `!expect predicted = healthy ${SOON}`], reason: /predicted = unhealthy/ },
  failed: { steps: ['kill n1', `!expect failed = 0 ${SOON}`], reason: /failed = 1/ },
  ribbon: { steps: [PUT, 'wait 1s', 'kill n1', `!expect ribbon = healthy ${SOON}`], reason: /ribbon = healthy unhealthy/ },
  local: { steps: [PUT, `!expect local(a, n1) = 2 ${SOON}`], reason: /local\(a, n1\) = 1/ },
  elections: { steps: [PUT, 'restart n1', PUT, `!expect elections = 0 ${SOON}`], reason: /elections = 1/ },
  acked: { steps: [PUT, `!expect acked = 0 ${SOON}`], reason: /acked\(all\) = 1/ },
  unknown: { steps: [...TIMEOUT, `!expect unknown = 0 ${SOON}`], reason: /unknown\(all\) = 1/ },
  'failed-ops': { steps: [PUT, 'cas a 5 6', '=fail conflict', `!expect failed-ops = 0 ${SOON}`], reason: /failed-ops = 1/ },
  'unserved-ops': { steps: [...TIMEOUT, `!expect unserved-ops = 0 ${SOON}`], reason: /unserved-ops = 1/ },
  'ended-ops': { steps: [...TIMEOUT, `!expect ended-ops = 1 ${SOON}`], reason: /ended-ops = 2/ },
  faults: { steps: ['kill n1', `!expect faults = 0 ${SOON}`], reason: /faults = 1/ },
  messages: { front: THREE, steps: [PUT, `!expect messages = 0 ${SOON}`], reason: /messages = [1-9]/ },
  metric: { steps: [PUT, `!expect metric(datagrams-in) = 0 ${SOON}`], reason: /\) = [1-9]/ },
  order: { steps: [...EVENTS, `!expect order($a, $b) = after ${SOON}`], reason: /= before/ },
  sent: { steps: [...EVENTS, `!expect sent(c0) = $a ${SOON}`], reason: /sent\(c0\) = c0:\d/ },
  lamport: { steps: [...EVENTS, 'let t = lamport($a)', `!expect lamport($b) <= $t ${SOON}`], reason: /lamport\(\$b\) = \d/ },
  offset: { front: THREE, steps: ['clock n2 +55s', `!expect offset(n1, n2) < 1s ${SOON}`], reason: /\) = 5\d{4}/ },
  'due-latency': { steps: [...FROZEN_LOAD, `!expect due-latency(mean) < 50ms ${SOON}`], reason: /due-latency\(mean\) = Infinity/ },
  'unsent-ops': {
    steps: [...FROZEN_LOAD.with(1, 'load start clients=1 rate=20/s timeout=20s'), `!expect unsent-ops = 0 ${SOON}`],
    reason: /unsent-ops = \d\d/,
  },
  served: { steps: ['period frozen', ...FROZEN_LOAD, '!expect served(frozen) >= 99%'], reason: /served\(frozen\) = \d\d?(\.\d+)?%/ },
  'due-ops': { steps: [PUT, 'period one', PUT, '!expect due-ops(one) = 2'], reason: /due-ops\(one\) = 1/ },
  throughput: { steps: ['period frozen', ...FROZEN_LOAD, '!expect throughput(frozen) > 19/s'], reason: /throughput\(frozen\) = \d/ },
  'read-latency': { steps: [...FROZEN_LOAD, '!expect read-latency(mean) < 50ms'], reason: /\) = Infinity/ },
  'write-latency': { steps: ['link c0 | n1 delay=100ms', PUT, '!expect write-latency(mean) < 100ms'], reason: /\) = \d{3}/ },
  'stale-reads': { front: LONE_REPLICA, steps: [...LOST_COPY, '!expect stale-reads = 0'], reason: /stale-reads = 1/ },
  'lost-writes': { front: LONE_REPLICA, steps: [...LOST_COPY, '!expect lost-writes = 0'], reason: /lost-writes = 1/ },
  latency: { steps: ['link c0 | n1 delay=100ms', PUT, `!expect latency(mean) < 100ms ${SOON}`], reason: /\) = \d{3}/ },
  ratio: { steps: [PUT, 'let a = acked', PUT, 'let b = acked', `!expect ratio($b, $a) < 2 ${SOON}`], reason: /\) = 2/ },
  used: { steps: [PUT, '!expect not used put'], reason: /put was used/ },
  anomaly: { front: SHARDED, steps: [...COMMIT, '!expect anomaly = G2-item'], reason: /anomaly = none/ },
  timestamp: {
    front: SHARDED,
    steps: [...COMMIT, 'let t = timestamp', ...COMMIT, `!expect timestamp <= $t ${SOON}`],
    reason: /timestamp = \d/,
  },
  outage: { ...APPLICATION, steps: [...HANG, `!expect outage < 200ms ${SOON}`], reason: /outage = \d{3}/ },
  hung: { ...APPLICATION, steps: [...HANG, `!expect hung = 0 ${SOON}`], reason: /hung = 1/ },
  crashes: { ...APPLICATION, steps: ['write timeout=20s', `!expect crashes = 1 ${SOON}`], reason: /crashes = 0/ },
  'of the cluster': { steps: [PUT, `!expect leader = none ${SOON}`], reason: /leader = n1/ },
  'of a node': { front: THREE, steps: [PUT, `!expect role(all) = leader ${SOON}`], reason: /role\(n\d\) = follower/ },
  'of a key': { front: DYNAMO, steps: [`${PUT} w=3`, `!expect siblings(a) = 2 ${SOON}`], reason: /siblings\(a\) = 1/ },
  'of a text': { front: ['mode: gfs', 'nodes: 3'], steps: ['append f x timeout=20s', `!expect replicas(f) = 9 ${SOON}`], reason: /\) = 3/ },
  'live check': {
    front: ['mode: dynamo', 'nodes: 3'],
    steps: [`${PUT} w=3`, 'isolate n3', 'put a 2 via=n1 timeout=20s', `!expect converged ${SOON}`],
    reason: /n3/,
  },
  verdict: { steps: [...LOSS, '!expect linearizable'], reason: /linearizable is invalid/ },
}

export const RULES: Readonly<Record<string, FailingLab>> = {
  not: { steps: [PUT, '!expect not linearizable'], reason: /linearizable is valid/ },
  for: { steps: ['after 200ms kill n1', '!expect failed = 0 for 20s'], reason: /failed = 1/ },
  'within and for': { steps: ['after 200ms kill n1', `!expect failed = 0 ${SOON} for 20s`], reason: /failed = 1/ },
  'expected answer': { steps: [PUT, '!get a timeout=20s', '=2'], reason: /^1\b/ },
  check: { steps: [...LOSS, '!check linearizable'], reason: /invalid/ },
  'fresh reads': {
    front: ['mode: dynamo', 'nodes: 3', 'r: 1', 'w: 1', 'anti-entropy: off'],
    steps: ['cut n1 | n2 n3', `${PUT} via=n1`, 'get a via=n2 timeout=20s', '=*', '!expect fresh-reads'],
    reason: /fresh-reads is invalid/,
  },
  always: { steps: [PUT, '!always local(a, n1) = 1', 'put a 2 timeout=20s', PUT], reason: /\) = 2/ },
  'always on health': { steps: [PUT, '!always healthy', 'kill n1'], reason: /it is unhealthy/ },
  'always through a restart': { front: THREE, steps: [PUT, '!always healthy', 'restart all', PUT], reason: /it is (degraded|unhealthy)/ },
  'always on a count': { steps: [PUT, '!always failed-ops = 0', 'cas a 5 6', '=fail conflict', 'mark'], reason: /failed-ops = 1/ },
  'always on a verdict': { steps: ['!always linearizable', ...LOSS], reason: /linearizable is invalid/ },
  'always within': { steps: [`!always failed = 0 ${SOON}`, 'kill n1'], reason: /failed = 1/ },
}

/** Each claim is true when it is made, and false once the change has had its effect. */
export const EARLY_CLAIMS: Readonly<Record<string, FailingLab>> = {
  leaders: { front: THREE, steps: [PUT, 'isolate all', '!expect leaders = 1'], reason: /leaders = 0/ },
  role: {
    front: THREE,
    steps: [PUT, 'let old = leader', 'kill followers', `!expect role($old) = leader ${SOON}`],
    reason: /= (follower|pre-candidate)/,
  },
  'after the repair of another fault': {
    front: THREE,
    steps: [PUT, 'clock n1 +5s', 'isolate all', 'clock n1 ok', '!expect leaders = 1'],
    reason: /leaders = 0/,
  },
  hints: { front: DYNAMO, steps: ['kill replica(a,2)', PUT, '!expect hints(fallback(a)) = 0'], reason: /\) = 1/ },
  'a counter': { front: THREE, steps: [PUT, 'isolate all', `!expect metric(links-dropped-cut) = 0 ${SOON}`], reason: /\) = [1-9]/ },
  'a counter of a node': {
    steps: [PUT, 'let before = metric(log-bytes)', PUT, `!expect metric(log-bytes) = $before ${SOON}`],
    reason: /\) = [1-9]/,
  },
  'a verdict': { steps: [...LOAD, 'sleep n1', '!expect available'], reason: /available is invalid/ },
  'a rule': { front: THREE, steps: [PUT, '!always leaders = 1', 'isolate all'], reason: /leaders = 0/ },
  'a successor': { front: THREE, steps: [...OLD, 'kill leader', '!expect leader != $old within 50ms'], reason: /leader = none/ },
  'a steady successor': {
    front: THREE,
    steps: [...OLD, 'kill leader', '!expect leader != $old within 50ms for 1s'],
    reason: /leader = none/,
  },
  'a successor without a majority': {
    front: THREE,
    steps: [...OLD, 'kill followers', 'kill $old', '!expect not leader = $old'],
    reason: /leader = none/,
  },
  'a successor of the primary': { front: PRIMARY, steps: [PUT, 'kill n1', '!expect primary != n1 within 50ms'], reason: /primary = / },
  'a recovery': { front: PRIMARY, steps: [...LOAD, 'kill monitor', '!expect recovered within 5s'], reason: /requests failed/ },
  'after a repair': {
    front: [...THREE, 'preset: paper'],
    steps: [PUT, 'isolate follower', 'wait 3s', 'mark', 'wait 1s', 'heal', '!expect elections = 0'],
    reason: /elections = [1-9]/,
  },
  'a copy after a repair': {
    front: THREE,
    steps: [
      PUT,
      'let behind = follower',
      'expect local(a, all) = 1',
      'isolate $behind',
      'put a 2 timeout=20s',
      'link all | all delay=50ms',
      'heal',
      '!expect local(a, $behind) = 1',
    ],
    reason: /\) = 2/,
  },
  'a copy after a restart': {
    front: ['mode: dynamo', 'nodes: 4'],
    steps: [`${PUT} w=3`, 'let back = replica(a,1)', 'kill $back', 'put a 2 timeout=20s', 'restart $back', '!expect local(a, $back) = 1'],
    reason: /\) = 2/,
  },
  'after a new rate': {
    front: ['mode: jobs', 'work: 200ms'],
    steps: ['load start rate=3/s clients=64', 'wait 4s', 'load set rate=20/s', '!expect healthy'],
    reason: /it is (degraded|unhealthy)/,
  },
  'after a fault that was scheduled': {
    front: THREE,
    steps: [PUT, 'after 100ms isolate all', 'wait 150ms', '!expect leaders = 1'],
    reason: /leaders = 0/,
  },
  'a long timeout': {
    front: [...THREE, 'election: 3s-4s'],
    steps: ['expect healthy within 30s', ...OLD, 'isolate leader', '!expect leader = $old'],
    reason: /leader = (?!\$)/,
  },
}

const CONSTANT = /^constant-comparison$/
const STALE = /^stale-evidence$/
const BUSY = ['load start rate=100/s', 'expect acked >= 100 within 20s']

/** Each of these passes, but on nothing that followed the last change. */
export const STALE_PASSES: Readonly<Record<string, FailingLab>> = {
  'a counter': { steps: [...BUSY, 'kill n1', '!expect acked >= 100'], reason: STALE },
  'a counter after a setting': { front: ['mode: jobs'], steps: ['job a', 'set work=5s', '!expect acked > 0'], reason: STALE },
  elections: { steps: [PUT, 'restart n1', PUT, 'kill n1', '!expect elections > 0'], reason: STALE },
  'a latency': { steps: [...BUSY, 'load stop', 'kill n1', 'wait 6s', '!expect latency(p50) < 20s'], reason: STALE },
  'a limit': { steps: [PUT, 'kill n1', '!expect unserved-ops = 0'], reason: STALE },
  'a rule on a limit': { steps: ['!always unserved-ops = 0', PUT, 'kill n1'], reason: STALE },
  'a verdict': { steps: [PUT, 'get a timeout=20s', '=1', 'kill n1', '!expect available'], reason: STALE },
  'a check': { steps: [PUT, 'get a timeout=20s', '=1', 'restart n1', 'check linearizable'], reason: STALE },
  'a rule on a dead node': { steps: [PUT, '!always local(a, n1) = 1', 'kill n1'], reason: STALE },
  'before chaos': { front: THREE, steps: [PUT, 'chaos start every=1s', '!expect healthy', 'wait 3s'], reason: STALE },
  'before a scheduled fault': { steps: [PUT, 'after 2s kill n1', '!expect leaders = 1', 'wait 3s'], reason: STALE },
  'before a scheduled repair': { steps: [PUT, 'kill n1', 'wait 4s', 'after 1s restart n1', '!expect unhealthy', 'wait 2s'], reason: STALE },
  'a prediction before a scheduled fault': { steps: [PUT, 'after 1s kill n1', '!expect predicted = healthy', 'wait 2s'], reason: STALE },
  'before a very long timeout': { front: [...PRIMARY, 'silence: 40s'], steps: [PUT, 'kill n3', '!expect backups = 2'], reason: STALE },
  'a repeated write': {
    steps: [PUT, '!every 200ms put a 1 timeout=500ms', 'expect acked > 1 within 20s', 'kill n1', 'wait 4s'],
    reason: /^scheduled-command-failed$/,
  },
}

const NEVER_STRUCK = /^fault-never-struck$/
const IMPAIRMENTS = ['delay=5ms', 'jitter=5ms', 'loss=100%', 'dup=100%', 'reorder=100%', 'corrupt=100%', 'rate=1mbit']
export const LINK_FAULTS = ['cut c7 | n1', 'hold c7 | n1', 'partition c7 | n1', ...IMPAIRMENTS.map((rule) => `link c7 | n1 ${rule}`)]

export const WARNINGS: Readonly<Record<string, FailingLab>> = {
  'a partition that is healed at once': { front: THREE, steps: [PUT, '!partition leader | rest', 'heal', PUT], reason: NEVER_STRUCK },
  'an isolation that is undone at once': { front: THREE, steps: [PUT, '!isolate leader', 'undo', PUT], reason: NEVER_STRUCK },
  'a loss that is too rare': { steps: ['!link c0 | n1 loss=0.0001%', PUT, 'link clear'], reason: NEVER_STRUCK },
  'a fault before a reset': { steps: ['!cut c7 | n1', PUT, 'reset', PUT], reason: NEVER_STRUCK },
  ...Object.fromEntries(LINK_FAULTS.map((fault) => [`${fault} on an idle link`, { steps: [`!${fault}`, PUT], reason: NEVER_STRUCK }])),
  'a full disk without a write': { steps: [PUT, '!disk n1 full', 'get a', '=1', 'disk n1 ok', PUT], reason: NEVER_STRUCK },
  'a slow disk without a write': { steps: [PUT, 'wait 1s', '!disk n1 slow=50ms', 'wait 1s'], reason: NEVER_STRUCK },
  'a clock that stays right': { steps: ['!clock n1 +0s', PUT], reason: NEVER_STRUCK },
  'a clock that is corrected at once': { steps: ['!clock n1 +5s', 'clock n1 ok', PUT], reason: NEVER_STRUCK },
  'an idle TCP link': { ...APPLICATION, steps: ['!hold c7 | n1', 'write timeout=20s', 'release'], reason: NEVER_STRUCK },
  'no connection to close': { ...APPLICATION, steps: ['!disconnect c7 | n1 as=close', 'write timeout=20s'], reason: NEVER_STRUCK },
  'an idle link of Maelstrom': {
    front: ['mode: maelstrom', 'workload: broadcast', 'bin: ./maelstrom/broadcast.mjs', 'nodes: 2'],
    steps: ['!cut n0 | n1', 'read via=n0 timeout=20s', 'expect acked = 1', 'heal'],
    reason: NEVER_STRUCK,
    needsProcesses: true,
  },
  'elections in Dynamo mode': { front: DYNAMO, steps: [PUT, '!expect elections = 0'], reason: CONSTANT },
  'elections that a protocol does not report': { front: ['mode: gfs', 'nodes: 3'], steps: ['!always elections <= 1'], reason: CONSTANT },
  'messages of one node': { steps: [PUT, '!expect messages < 5'], reason: CONSTANT },
  'an unknown reason for a drop': { steps: [PUT, '!expect metric(links-dropped-los) = 0'], reason: CONSTANT },
}
