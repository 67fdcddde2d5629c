/** Extra simulator faults for a user's protocol: slow links, clients cut off, quick restarts, and faults right after a step. */
import { type Random, seededRandom } from '../protocol/random.ts'
import { declareSituations, type Situation } from '../protocol/situations.ts'
import { MS } from '../protocol/time.ts'
import { formatLinks, idsOf, type Link, linksBetween, linksFrom } from '../sim/nemesis/links.ts'
import type { FaultScript, ScriptedFault } from '../sim/nemesis/scripted-fault.ts'
import type { Scenario } from '../sim/runner/scenario.ts'
import type { AllowedFaults } from './scenario.ts'

/** The kinds of step that can trigger a fault immediately afterwards. They can be detected without knowing the protocol. */
export const MOMENTS = declareSituations('step', {
  rare: 'a server ran a handler that it seldom runs, such as that of a vote',
  unsynced: 'a server changed its disk, and the change is not yet durable',
})

/** Maximum number of faults that are triggered by a step. Without a limit, such faults would stop all progress. */
const MAX_AIMED_FAULTS = 10

type Play = (script: FaultScript) => void

export function drawScriptedFaults(scenario: Scenario, allowed: AllowedFaults): ScriptedFault[] {
  const random = seededRandom(`${scenario.seed}/scripts`)
  const faults = new Faults(scenario, allowed)
  const sometimes = (isAllowed: boolean, play: Play): ScriptedFault[] =>
    isAllowed && random.chance(0.5) ? [{ weight: random.between(1, 4), play }] : []
  let aimed = 0
  const aim = (on: Situation, chances: readonly number[], isAllowed: boolean, play: Play): ScriptedFault[] => {
    const chance = random.pick(chances)
    return isAllowed && chance > 0 ? [{ on, chance, play: (script) => (aimed++ < MAX_AIMED_FAULTS ? play(script) : undefined) }] : []
  }
  const isCalm = scenario.calm === true
  const partitions = allowed.partition && !isCalm
  return [
    // Every protocol must tolerate delay, so slow links are always included and the list of faults is never empty.
    { weight: random.between(1, 4), play: faults.slowLinks },
    ...sometimes(!isCalm, faults.storm),
    ...sometimes(partitions, faults.splitWithClients),
    ...sometimes(partitions, faults.cutClients),
    ...sometimes(allowed.crash, faults.bounce),
    ...aim(MOMENTS.rare, [0, 0, 0.05, 0.3], allowed.crash, faults.bounce),
    ...aim(MOMENTS.rare, [0, 0, 0.03, 0.15], partitions, faults.cutOff),
    ...aim(MOMENTS.unsynced, [0, 0, 0.02, 0.1], allowed.crash, faults.bounce),
    ...aim(MOMENTS.unsynced, [0, 0, 0.02, 0.1], partitions, faults.cutOff),
  ]
}

class Faults {
  readonly #scenario: Scenario
  readonly #allowed: AllowedFaults

  constructor(scenario: Scenario, allowed: AllowedFaults) {
    this.#scenario = scenario
    this.#allowed = allowed
  }

