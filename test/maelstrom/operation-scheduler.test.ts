import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { runFinalPhase, runMainPhase, runRounds, type Workers } from '../../src/maelstrom/operation-scheduler.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** Runs a phase in virtual time, and returns the operations in the order in which they started. */
async function record(latencyMs: (atMs: number) => number, phase: (workers: Workers) => Promise<void>) {
  const started: { worker: number; atMs: number; final: boolean }[] = []
  const zeroMs = performance.now()
  const done = phase({
    generator: { next: () => ({ f: 'echo', value: null }), finalPhase: () => [200, { f: 'read', value: null }] },
    signal: new AbortController().signal,
    invoke: (worker, { final = false }) => {
      const atMs = performance.now() - zeroMs
      started.push({ worker, atMs, final })
      return new Promise((resolve) => setTimeout(resolve, latencyMs(atMs), { type: 'ok' }))
    },
  })
  await Promise.all([done, vi.runAllTimersAsync()])
  return started
}

const main =
  (rate: number, seed = 1) =>
  (workers: Workers) =>
    runMainPhase(workers, { concurrency: 3, rate, timeLimitS: 4, seed })

describe('operation scheduler', () => {
  it('starts at time 0 and keeps the rate', async () => {
    const started = await record(() => 1, main(100))
    expect(started[0]?.atMs).toBe(0)
    expect(Math.abs(started.length - 400)).toBeLessThan(40)
  })

  it('sends nothing while all workers are busy, and does not make it up later', async () => {
    const started = await record((atMs) => (atMs < 1000 ? 3000 : 1), main(50))
    expect(started.filter(({ atMs }) => atMs < 3000)).toHaveLength(3)
    expect(Math.abs(started.length - 53)).toBeLessThan(15)
  })

  it('sends nothing at rate 0', async () => {
    expect(await record(() => 1, main(0))).toEqual([])
  })

  it('chooses the same workers for a seed although the nodes answer at another speed', async () => {
    const workers = async (latencyMs: number, seed: number) => (await record(() => latencyMs, main(20, seed))).map(({ worker }) => worker)
    expect(await workers(15, 1)).toEqual(await workers(1, 1))
    expect(await workers(1, 2)).not.toEqual(await workers(1, 1))
  })

  it("starts a round's operations together, and gives up the later rounds for a slow node", async () => {
    const round = new Map([0, 1].map((worker) => [worker, { f: 'echo', value: null }]))
    const started = await record(
      () => 3000,
      (workers) => runRounds(workers, Array(6).fill(round).values()),
    )
    expect(started.map(({ atMs }) => atMs)).toEqual([0, 0, 3000, 3000, 6000, 6000, 9000, 9000])
  })

  it('runs the final operations on every worker, with their pauses', async () => {
    const started = await record(
      () => 1,
      (workers) => runFinalPhase(workers, 2),
    )
    expect(started).toEqual([0, 1].map((worker) => ({ worker, atMs: 200, final: true })))
  })
})
