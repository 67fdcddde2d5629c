/**
 * Tests that a Raft server's log, disk use, memory and restart time stop growing under steady load without faults. This needs a long run,
 * whose duration `SPLITBRAIN_LEVEL_MINUTES` sets. One follower is restarted repeatedly; disk and memory are
 * measured on the other servers.
 */
import { expect, test } from 'vitest'
import type { LabHandle } from '../../../src/api-types.ts'
import { median } from '../../../src/bench/measurement/interleaved-rounds.ts'
import { lastIndex, metricRow, must, nodeColumn, openBuilt } from '../load/soak.ts'

const MINUTES = Number(process.env.SPLITBRAIN_LEVEL_MINUTES ?? 60)
const NODES = 5
const PUTS_A_SECOND = 150
/** The allowed ratio between the peaks of the run's last and middle third. Linear growth would give 1.5. */
const MAX_GROWTH = 1.2
/** Memory has a large baseline, so its limit is absolute. At 150 puts a second for 20 minutes, this is 45 bytes per put. */
const MAX_MEMORY_GROWTH_BYTES = 8e6
/** Restart time has a baseline too, so its allowed growth is a fraction of the restart time in the idle cluster. */
const MAX_RESTART_GROWTH = 0.15
/** Puts written to the idle cluster: nearly as many entries as a log holds before a snapshot is taken. */
const IDLE_PUTS = 15_000

interface Reading {
  readonly puts: number
  readonly entries: number
  readonly diskBytes: number
  readonly residentBytes: number
  readonly restartMs: number
  /** The restart time measured just afterwards in an idle cluster. It is a control, because machine load slows both restarts. */
  readonly idleRestartMs: number
}

interface Course {
  readonly settings: Readonly<Record<string, string>>
  readonly rate: string
  readonly readings: number
  readonly putsBetween: number
}

test(`in ${MINUTES} minutes of puts, log, disk, memory and restart level off`, { timeout: 2 * MINUTES * 60_000 }, async () => {
  const readings = await underLoad({ settings: {}, rate: `${PUTS_A_SECOND}/s`, readings: 2 * MINUTES, putsBetween: 30 * PUTS_A_SECOND })
  expect(stillGrowing(readings)).toEqual([])
})

test('without snapshots, log entries, disk use, memory and restart time all keep growing', async () => {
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
  /** The index of the restarting server in the list of nodes. */
  readonly restarted: number
}

async function openCluster(settings: Course['settings']): Promise<Cluster> {
  const lab = await openBuilt({ nodes: NODES, seed: 11, settings })
  await must(lab, 'put city Oslo')
  const said = await must(lab, 'let one = follower')
  return { lab, restarted: Number(/n(\d)/.exec(said)?.[1]) - 1 }
}

/** Runs a load until the log reaches `index`, then stops it, because new entries would lengthen the restart measured next. */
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

/** Restarts the follower and returns its CPU time from process start until it has answered a read. */
async function restartMs({ lab, restarted }: Cluster): Promise<number> {
  for (const line of ['kill $one', 'restart $one', 'get city via=$one timeout=20s']) await must(lab, line)
  return Math.round(((await metricRow(lab, 'cpu-us'))[restarted] ?? Number.NaN) / 1000)
}

/** Returns the names of the metrics that grew from the middle third of the readings to the last. NaN counts as growth. */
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
