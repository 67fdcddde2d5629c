/** Runs a few generated labs with fixed seeds. The deep part `generated` takes new ones. */
import { expect, test } from 'vitest'
import { repetitions } from '../../depth.ts'
import { claimPlans, type LabPlan } from './arbitraries.ts'
import { writeLab } from './lab-text.ts'
import { violationsOf } from './properties.ts'
import { runLabs } from './run-labs.ts'
import { describeFinding, findingsOf, MODES } from './search.ts'

const LIMIT_MS = 180_000
/** Each seed has another mode. */
const SEEDS = [...MODES.keys()].slice(0, repetitions(1, MODES.length))
const EMPTY: LabPlan = {
  mode: 'raft',
  nodes: 3,
  seed: 1,
  settings: {},
  steps: [],
  lastingFaults: [],
  subjects: [],
  earlyClaim: null,
  isSaved: false,
}

const propertiesViolatedBy = (run) => violationsOf(run).map(({ property }) => property)
const resultAt = ({ suite }, line) => suite.cases.flatMap(({ commands }) => commands).find((result) => result.line === line)

async function violatedProperties(plans: readonly Partial<LabPlan>[]): Promise<string[][]> {
  const runs = await runLabs(plans.map((plan, index) => writeLab(`plan-${index}`, { ...EMPTY, ...plan })))
  return runs.map(propertiesViolatedBy)
}

test('the labs of fixed seeds have every property', { timeout: 2 * LIMIT_MS }, async () => {
  expect((await findingsOf(SEEDS)).map(describeFinding)).toEqual([])
})

test('the early claims of fixed seeds fail or warn if they are false later', { tags: 'deep', timeout: LIMIT_MS }, async () => {
  expect((await findingsOf(SEEDS, 1, claimPlans)).map(describeFinding)).toEqual([])
})

test('a deliberate bug fails the lab, and all outputs agree on its violation', { timeout: LIMIT_MS }, async () => {
  const steps = ['let old = leader', 'partition $old | rest', 'wait 2s', 'put a 2 as=c1', 'get a as=c2 via=$old']
  const settings = { bug: 'local-reads', 'check-quorum': 'off' }
  expect(await violatedProperties([{ settings, steps, isSaved: true }])).toEqual([['passes']])
})

test('a badge that always says "healthy" violates all three rules of the health', { timeout: LIMIT_MS }, async () => {
  const steps = ['load start rate=10/s', 'isolate n1 n2', 'wait 10s']
  const [run] = await runLabs([writeLab('false-badge', { ...EMPTY, steps })])
  const isObserved = ({ type, which }) => type === 'health' && which === 'observed'
  const events = [{ ...run.events.find(isObserved), why: 'clients are served' }, ...run.events.filter((event) => !isObserved(event))]
  const rules = ['neverHealthyInFailure', 'clientsOverruleProbe', 'reasonsWereSeen']
  expect([run, { ...run, events }].map(propertiesViolatedBy)).toEqual([[], rules])
})

test('a claim that passes just after the change that makes it false violates earlyClaim', { tags: 'deep', timeout: LIMIT_MS }, async () => {
  const earlyClaim = { change: 'disk n3 full', claim: 'not degraded' }
  const [run] = await runLabs([writeLab('false-claim', { ...EMPTY, earlyClaim, isClaimOnly: true })])
  const { before, early } = run.lab.lines.claims
  const premature = structuredClone(run)
  resultAt(premature, early).actual = resultAt(run, before).actual
  expect([run, premature].map(propertiesViolatedBy)).toEqual([[], ['earlyClaim']])
})

test('a health that stays "degraded" while all writes fail violates badge', { tags: 'deep', timeout: LIMIT_MS }, async () => {
  const plan = FOUND['appends fail only once the chunks have been copied to a server that is cut off']
  const [run] = await runLabs([writeLab('stuck-badge', { ...EMPTY, ...plan })])
  const stuck = { ...run, events: run.events.filter(({ type, state }) => type !== 'health' || state !== 'unhealthy') }
  expect([run, stuck].map(propertiesViolatedBy)).toEqual([[], ['badge']])
})

