/** Tests when marking stops repeating runs and treats a score as certain. Run results are scripted, so each case is exact. */
import { expect, it } from 'vitest'
import type { MarkRow } from '../../src/marking/mark-row.ts'
import { SeedSampler } from '../../src/marking/runs/repeat-until-stable.ts'
import type { MarkingAttempt } from '../../src/marking/runs/run-with-one-seed.ts'
import { combineSeedMarks } from '../../src/marking/scoring/final-marks.ts'

const OF = 3
const running = new AbortController().signal

interface Told {
  readonly points: number
  readonly busy?: boolean
  readonly starved?: boolean
  readonly spoiled?: string
}

/** `script` gives, for each seed, the results of its successive runs. */
async function mark(script: Readonly<Record<string, readonly Told[]>>, all = false, repeats = running, amongFew = false) {
  const left = new Map(Object.entries(script).map(([seed, runs]) => [seed, [...runs]]))
  const ran: string[] = []
  const trial = new SeedSampler({
    seeds: Object.keys(script),
    requireAllSeeds: all,
    maxPoints: new Map([['it', OF]]),
    run: async (seed) => {
      const told = left.get(seed)?.shift()
      if (told === undefined) throw new Error(`${seed} ran once too often`)
      ran.push(seed)
      const { busy = false, spoiled = null, starved = false } = told
      const attempt = { seed, suites: [{}], saveErrors: [], spoiled, busy, starved } as unknown as MarkingAttempt
      return { attempt, points: new Map([['it', told.points]]) }
    },
  })
  await trial.runSeeds(running)
  if (amongFew && trial.wasOnlyStarved) await trial.rerunOnce(running)
  const beside = ran.join(' ')
  await trial.rerunAlone(repeats)
  const rows = trial.samples.map((sample) => ({ sample, rows: [rowOf(sample.points.get('it') ?? 0)] }))
  const [row] = combineSeedMarks(rows, trial.minReliableRuns)
  return { row, beside, alone: ran.slice(beside === '' ? 0 : beside.split(' ').length).join(' ') }
}

function rowOf(points: number): MarkRow {
  const failed = points === OF ? null : 'key.md:9: no'
  return { student: 'ada', block: 'it', points, of: OF, failed, prediction: '', seed: '1', result: 'same', runs: '', work: '' }
}

const full = { points: OF }
const none = { points: 0 }
const slow = { points: 0, busy: true }
const broken = { points: 0, spoiled: 'n1 died' }

it('two runs that agree are enough', async () => {
  expect(await mark({ 1: [full], 2: [full], 3: [] })).toMatchObject({
    row: { points: OF, result: 'same', failed: null, runs: '1: 3, 2: 3' },
  })
  expect(await mark({ 1: [none], 2: [none], 3: [] })).toMatchObject({
    row: { points: 0, result: 'same', failed: 'key.md:9: no' },
    alone: '',
  })
})

it('a submission that names a server runs under every seed, and differing results are reported as such', async () => {
  expect(await mark({ 1: [full], 2: [full], 3: [none] }, true)).toMatchObject({
    row: { points: null, result: 'differs', failed: 'the runs differ: key.md:9: no', runs: '1: 3, 2: 3, 3: 0' },
    beside: '1 2 3',
    alone: '',
  })
})

it('different scores under two seeds are reported as differing, not averaged', async () => {
  expect((await mark({ 1: [none], 2: [full], 3: [full] })).row).toMatchObject({ points: null, result: 'differs' })
})

it('a run that failed because of the machine is repeated alone, unless the other runs suffice', async () => {
  expect(await mark({ 1: [broken], 2: [full], 3: [full] })).toMatchObject({ row: { points: OF, result: 'same' }, alone: '' })
  expect(await mark({ 1: [broken, full], 2: [broken], 3: [full] })).toMatchObject({ row: { points: OF, result: 'same' }, alone: '1' })
})

it('a submission whose runs keep failing because of the machine is left unmarked, not scored 0', async () => {
  const ever = [broken, broken, broken]
  expect((await mark({ 1: ever, 2: ever, 3: ever })).row).toMatchObject({
    points: null,
    result: 'not marked',
    failed: 'not marked: n1 died',
  })
})

it('points lost only on a busy machine count only if repeated runs lose them too', async () => {
  expect(await mark({ 1: [slow, full], 2: [full], 3: [full] })).toMatchObject({ row: { points: OF, result: 'same' }, alone: '1' })
  expect(await mark({ 1: [slow, slow, slow], 2: [full], 3: [full] })).toMatchObject({
    row: { points: null, result: 'differs' },
    alone: '1 1',
  })
  expect(await mark({ 1: [slow, broken, slow], 2: [full], 3: [full] })).toMatchObject({ row: { points: null, result: 'not marked' } })
})

it('two runs on a busy machine need a third, whatever their score', async () => {
  const lucky = { points: OF, busy: true }
  expect(await mark({ 1: [lucky], 2: [lucky], 3: [none] })).toMatchObject({ row: { points: null, result: 'differs' }, beside: '1 2 3' })
  expect(await mark({ 1: [slow], 2: [slow], 3: [slow] })).toMatchObject({ row: { points: 0, result: 'same' }, beside: '1 2 3' })
})

it('points lost by every CPU-starved run count as lost only if a run alone loses them too', async () => {
  const late = { ...slow, starved: true }
  const lost = await mark({ 1: [late, late], 2: [late], 3: [late] })
  expect(lost).toMatchObject({ row: { points: 0, result: 'same' }, beside: '1 2 3', alone: '1' })
  const delayed = await mark({ 1: [late, full], 2: [late, full], 3: [late, full] })
  expect(delayed).toMatchObject({ row: { points: OF, result: 'same' }, beside: '1 2 3', alone: '1 2 3' })
  const oneSpoiled = await mark({ 1: [late, full], 2: [broken, full], 3: [late, full] })
  expect(oneSpoiled).toMatchObject({ row: { points: OF, result: 'same' }, alone: '1 2 3' })
  const stopped = await mark({ 1: [late], 2: [late], 3: [late] }, false, AbortSignal.abort())
  expect(stopped.row).toMatchObject({
    points: null,
    result: 'not marked',
    failed: expect.stringMatching(/busy, and every run had this failure: key/),
  })
})

it('a low-concurrency rerun confirms points lost under CPU starvation, unless it was starved itself', async () => {
  const late = { ...slow, starved: true }
  const amongFew = (script: Parameters<typeof mark>[0]) => mark(script, false, running, true)
  const lost = { row: { points: 0, result: 'same' }, beside: '1 2 3 1' }
  expect(await amongFew({ 1: [late, none], 2: [late], 3: [late] })).toMatchObject({ ...lost, alone: '' })
  expect(await amongFew({ 1: [late, late, late], 2: [late], 3: [late] })).toMatchObject({ ...lost, alone: '1' })
  const delayed = await amongFew({ 1: [late, full], 2: [late, full], 3: [late, full] })
  expect(delayed).toMatchObject({ row: { points: OF, result: 'same' }, beside: '1 2 3 1', alone: '2 3' })
  const spoiled = await amongFew({ 1: [late, full], 2: [broken, full], 3: [late, full] })
  expect(spoiled).toMatchObject({ beside: '1 2 3', alone: '1 2 3' })
})
