/** Holds the latency of simulated Raft across zones to a formula from Ongaro's dissertation. It uses no rule of the product. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { repetitions } from '../../depth.ts'
import { simulatedTable } from '../simulated-table.ts'

interface Layout {
  /** The one-way delay between two zones, as `delaysMs[higher][lower]`. */
  readonly delaysMs: number[][]
  /** The zone of n1, n2 and so on. */
  readonly nodeZones: number[]
  readonly reads: 'index' | 'lease'
  /** The formula has no term for the disk. A sync takes up to 1.2 ms, which only a long distance leaves room for. */
  readonly sync: 'always' | 'never'
}

function roundTripMs({ delaysMs }: Layout, a: number, b: number): number {
  return a === b ? 0 : 2 * delaysMs[Math.max(a, b)][Math.min(a, b)]
}

/**
 * A client sends its request to the leader (§6.2). An entry is committed once a majority has it (§3.5), and a read is answered once a
 * majority has acknowledged a heartbeat (§6.4). The leader is one of that majority. Under a lease, it answers a read alone (§6.4.1).
 */
function expectedMs(layout: Layout, { f, zone, leader }): number {
  const leaderZone = layout.nodeZones[leader]
  const toLeaderMs = roundTripMs(layout, zone, leaderZone)
  if (f === 'get' && layout.reads === 'lease') return toLeaderMs
  const answersMs = layout.nodeZones.map((nodeZone) => roundTripMs(layout, leaderZone, nodeZone)).sort((a, b) => a - b)
  const majority = Math.floor(layout.nodeZones.length / 2) + 1
  return toLeaderMs + answersMs[majority - 1]
}

/**
 * The formula holds without jitter, but the simulated computer draws the time of each datagram and timer. This is the most by which
 * one request can differ from the median for that reason: 8 datagrams of ±0.1 ms, and 4 timers of 0.2 ms.
 */
const COMPUTER_JITTER_MS = 8 * 0.1 + 4 * 0.2

function groupByKind(requests) {
  return Map.groupBy(requests, ({ period, zone, isLoad, f }) => `${period} z${zone} ${isLoad ? 'load' : 'single'} ${f}`)
}

/** The median of each kind of request must be within 5 % plus 2 ms. Every request must be too, apart from the computer's jitter. */
function findMisses(layout: Layout, requests) {
  return [...groupByKind(requests)].flatMap(([kind, group]) => {
    const formulaMs = expectedMs(layout, group[0])
    const boundMs = 0.05 * formulaMs + 2
    const times = group.map(({ ms }) => ms).sort((a, b) => a - b)
    const medianMs = times[Math.floor(times.length / 2)]
    const outliers = times.filter((ms) => Math.abs(ms - formulaMs) > boundMs + COMPUTER_JITTER_MS)
    return Math.abs(medianMs - formulaMs) > boundMs || outliers.length > 0 ? [{ kind, formulaMs, medianMs, outliers }] : []
  })
}

const PERIODS = ['before', 'after']
const SINGLE_REQUESTS = 7

/** A key tells the test what a request was for. The load of each period and zone has a key of its own. */
function planKeys({ delaysMs }: Layout) {
  const places = PERIODS.flatMap((period) => delaysMs.map((_, zone) => ({ period, zone })))
  return places.map((place, at) => ({ ...place, number: at + 1, singleKey: `s${at + 1}`, loadKey: `k${at + 1}` }))
}

