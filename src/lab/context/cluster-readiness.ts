/** Waits for a new cluster to become healthy before a lab starts. */

import type { Run } from '../run/run.ts'
import { abortableDelay } from './command-context.ts'

/**
 * Longest wait for a healthy cluster; after it, the lab starts anyway. The wait makes a lab's first second behave the same on slow and fast
 * hosts.
 */
const READY_TIMEOUT_MS = 5_000

/** The wait is counted from `fromNs` on the run's clock. */
export async function waitUntilReady({ run }: { readonly run: Run }, signal: AbortSignal, fromNs = run.clock.nowNs()): Promise<void> {
  const endNs = fromNs + READY_TIMEOUT_MS * run.options.patience * 1e6
  while (!run.health.healthy && run.clock.nowNs() < endNs && !signal.aborted) await abortableDelay(20, signal)
}
