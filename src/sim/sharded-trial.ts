/**
 * The simulator test of sharded mode: the store must stay linearizable while shards migrate, split and merge, groups are added and drained,
 * and controllers crash. It extends the shared key-value test with its own invariants, workload, map changes and scripted faults.
 */
import { nodeIds } from '../machine/ids.ts'
import { type Random, seededRandom } from '../machine/random.ts'
import { MS, SECOND } from '../machine/time.ts'
import type { Mode, Settings } from '../modes/mode.ts'
import { PLACEMENTS } from '../modes/sharded/placement.ts'
import { parseShardOptions } from '../modes/sharded/settings.ts'
import { groupsOf } from '../modes/sharded/shard-map.ts'
import { drawKvSimTest } from './atomic-trial.ts'
import { defaultSettings, drawFaults, HELPER_FAULTS, type ScenarioChanges } from './scenario.ts'
import { ShardedFaults } from './sharded-faults.ts'
import { REPLICAS } from './sharded-groups.ts'
import { ShardedInvariantChecker } from './sharded-invariants.ts'
import { MapChangeGenerator } from './sharded-orders.ts'
import { ShardedWorkload } from './sharded-workload.ts'
import type { SimTestFactory } from './trial.ts'

export const drawShardedSimTest: SimTestFactory = (mode, seed, changes) => {
  const random = seededRandom(`${seed}/sharded`)
  const scenarioChanges = { ...drawScenarioChanges(mode, random), ...changes }
  const monitor = new ShardedInvariantChecker(scenarioChanges.nodes, scenarioChanges.settings)
  const atomic = drawKvSimTest(() => monitor, { fullyReplicated: false, servesAsPredicted: false })(mode, seed, scenarioChanges)
  const { placement, controller } = parseShardOptions(scenarioChanges.settings)
  const all = [...groupsOf(scenarioChanges.nodes, REPLICAS).keys()]
  const faults = new ShardedFaults(
    monitor,
    new MapChangeGenerator({ placement, allGroups: all, replicas: REPLICAS }, random),
    atomic.scenario.network,
  )
  return {
    scenario: atomic.scenario,
    description: atomic.description,
    minOkOps: atomic.minOkOps,
    checker: monitor,
    workload: new ShardedWorkload(atomic.workload, monitor.ledger, placement, random),
    drawAdminRequest: (changeRandom) => faults.drawMapChange(changeRandom),
    scriptedFaults: faults.draw(random, controller === 'raft'),
    checkRecovery: (stage) => atomic.checkRecovery(stage),
    checkHistory: (history) => atomic.checkHistory(history),
  }
}

function drawScenarioChanges(mode: Mode, random: Random): ScenarioChanges & Required<Pick<ScenarioChanges, 'nodes' | 'settings'>> {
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
    liveSettingValues: {},
    // Use a long think time: a seed's cost grows with its operations, and this mode needs map changes more than operations.
    thinkUs: random.pick([25, 50, 100]) * MS,
    faultEveryUs: random.pick([100, 200, 300, 500]) * MS,
    faultHoldUs: random.pick([150, 300, 600, 1200]) * MS,
    // Allow a long run, because each group must elect a leader and open its shards before any client is served.
    faultPhaseUs: random.between(5, 9) * SECOND,
    maxFaultPhaseUs: 60 * SECOND,
  }
}

function drawSettings(groups: number, random: Random): Settings {
  return {
    groups: String(random.chance(0.15) ? 1 : random.between(2, groups)),
    // Only `range` placement can split a shard at any key, so it gets extra weight.
    placement: random.pick([...PLACEMENTS, 'range', 'range']),
    controller: random.pick(['one', 'raft']),
    // With a short log tail, a server that was down needs a snapshot.
    'snapshot-after': random.pick(['10', '30', '30', '20000']),
    'keep-tail': random.pick(['0', '0', '5']),
    reads: random.pick(['index', 'index', 'lease']),
  }
}
