/** Holds the latency of simulated Dynamo across zones to a formula from the paper. It uses no rule of the product. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { repetitions } from '../../depth.ts'
import { simulatedTable } from '../simulated-table.ts'

interface Layout {
  /** The one-way delay between two zones, as `delaysMs[higher][lower]`. */
  readonly delaysMs: number[][]
  /** The zone of n1, n2 and so on. A zone may have no node. */
  readonly nodeZones: number[]
  readonly n: number
  readonly r: number | 'local'
  readonly w: number | 'local'
  readonly quorum: 'sloppy' | 'strict'
  /** The formula has no term for the disk. A sync takes about a millisecond, which only a long distance leaves room for. */
  readonly sync: 'always' | 'never'
}

interface Request {
  readonly f: string
  readonly key: string
  readonly zone: number
  /** The zone of each replica of the key. */
  readonly replicaZones: number[]
  readonly ms: number
}

function roundTripMs({ delaysMs }: Layout, a: number, b: number): number {
  return a === b ? 0 : 2 * delaysMs[Math.max(a, b)][Math.min(a, b)]
}

/**
 * The client sends its request to one of the key's N replicas (§6.4), the nearest. That coordinator asks all N, and answers after R or W
 * replies, of which its own is one (§4.5). Cassandra's LOCAL_QUORUM waits for a majority of the replicas in the coordinator's data centre.
 * Returns one time for each coordinator, since several may be equally near.
 */
function expectedMs(layout: Layout, { f, zone, replicaZones }: Request): number[] {
  const size = f === 'get' ? layout.r : layout.w
  const toCoordinatorMs = Math.min(...replicaZones.map((other) => roundTripMs(layout, zone, other)))
  const coordinatorZones = replicaZones.filter((other) => roundTripMs(layout, zone, other) === toCoordinatorMs)
  return coordinatorZones.map((coordinatorZone) => {
    const counting = size === 'local' ? replicaZones.filter((other) => other === coordinatorZone) : replicaZones
    const needed = size === 'local' ? Math.floor(counting.length / 2) + 1 : size
    const repliesMs = counting.map((other) => roundTripMs(layout, coordinatorZone, other)).sort((a, b) => a - b)
    return toCoordinatorMs + repliesMs[needed - 1]
  })
}

/**
 * The formula holds without jitter, but the simulated computer draws the time of each datagram and timer. This is the most by which
 * one request can differ from the median for that reason: 8 datagrams of ±0.1 ms, and 4 timers of 0.2 ms.
 */
const COMPUTER_JITTER_MS = 8 * 0.1 + 4 * 0.2

/** The median of each kind of request must be within 5 % plus 2 ms. Every request must be too, apart from the computer's jitter. */
function findMisses(layout: Layout, requests: Request[]) {
  return [...Map.groupBy(requests, ({ f, key, zone }) => `${f} ${key} from z${zone}`)].flatMap(([kind, group]) => {
    const formulaMs = expectedMs(layout, group[0])
    const isWithin = (ms: number, jitterMs: number) => formulaMs.some((wanted) => Math.abs(ms - wanted) <= 0.05 * wanted + 2 + jitterMs)
    const times = group.map(({ ms }) => ms).sort((a, b) => a - b)
    const fits = isWithin(times[Math.floor(times.length / 2)], 0) && times.every((ms) => isWithin(ms, COMPUTER_JITTER_MS))
    return fits ? [] : [{ kind, formulaMs, times }]
  })
}

const KEYS = ['apple', 'pear', 'plum']
/** The pause between the rounds gives a client time to take a far node for a slow one. */
const ROUNDS = 5

