/** The simulator test of MapReduce and Spark: jobs run while workers and coordinators crash, pause and are partitioned. */

import { nodeIds } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId, OperationResult } from '../../../protocol/machine.ts'
import type { MachineMode } from '../../../protocol/machine-mode.ts'
import { type Random, seededRandom } from '../../../protocol/random.ts'
import { MS, SECOND } from '../../../protocol/time.ts'
import { Violation } from '../../../sim/invariants/invariant-checker.ts'
import type { ScriptedFault } from '../../../sim/nemesis/scripted-fault.ts'
import {
  defaultSettings,
  drawFaults,
  drawFaultTiming,
  drawNetwork,
  HELPER_FAULTS,
  type Scenario,
  type ScenarioChanges,
} from '../../../sim/runner/scenario.ts'
import { type ClientRequest, FRESH_CLIENT, type RecoveryPhase, type SimTest, type Workload } from '../../../sim/sim-test.ts'
import { plural } from '../../../util/plural.ts'
import { DEFAULT_WORK } from '../client.ts'
import { coordinatorIds } from '../mapreduce/coordinator/coordinator-ids.ts'
import { LOST_DISKS } from '../mapreduce/job-submission.ts'
import { findBuiltInJob, runSequentially } from '../mapreduce/map-reduce-functions.ts'
import { runInOneProcess } from '../spark/programs.ts'
import { quickRestart, shufflePartition, taskTableLosses } from './mapreduce-faults.ts'
import { MapReduceInvariantChecker } from './mapreduce-invariants.ts'

const FLOOR_OPS = 4
const SETTLE_US = 60 * SECOND
/** A client timeout longer than the run, so that a hung job is still open at the end instead of timing out. */
const UNBOUNDED_TIMEOUT_US = 600 * SECOND
const WORDS = ['aba', 'abc', 'cd', 'b', 'dada', 'ecce', 'zz'] as const
/** The share of Spark jobs in a seed that has any. Every second seed of this test has them. */
const SPARK_SHARE = 0.7
/** From this share of lost datagrams on, Spark jobs have only two rounds: too few longer ones would finish for the seed to count. */
const HEAVY_LOSS = 0.1

export function drawMapReduceSimTest(mode: MachineMode, seed: number, changes: ScenarioChanges): SimTest {
  return new MapReduceSimTest({ ...drawScenario(mode, seed), ...changes })
}

function drawScenario(mode: MachineMode, seed: number): Scenario {
  const random = seededRandom(`${seed}/tasks`)
  const coordinator = random.pick(['one', 'one', 'raft'])
  const settings = {
    ...defaultSettings(mode),
    coordinator,
    backups: random.pick(['on', 'on', 'off']),
    work: random.pick(['5ms', '20ms', '60ms', '5ms,5ms,300ms']),
    vary: random.pick(['on', 'off']),
    silence: random.pick(['100ms', '300ms', '1s']),
  }
  const size = random.between(2, 6)
  const helperFaults = HELPER_FAULTS.map((name) => [name, random.between(0, 2)] as const)
  return {
    seed,
    nodes: nodeIds(size),
    spares: [],
    clients: Array.from({ length: random.between(1, 3) }, (_, i) => `c${i + 1}`),
    settings,
    preset: `${coordinator === 'raft' ? 'three coordinators' : 'one coordinator'}`,
    network: drawNetwork(random),
    syncUs: [50, 2 * MS],
    faults: {
      ...drawFaults(random),
      wipe: 0,
      ...Object.fromEntries(helperFaults),
      'helper-wipe': coordinator === 'one' ? random.between(0, 1) : 0,
    },
    minMembers: size,
    stopLeaverChance: 0,
    wipes: 0,
    ...drawFaultTiming(random),
    keepMajority: random.chance(0.6),
    liveSettingValues: { backups: ['on', 'off'], work: ['5ms', '20ms,100ms'] },
    faultPhaseUs: random.between(4, 8) * SECOND,
    maxFaultPhaseUs: 60 * SECOND,
    timerLateUs: random.pick([0, 200, 2 * MS]),
    thinkUs: random.pick([2 * MS, 40 * MS]),
    timeoutUs: random.pick([SECOND, 3 * SECOND, UNBOUNDED_TIMEOUT_US, UNBOUNDED_TIMEOUT_US]),
  }
}

