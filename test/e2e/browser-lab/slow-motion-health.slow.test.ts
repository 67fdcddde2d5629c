/** Checks in virtual time that the health badge keeps up with the picture at speed 1/20. */
import { expect, it } from 'vitest'
import type { RecordedRun } from '../../../src/browser-lab/run/recorded-run.ts'
import { give, withRun } from './node-runs.ts'

/** One evaluation and one sample, each due every 250 ms. */
const MAX_LAG_MS = 500
/** The fault comes at different points of the probe's interval of 5 s, since one may fall just before an evaluation by chance. */
const IDLE_MS = [0, 2_000, 3_500]

async function timeUntil(run: RecordedRun, holds: () => boolean): Promise<number> {
  const fromMs = run.nowMs
  while (!holds()) await run.tick()
  return run.nowMs - fromMs
}

it.each(IDLE_MS)('gives another reason as soon as a new leader is drawn, from %i ms', (idleMs) =>
  withRun({ mode: 'raft' }, async (run) => {
    const { lab } = run
    await give(run, 'speed 1/20')
    await timeUntil(run, () => run.nowMs >= idleMs)
    await give(run, 'kill leader')
    await timeUntil(run, () => lab.scene.leader === null)
    const { why } = lab.scene.observed
    await timeUntil(run, () => lab.scene.leader !== null)
    expect(await timeUntil(run, () => lab.scene.observed.why !== why)).toBeLessThanOrEqual(MAX_LAG_MS)
  }),
)

it.each(IDLE_MS)("follows the nodes' own reports through a partition and its repair, from %i ms", (idleMs) =>
  withRun({ mode: 'dynamo' }, async (run) => {
    const { lab } = run
    await give(run, 'speed 1/20')
    await timeUntil(run, () => run.nowMs >= idleMs)
    await give(run, 'partition n1 | rest')
    await timeUntil(run, () => lab.run.summary().concern.kind === 'degraded')
    expect(await timeUntil(run, () => lab.scene.observed.state === 'degraded')).toBeLessThanOrEqual(MAX_LAG_MS)
    await give(run, 'heal')
    await timeUntil(run, () => lab.run.summary().concern.kind === 'none' && lab.run.health.haveAllAnswered)
    expect(await timeUntil(run, () => lab.scene.observed.state === 'healthy')).toBeLessThanOrEqual(MAX_LAG_MS)
  }),
)