function writeLab(layout: Layout): string {
  const { delaysMs, nodeZones, reads, sync } = layout
  const writer = (zone) => `c${zone + 1}`
  const reader = (zone) => `c${zone + 11}`
  const zones = delaysMs.map((_, zone) => {
    const nodes = nodeZones.flatMap((own, at) => (own === zone ? [`n${at + 1}`] : []))
    return `z${zone}: [${[...nodes, writer(zone), reader(zone)]}]`
  })
  const delays = delaysMs.flatMap((row, a) => row.map((ms, b) => `z${b}-z${a}: ${ms}ms`))
  const [before, after] = PERIODS.map((wanted) =>
    planKeys(layout)
      .filter(({ period }) => period === wanted)
      .flatMap(({ zone, number, singleKey }) => [
        // A client's first request under a leader has to find that leader.
        `put search 1 as=${writer(zone)}`,
        `get search as=${reader(zone)}`,
        ...Array.from({ length: SINGLE_REQUESTS }, () => [
          `put ${singleKey} 1 as=${writer(zone)}`,
          `get ${singleKey} as=${reader(zone)}`,
        ]).flat(),
        `load start zone=z${zone} clients=8 rate=60/s keys=1 first-key=${number} mix=put:50,get:50`,
        'wait 3s',
        'load stop',
      ]),
  )
  const front = [`nodes: ${nodeZones.length}`, `zones: {${zones.join(', ')}}`, `zone-delay: {${delays.join(', ')}}`, `reads: ${reads}`]
  const steps = [...before, 'transfer follower', ...after].map((step) => `> ${step}`)
  return ['---', 'mode: raft', 'election: 800-1600', `sync: ${sync}`, ...front, '---', '```lab', ...steps, '```', ''].join('\n')
}

/** Returns the single requests, and those of each load client after its first write, which has found the leader and opened a session. */
function readRequests(layout: Layout, folder: string) {
  const readLines = (name) =>
    readFileSync(join(folder, name), 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
  const elections = readLines('events.jsonl').filter(({ event }) => event?.type === 'became-leader')
  const keys = planKeys(layout)
  const invokedNs = new Map()
  const hasWritten = new Set()
  const requests = []
  for (const { type, kind, process, client, f, key, time } of readLines('history.jsonl')) {
    // The final reads follow this event, and ask every node.
    if (kind === 'recover') break
    const place = keys.find(({ singleKey, loadKey }) => key === singleKey || key === loadKey)
    if (place === undefined) continue
    if (type === 'invoke') {
      invokedNs.set(process, time)
      continue
    }
    const isLoad = key === place.loadKey
    const leader = Number(elections.findLast((election) => election.time < time).node.slice(1)) - 1
    const ms = (time - invokedNs.get(process)) / 1e6
    if (!isLoad || hasWritten.has(`${client} ${key}`))
      requests.push({ period: place.period, zone: place.zone, isLoad, f, type, leader, ms })
    if (f === 'put') hasWritten.add(`${client} ${key}`)
  }
  return requests
}

/** A command keeps only its last twenty run folders, so a table has no more labs. */
const LABS_PER_TABLE = 20

function measure(layout: Layout, add) {
  const result = add(writeLab(layout))
  return async () => {
    const { status, folder } = await result()
    expect(status).toBe('passed')
    return readRequests(layout, folder)
  }
}

const delayMs = fc.oneof(fc.integer({ min: 1, max: 10 }), fc.integer({ min: 10, max: 150 }))
const layouts = fc.integer({ min: 2, max: 4 }).chain((zones) =>
  fc.record({
    delaysMs: fc.tuple(...Array.from({ length: zones }, (_, zone) => fc.array(delayMs, { minLength: zone, maxLength: zone }))),
    nodeZones: fc.array(fc.nat(zones - 1), { minLength: 2, maxLength: 7 }),
  }),
)
const generated = (await fc.sample(fc.noBias(layouts), { numRuns: repetitions(1, 39) })).map(
  (layout, at): Layout => ({ ...layout, reads: at % 2 === 0 ? 'index' : 'lease', sync: 'never' }),
)
const CONTINENTS: Layout = { delaysMs: [[], [40], [110, 80]], nodeZones: [0, 1, 2], reads: 'index', sync: 'always' }
const allLayouts = [CONTINENTS, ...generated]
const tables = Array.from({ length: Math.ceil(allLayouts.length / LABS_PER_TABLE) }, () => simulatedTable('--seed', '1'))
const measurements = allLayouts.map((layout, at) => measure(layout, tables[Math.floor(at / LABS_PER_TABLE)]))
const [measureContinents] = measurements

for (const [at, layout] of allLayouts.entries()) {
  test(`every request takes what the formula says: ${JSON.stringify(layout)}`, async () => {
    const requests = await measurements[at]()
    expect(requests.filter(({ type }) => type !== 'ok')).toEqual([])
    expect(groupByKind(requests).size, 'reads and writes, single and of a load, in each period and zone').toBe(4 * planKeys(layout).length)
    expect(new Set(requests.map(({ leader }) => leader)).size).toBe(2)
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
