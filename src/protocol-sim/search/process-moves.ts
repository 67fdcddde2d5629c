/** The moves of a guided run that let processes time out, crash, lie, or keep the wrong time. */
import { CLOCK_RATES, MAX_CLOCK_JUMP_MS } from '../../sim/world/clock.ts'
import { invoke } from './client-moves.ts'
import { EVERYONE, HEALED, setOf } from './network.ts'
import { cutLinks, holdSent, split } from './network-moves.ts'
import type { Walk } from './walk.ts'

/** Limits on the timers that a move fires while nothing changes. A timeout may be many heartbeats or ticks away. */
const WAITED_TIMERS = [4, 15, 100]
const STARVED_TIMERS = [30, 150]
const OWN_TIMERS = [8, 40]
/** The probabilities that the last messages of a crashed process are held, and that it restarts at once. */
const HOLD_LAST_MESSAGES = 0.75
const PROMPT_RESTART = 0.9
/** The probabilities that a wiped node gets the write with which it can show its recovery, and that time passes before it. */
const WRITE_AFTER_WIPE = 0.8
const WAIT_AFTER_WIPE = 0.25
/** The probability that a drifting clock also jumps. */
const WALL_CLOCK_JUMP = 0.5

export function wait(walk: Walk): void {
  walk.wait(walk.random.pick(WAITED_TIMERS))
}

/** Lets time pass while the process hears nothing, so that it alone times out. */
export function starve(walk: Walk, process: number): void {
  const { network } = walk.run.state
  const before = network.faults
  cutLinks(
    walk,
    (receiver) => (receiver === process ? EVERYONE : (before.cut[receiver] ?? 0)),
    before.outside,
    before.paused & ~setOf([process]),
  )
  const during = network.faults
  walk.wait(walk.random.pick(STARVED_TIMERS))
  if (network.faults === during) network.faults = before
}

/** Fires the timers of one process until it changes. The other servers pause meanwhile, if they may. */
export function timeOut(walk: Walk, process: number): void {
  walk.wait(walk.random.pick(OWN_TIMERS), process)
  if (walk.run.scope.faults.loss) walk.run.state.network.dropRepeats()
}

/** Crashes or wipes a server, as often as the policy says. Returns whether it did. */
export function crash(walk: Walk, process: number): boolean {
  const { run, random, policy } = walk
  const isWipe = random.chance(policy.wipe) && run.mayWipe(process)
  const isUpServer = process < run.scope.servers.length && run.engine.process(process).isUp
  if (!isUpServer || !(isWipe || random.chance(policy.crash))) return false
  if (random.chance(HOLD_LAST_MESSAGES)) holdSent(walk, process)
  if (isWipe) run.wipe(process)
  else run.crash(process, 'kill')
  if (!random.chance(PROMPT_RESTART)) return true
  run.restart(process)
  if (isWipe && random.chance(WRITE_AFTER_WIPE)) walk.undisturbed(() => proveRecovery(walk, process))
  return true
}

/** Does what `LostDisks` demands before the next wipe: a time without faults, and then a write whose majority needs the node. */
function proveRecovery(walk: Walk, node: number): void {
  const { run, random } = walk
  run.state.network.faults = HEALED
  walk.drain()
  if (random.chance(WAIT_AFTER_WIPE)) {
    wait(walk)
    walk.drain()
  }
  const via = random.pick(walk.leaderProbe.nodes(true))
  split(walk, [node, via], run.scope.majority, 'both')
  // This write does not count against the limit of the scope.
  if (invoke(walk, 'write', via)) run.state.operations--
  walk.drain()
  run.state.network.faults = HEALED
}

export function restart({ run, random }: Walk): void {
  const down = run.scope.servers.filter((server) => !run.engine.process(server).isUp)
  if (down.length > 0) run.restart(random.pick(down))
}

export function lie({ run, random }: Walk): void {
  const { nodes, lies } = run.scope.liars
  if (nodes.length > 0) run.lie(run.engine.indexOf(random.pick(nodes)), random.pick([...lies, null]))
}

/** Only a handler that reads the time, or a lease that a timer ends, can tell a drifting clock from a delay. So few policies have this move. */
export function drift({ run, random, policy }: Walk): void {
  if (!random.chance(policy.drift)) return
  const jumpMs = random.chance(WALL_CLOCK_JUMP) ? random.between(-MAX_CLOCK_JUMP_MS, MAX_CLOCK_JUMP_MS) : 0
  run.beginDrift(random.pick(run.scope.nodes), random.pick(CLOCK_RATES), jumpMs)
}
