/**
 * Raft mode under a steady load without faults: what a server holds must stop growing. That shows only in a long run, so it runs when
 * `SPLITBRAIN_LEVEL_MINUTES=60` says how long. Only one follower ever restarts, and disk and memory are those of the other servers.
 */
import { expect, test } from 'vitest'
import type { LabHandle } from '../../src/api-types.ts'
import { lastIndex, metricRow, must, nodeColumn, openBuilt } from './soak.ts'

const MINUTES = Number(process.env.SPLITBRAIN_LEVEL_MINUTES ?? 0)
const NODES = 5
/** What grows in a straight line is half as large again in the last third as in the one before. */
const MOST_GROWTH = 1.2
/** Memory does not begin at 0. At 150 puts a second, this is 45 bytes for each put of 20 minutes. */
const MOST_MEMORY_GROWTH_BYTES = 8e6

interface Reading {
  readonly puts: number
  readonly entries: number
  readonly diskBytes: number
  readonly residentBytes: number
  /** Processor time from the start of the process until it has answered a read. Other programs change it less than the time on a clock. */
  readonly restartMs: number
}

test.runIf(MINUTES > 0)(`in ${MINUTES} minutes of puts, log, disk and memory level off`, { timeout: (MINUTES + 10) * 60_000 }, async () => {
  const readings = await underLoad({}, 2 * MINUTES, '30s')
  console.log(['puts entries diskBytes residentBytes restartMs', ...readings.map((one) => Object.values(one).join(' '))].join('\n'))
  expect(stillGrowing(readings)).toEqual([])
})

test('without snapshots, log and disk do not level off', async () => {
  const readings = await underLoad({ 'snapshot-after': '1000000' }, 3, '3s')
  expect(stillGrowing(readings)).toEqual(expect.arrayContaining(['entries', 'diskBytes']))
})

async function underLoad(settings: Readonly<Record<string, string>>, times: number, pause: string): Promise<readonly Reading[]> {
  const lab = await openBuilt({ nodes: NODES, seed: 11, settings })
  await must(lab, 'put city Oslo')
  const restarted = await must(lab, 'let one = follower').then((said) => Number(/n(\d)/.exec(said)?.[1]) - 1)
  await must(lab, 'load start clients=8 keys=1000 rate=150/s mix=put:100')
  const readings: Reading[] = []
  while (readings.length < times) {
    // On a busy machine a pause may bring few puts. Each reading has at least as many new ones as the first.
    const least = (readings.at(-1)?.puts ?? 0) + (readings[0]?.puts ?? 0) * 0.9
    await must(lab, `wait ${pause}`)
    while ((await lastIndex(lab)) < least) await must(lab, 'wait 200ms')
    readings.push(await read(lab, restarted))
  }
  return readings
}

/** `restarted`: the place of that server among the nodes. */
async function read(lab: LabHandle, restarted: number): Promise<Reading> {
  const mostOfOthers = (row: readonly number[]): number => Math.max(...row.filter((_, i) => i !== restarted))
  const table = await must(lab, 'nodes')
  const [firsts, lasts] = [nodeColumn(table, 'first'), nodeColumn(table, 'last')]
  const held = {
    puts: Math.max(...lasts),
    entries: mostOfOthers(lasts.map((last, i) => last - (firsts[i] ?? 0))),
    diskBytes: mostOfOthers(await metricRow(lab, 'log-bytes')),
    residentBytes: mostOfOthers(await metricRow(lab, 'rss-bytes')),
  }
  for (const line of ['kill $one', 'restart $one', 'get city via=$one timeout=20s']) await must(lab, line)
  return { ...held, restartMs: Math.round(((await metricRow(lab, 'cpu-us'))[restarted] ?? Number.NaN) / 1000) }
}

/** The last third of the readings against the one before it. */
function stillGrowing(readings: readonly Reading[]): readonly string[] {
  const third = Math.floor(readings.length / 3)
  const most = (name: keyof Reading, from: number, to?: number): number => Math.max(...readings.slice(from, to).map((one) => one[name]))
  return (['entries', 'diskBytes', 'residentBytes'] as const).filter((name) => {
    const before = most(name, -2 * third, -third)
    return most(name, -third) > (name === 'residentBytes' ? before + MOST_MEMORY_GROWTH_BYTES : before * MOST_GROWTH)
  })
}
