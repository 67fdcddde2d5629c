/** Generates plans of labs for Raft and Dynamo. Every fault and setting is one under which the mode keeps its guarantees. */
import fc from 'fast-check'

export type ModeName = 'raft' | 'dynamo'

export interface LabPlan {
  readonly mode: ModeName
  readonly nodes: number
  readonly seed: number
  readonly settings: Readonly<Record<string, string>>
  /** Commands of every kind, which run without a pause. A step can have several lines. */
  readonly steps: readonly string[]
  /** Faults without random effects, under which the cluster settles. */
  readonly lastingFaults: readonly string[]
  /** Subjects that the settled cluster is asked about, with and without `not`. */
  readonly subjects: readonly string[]
  /** A claim that nothing has changed, made right after a fault. */
  readonly earlyClaim: { readonly fault: string; readonly claim: string } | null
  readonly isSaved: boolean
}

type Text = fc.Arbitrary<string>

const oneOf = (...texts: string[]): Text => fc.constantFrom(...texts)

/** A template whose placeholders are generated. A command is not shrunk, since each attempt costs a whole run. */
function text(parts: TemplateStringsArray, ...values: Text[]): Text {
  return fc.noShrink(fc.tuple(...values).map((chosen) => String.raw(parts, ...chosen).trim()))
}

export function nodeIds(count: number): string[] {
  return Array.from({ length: count }, (_, index) => `n${index + 1}`)
}

const SETTINGS: Readonly<Record<ModeName, Readonly<Record<string, Text>>>> = {
  raft: {
    preset: oneOf('fast', 'default'),
    'pre-vote': oneOf('on', 'off'),
    sync: oneOf('always', 'batch'),
    'snapshot-after': oneOf('20', '100'),
    'keep-tail': oneOf('5', '50'),
    inflight: oneOf('1', '4'),
    reads: oneOf('index', 'lease'),
  },
  dynamo: {
    r: oneOf('1', '2', '3'),
    w: oneOf('1', '2', '3'),
    quorum: oneOf('sloppy', 'strict'),
    sync: oneOf('always', 'batch'),
    strategy: oneOf('1', '2', '3'),
    'read-repair': oneOf('async', 'blocking', 'off'),
    'hinted-handoff': oneOf('on', 'off'),
    detector: oneOf('local', 'swim'),
    coordination: oneOf('client', 'server'),
  },
}

