/**
 * The trial of sharded mode: clients judge the store as one copy of each key, while parts move, are split and merged, groups come and go,
 * and the controller dies. It wraps the atomic trial, and adds its own invariants, workload, orders and scripted faults.
 */
import { nodeIds } from '../machine/ids.ts'
import { type Random, seeded } from '../machine/random.ts'
import { MS, SECOND } from '../machine/time.ts'
import type { Mode, Settings } from '../modes/mode.ts'
import { PLACEMENTS } from '../modes/sharded/placement.ts'
import { readOptions } from '../modes/sharded/settings.ts'
import { groupsOf } from '../modes/sharded/shard-map.ts'
import { drawAtomicTrial } from './atomic-trial.ts'
import { defaultSettings, drawFaults, HELPER_FAULTS, type ScenarioChanges } from './scenario.ts'
import { ShardedFaults } from './sharded-faults.ts'
import { REPLICAS } from './sharded-groups.ts'
import { ShardedMonitor } from './sharded-invariants.ts'
import { OrderMix } from './sharded-orders.ts'
import { ShardedScript } from './sharded-workload.ts'
import type { DrawTrial } from './trial.ts'

export const drawShardedTrial: DrawTrial = (mode, seed, changes) => {
  const random = seeded(`${seed}/sharded`)
  const mix = { ...drawMix(mode, random), ...changes }
  const monitor = new ShardedMonitor(mix.nodes, mix.settings)
  const atomic = drawAtomicTrial(() => monitor, { copiesAreWhole: false, servesAsPredicted: false })(mode, seed, mix)
  const { placement, controller } = readOptions(mix.settings)
  const all = [...groupsOf(mix.nodes, REPLICAS).keys()]
  const faults = new ShardedFaults(monitor, new OrderMix({ placement, all, replicas: REPLICAS }, random), atomic.scenario.network)
  return {
    scenario: atomic.scenario,
    about: atomic.about,
    floorOps: atomic.floorOps,
    monitor,
    script: new ShardedScript(atomic.script, monitor.ledger, placement, random),
    order: (orders) => faults.order(orders),
    aimedFaults: faults.draw(random, controller === 'raft'),
    finish: (stage) => atomic.finish(stage),
    judge: (history) => atomic.judge(history),
  }
}

function drawMix(mode: Mode, random: Random): ScenarioChanges & Required<Pick<ScenarioChanges, 'nodes' | 'settings'>> {
  const groups = random.pick([2, 2, 3])
  const preset = random.pick(['default', 'fast'])
  const settings = { ...defaultSettings(mode), ...mode.presets[preset], ...drawSettings(groups, random) }
  const helperFaults = Object.fromEntries(HELPER_FAULTS.map((name) => [name, random.between(0, 2)]))
  return {
    nodes: nodeIds(groups * REPLICAS),
    spares: [],
    settings,
    faults: { ...drawFaults(random), ...helperFaults, order: random.between(1, 4), 'helper-wipe': random.pick([0, 0, 1, 2]) },
    preset: `${preset}, ${settings.placement}`,
    oddLive: {},
    // The cost of a seed grows with its operations, and what this mode adds to Raft needs orders more than operations.
    thinkUs: random.pick([25, 50, 100]) * MS,
    faultEveryUs: random.pick([100, 200, 300, 500]) * MS,
    faultHoldUs: random.pick([150, 300, 600, 1200]) * MS,
    // Each group elects a leader, and gets its parts one by one, before anybody is served: a seed goes on until then.
    chaosUs: random.between(5, 9) * SECOND,
    mostChaosUs: 60 * SECOND,
  }
}

function drawSettings(groups: number, random: Random): Settings {
  return {
    groups: String(random.chance(0.15) ? 1 : random.between(2, groups)),
    // Only with `range` can a part be split at any key.
    placement: random.pick([...PLACEMENTS, 'range', 'range']),
    controller: random.pick(['one', 'raft']),
    // With a short tail, a server that was away needs a snapshot.
    'snapshot-after': random.pick(['10', '30', '30', '20000']),
    'keep-tail': random.pick(['0', '0', '5']),
    reads: random.pick(['index', 'index', 'lease']),
  }
}
