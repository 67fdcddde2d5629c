/**
 * Raft mode under a steady load without faults: what a server holds, and the time of its restart, must stop growing. That shows only in a long
 * run, so it runs when `SPLITBRAIN_LEVEL_MINUTES=60` says how long. Only one follower ever restarts, and disk and memory are those of the other servers.
 */
import { expect, test } from 'vitest'
import type { LabHandle } from '../../src/api-types.ts'
import { median } from '../../src/bench/measurement/interleaved-rounds.ts'
import { lastIndex, metricRow, must, nodeColumn, openBuilt } from './soak.ts'

const MINUTES = Number(process.env.SPLITBRAIN_LEVEL_MINUTES ?? 0)
const NODES = 5
const PUTS_A_SECOND = 150
/** What grows in a straight line is half as large again in the last third as in the one before. */
const MAX_GROWTH = 1.2
/** Memory does not begin at 0. At 150 puts a second, this is 45 bytes for each put of 20 minutes. */
const MAX_MEMORY_GROWTH_BYTES = 8e6
/** Nor does the time of a restart. As a part of a restart in the idle cluster. */
const MAX_RESTART_GROWTH = 0.15
/** Nearly as many as a log has before a snapshot. */
const IDLE_PUTS = 15_000

interface Reading {
  readonly puts: number
  readonly entries: number
  readonly diskBytes: number
  readonly residentBytes: number
  readonly restartMs: number
  /** The same a moment later, in a cluster whose data does not change. Other programs slow both down. */
  readonly idleRestartMs: number
}

interface Course {
  readonly settings: Readonly<Record<string, string>>
  readonly rate: string
  readonly readings: number
  readonly putsBetween: number
}

test.runIf(MINUTES > 0)(
  `in ${MINUTES} minutes of puts, log, disk, memory and restart level off`,
  { timeout: 2 * MINUTES * 60_000 },
  async () => {
    const readings = await underLoad({ settings: {}, rate: `${PUTS_A_SECOND}/s`, readings: 2 * MINUTES, putsBetween: 30 * PUTS_A_SECOND })
    expect(stillGrowing(readings)).toEqual([])
  },
)

test.runIf(MINUTES > 0)('without snapshots, none of them levels off', async () => {
  const settings = { 'snapshot-after': '1000000', 'snapshot-size': '64mb' }
  const readings = await underLoad({ settings, rate: 'max', readings: 6, putsBetween: 75_000 })
  expect(stillGrowing(readings)).toEqual(['entries', 'diskBytes', 'residentBytes', 'restartMs'])
})

async function underLoad({ settings, rate, readings: wanted, putsBetween }: Course): Promise<readonly Reading[]> {
  const idle = await openCluster(settings)
  await putUpTo(idle, IDLE_PUTS, 'max')
  const loaded = await openCluster(settings)
  const readings: Reading[] = []
  while (readings.length < wanted) {
    await putUpTo(loaded, (readings.length + 1) * putsBetween, rate)
    readings.push({ ...(await held(loaded)), restartMs: await restartMs(loaded), idleRestartMs: await restartMs(idle) })
  }
  console.log([Object.keys(readings[0] ?? {}), ...readings.map(Object.values)].map((row) => row.join(' ')).join('\n'))
  return readings
}

interface Cluster {
  readonly lab: LabHandle
  /** The place among the nodes of the server that restarts. */
  readonly restarted: number
}

async function openCluster(settings: Course['settings']): Promise<Cluster> {
  const lab = await openBuilt({ nodes: NODES, seed: 11, settings })
  await must(lab, 'put city Oslo')
  const said = await must(lab, 'let one = follower')
  return { lab, restarted: Number(/n(\d)/.exec(said)?.[1]) - 1 }
}

/** The load ends before a restart, since new entries would add to its time. */
async function putUpTo({ lab }: Cluster, index: number, rate: string): Promise<void> {
  await must(lab, `load start clients=${rate === 'max' ? 64 : 8} keys=1000 rate=${rate} mix=put:100`)
  while ((await lastIndex(lab)) < index) await must(lab, 'wait 500ms')
  await must(lab, 'load stop')
}

async function held({ lab, restarted }: Cluster): Promise<Omit<Reading, 'restartMs' | 'idleRestartMs'>> {
  const mostOfOthers = (row: readonly number[]): number => Math.max(...row.filter((_, i) => i !== restarted))
  const table = await must(lab, 'nodes')
  const [firsts, lasts] = [nodeColumn(table, 'first'), nodeColumn(table, 'last')]
  return {
    puts: Math.max(...lasts),
    entries: mostOfOthers(lasts.map((last, i) => last - (firsts[i] ?? 0))),
    diskBytes: mostOfOthers(await metricRow(lab, 'log-bytes')),
    residentBytes: mostOfOthers(await metricRow(lab, 'rss-bytes')),
  }
}

/** Processor time from the start of the process until it has answered a read. */
async function restartMs({ lab, restarted }: Cluster): Promise<number> {
  for (const line of ['kill $one', 'restart $one', 'get city via=$one timeout=20s']) await must(lab, line)
  return Math.round(((await metricRow(lab, 'cpu-us'))[restarted] ?? Number.NaN) / 1000)
}

/** The last third of the readings against the one before it. A figure that is no number counts as growing. */
function stillGrowing(readings: readonly Reading[]): readonly string[] {
  const third = Math.floor(readings.length / 3)
  const [before, last] = [readings.slice(-2 * third, -third), readings.slice(-third)]
  const most = (some: readonly Reading[], name: keyof Reading): number => Math.max(...some.map((one) => one[name]))
  const restart = (some: readonly Reading[]): number => median(some.map((one) => one.restartMs / one.idleRestartMs))
  const isLevel = {
    entries: most(last, 'entries') <= most(before, 'entries') * MAX_GROWTH,
    diskBytes: most(last, 'diskBytes') <= most(before, 'diskBytes') * MAX_GROWTH,
    residentBytes: most(last, 'residentBytes') <= most(before, 'residentBytes') + MAX_MEMORY_GROWTH_BYTES,
    restartMs: restart(last) <= restart(before) + MAX_RESTART_GROWTH,
  }
  return Object.entries(isLevel).flatMap(([name, level]) => (level ? [] : [name]))
}