function drawSparkJob(random: Random, { network }: Scenario): ClientRequest {
  const key = random.pick(['sums', 'ranks'])
  const rounds = random.between(2, network.loss >= HEAVY_LOSS ? 2 : 5)
  const cache = { cache: random.pick(['on', 'on', 'off']) }
  const checkpoint = random.chance(0.5) ? { checkpoint: String(random.between(1, rounds - 1)) } : {}
  const options = { rounds: String(rounds), parts: String(random.between(1, 4)), ...(key === 'sums' ? cache : checkpoint) }
  return { f: 'job', key, value: DEFAULT_WORK, options }
}

function expectedResultOf({ key, options = {} }: ClientRequest): string {
  const functions = findBuiltInJob(key)
  return functions === undefined
    ? runInOneProcess(key, Number(options.rounds))
    : runSequentially(functions, (options.lines ?? '').split(' '))
}

class MapReduceSimTest implements SimTest, Workload {
  readonly scenario: Scenario
  readonly checker: MapReduceInvariantChecker
  readonly workload: Workload = this
  readonly minOkOps = FLOOR_OPS
  readonly scriptedFaults: readonly ScriptedFault[]

  constructor(scenario: Scenario) {
    this.scenario = scenario
    this.checker = new MapReduceInvariantChecker(
      coordinatorIds(scenario.settings.coordinator === 'raft' ? 'raft' : 'one'),
      scenario.settings.backups === 'on',
    )
    const random = seededRandom(`${scenario.seed}/task-faults`)
    this.scriptedFaults = [taskTableLosses, [quickRestart], [shufflePartition]].flatMap((faults) => (random.chance(0.5) ? faults : []))
  }

  get description(): string {
    const { nodes, clients, preset } = this.scenario
    return `${plural(nodes.length, 'worker')}, ${plural(clients.length, 'client')}, ${preset}`
  }

  next(_client: EndpointId, random: Random): ClientRequest {
    if (Math.abs(this.scenario.seed) % 4 === 2 && random.chance(SPARK_SHARE)) return drawSparkJob(random, this.scenario)
    const lines = Array.from({ length: random.between(1, 8) }, () => random.pick(WORDS)).join(' ')
    const options = { lines, reducers: String(random.between(1, 4)), ...(random.chance(0.3) ? { combine: 'on' } : {}) }
    return { f: 'job', key: random.pick(['count', 'words']), value: DEFAULT_WORK, options }
  }

  whyNotJudged({ key, options = {} }: ClientRequest): string | null {
    const input = findBuiltInJob(key) === undefined ? 'rounds' : 'lines'
    return input in options
      ? null
      : 'this run can check only MapReduce jobs (lines=) and Spark jobs (rounds=). To debug load balancing, use an odd seed or omit --seed'
  }

  onResult(_client: EndpointId, { outcome, value, why, facts, details }: OperationResult, request: ClientRequest): void {
    if (outcome === 'info') return
    // If a scripted fault wipes the coordinators' disks, a job may fail while they form a new Raft group, so that failure is tolerated. If
    // they never form one, the run's last job still fails the test.
    const mayBeWiped = taskTableLosses.some((fault) => this.scriptedFaults.includes(fault))
    if (outcome === 'fail' && mayBeWiped && details?.cause === LOST_DISKS) return
    if (outcome === 'fail') throw new Violation('a job can be done', `the job "${request.key}" failed: ${why}`)
    this.checker.checkJobResult(value ?? '', expectedResultOf(request), facts ?? {})
  }

  checkRecovery(stage: RecoveryPhase): void {
    stage.settle(SETTLE_US, 'after the last fault')
    const request = { f: 'job', key: 'count', value: DEFAULT_WORK, options: { lines: 'aba abc cd' } }
    for (const client of [FRESH_CLIENT, ...stage.oldClients]) {
      const { value } = stage.mustSucceed(request, client)
      if (value !== 'a 3, b 2, c 2, d 1')
        throw new Violation('one process comes to the same', `the last job answered with the wrong counts ${value}`)
    }
  }

  /** There is no history check, because each result is compared with a sequential run. */
  checkHistory(): null {
    return null
  }
}