  readonly slowLinks: Play = (script) => {
    const { random } = script
    const servers = idsOf(script.injector.servers)
    const share = random.pick([0.1, 0.3])
    const all = [...linksFrom(servers, servers), ...linksBetween(this.#scenario.clients, servers)]
    const links = all.filter(() => random.chance(share))
    const extraUs = random.between(MS, random.pick([20 * MS, this.#scenario.faultHoldUs]))
    this.#slow(script, links, extraUs, this.#holdUs(random) * 2)
  }

  readonly storm: Play = (script) => {
    const { random, injector } = script
    const { network } = this.#scenario
    const loss = this.#allowed.loss ? random.pick([0.1, 0.3, 0.5]) : 0
    const jitterUs = random.pick([20, 80, 200]) * MS
    injector.apply({ does: 'network', profile: { ...network, loss, duplicate: this.#allowed.duplicate ? 0.3 : 0, jitterUs } })
    script.host.after(this.#holdUs(random), () => injector.apply({ does: 'network', profile: network }))
    script.describe(`storm with loss ${loss} and jitter ${jitterUs / MS} ms`)
  }

  /** Partitions the network and, unlike the simulator's standard partition, puts each client on one side too. */
  readonly splitWithClients: Play = (script) => {
    const { random } = script
    const servers = random.shuffle(idsOf(script.injector.servers))
    const side = [
      ...servers.slice(0, random.between(1, Math.ceil(servers.length / 2))),
      ...this.#scenario.clients.filter(() => random.chance(0.5)),
    ]
    const others = [...servers, ...this.#scenario.clients].filter((id) => !side.includes(id))
    this.#block(script, linksBetween(side, others), `${side.join(' ')} apart from ${others.join(' ')}`)
  }

  /** Cuts each client off from its own set of nodes, so that different clients use different quorums. */
  readonly cutClients: Play = (script) => {
    const { random } = script
    const { clients, nodes } = this.#scenario
    const links = clients.flatMap((client) => {
      const lost = random.shuffle([...nodes]).slice(0, random.between(0, Math.floor(nodes.length / 2) || 1))
      return random.chance(0.7) ? linksBetween([client], lost) : linksFrom(lost, [client])
    })
    this.#block(script, links, formatLinks(links))
  }

  /** Cuts a server off from all or most others, while its messages are still on their way. */
  readonly cutOff: Play = (script) => {
    const { random, trigger } = script
    if (trigger === null) return
    const others = random.shuffle(idsOf(script.injector.servers).filter((id) => id !== trigger)).slice(random.between(0, 1))
    this.#block(script, linksBetween([trigger], others), `${trigger} apart from ${others.join(' ')}`)
  }

  /** Crashes and restarts a server so quickly that the other nodes still rely on state that it has lost. */
  readonly bounce: Play = (script) => {
    const { random, injector, trigger } = script
    const victim = trigger === null ? random.pick(injector.servers) : injector.servers.find(({ id }) => id === trigger)
    if (victim?.state !== 'up') return
    // With no delay, the crash comes between the step's disk write and its sync. With a delay, it can come after the replies were sent.
    const delayUs = random.chance(0.4) ? 0 : random.between(0, 2 * this.#scenario.syncUs[1] + MS)
    const downUs = random.between(100, random.pick([MS, 10 * MS, 50 * MS]))
    const crash = (): void => {
      if (victim.state !== 'up') return
      injector.crash(victim.id, true)
      script.host.after(downUs, () => injector.restart(victim.id))
    }
    if (delayUs === 0) crash()
    else script.after(delayUs, crash)
    script.describe(`quick restart of ${victim.id}`)
  }

  /** Blocks the links. If the protocol allows no message loss, their messages are delayed until the partition ends instead. */
  #block(script: FaultScript, links: readonly Link[], text: string): void {
    const { injector, random } = script
    const holdUs = this.#holdUs(random)
    if (links.length === 0) return
    if (!this.#allowed.loss) {
      this.#slow(script, links, holdUs, holdUs)
      return
    }
    injector.setLinks('cut', links)
    script.host.after(holdUs, () => injector.setLinks('mend', links))
    script.describe(`cut for ${Math.round(holdUs / MS)} ms: ${text}`)
  }

  #slow(script: FaultScript, links: readonly Link[], extraUs: number, forUs: number): void {
    if (links.length === 0) return
    const delay = (extraUs: number): void => {
      for (const [from, to] of links) script.injector.apply({ does: 'slow-link', from, to, extraUs })
    }
    delay(extraUs)
    script.host.after(forUs, () => delay(0))
    script.describe(`${Math.round(extraUs / MS)} ms of delay for ${Math.round(forUs / MS)} ms: ${formatLinks(links)}`)
  }

  #holdUs(random: Random): number {
    return random.between(5 * MS, this.#scenario.faultHoldUs)
  }
}
