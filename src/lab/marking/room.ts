/** For how many labs at once this machine has room. Most of a lab is waiting, so a processor can serve several. */
import { availableParallelism, cpus } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'

export interface Room {
  /** So many begin without a look at the machine. */
  readonly sure: number
  readonly most: number
  /** So many seldom wait too long for a processor, if the machine has nothing else to do. */
  readonly few: number
  /** Whether it has time for one more. The answer takes a while. */
  isIdle(): Promise<boolean>
}

/** A lab of five servers that mostly waits takes a quarter of a processor. With seven on two, most of them wait too long (waiting.ts). */
const MOST_A_PROCESSOR = 3
const MOST = 64
/** Four labs on two processors wait 14 % of the time, which is almost too long. */
const FEW_A_PROCESSOR = 1.5
/** Of all processors. With one more above this the labs disturb each other. What they disturb runs again alone, and that takes longer. */
const MOST_BUSY = 0.75
/** The first run of a process costs most. Several of these close together spoil the runs beside them. */
const LOOK_MS = 8_000

/** `jobs`: as many as the teacher wants; null: as many as fit. */
export function roomFor(jobs: number | null): Room {
  const processors = availableParallelism()
  const few = Math.min(MOST, Math.floor(processors * FEW_A_PROCESSOR))
  if (jobs !== null) return { sure: jobs, most: jobs, few: Math.min(jobs, few), isIdle }
  return { sure: processors, most: Math.min(MOST, processors * MOST_A_PROCESSOR), few, isIdle }
}

/** Never where the system does not tell. */
async function isIdle(): Promise<boolean> {
  const before = spent()
  await sleep(LOOK_MS, undefined, { ref: false })
  return wasIdle(before, spent())
}

/** Of all processors together, since the machine started. */
export interface Spent {
  readonly busyMs: number
  readonly allMs: number
}

export function wasIdle(before: Spent, after: Spent): boolean {
  return after.busyMs - before.busyMs < MOST_BUSY * (after.allMs - before.allMs)
}

function spent(): Spent {
  const times = cpus().map(({ times }) => times)
  const busyMs = times.reduce((sum, { user, nice, sys, irq }) => sum + user + nice + sys + irq, 0)
  return { busyMs, allMs: times.reduce((sum, { idle }) => sum + idle, busyMs) }
}
