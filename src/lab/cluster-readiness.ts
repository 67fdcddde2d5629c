/** Waits for a new cluster to become healthy before a lab starts. */
import { abortableDelay } from './commands/command-scope.ts'
import type { Lab } from './lab.ts'

/** Waiting for health makes a lab's first second the same on a slow host. After this timeout the lab starts anyway. */
const READY_TIMEOUT_MS = 5_000

export async function waitUntilReady({ run }: Lab, signal: AbortSignal): Promise<void> {
  const endNs = run.clock.nowNs() + READY_TIMEOUT_MS * run.options.patience * 1e6
  while (!run.health.healthy && run.clock.nowNs() < endNs && !signal.aborted) await abortableDelay(20, signal)
}