function vocabularyOf(mode: ModeName, count: number) {
  const ids = nodeIds(count)
  const isRaft = mode === 'raft'
  const id = oneOf(...ids)
  const newcomer = `n${count + 1}`
  const node = isRaft ? fc.oneof(id, oneOf('leader', 'follower')) : id
  const several = fc.subarray(ids, { minLength: 1, maxLength: count - 1 }).map((some) => some.join(' '))
  const nodes = fc.oneof(node, several)
  const key = oneOf('a', 'b', 'k1')
  const value = oneOf('1', '2', '3', '4', '5')
  const client = oneOf('c0', 'c1', 'c2')
  const duration = oneOf('10ms', '200ms', '700ms', '2s')
  const health = oneOf('healthy', 'degraded', 'unhealthy')

  const lastingFault = fc.oneof(
    text`${oneOf('kill', 'sleep', 'isolate', 'powercut')} ${nodes}`,
    text`partition ${nodes} | rest`,
    text`cut ${oneOf(...ids.flatMap((a) => ids.filter((b) => a !== b).flatMap((b) => [`${a} | ${b}`, `${a} -> ${b}`])))}`,
    text`disk ${nodes} ${oneOf('full', 'fail', 'slow=20ms', 'slow=4s')}`,
  )
  const fault = fc.oneof(
    { weight: 5, arbitrary: lastingFault },
    text`partition ${oneOf('halves', 'bridge')}`,
    text`powercut ${fc.oneof(nodes, oneOf('all'))} torn`,
    text`sleep ${nodes} for=${duration}`,
    text`hold ${node} -> rest`,
    text`cut ${client} | ${nodes}`,
    text`link ${node} | rest ${oneOf('loss=30%', 'delay=80ms jitter=40ms', 'delay=400ms', 'dup=30%', 'reorder=30%', 'corrupt=10%')}`,
    // A lease tolerates any jump of the wall clock, but only a small drift.
    text`clock ${node} ${oneOf('+5s', '-5s', 'drift=1%')}`,
    // Raft tolerates the loss of a minority's disks, so it is always the same node.
    ...(isRaft ? [oneOf(`wipe n${count}`)] : []),
  )
  const request = fc.oneof(
    text`put ${key} ${value}`,
    text`${oneOf('get', 'get', 'del')} ${key}`,
    ...(isRaft ? [text`cas ${key} ${value} ${value}`, text`add ${key} ${value}`, text`${oneOf('lock', 'unlock')} door`] : []),
  )
  const operation = text`${request} as=${client} ${fc.oneof(oneOf(''), text`via=${id}`)} ${oneOf('', 'timeout=500ms')} ${oneOf('', '&')}`
  const step = fc.oneof(
    { weight: 5, arbitrary: operation },
    { weight: 5, arbitrary: fault },
    { weight: 3, arbitrary: text`wait ${duration}` },
    {
      weight: 2,
      arbitrary: fc.oneof(oneOf('heal', 'undo', 'release', 'link clear', 'recover'), text`${oneOf('restart', 'wake')} ${nodes}`),
    },
    { weight: 2, arbitrary: text`load start clients=${oneOf('1', '3')} keys=${oneOf('2', '10')} rate=${oneOf('10/s', '40/s')}` },
    text`chaos start every=${oneOf('300ms', '1s')} hold=${oneOf('500ms', '2s')} keep=${oneOf('majority', 'none')}`,
    text`after ${duration} ${oneOf('kill', 'restart', 'isolate')} ${id}`,
    isRaft ? text`transfer ${id}` : text`set ${oneOf('r', 'w')}=${oneOf('1', '2', '3')}`,
    // A Dynamo node that leaves while it is dead may take the only copy of a write with it.
    oneOf(`join ${newcomer}`, ...(isRaft ? [`join ${newcomer}\nleave ${newcomer}`] : [])),
    oneOf('status', 'nodes', 'links', 'keys', 'peek a', 'metrics', 'mark', 'load stop', 'check nothing-lost'),
  )
  const subject = fc.oneof(
    health,
    text`predicted = ${health}`,
    text`${oneOf('failed', 'acked', 'unserved-ops')} ${oneOf('=', '<', '>=')} ${oneOf('1', '2')}`,
    text`local(a, ${fc.oneof(id, oneOf('all'))}) = ${value}`,
    ...(isRaft ? [text`leader = ${id}`, text`role(${fc.oneof(id, oneOf('all', 'n1,n2'))}) = ${oneOf('leader', 'follower')}`] : []),
  )
  const unchanged = oneOf(
    ...['healthy', 'not degraded', 'not unhealthy', 'ribbon = healthy', 'unserved-ops = 0', 'unknown = 0', 'not unserved-ops > 0'],
    ...(isRaft ? ['elections = 0', 'not elections > 0', 'leader = $leader', 'term = $term'] : []),
  )
  return { step, lastingFault, subject, unchanged }
}

export function labPlans(mode: ModeName, nodes: number): fc.Arbitrary<LabPlan> {
  const { step, lastingFault, subject, unchanged } = vocabularyOf(mode, nodes)
  return fc.record({
    mode: fc.constant(mode),
    nodes: fc.constant(nodes),
    seed: fc.noShrink(fc.integer({ min: 1, max: 99_999 })),
    steps: fc.array(step, { maxLength: 20, size: 'max' }),
    // A saved session doubles the cost of a lab.
    isSaved: fc.nat(3).map((draw) => draw === 3),
    earlyClaim: fc.option(fc.noShrink(fc.record({ fault: lastingFault, claim: unchanged })), { freq: 10 }),
    subjects: fc.array(fc.noShrink(subject), { maxLength: 6, size: 'max' }),
    lastingFaults: fc.array(lastingFault, { maxLength: 3, size: 'max' }),
    settings: fc.record(SETTINGS[mode], { requiredKeys: [] }) as fc.Arbitrary<Record<string, string>>,
  })
}
