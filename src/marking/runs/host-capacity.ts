/** Estimates how many labs the host can run concurrently. A lab is mostly idle, so one CPU can serve several. */
import { availableParallelism, cpus } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'

export interface ConcurrencyLimits {
  readonly initial: number
  readonly max: number
  /** A concurrency at which labs rarely starve for CPU on an otherwise idle host. */
  readonly low: number
  /** Whether the host has CPU to spare for one more lab. Measuring takes several seconds. */
  isIdle(): Promise<boolean>
}

/**
 * Maximum number of concurrent labs per CPU. A five-node lab uses only about a quarter of a CPU, but with seven labs on two CPUs most were
 * starved.
 */
const MAX_LABS_PER_CPU = 3
const MAX_LABS = 64
/** A cautious number of labs per CPU. At two per CPU, labs wait for a CPU 14 % of the time, just under the starvation threshold. */
const LOW_LABS_PER_CPU = 1.5
/**
 * No further lab is started above this utilisation of all CPUs. It would disturb the running labs, which must then be rerun alone, making
 * marking slower overall.
 */
const MAX_CPU_UTILISATION = 0.75
/**
 * How long CPU idleness is measured before another lab is added. This also spaces out new child processes, whose first run uses much CPU
 * and would disturb other labs.
 */
const IDLE_PROBE_MS = 8_000

/**
 * Starvation is detected from the run-queue wait time that Linux reports, and never on other systems.
 * A lab counts as starved if it waits for a CPU more than this share of the time. The value lies between two measurements on two CPUs: at
 * most 12 % with just two labs running, and at least 16 % for one lab beside six busy programs.
 */
export const MAX_WAIT_FRACTION = 0.15

/** Returns the limits on concurrent labs. `jobs` is the number that the user asked for, or null to derive it from the CPU count. */
export function concurrencyLimitsFor(jobs: number | null): ConcurrencyLimits {
  const processors = availableParallelism()
  const low = Math.min(MAX_LABS, Math.floor(processors * LOW_LABS_PER_CPU))
  if (jobs !== null) return { initial: jobs, max: jobs, low: Math.min(jobs, low), isIdle }
  return { initial: processors, max: Math.min(MAX_LABS, processors * MAX_LABS_PER_CPU), low, isIdle }
}

/** Whether the host has CPU to spare for another lab. False if the OS reports no CPU times. */
async function isIdle(): Promise<boolean> {
  const before = readCpuTimes()
  await sleep(IDLE_PROBE_MS, undefined, { ref: false })
  return wasIdle(before, readCpuTimes())
}

export interface CpuTimes {
  readonly busyMs: number
  readonly allMs: number
}

export function wasIdle(before: CpuTimes, after: CpuTimes): boolean {
  return after.busyMs - before.busyMs < MAX_CPU_UTILISATION * (after.allMs - before.allMs)
}

function readCpuTimes(): CpuTimes {
  const times = cpus().map(({ times }) => times)
  const busyMs = times.reduce((sum, { user, nice, sys, irq }) => sum + user + nice + sys + irq, 0)
  return { busyMs, allMs: times.reduce((sum, { idle }) => sum + idle, busyMs) }
}