function writeLab({ delaysMs, nodeZones, n, r, w, quorum, sync }: Layout): string {
  const clients = delaysMs.map((_, zone) => `c${zone + 1}`)
  const zones = clients.map(
    (client, zone) => `z${zone}: [${[...nodeZones.flatMap((own, at) => (own === zone ? [`n${at + 1}`] : [])), client]}]`,
  )
  const delays = delaysMs.flatMap((row, a) => row.map((ms, b) => `z${b}-z${a}: ${ms}ms`))
  const forAll = (...commands) =>
    clients.flatMap((client) => KEYS.flatMap((key) => commands.map((command) => `${command(key)} as=${client}`)))
  const steps = [
    ...KEYS.map((key) => `let ${key} = replicas(${key})`),
    // A client's first write through a node also fetches the map, and that node's incarnation.
    ...forAll((key) => `put ${key} first`),
    ...Array.from({ length: ROUNDS }, () => [
      'wait 1s',
      ...forAll(
        (key) => `get ${key}`,
        (key) => `put ${key} timed`,
      ),
    ]).flat(),
  ]
  const front = {
    mode: 'dynamo',
    nodes: nodeZones.length,
    zones: `{${zones.join(', ')}}`,
    'zone-delay': `{${delays.join(', ')}}`,
    'detector-timeout': '600ms',
    'forward-timeout': '600ms',
    ...{ n, r, w, quorum, sync },
  }
  const settings = Object.entries(front).map(([name, value]) => `${name}: ${value}`)
  const lines = steps.flatMap((step) => (/^(get|let) /.test(step) ? [`> ${step}`, '*'] : [`> ${step}`]))
  return ['---', ...settings, '---', '```lab', ...lines, '```', ''].join('\n')
}

function readRequests({ nodeZones }: Layout, commands): Request[] {
  const replicaZones = new Map()
  const requests: Request[] = []
  for (const { command, actual, ms } of commands) {
    const [f, key, value] = command.split(' ')
    if (f === 'let')
      replicaZones.set(
        key,
        [...actual.matchAll(/\bn(\d+)/g)].map(([, number]) => nodeZones[number - 1]),
      )
    if (f === 'get' || value === 'timed')
      requests.push({ f, key, zone: command.split('as=c')[1] - 1, replicaZones: replicaZones.get(key), ms })
  }
  return requests
}

const add = simulatedTable('--seed', '1')

function measure(layout: Layout) {
  const result = add(writeLab(layout))
  return async () => {
    const { status, cases } = await result()
    const commands = cases.flatMap((block) => block.commands)
    expect([status, commands.filter(({ passed }) => !passed)]).toEqual(['passed', []])
    return readRequests(layout, commands)
  }
}

const delayMs = fc.oneof(fc.integer({ min: 1, max: 10 }), fc.integer({ min: 10, max: 150 }))
const layouts = fc.record({ zones: fc.integer({ min: 2, max: 4 }), n: fc.integer({ min: 1, max: 6 }) }).chain(({ zones, n }) => {
  const size = fc.oneof({ arbitrary: fc.integer({ min: 1, max: n }), weight: 2 }, { arbitrary: fc.constant('local'), weight: 1 })
  return fc.record({
    delaysMs: fc.tuple(...Array.from({ length: zones }, (_, zone) => fc.array(delayMs, { minLength: zone, maxLength: zone }))),
    nodeZones: fc.array(fc.nat(zones - 1), { minLength: n, maxLength: 8 }),
    n: fc.constant(n),
    r: size,
    w: size,
    quorum: fc.constantFrom('sloppy', 'strict'),
    sync: fc.constant('never'),
  })
})

const CONTINENTS: Layout = {
  delaysMs: [[], [40], [110, 80]],
  nodeZones: [0, 1, 2, 0, 1, 2],
  n: 3,
  r: 2,
  w: 3,
  quorum: 'sloppy',
  sync: 'always',
}
const LOCAL_QUORUMS: Layout = { ...CONTINENTS, n: 6, r: 'local', w: 'local', sync: 'never' }
const allLayouts = [CONTINENTS, LOCAL_QUORUMS, ...(await fc.sample(fc.noBias(layouts), { numRuns: repetitions(1, 100) }))]
const measurements = allLayouts.map(measure)
const [measureContinents] = measurements

for (const [at, layout] of allLayouts.entries()) {
  test(`every request takes what the formula says: ${JSON.stringify(layout)}`, async () => {
    const requests = await measurements[at]()
    expect(requests.map(({ replicaZones }) => replicaZones.length)).toEqual(
      Array(2 * ROUNDS * KEYS.length * layout.delaysMs.length).fill(layout.n),
    )
    expect(findMisses(layout, requests)).toEqual([])
  }, 600_000)
}

test.for([
  [1, 0],
  [2, 0],
  [2, 1],
])('the formula misses if the distance between the zones %i and %i is a fifth off', async ([a, b]) => {
  const delaysMs = structuredClone(CONTINENTS.delaysMs)
  delaysMs[a][b] *= 1.2
  expect(findMisses({ ...CONTINENTS, delaysMs }, await measureContinents())).not.toEqual([])
})
