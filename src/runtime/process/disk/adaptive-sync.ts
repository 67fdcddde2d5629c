/**
 * Runs fdatasync on the calling thread while the disk is fast, and in the thread pool otherwise. The pool costs two thread wake-ups per
 * sync, which is more processor time than a fast sync itself. But a sync on the calling thread blocks the event loop, heartbeats included.
 */
import { fdatasync, fdatasyncSync } from 'node:fs'
import { performance } from 'node:perf_hooks'

/** A sync that takes longer than this is slow. */
export const SLOW_SYNC_MS = 10
/** After a slow sync, this many fast ones per millisecond of it must follow in the pool. A disk that stalls often thus stays there. */
const FAST_SYNCS_PER_SLOW_MS = 10
const MAX_FAST_SYNCS_NEEDED = 10_000
/** A larger write is synced in the pool, since the node has other work to do meanwhile. */
export const MAX_BLOCKING_SYNC_BYTES = 32 * 1024

export class AdaptiveSync {
  /** The number of fast syncs that must still happen in the thread pool before a sync may block again. */
  #fastSyncsNeeded = 0

  /** Syncs a file. `isCheap` says that the unsynced data is at most `MAX_BLOCKING_SYNC_BYTES` long and did not grow the file. */
  async sync(fd: number, isCheap: boolean): Promise<void> {
    // Yield first, so that the caller sends its datagrams before this thread blocks, and the replicas sync at the same time.
    const blocks = isCheap && this.#fastSyncsNeeded === 0
    if (blocks) await Promise.resolve()
    const startMs = performance.now()
    if (blocks) fdatasyncSync(fd)
    else await syncInPool(fd)
    const tookMs = performance.now() - startMs
    const needed = tookMs > SLOW_SYNC_MS ? Math.min(MAX_FAST_SYNCS_NEEDED, Math.ceil(tookMs * FAST_SYNCS_PER_SLOW_MS)) : 0
    this.#fastSyncsNeeded = Math.max(needed, this.#fastSyncsNeeded - 1)
  }
}

function syncInPool(fd: number): Promise<void> {
  return new Promise((resolve, reject) => fdatasync(fd, (error) => (error === null ? resolve() : reject(error))))
}
