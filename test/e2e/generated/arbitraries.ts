/** Generates plans of labs. Every fault and setting is one under which the mode keeps its guarantees. */
import * as fc from 'fast-check'
import { type EarlyClaim, earlyClaims } from './early-claims.ts'
import { isAskedByNode, type ModeName, profileOf } from './mode-profiles.ts'

export interface LabPlan {
  readonly mode: ModeName
  readonly nodes: number
  readonly seed: number
  readonly settings: Readonly<Record<string, string>>
  /** Commands of every kind, which run without a pause. A step can have several lines. */
  readonly steps: readonly string[]
  /** Faults and overloads without random effects, under which the cluster settles. */
  readonly lastingFaults: readonly string[]
  /** Subjects that the settled cluster is asked about, with and without `not`. */
  readonly subjects: readonly string[]
  readonly earlyClaim: EarlyClaim | null
  /** Settings under which a fault takes long to show. */
  readonly longTimeouts?: Readonly<Record<string, string>> | null
  /** Set if the lab has only the early claim. */
  readonly isClaimOnly?: true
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

function vocabularyOf(mode: ModeName, count: number) {
  const ids = nodeIds(count)
  const isRaft = mode === 'raft'
  const isCore = isAskedByNode(mode)
  const { helpers, read, write, steps, overloads } = profileOf(mode)
  const processes = [...ids, ...helpers]
  const links = processes.flatMap((a) => processes.filter((b) => a !== b).flatMap((b) => [`${a} | ${b}`, `${a} -> ${b}`]))
  const ifAny = (texts: readonly string[]): Text[] => (texts.length === 0 ? [] : [fc.noShrink(oneOf(...texts))])
  const id = oneOf(...ids)
  const newcomer = `n${count + 1}`
  const node = isRaft ? fc.oneof(id, oneOf('leader', 'follower')) : id
  const several = fc.subarray(ids, { minLength: 1, maxLength: isCore ? count - 1 : count }).map((some) => some.join(' '))
  const nodes = fc.oneof(node, several)
  const key = oneOf('a', 'b', 'k1')
  const value = oneOf('1', '2', '3', '4', '5')
  const client = oneOf('c0', 'c1', 'c2')
  const duration = oneOf('10ms', '200ms', '700ms', '2s')
  const diskFault = oneOf('full', 'fail', 'slow=20ms', 'slow=4s')
  const health = oneOf('healthy', 'degraded', 'unhealthy')

  const lastingFault = fc.oneof(
    text`${oneOf('kill', 'sleep', 'isolate', 'powercut')} ${nodes}`,
    text`partition ${nodes} | rest`,
    ...ifAny(links.map((link) => `cut ${link}`)),
    text`link ${oneOf('all | all', 'n1 | rest', ...helpers.map((helper) => `${helper} | all`))} loss=100%`,
    ...ifAny(helpers.flatMap((helper) => [`kill ${helper}`, `sleep ${helper}`, `isolate ${helper}`, `cut ${helper} | all`])),
    text`disk ${nodes} ${diskFault}`,
    text`disk ${oneOf('all', ...helpers)} ${diskFault}`,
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
  )
  const request = fc.oneof(
    text`put ${key} ${value}`,
    text`${oneOf('get', 'get', 'del')} ${key}`,
    ...(isRaft ? [text`cas ${key} ${value} ${value}`, text`add ${key} ${value}`, text`${oneOf('lock', 'unlock')} door`] : []),
  )
  const operation = isCore
    ? text`${request} as=${client} ${fc.oneof(oneOf(''), text`via=${id}`)} ${oneOf('', 'timeout=500ms')} ${oneOf('', '&')}`
    : text`${oneOf(read(1), write(1), write(2))} as=${client} ${oneOf('', '&')}`
  // A Dynamo node that leaves while it is dead may take the only copy of a write with it.
  const joins = [`join ${newcomer}`, `join ${newcomer}\n${isRaft ? '' : 'recover\n'}leave ${newcomer}`]
  const step = fc.oneof(
    { weight: 5, arbitrary: operation },
    { weight: 5, arbitrary: fault },
    { weight: 3, arbitrary: text`wait ${duration}` },
    {
      weight: 2,
      arbitrary: fc.oneof(oneOf('heal', 'undo', 'release', 'link clear', 'recover'), text`${oneOf('restart', 'wake')} ${nodes}`),
    },
    {
      weight: 2,
      arbitrary: text`load start clients=${oneOf('1', '3')} ${isCore ? text`keys=${oneOf('2', '10')} rate=${oneOf('10/s', '40/s')}` : oneOf('rate=10/s')}`,
    },
    text`chaos start every=${oneOf('300ms', '1s')} hold=${oneOf('500ms', '2s')} keep=${oneOf('majority', 'none')}`,
    text`after ${duration} ${oneOf('kill', 'restart', 'isolate')} ${id}`,
    ...ifAny(steps).map((arbitrary) => ({ weight: 2, arbitrary })),
    ...ifAny(isCore ? joins : []),
    oneOf('status', 'nodes', 'links', 'metrics', 'mark', 'load stop', ...(isCore ? ['keys', 'peek a', 'check nothing-lost'] : [])),
  )
  const subject = fc.oneof(
    health,
    text`predicted = ${health}`,
    text`${oneOf('failed', 'acked', 'unserved-ops')} ${oneOf('=', '<', '>=')} ${oneOf('1', '2')}`,
    ...(isCore ? [text`local(a, ${fc.oneof(id, oneOf('all'))}) = ${value}`] : []),
    ...(isRaft ? [text`leader = ${id}`, text`role(${fc.oneof(id, oneOf('all', 'n1,n2'))}) = ${oneOf('leader', 'follower')}`] : []),
  )
  const lasting = fc.oneof({ weight: 4, arbitrary: lastingFault }, ...ifAny(overloads))
  return { step, lasting, lastingFault, subject }
}

export function labPlans(mode: ModeName, nodes: number): fc.Arbitrary<LabPlan> {
  const { step, lasting, lastingFault, subject } = vocabularyOf(mode, nodes)
  const choices = Object.entries(profileOf(mode).settings).map(([name, values]) => [name, oneOf(...values)])
  return fc.record({
    mode: fc.constant(mode),
    nodes: fc.constant(nodes),
    seed: fc.noShrink(fc.integer({ min: 1, max: 99_999 })),
    steps: fc.array(step, { maxLength: isAskedByNode(mode) ? 20 : 8, size: 'max' }),
    // A saved session doubles the cost of a lab.
    isSaved: fc.nat(isAskedByNode(mode) ? 3 : 15).map((draw) => draw === 3),
    earlyClaim: fc.option(fc.noShrink(earlyClaims(mode, nodeIds(nodes), lastingFault)), { freq: 10 }),
    subjects: fc.array(fc.noShrink(subject), { maxLength: 6, size: 'max' }),
    lastingFaults: fc.array(lasting, { maxLength: 3, size: 'max' }),
    settings: fc.record(Object.fromEntries(choices), { requiredKeys: [] }) as fc.Arbitrary<Record<string, string>>,
    longTimeouts: fc.constantFrom(null, null, ...profileOf(mode).longTimeouts),
  })
}

/** These labs cost a fraction of the others, so that a search reaches many more claims. */
export function claimPlans(mode: ModeName, nodes: number): fc.Arbitrary<LabPlan> {
  const earlyClaim = earlyClaims(mode, nodeIds(nodes), vocabularyOf(mode, nodes).lastingFault)
  const timeouts = fc.constantFrom(null, ...profileOf(mode).longTimeouts)
  return fc.noShrink(fc.tuple(labPlans(mode, nodes), earlyClaim, timeouts)).map(([plan, claim, long]) => ({
    ...plan,
    longTimeouts: long,
    earlyClaim: claim,
    isClaimOnly: true,
  }))
}
