/** A soak test of Raft mode under load, with every `chaos` fault, lost disks, membership changes, snapshots and both kinds of reads. */
import { expect, test } from 'vitest'
import type { LabHandle } from '../../../src/api-types.ts'
import { SEGMENT_BYTES } from '../../../src/runtime/node/wal/segment-index.ts'
import { acknowledged, KINDS, metricRow, must, nodeColumn, openBuilt, watchEvents } from './soak.ts'
import { REPAIRS, type Repair } from './soak-repairs.ts'

const MINUTES = Number(process.env.SPLITBRAIN_SOAK_MINUTES ?? 5)
/**
 * The minimum number of acknowledged operations. An idle machine does three times as many; on a busy one the faults continue until it is
 * reached.
 */
const LEAST_ACKNOWLEDGED = MINUTES * 10_000
const CHAOS_S = 15
/** Fewer entries than a server misses in one fault, so that it often needs a snapshot. */
const KEEP_TAIL = 100
const SNAPSHOT_AFTER = 2_000
/** Twice the snapshot threshold, because entries keep arriving while a snapshot is being written. */
const MAX_ENTRIES = 2 * SNAPSHOT_AFTER
/** Allows one full log segment, plus room for the next one and for snapshots. Only runs over 20 minutes write that much. */
const MAX_DISK_BYTES = 2 * SEGMENT_BYTES
/** The memory limit for a run of any length. An idle server uses 53 MB, and the garbage collector lets a busy one grow to about 80. */
const MAX_RESIDENT_BYTES = 100e6

/** Resource use at the end of a round, as the maximum over all servers. */
interface Held {
  readonly entries: number
  readonly diskBytes: number
  readonly residentBytes: number
}

test(`${MINUTES} minutes with everything on: linearizable, nothing lost, memory and disk level`, {
  timeout: (10 + 2 * MINUTES) * 60_000,
}, async () => {
  const settings = { preset: 'fast', 'snapshot-after': String(SNAPSHOT_AFTER), 'keep-tail': String(KEEP_TAIL) }
  const lab = await openBuilt({ nodes: 5, seed: 11, settings })
  const seen = watchEvents(lab)
  // A client waits for each answer, so fewer clients would stay far below the rate while links are slow or the machine is busy.
  await must(lab, 'load start clients=20 keys=40 rate=600/s mix=put:50,get:30,cas:10,add:10')
  const end = Date.now() + MINUTES * 60_000
  const rounds: Held[] = []
  while (Date.now() < end || acknowledged(lab) <= LEAST_ACKNOWLEDGED) {
    for (const repair of REPAIRS) {
      await must(lab, `set reads=${rounds.length % 2 === 0 ? 'index' : 'lease'}`)
      await chaos(lab)
      expect(seen.odd, `before ${repair.name}`).toEqual([])
      await make(lab, repair)
      expect(seen.odd.splice(0), repair.name).toEqual(repair.halts === undefined ? [] : [expect.stringMatching(repair.halts)])
      rounds.push(await held(lab))
    }
    console.log(`round ${rounds.length}: ${acknowledged(lab)} acknowledged; at most ${JSON.stringify(most(rounds.slice(-REPAIRS.length)))}`)
  }
  console.log(await must(lab, 'load stop'))
  console.log(
    `faults: ${KINDS.map((kind) => `${kind} ${seen.confirmed.get(kind) ?? 0}`).join(', ')}; ${seen.installed} snapshots installed`,
  )
  for (const line of [...seen.refused, ...seen.stalls]) console.log(line)
  for (const name of ['linearizable', 'nothing-lost']) expect(await lab.check(name)).toMatchObject({ verdict: 'valid' })
  expect(seen.odd).toEqual([])
  for (const kind of KINDS) expect(seen.confirmed.get(kind) ?? 0, `${kind} happened`).toBeGreaterThanOrEqual(MINUTES)
  expect(seen.installed).toBeGreaterThanOrEqual(MINUTES)
  expect(most(rounds).entries).toBeLessThan(MAX_ENTRIES)
  expect(most(rounds).diskBytes).toBeLessThan(MAX_DISK_BYTES)
  expect(most(rounds).residentBytes).toBeLessThan(MAX_RESIDENT_BYTES)
})

async function chaos(lab: LabHandle): Promise<void> {
  await must(lab, `chaos start faults=${KINDS.join(',')} every=1s hold=3s keep=majority`)
  await must(lab, `wait ${CHAOS_S}s`)
  await must(lab, 'recover')
}

/** Runs a repair's commands while the links lose, duplicate and reorder datagrams. */
async function make(lab: LabHandle, { lines }: Repair): Promise<void> {
  await must(lab, 'link all | all loss=2% dup=2% reorder=5%')
  for (const line of lines) await must(lab, line)
  await must(lab, 'recover')
}

async function held(lab: LabHandle): Promise<Held> {
  const table = await must(lab, 'nodes')
  const firsts = nodeColumn(table, 'first')
  return {
    entries: Math.max(...nodeColumn(table, 'last').map((last, i) => last - (firsts[i] ?? 0))),
    diskBytes: Math.max(...(await metricRow(lab, 'log-bytes'))),
    residentBytes: Math.max(...(await metricRow(lab, 'rss-bytes'))),
  }
}

function most(rounds: readonly Held[]): Held {
  const of = (name: keyof Held): number => Math.max(...rounds.map((round) => round[name]))
  return { entries: of('entries'), diskBytes: of('diskBytes'), residentBytes: of('residentBytes') }
}
