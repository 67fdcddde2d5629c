/** Seeds of a store that behaves as one copy of each key: many elections' worth of faults in a few seconds, on few keys. */
import { nodeIds } from '../machine/ids.ts'
import { type Random, seeded } from '../machine/random.ts'
import { MS, SECOND } from '../machine/time.ts'
import type { Mode } from '../modes/mode.ts'
import { CALM } from './network.ts'
import { defaultSettings, drawFaults, drawNetwork, drawPace, drawSettings, type Scenario } from './scenario.ts'

export interface AtomicScenario extends Scenario {
  readonly keys: readonly string[]
  /** The chance that an operation is pinned to one node: reads through followers, writes at nodes that do not lead. */
  readonly pinned: number
  /** The chance that a put is too long for one datagram. */
  readonly long: number
  /** Operations of the mode that this seed's clients never use. */
  readonly omitted?: readonly string[]
}

/** The share of seeds whose clients are in a hurry. */
const HASTY_SHARE = 0.15

/** Clients give up early and then pause, leaders die often, and second copies come late: what was refused must stay refused. */
function hasty(scenario: AtomicScenario, mode: Mode, random: Random): AtomicScenario {
  const preset = random.pick(['default', ...Object.keys(mode.presets)])
  return {
    ...scenario,
    settings: { ...defaultSettings(mode), ...mode.presets[preset] },
    preset: `${preset}, hasty`,
    keys: ['s1', 'n1', 'r1'],
    nodes: nodeIds(random.pick([1, 1, 2, 3, 3])),
    clients: Array.from({ length: 8 }, (_, i) => `c${i + 1}`),
    network: {
      loss: random.pick([0, 0.02]),
      duplicate: 0.9,
      corrupt: 0,
      minDelayUs: 100,
      jitterUs: random.pick([200, 1 * MS]),
      late: 0.01,
      lateCopies: 0.9,
      lateUs: random.pick([600 * MS, 1200 * MS]),
    },
    syncUs: [50, 500],
    faults: { kill: 2, 'kill-leader': 4, isolate: 1, sleep: 1 },
    faultEveryUs: 250 * MS,
    faultHoldUs: random.pick([60, 400]) * MS,
    keepMajority: random.chance(0.5),
    thinkUs: random.pick([150, 400]) * MS,
    pinned: random.pick([0, 0.4, 0.8]),
    long: 0,
    timeoutUs: random.pick([60, 150]) * MS,
  }
}

/** The share of seeds in which a leader that was left behind goes on for seconds. */
const LEFT_BEHIND_SHARE = 0.12

/** Old leaders are not told and are asked all the same, and nodes go over to them: whatever a leader remembers of others may be out of date. */
function leftBehind(scenario: AtomicScenario, mode: Mode, random: Random): AtomicScenario {
  const { paper = {}, fast = {} } = mode.presets
  return {
    ...scenario,
    settings: { ...defaultSettings(mode), ...paper, ...fast },
    preset: 'left behind',
    keys: ['r1', 's1'],
    nodes: nodeIds(random.pick([3, 5, 5])),
    clients: Array.from({ length: 6 }, (_, i) => `c${i + 1}`),
    network: { ...CALM, jitterUs: random.pick([200, 2 * MS]) },
    syncUs: [50, 500],
    faults: { 'change-sides': 2, 'late-answers': 2 },
    faultEveryUs: 400 * MS,
    keepMajority: true,
    ...chaosFor(random.between(8, 12) * SECOND),
    thinkUs: 30 * MS,
    pinned: 0.7,
    long: 0,
    timeoutUs: random.pick([300 * MS, 1 * SECOND]),
  }
}

export function drawAtomicScenario(mode: Mode, seed: number): AtomicScenario {
  const random = seeded(`${seed}/scenario`)
  const plain = drawPlain(mode, seed, random)
  if (random.chance(HASTY_SHARE)) return withMore(hasty(plain, mode, random), mode)
  return withMore(random.chance(LEFT_BEHIND_SHARE) ? leftBehind(plain, mode, random) : plain, mode)
}

