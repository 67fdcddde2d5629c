/** Samples a process and its descendants: their memory, their number, and on Linux how long their threads were kept from a CPU. */
import { runQueueWaitMs, watchThrottling } from '../../util/io/cpu-wait.ts'
import { sampledPsTable } from '../../util/io/macos.ts'
import { listProcIds, residentKb, withDescendants } from '../../util/io/procfs.ts'

export const MAX_PROCESSES = 256

interface Sample {
  readonly atMs: number
  readonly throttledMs: number
  /** The run-queue wait of each thread since the previous sample. Threads that did not wait are left out. */
  readonly waitedMs: ReadonlyMap<number, number>
}

export class UsageMeter {
  /** The sum over all samples of the longest delay of a thread. It bounds the time that an idle machine would have saved. */
  delayMs = 0
  readonly #root: number
  readonly #isRootOurs: boolean
  readonly #throttledMs = watchThrottling()
  readonly #samples: Sample[] = []
  #totals = new Map<number, number>()

  /** If the root is the lab, its memory does not count, and of its threads only the one that routes the messages. */
  constructor(root: number, isRootOurs: boolean) {
    this.#root = root
    this.#isRootOurs = isRootOurs
  }

  sample(): { readonly processes: number; readonly memoryMb: number } {
    const table = sampledPsTable()
    const pids = withDescendants([this.#root], MAX_PROCESSES, table)
    const totals = new Map<number, number>()
    const waitedMs = new Map<number, number>()
    let [memoryKb, longestMs] = [0, 0]
    for (const pid of pids) {
      const isLab = this.#isRootOurs && pid === this.#root
      // Anonymous memory leaves out the program and its libraries, which all nodes share.
      if (!isLab) memoryKb += residentKb(pid, 'RssAnon', table)
      for (const thread of isLab ? [pid] : listProcIds(`${pid}/task`)) {
        const total = runQueueWaitMs(`${pid}/task/${thread}`) ?? 0
        const ms = total - (this.#totals.get(thread) ?? 0)
        totals.set(thread, total)
        if (ms > 0) waitedMs.set(thread, ms)
        longestMs = Math.max(longestMs, ms)
      }
    }
    const throttledMs = this.#throttledMs()
    this.#totals = totals
    this.#samples.push({ atMs: performance.now(), throttledMs, waitedMs })
    this.delayMs += longestMs + throttledMs
    return { processes: pids.length, memoryMb: memoryKb / 1024 }
  }

  /** Returns the share of a period for which the worst-off thread was kept from a CPU. */
  waitShare(fromMs: number, toMs: number): number {
    return Math.min(1, delayIn(this.#between(fromMs, toMs)) / Math.max(1, toMs - fromMs))
  }

  /** Returns the largest `waitShare` of any window of `windowMs` in the period. */
  peakWaitShare(fromMs: number, toMs: number, windowMs: number): number {
    const samples = this.#between(fromMs, toMs)
    let [first, peakMs] = [0, 0]
    for (const [last, { atMs }] of samples.entries()) {
      while ((samples[first]?.atMs ?? atMs) <= atMs - windowMs) first++
      peakMs = Math.max(peakMs, delayIn(samples.slice(first, last + 1)))
    }
    return Math.min(1, peakMs / windowMs)
  }

  #between(fromMs: number, toMs: number): Sample[] {
    return this.#samples.filter(({ atMs }) => atMs > fromMs && atMs <= toMs)
  }
}

function delayIn(samples: readonly Sample[]): number {
  const sums = new Map<number, number>()
  let [longestMs, throttledMs] = [0, 0]
  for (const sample of samples) {
    throttledMs += sample.throttledMs
    for (const [thread, ms] of sample.waitedMs) {
      const sum = (sums.get(thread) ?? 0) + ms
      sums.set(thread, sum)
      longestMs = Math.max(longestMs, sum)
    }
  }
  return longestMs + throttledMs
}
