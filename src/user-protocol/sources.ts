/** The clocks and random numbers that JavaScript's own functions read while a handler runs. */
import type { Id, Random } from '../protocol/public/types.ts'
import type { Environment } from './process-state.ts'
import { ProtocolMistake } from './protocol-errors.ts'

export interface Sources {
  /** A float in [0, 1). */
  random(): number
  /** The monotonic clock. */
  nowMs(): number
  wallMs(): number
}

/** The process for which a plain protocol's files load. */
export interface LoadingProcess {
  readonly id: Id
  readonly incarnation: number
}

const NO_RANDOM =
  'random numbers come from the seed, so they are available only in a handler or the workload. In a scenario or in configure(), use the "random" that it receives'
const NO_CLOCK = 'each node has its own clocks (me.now and me.wall), so read the time in a handler'

let running: Environment | null = null
let workloadRandom: Random | null = null
let loading: LoadingProcess | null = null

/** Sets the environment of the running handler, or null for none. Returns the previous one, which the caller must restore. */
export function setRunningEnvironment(environment: Environment | null): Environment | null {
  const previous = running
  running = environment
  return previous
}

export function isInHandler(): boolean {
  return running !== null
}

/** Identifies the start of the process whose handler is running: each has a random generator of its own. */
export function runningProcess(): object | null {
  return running?.random ?? null
}

export function whileLoadingFor<T>(process: LoadingProcess | null, load: () => T): T {
  const outer = loading
  loading = process
  try {
    return load()
  } finally {
    loading = outer
  }
}

/** The id of the process whose code is running or loading; null in a rule or the workload. */
export function runningId(): Id | null {
  return (running ?? loading)?.id ?? null
}

export function runningIncarnation(): number {
  return (running ?? loading)?.incarnation ?? 1
}

/** Whether a handler or a workload is running. */
export function hasRandom(): boolean {
  return running !== null || workloadRandom !== null
}

export function withWorkloadRandom<T>(random: Random, call: () => T): T {
  workloadRandom = random
  try {
    return call()
  } finally {
    workloadRandom = null
  }
}

function readClock(clock: 'nowMs' | 'wallMs'): number {
  if (running === null) throw new ProtocolMistake(NO_CLOCK)
  running.onClockRead?.()
  return running[clock]
}

/** The same as `me.random.next()` of the running handler, or `random.next()` of the running workload. */
export function branchingRandom(): number {
  const random = running?.random ?? workloadRandom
  if (random === null) throw new ProtocolMistake(NO_RANDOM)
  return random.next()
}

/** The sources of the process whose handler is running. They throw ProtocolMistake outside a handler. */
export const handlerSources: Sources = {
  random: () => running?.sampleRandom?.() ?? branchingRandom(),
  nowMs: () => readClock('nowMs'),
  wallMs: () => readClock('wallMs'),
}
