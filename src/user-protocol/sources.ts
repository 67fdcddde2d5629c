/** The clocks and random numbers that JavaScript's own functions read while a handler runs. */
import type { Environment } from './process-state.ts'
import { ProtocolMistake } from './protocol-errors.ts'

export interface Sources {
  /** A float in [0, 1). */
  random(): number
  /** The monotonic clock. */
  nowMs(): number
  wallMs(): number
}

const NO_RANDOM = 'random numbers come from a node, so draw them in a handler. In a workload or scenario, use its "random"'
const NO_CLOCK = 'each node has its own clocks (me.now and me.wall), so read the time in a handler'

let running: Environment | null = null

/** Sets the environment of the running handler, or null for none. Returns the previous one, which the caller must restore. */
export function setRunningEnvironment(environment: Environment | null): Environment | null {
  const previous = running
  running = environment
  return previous
}

export function isInHandler(): boolean {
  return running !== null
}

function requireRunning(problem: string): Environment {
  if (running === null) throw new ProtocolMistake(problem)
  return running
}

function readClock(clock: 'nowMs' | 'wallMs'): number {
  const environment = requireRunning(NO_CLOCK)
  environment.onClockRead?.()
  return environment[clock]
}

/** The same as `me.random.next()` of the running handler. */
export function branchingRandom(): number {
  return requireRunning(NO_RANDOM).random.next()
}

/** The sources of the process whose handler is running. They throw ProtocolMistake outside a handler. */
export const handlerSources: Sources = {
  random: () => running?.sampleRandom?.() ?? branchingRandom(),
  nowMs: () => readClock('nowMs'),
  wallMs: () => readClock('wallMs'),
}