const FOUND: Readonly<Record<string, Partial<LabPlan>>> = {
  'a full disk shows only at the next write': { earlyClaim: { change: 'disk n3 full', claim: 'not degraded' } },
  'a cut link shows only when a failure detector notices it': {
    mode: 'dynamo',
    nodes: 4,
    settings: { w: '3' },
    earlyClaim: { change: 'cut n1 -> n4', claim: 'healthy' },
  },
  'an isolated leader answers under its lease': {
    settings: { reads: 'lease' },
    earlyClaim: { change: 'isolate leader', subject: 'leader', claim: 'leader = $x' },
  },
  'a primary serves until its lease runs out': {
    mode: 'primary',
    settings: { lease: '1s' },
    earlyClaim: { change: 'cut v0 | all', claim: 'not unhealthy' },
  },
  'a master answers until it misses its chunkservers': { mode: 'gfs', earlyClaim: { change: 'isolate v0', claim: 'not unhealthy' } },
  'a subject that asks all processes has an earlier value although one has stopped': {
    mode: 'borg',
    nodes: 4,
    seed: 77904,
    isClaimOnly: true,
    earlyClaim: { change: 'powercut n1 n4', subject: 'host(j0.0)', claim: 'host(j0.0) = $x' },
  },
  'a job fails on two broken servers in a row': { mode: 'jobs', lastingFaults: ['set broken=n1,n2'] },
  'lookups that are slower than the probe still succeed': { mode: 'chord', nodes: 5, lastingFaults: ['powercut n1 n4 n5'] },
  'full disks do not stop a service that is only read': { mode: 'chord', nodes: 6, lastingFaults: ['disk all full'] },
  'only an isolated node answers the probe': { mode: 'bayou', nodes: 2, seed: 45924, lastingFaults: ['sleep n2', 'isolate n1'] },
  'an isolated database answers the probe': { mode: 'memcache', lastingFaults: ['isolate d0', 'isolate n1 n2'] },
  'the header shows a verdict that only the table asked for': { mode: 'dynamo', steps: ['put a 1 as=c1', 'put a 2 as=c2'] },
  'SWIM keeps a peer up behind a cut link': {
    mode: 'dynamo',
    nodes: 4,
    settings: { r: '1', w: '3', quorum: 'strict', detector: 'swim' },
    lastingFaults: ['cut n2 | n4'],
  },
  'a slow disk shows only when a write gives up on it': {
    mode: 'dynamo',
    nodes: 5,
    seed: 96388,
    earlyClaim: { change: 'disk n4 slow=4s', claim: 'healthy' },
  },
  'failing disks end the reads too': {
    mode: 'dynamo',
    settings: { w: '1' },
    earlyClaim: { change: 'disk n1 n2 fail', claim: 'not unhealthy' },
  },
  'with W = N a coordinator needs its own disk': {
    mode: 'dynamo',
    nodes: 5,
    seed: 24260,
    settings: { r: '1', w: '3', strategy: '2', detector: 'swim' },
    lastingFaults: ['disk n2 slow=4s'],
  },
  'slow disks do not hinder the reads of a large quorum': {
    mode: 'dynamo',
    settings: { r: '3', w: '1' },
    lastingFaults: ['disk n1 n3 slow=4s'],
  },
  'without the controller, only old clients are served': { mode: 'sharded', nodes: 6, seed: 40977, lastingFaults: ['kill v0'] },
  'a lone node serves its keys while no client reaches the one that answers the probe': {
    mode: 'chord',
    nodes: 7,
    seed: 68416,
    settings: { silence: '10m' },
    lastingFaults: ['isolate n1 n3 n4 n5 n6', 'powercut n7'],
  },
  'the probe is answered while all appends fail': {
    mode: 'gfs',
    seed: 80944,
    settings: { silence: '4s' },
    lastingFaults: ['link n1 | rest loss=100%'],
  },
  'the master reports missing replicas while all appends fail': {
    mode: 'gfs',
    seed: 83744,
    longTimeouts: { silence: '4s' },
    lastingFaults: ['link all | all loss=100%', 'kill n3'],
  },
  'the only failed writes began before the halts that they caused': {
    mode: 'gfs',
    seed: 87130,
    lastingFaults: ['cut v0 -> n3', 'disk n1 n2 fail'],
  },
  'only a few key ranges take writes': {
    mode: 'dynamo',
    nodes: 5,
    seed: 51562,
    settings: { w: '3', 'hinted-handoff': 'off' },
    lastingFaults: ['disk n5 full', 'link n1 | rest loss=100%'],
  },
  "a lab file's load is saved although none of its requests has ended": {
    mode: 'nfs',
    nodes: 1,
    steps: ['load start clients=3 rate=10/s'],
    isSaved: true,
  },
  "a lab file's load fails before a mark": {
    steps: ['isolate all', 'load start rate=10/s', 'wait 4s'],
    earlyClaim: { change: 'kill n1', claim: 'not unhealthy', isIdle: true },
    isSaved: true,
  },
  'appends fail only once the chunks have been copied to a server that is cut off': {
    mode: 'gfs',
    nodes: 4,
    seed: 35439,
    lastingFaults: ['disk n4 full', 'partition n1 n2 n4 | rest'],
  },
  'a check cannot read its keys': { steps: ['link all | all loss=100%', 'load start rate=10/s', 'wait 1s', 'check nothing-lost'] },
  'an early claim about the whole history is false': {
    earlyClaim: { earlierFault: 'isolate all', change: 'heal', claim: 'available' },
  },
  'creating a file that exists needs no disk': { mode: 'nfs', nodes: 1, lastingFaults: ['disk n1 full'] },
}

test('the causes of earlier findings are gone', { tags: 'deep' }, async () => {
  const violated = await violatedProperties(Object.values(FOUND))
  expect(Object.keys(FOUND).filter((_, index) => violated[index]?.length !== 0)).toEqual([])
})
