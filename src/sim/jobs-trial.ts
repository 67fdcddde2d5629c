/** The trial of jobs mode: clients give jobs to balancers while servers and balancers die, sleep and lose each other. */
import type { EndpointId, OperationResult } from '../machine/contract.ts'
import { nodeIds } from '../machine/ids.ts'
import { type Random, seeded } from '../machine/random.ts'
import { MS, SECOND } from '../machine/time.ts'
import { balancerIds } from '../modes/jobs/balancer-ids.ts'
import { USUAL_WORK } from '../modes/jobs/client.ts'
import { POLICIES } from '../modes/jobs/settings.ts'
import type { Mode } from '../modes/mode.ts'
import { JobsMonitor } from './jobs-invariants.ts'
import { defaultSettings, drawFaults, drawNetwork, drawPace, HELPER_FAULTS, type Scenario, type ScenarioChanges } from './scenario.ts'
import type { ScriptedFault } from './scripted-fault.ts'
import type { Ask, Script, Stage, Trial } from './trial.ts'

const FLOOR_OPS = 20
const SETTLE_US = 60 * SECOND
const LENGTHS = ['1ms', '5ms', '20ms', '60ms', USUAL_WORK] as const

/** The shared fault mix changes settings on servers only, and these are the balancers' own. */
const BALANCER_SETTINGS = { policy: POLICIES, counts: ['own', 'told'], weights: ['1', '1,2,3'], 'told-every': ['50ms', '400ms'] } as const

const reconfigureBalancer: ScriptedFault = {
  weight: 1,
  play: ({ arena, random }) => {
    const balancers = arena.helpers.filter(({ id, state }) => id.startsWith('b') && state === 'up')
    if (balancers.length === 0) return null
    const balancer = random.pick(balancers)
    const [name, values] = random.pick(Object.entries<readonly string[]>(BALANCER_SETTINGS))
    const value = random.pick(values)
    arena.set(balancer, name, value)
    return `set ${name}=${value} on ${balancer.id}`
  },
}

export function drawJobsTrial(mode: Mode, seed: number, changes: ScenarioChanges): Trial {
  return new JobsTrial({ ...drawScenario(mode, seed), ...changes })
}

function drawScenario(mode: Mode, seed: number): Scenario {
  const random = seeded(`${seed}/jobs`)
  const policy = random.pick([...POLICIES, 'pull'])
  const settings = {
    ...defaultSettings(mode),
    policy,
    weights: random.pick(['1', '3,1']),
    order: random.pick(['blocks', 'smooth']),
    vary: random.pick(['on', 'off']),
    slots: random.pick(['1', '1', '2']),
    queue: random.pick(['0', '1', '3', '100']),
    balancers: random.pick(['1', '2', '3']),
    dispatch: random.pick(['off', 'off', '1ms', '5ms']),
    counts: random.pick(['own', 'own', 'told']),
    tries: random.pick(['1', '2', '3']),
    silence: random.pick(['100ms', '300ms', '1s']),
    failures: random.pick(['ignore', 'count']),
  }
  const helperFaults = HELPER_FAULTS.map((name) => [name, random.between(0, 3)] as const)
  const size = random.between(2, 5)
  const broken = random.pick(['none', 'none', 'n1', 'n2'])
  const chaosUs = random.between(3, 6) * SECOND
  return {
    seed,
    nodes: nodeIds(size),
    spares: [],
    clients: Array.from({ length: random.between(3, 10) }, (_, i) => `c${i + 1}`),
    settings: { ...settings, broken },
    preset: policy,
    network: drawNetwork(random),
    // Nothing is on a disk.
    syncUs: [50, 200],
    faults: { ...drawFaults(random), wipe: 0, 'slow-disk': 0, ...Object.fromEntries(helperFaults) },
    fewestMembers: size,
    endsLeavers: 0,
    wipes: 0,
    ...drawPace(random),
    keepMajority: random.chance(0.6),
    // A bound that falls while more jobs wait than it allows would be broken by nobody's fault.
    oddLive: { work: ['5ms', '20ms,40ms'], broken: ['none', 'n1', 'n1,n2'] },
    chaosUs,
    mostChaosUs: 30 * SECOND,
    timerLateUs: random.pick([0, 200, 2 * MS]),
    thinkUs: random.pick([2 * MS, 10 * MS, 40 * MS]),
    timeoutUs: random.pick([300 * MS, 1 * SECOND, 3 * SECOND]),
  }
}

export class JobsTrial implements Trial, Script {
  readonly scenario: Scenario
  readonly monitor: JobsMonitor
  readonly script: Script = this
  readonly floorOps = FLOOR_OPS
  readonly aimedFaults: readonly ScriptedFault[]
  readonly #pending = new Map<EndpointId, string>()
  #asked = 0

  constructor(scenario: Scenario) {
    this.scenario = scenario
    this.monitor = new JobsMonitor(balancerIds(scenario.settings), Number(scenario.settings.tries))
    this.aimedFaults = seeded(`${scenario.seed}/balancers`).chance(0.4) ? [reconfigureBalancer] : []
  }

  get about(): string {
    const { nodes, clients, settings, preset } = this.scenario
    return `${nodes.length} servers, ${settings.balancers} balancers, ${clients.length} clients, ${preset}`
  }

  next(_client: EndpointId, random: Random): Ask {
    return { f: 'job', key: `j${++this.#asked}`, value: random.pick(LENGTHS) }
  }

  asked(client: EndpointId, { key }: Ask): void {
    this.#pending.set(client, key)
  }

  ended(client: EndpointId, { outcome, value }: OperationResult): void {
    const name = this.#pending.get(client)
    this.#pending.delete(client)
    if (name !== undefined) this.monitor.told(name, outcome, value ?? null)
  }

  finish(stage: Stage): void {
    stage.settle(SETTLE_US, 'after the last fault')
    const { nodes, settings } = this.scenario
    // A balancer may rightly spend all its tries on a broken server, so the sound ones are asked directly then.
    for (const server of nodes.filter((id) => id !== settings.broken))
      stage.mustAnswer({ f: 'job', key: `last ${server}`, value: LENGTHS[0], ...(settings.broken !== 'none' && { via: server }) })
    stage.settle(SETTLE_US, 'after the last job')
  }

  /** Its check asks the running cluster; here the monitor does. */
  judge(): null {
    return null
  }
}
