/** Judges the mode's invariants for a check, which unlike a periodic sample must not end without a snapshot. */
import { setTimeout as sleep } from 'node:timers/promises'
import { clusterPortOf } from '../cluster-inspector.ts'
import type { RunPort } from '../run-interface.ts'
import type { InvariantSampler } from './invariant-sampler.ts'

const TRIES_WHILE_RUNNING = 5
const TRIES_WHILE_STOPPED = 20
const RETRY_MS = 10

/** If the processes are too busy for a snapshot, lab time stands still until one is taken. The processes do not notice that. */
export async function pollForCheck(run: RunPort, invariants: InvariantSampler): Promise<void> {
  const succeedsWithin = async (tries: number): Promise<boolean> => {
    for (let left = tries; left > 0 && !run.ending.aborted; left--) {
      await invariants.poll(clusterPortOf(run), 'check')
      if (!invariants.modeRows.some(({ skipped }) => skipped?.code === 'never-quiet')) return true
      await sleep(RETRY_MS)
    }
    return run.ending.aborted
  }
  if ((await succeedsWithin(TRIES_WHILE_RUNNING)) || run.clock.isStopping) return
  try {
    await sleep(run.clock.pause())
    // The notice passes in dilated time, which may be slower than that sleep.
    while (run.clock.isStopping && run.clock.speed > 0) await sleep(RETRY_MS)
    await succeedsWithin(TRIES_WHILE_STOPPED)
  } finally {
    run.clock.resume()
  }
}
