/** The other trial of jobs mode: jobs that are cut into tasks, while workers and the coordinator die, sleep and lose each other. */
import type { EndpointId, OperationResult } from '../machine/contract.ts'
import { nodeIds } from '../machine/ids.ts'
import { type Random, seeded } from '../machine/random.ts'
import { MS, SECOND } from '../machine/time.ts'
import { USUAL_WORK } from '../modes/jobs/client.ts'
import { coordinatorIds } from '../modes/mapreduce/coordinator-ids.ts'
import { findBuiltIn, runHere } from '../modes/mapreduce/functions.ts'
import type { Mode } from '../modes/mode.ts'
import { Violation } from './monitor.ts'
import { defaultSettings, drawFaults, drawNetwork, drawPace, HELPER_FAULTS, type Scenario, type ScenarioChanges } from './scenario.ts'
import type { ScriptedFault } from './scripted-fault.ts'
import { quickRestart, shuffleCut, tableLosses } from './tasks-faults.ts'
import { TasksMonitor } from './tasks-invariants.ts'
import type { Ask, Script, Stage, Trial } from './trial.ts'

const FLOOR_OPS = 4
const SETTLE_US = 60 * SECOND
/** Longer than the run: a job that hangs is then still open at the end, where a timeout would hide it. */
const PATIENT_US = 600 * SECOND
const WORDS = ['aba', 'abc', 'cd', 'b', 'dada', 'ecce', 'zz'] as const

export function drawTasksTrial(mode: Mode, seed: number, changes: ScenarioChanges): Trial {
  return new TasksTrial({ ...drawScenario(mode, seed), ...changes })
}

function drawScenario(mode: Mode, seed: number): Scenario {
  const random = seeded(`${seed}/tasks`)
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
    fewestMembers: size,
    endsLeavers: 0,
    wipes: 0,
    ...drawPace(random),
    keepMajority: random.chance(0.6),
    oddLive: { backups: ['on', 'off'], work: ['5ms', '20ms,100ms'] },
    chaosUs: random.between(4, 8) * SECOND,
    mostChaosUs: 60 * SECOND,
    timerLateUs: random.pick([0, 200, 2 * MS]),
    thinkUs: random.pick([2 * MS, 40 * MS]),
    timeoutUs: random.pick([SECOND, 3 * SECOND, PATIENT_US, PATIENT_US]),
  }
}

class TasksTrial implements Trial, Script {
  readonly scenario: Scenario
  readonly monitor: TasksMonitor
  readonly script: Script = this
  readonly floorOps = FLOOR_OPS
  readonly aimedFaults: readonly ScriptedFault[]
  readonly #pending = new Map<EndpointId, Ask>()

  constructor(scenario: Scenario) {
    this.scenario = scenario
    this.monitor = new TasksMonitor(
      coordinatorIds(scenario.settings.coordinator === 'raft' ? 'raft' : 'one'),
      scenario.settings.backups === 'on',
    )
    const random = seeded(`${scenario.seed}/task-faults`)
    this.aimedFaults = [tableLosses, [quickRestart], [shuffleCut]].flatMap((faults) => (random.chance(0.5) ? faults : []))
  }

  get about(): string {
    const { nodes, clients, preset } = this.scenario
    return `${nodes.length} workers, ${clients.length} clients, ${preset}`
  }

  next(_client: EndpointId, random: Random): Ask {
    const lines = Array.from({ length: random.between(1, 8) }, () => random.pick(WORDS)).join(' ')
    const options = { lines, reducers: String(random.between(1, 4)), ...(random.chance(0.3) ? { combine: 'on' } : {}) }
    return { f: 'job', key: random.pick(['count', 'words']), value: USUAL_WORK, options }
  }

  asked(client: EndpointId, ask: Ask): void {
    this.#pending.set(client, ask)
  }

  ended(client: EndpointId, { outcome, value, why, facts }: OperationResult): void {
    const ask = this.#pending.get(client)
    this.#pending.delete(client)
    if (ask === undefined || outcome === 'info') return
    // Faults may keep wiped coordinators from founding a new group in time. One that never forms fails the last job of the run.
    const mayBeWiped = tableLosses.some((fault) => this.aimedFaults.includes(fault))
    if (outcome === 'fail' && mayBeWiped && why?.includes('lost their disks') === true) return
    const functions = findBuiltIn(ask.key)
    if (outcome === 'fail' || functions === undefined) throw new Violation('a job can be done', `${ask.key} failed: ${why}`)
    this.monitor.told(value ?? '', runHere(functions, (ask.options?.lines ?? '').split(' ')), facts ?? {})
  }

  finish(stage: Stage): void {
    stage.settle(SETTLE_US, 'after the last fault')
    const ask = { f: 'job', key: 'count', value: USUAL_WORK, options: { lines: 'aba abc cd' } }
    const { value } = stage.mustAnswer(ask)
    if (value !== 'a 3, b 2, c 2, d 1') throw new Violation('one process comes to the same', `the last job answered ${value}`)
  }

  /** Its clients know what is right. */
  judge(): null {
    return null
  }
}
