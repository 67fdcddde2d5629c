/** Measures the simulator's processor time per datagram, against a bare event loop that delivers the same number of messages. */

import { loadSimulatedMode } from '../modes/load-simulation.ts'
import { packagePath } from '../package.ts'
import { seededRandom } from '../protocol/random.ts'
import { FIRST_REPEATED_SEEDS, isSampledSeed } from '../sim/invariants/replay-check.ts'
import { tuneV8ForSeeds } from '../sim/runner/v8-settings.ts'
import { simulate } from '../sim/simulate.ts'
import type { SimulatedMode } from '../sim/simulation.ts'
import { Heap } from '../util/heap.ts'

const MODES = ['raft', 'dynamo', 'primary', 'sharded'] as const

export interface SimulatorBenchPlan {
  /** Seeds that run first and are not measured, so that V8 has compiled the hot code. */
  readonly warmUpSeeds: number
  readonly seeds: number
}

const DEFAULT_PLAN: SimulatorBenchPlan = { warmUpSeeds: 50, seeds: 100 }
const BARE_NODES = 5
const BARE_MESSAGES_IN_FLIGHT = 20
const MAX_BARE_DELAY_US = 1_000

function cpuMicroseconds(): number {
  const { user, system } = process.cpuUsage()
  return user + system
}

/** Delivers `count` messages in virtual time, with no protocol, disk or checks. Each delivery sends one message to a random node. */
function runBareLoop(count: number): void {
  const random = seededRandom('bare event loop')
  const events = new Heap<{ readonly to: number }>()
  const received = new Uint32Array(BARE_NODES)
  const send = (nowUs: number): void => {
    events.push(nowUs + random.between(1, MAX_BARE_DELAY_US), { to: random.between(0, BARE_NODES - 1) })
  }
  let sent = 0
  for (; sent < Math.min(count, BARE_MESSAGES_IN_FLIGHT); sent++) send(0)
  for (let event = events.pop(); event !== undefined; event = events.pop()) {
    received[event.item.to] = (received[event.item.to] ?? 0) + 1
    if (sent++ < count) send(event.at)
  }
}

interface Totals {
  readonly datagrams: number
  readonly steps: number
  readonly cpuUs: number
}

async function runSeeds(mode: SimulatedMode, first: number, count: number): Promise<Totals> {
  const startUs = cpuMicroseconds()
  let datagrams = 0
  let steps = 0
  for (let seed = first; seed < first + count; seed++) {
    // The same seeds run twice as in `sim --seeds 1..N`.
    const repeatsOnlyFailure = seed > FIRST_REPEATED_SEEDS && !isSampledSeed(seed)
    const { violation, stats } = simulate({ mode, seed, rowsOnDemand: true, repeatsOnlyFailure })
    if (violation !== undefined) throw new Error(`seed ${seed} of ${mode.name} mode breaks "${violation.invariant}": ${violation.why}`)
    datagrams += stats.messages
    steps += stats.steps
    // Yield to Node's event loop, so that ctrl-C is handled.
    await new Promise(setImmediate)
  }
  return { datagrams, steps, cpuUs: cpuMicroseconds() - startUs }
}

async function microsecondsPerStep(example: string, { warmUpSeeds, seeds }: SimulatorBenchPlan): Promise<number> {
  const mode = await loadSimulatedMode(packagePath(example))
  await runSeeds(mode, 1, warmUpSeeds)
  const { cpuUs, steps } = await runSeeds(mode, warmUpSeeds + 1, seeds)
  return cpuUs / steps
}

export async function benchSimulator(print: (line: string) => void, plan = DEFAULT_PLAN): Promise<void> {
  const { warmUpSeeds, seeds } = plan
  print(`sim       processor time per datagram, over ${seeds} seeds after ${warmUpSeeds} to warm up`)
  tuneV8ForSeeds()
  for (const name of MODES) {
    const mode = await loadSimulatedMode(name)
    runBareLoop((await runSeeds(mode, 1, warmUpSeeds)).datagrams)
    const { datagrams, cpuUs } = await runSeeds(mode, warmUpSeeds + 1, seeds)
    const startUs = cpuMicroseconds()
    runBareLoop(datagrams)
    const bareUs = (cpuMicroseconds() - startUs) / datagrams
    const simulatorUs = cpuUs / datagrams
    const comparison = `bare event loop ${bareUs.toFixed(2)} µs, ${Math.round(simulatorUs / bareUs)} times as much`
    print(`          ${name.padEnd(8)}${simulatorUs.toFixed(1)} µs, ${comparison} (${datagrams.toLocaleString('en-US')} datagrams)`)
  }
  const plainUs = await microsecondsPerStep('examples/gossip/plain-handlers.ts', plan)
  const objectUs = await microsecondsPerStep('examples/gossip/object-role.ts', plan)
  const comparison = `plain handlers ${plainUs.toFixed(1)} µs, ${(objectUs / plainUs).toFixed(1)} times as much`
  print(`          object role ${objectUs.toFixed(1)} µs per step, ${comparison}`)
}
