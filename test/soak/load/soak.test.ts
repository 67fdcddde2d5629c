import { expect, test } from 'vitest'
import { acknowledged, KINDS, lastIndex, metricRow, must, openBuilt, watchEvents } from './soak.ts'

/** The maximum resident memory per log entry on a node. */
const MAX_BYTES_AN_ENTRY = 400
/** Enough entries that a leak of one kilobyte per entry would clearly exceed the limit. */
const ENTRIES = 60_000
const LIMIT_S = 300

const mean = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length

test(`${ENTRIES} entries cost a node at most ${MAX_BYTES_AN_ENTRY} bytes each`, async () => {
  const lab = await openBuilt({ nodes: 3, seed: 13, settings: { preset: 'fast' } })
  await must(lab, 'load start clients=48 keys=500 rate=max mix=put:100 timeout=10s')
  const before = await reach(ENTRIES / 3)
  const after = await reach(before.entries + ENTRIES)
  const entries = after.entries - before.entries
  const growth = after.rss.map((bytes, i) => bytes - (before.rss[i] ?? 0))
  console.log(`${entries} entries; ${growth.map((bytes) => (bytes / entries).toFixed(0)).join(' ')} bytes an entry`)
  expect(entries).toBeGreaterThan(ENTRIES / 3)
  expect(mean(growth)).toBeLessThan(entries * MAX_BYTES_AN_ENTRY)

  /** Waits until the log has `wanted` entries or half the time limit is over. Returns each node's memory and the entry count. */
  async function reach(wanted: number): Promise<{ readonly rss: readonly number[]; readonly entries: number }> {
    for (let seconds = 0; seconds < LIMIT_S / 2 && (await lastIndex(lab)) < wanted; seconds++) await must(lab, 'wait 1s')
    return { rss: await metricRow(lab, 'rss-bytes'), entries: await lastIndex(lab) }
  }
})

test('acknowledged writes survive two minutes of chaos with no majority kept and repeated full power cuts', async () => {
  const lab = await openBuilt({ nodes: 5, seed: 12, settings: { preset: 'fast', sync: 'always' } })
  const seen = watchEvents(lab)
  await must(lab, 'load start clients=4 keys=40 rate=300/s mix=put:50,get:30,cas:10,add:10 timeout=2s')
  let blackouts = 0
  for (let round = 0; round < 10; round++) {
    await must(lab, `chaos start faults=${KINDS.join(',')} every=1s hold=2s keep=none`)
    await must(lab, 'wait 8s')
    // Cut the power of whichever nodes are alive. Chaos is still running, so the command may be refused.
    if ((await lab.do(`powercut all${round % 2 === 0 ? ' torn' : ''}`)).status === 'ok') blackouts++
    await must(lab, 'wait 500ms')
    await must(lab, 'chaos stop')
    await must(lab, 'recover')
    await must(lab, 'wait 1s')
  }
  console.log(await must(lab, 'load stop'))
  console.log(`faults: ${KINDS.map((kind) => `${kind} ${seen.confirmed.get(kind) ?? 0}`).join(', ')}, all power ${blackouts}`)
  for (const line of [...seen.refused, ...seen.stalls]) console.log(line)
  for (const name of ['linearizable', 'nothing-lost']) expect(await lab.check(name)).toMatchObject({ verdict: 'valid' })
  expect(seen.odd).toEqual([])
  expect(blackouts).toBe(10)
  expect(acknowledged(lab)).toBeGreaterThan(5_000)
})