/** What only some modes have. */
function withMore(scenario: AtomicScenario, mode: Mode): AtomicScenario {
  return withMembers(withLeases(withSnapshots(scenario, mode), mode), mode)
}

/** The share of seeds in which nodes come and go, and the lead is handed over. */
const MOVING_SHARE = 0.35

function withMembers(scenario: AtomicScenario, mode: Mode): AtomicScenario {
  const random = seeded(`${scenario.seed}/moving members`)
  if (mode.logsMembers !== true || !random.chance(MOVING_SHARE)) return scenario
  const size = scenario.nodes.length
  const moves = { join: random.between(1, 4), leave: random.between(1, 3), promote: random.between(0, 1), transfer: random.between(0, 2) }
  return {
    ...scenario,
    spares: nodeIds(size + random.pick([0, 1, 1, 2])).slice(size),
    faults: { ...scenario.faults, ...moves },
    fewestMembers: 1,
    endsLeavers: random.pick([0, 0.5, 1]),
  }
}

/** The share of seeds whose leaders answer reads under a lease. */
const LEASE_SHARE = 0.35

function withLeases(scenario: AtomicScenario, mode: Mode): AtomicScenario {
  const random = seeded(`${scenario.seed}/leases`)
  if (!mode.settings.some(({ name }) => name === 'lease-percent') || !random.chance(LEASE_SHARE)) return scenario
  return leased(scenario)
}

/** With lease reads, and the two rules that they need. */
export function leased(scenario: AtomicScenario): AtomicScenario {
  const needed = { 'check-quorum': 'on', 'lease-refusal': 'on' }
  return { ...scenario, settings: { ...scenario.settings, ...needed, reads: 'lease' }, preset: `${scenario.preset}, leases` }
}

/** The share of seeds whose logs begin anew every few entries; in the others they hardly ever do. */
const SNAPSHOT_SHARE = 0.6

/** Where a mode has snapshots: few entries from one to the next, few or none kept behind it, and often more than one chunk. */
function withSnapshots(scenario: AtomicScenario, mode: Mode): AtomicScenario {
  const random = seeded(`${scenario.seed}/snapshots`)
  if (!mode.settings.some(({ name }) => name === 'snapshot-after') || !random.chance(SNAPSHOT_SHARE)) return scenario
  const settings = {
    ...scenario.settings,
    'snapshot-after': random.pick(['1', '3', '10', '30']),
    'keep-tail': random.pick(['0', '0', '2', '10']),
    ...(random.chance(0.5) && { 'batch-size': random.pick(['40', '100']) }),
  }
  return { ...scenario, settings }
}

function chaosFor(chaosUs: number): Pick<Scenario, 'chaosUs' | 'mostChaosUs'> {
  return { chaosUs, mostChaosUs: chaosUs }
}

function drawPlain(mode: Mode, seed: number, random: Random): AtomicScenario {
  const size = random.pick([1, 2, 3, 3, 3, 3, 3, 4, 5, 5, 5, 5, 6, 7])
  return {
    seed,
    nodes: nodeIds(size),
    spares: [],
    clients: Array.from({ length: random.between(2, 5) }, (_, i) => `c${i + 1}`),
    ...drawSettings(mode, random),
    network: drawNetwork(random),
    syncUs: random.pick([
      [50, 200],
      [200, 2 * MS],
      [1 * MS, 10 * MS],
      [5 * MS, 40 * MS],
    ] as const),
    faults: drawFaults(random),
    fewestMembers: size,
    endsLeavers: 0,
    wipes: 'majority-remembers',
    ...drawPace(random),
    keepMajority: random.chance(0.6),
    oddLive: null,
    ...chaosFor(random.between(3, 7) * SECOND),
    timerLateUs: random.pick([0, 200, 2 * MS]),
    keys: ['r1', 'r2', 's1', 'n1'].slice(0, random.between(2, 4)),
    thinkUs: random.pick([8 * MS, 25 * MS, 80 * MS]),
    pinned: random.pick([0, 0.1, 0.3]),
    long: random.pick([0, 0, 0, 0.05]),
    timeoutUs: random.pick([300 * MS, 1 * SECOND, 3 * SECOND]),
  }
}
