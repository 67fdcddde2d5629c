/** Repeats requests until they are served, or until the recovery time is over. No meaning is taken from the words of an error. */

import type { Verdict } from '../../../checkers/checker.ts'
import { formatHistoryValue } from '../../../checkers/explain/value-format.ts'
import { finalReadClients } from '../../../history/final-read-clients.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { hasRecoveryTimeSetting, OUT_OF_SERVICE_SETTING, outOfServiceNodes, recoveryTimeOf } from '../../../protocol/recovery-time.ts'
import { type CheckPolicy, isAtEnd } from '../../run/check-policy.ts'
import type { ReadTarget } from '../../run/checking/final-read-rounds.ts'
import type { Run } from '../../run/run.ts'
import { checkRetryAdvice } from '../mode-checks.ts'
import type { Demand } from './demands.ts'
import { countWorking, hasFailed, type ProbeAnswer, sendProbe } from './probes.ts'

const PAUSE_MS = 250

export function recoveryMs(run: Run): number {
  return (recoveryTimeOf(run.mode, run.settings, run.cluster.ids.length).ms + run.injected.backOffMs) * run.options.patience
}

export function hasHadFault({ history, injected }: Pick<Run, 'history' | 'injected'>): boolean {
  // Each `recover` is recorded among the faults, also the one that ends the lab.
  return injected.lastFault !== null || history.recorder.faults().some(({ kind }) => kind !== 'recover')
}

/** Whether the lab has ended, and nothing hinders the cluster any more. An operator's action can leave a key behind as a fault can. */
export function canAwaitRecovery(run: Run, policy: CheckPolicy): boolean {
  if (!hasHadFault(run) && run.record.actions.runs.length === 0) return false
  return isAtEnd(policy) && checkRetryAdvice(run) === null && !run.record.recovery.isUnhealthy
}

/** Returns whether all demands were served, in the recovery time from `fromNs`. If one stays refused, the recovery record gets its `failure`. */
export async function awaitRecovery(run: Run, demands: readonly Demand[], fromNs: number): Promise<boolean> {
  const wait = new RecoveryWait(run, fromNs)
  const queue = demands.values()
  const work = async (client: EndpointId): Promise<boolean> => {
    for (const demand of queue) if (!(await wait.until(client, demand))) return false
    return true
  }
  return (await Promise.all(finalReadClients.map(work))).every(Boolean)
}

class RecoveryWait {
  readonly #run: Run
  readonly #fromNs: number
  readonly #limitMs: number
  readonly #excused: ReadonlySet<EndpointId>
  #isAnnounced = false

  constructor(run: Run, fromNs: number) {
    this.#run = run
    this.#fromNs = fromNs
    this.#limitMs = recoveryMs(run)
    this.#excused = excusedProcesses(run)
  }

  async until(client: EndpointId, demand: Demand): Promise<boolean> {
    const run = this.#run
    // A node that has crashed meanwhile is reported as a crash.
    while (run.record.recovery.failure === null && !run.ending.aborted && checkRetryAdvice(run) === null) {
      const isLastTry = this.#waitedMs() >= this.#limitMs
      const answers = await this.#ask(client, demand)
      if (this.#suffices(answers, demand)) return true
      if (countWorking(answers) === 0 && this.#excused.size > 0) return false
      const subject = subjectOf(demand)
      if (isLastTry) {
        run.record.recovery.failure ??= this.#notRecovered(demand, answers)
        run.record.recovery.failedProbe ??= answers.find(hasFailed)?.logged ?? null
      } else if (!this.#isAnnounced) run.events.emit('note', `the check waits for ${subject} to be served`, { waitsFor: subject })
      this.#isAnnounced = true
      await run.clock.delay(PAUSE_MS, run.ending)
    }
    return false
  }

  #suffices(answers: readonly ProbeAnswer[], demand: Demand): boolean {
    const { nodes, formerServer } = demand
    if (formerServer !== undefined) {
      const refuses = answers.some((answer) => answer.target === formerServer && hasFailed(answer)) && !this.#excused.has(formerServer)
      const hasOneSuccessor = answers.length === this.#targets(demand).length && answers.filter(({ kind }) => kind === 'served').length <= 1
      return !refuses || hasOneSuccessor
    }
    const intact = answers.filter((answer) => !hasFailed(answer) && !this.#excused.has(answer.target ?? ''))
    return countWorking(answers) > 0 && intact.length >= nodes - this.#excused.size
  }

  /** The time in which the machine stalled does not count. */
  #waitedMs(): number {
    const stalledMs = this.#run.record.stalls.since(this.#fromNs).reduce((sum, { labMs }) => sum + labMs, 0)
    return (this.#run.clock.nowNs() - this.#fromNs) / 1e6 - stalledMs
  }

  async #ask(client: EndpointId, demand: Demand): Promise<readonly ProbeAnswer[]> {
    const answers: ProbeAnswer[] = []
    for (const target of this.#targets(demand)) {
      answers.push(await sendProbe(this.#run, client, demand.probe, target))
      if (this.#suffices(answers, demand)) break
    }
    return answers
  }

  /** Returns the live nodes, the former server or the leader first. Where one node is enough, the mode's client may know best which one serves. */
  #targets({ nodes, formerServer }: Demand): readonly ReadTarget[] {
    const run = this.#run
    const first = formerServer ?? run.summary().leader
    const live = run.views().flatMap(({ id, state }) => (state === 'live' ? [id] : []))
    live.sort((a, b) => Number(b === first) - Number(a === first))
    const isService = run.mode.source !== undefined && run.mode.driver !== undefined
    if (nodes > 1 || formerServer !== undefined || isService) return live
    return run.mode.data?.finalReads?.nodes === 'all' ? [undefined, ...live] : [undefined]
  }

  #notRecovered(demand: Demand, answers: readonly ProbeAnswer[]): Verdict {
    const { mode, settings, cluster } = this.#run
    const failed = answers.filter(hasFailed)
    const [first] = failed.length > 0 ? failed : answers
    const nodes = failed.flatMap(({ target }) => target ?? []).join(' ')
    const isOfKey = demand.about === 'key' && countWorking(answers) === 0
    const culprit = isOfKey ? `the key ${formatHistoryValue(demand.probe.key)}` : nodes || 'the cluster'
    const place = nodes === '' ? '' : ` at ${nodes}`
    const seen = `${subjectOf(demand)} still fails${place} after ${this.#limitMs / 1000} s without a fault (${first?.why ?? 'no node runs'})`
    const servers = demand.formerServer ?? (demand.nodes > 1 ? `${demand.nodes} nodes` : null)
    const before = servers === null || mode.source === undefined ? '' : `. Before the faults, ${servers} served "${demand.probe.f}"`
    const { advice } = recoveryTimeOf(mode, settings, cluster.ids.length)
    const mayBeMeant = !isOfKey && nodes !== '' && hasRecoveryTimeSetting(mode)
    const ifMeant = mayBeMeant ? `. If the lab makes a node refuse on purpose, name it in the setting ${OUT_OF_SERVICE_SETTING.name}` : ''
    return {
      verdict: 'invalid',
      kind: isOfKey ? 'key' : 'node',
      ...(demand.about === 'key' && { key: demand.probe.key }),
      why: `${culprit} did not recover: ${seen}${before}. ${advice}${ifMeant}`,
      rows: [['node', 'outcome', 'error'], ...answers.map((one) => [one.target ?? 'any', one.kind, hasFailed(one) ? one.why : ''])],
      witness: [],
      operations: 0,
      open: 0,
    }
  }
}

/** Returns the processes that the lab has damaged, wiped, removed or put out of service. They need not serve, and the data may be gone with them. */
function excusedProcesses(run: Run): ReadonlySet<EndpointId> {
  const struckBy = (kind: string): EndpointId[] => run.history.recorder.faults().flatMap((one) => (one.kind === kind ? one.nodes : []))
  const hasRejoined = (node: EndpointId): boolean => run.views().some(({ id, state }) => id === node && state === 'live')
  const left = struckBy('retired').filter((node) => !hasRejoined(node))
  const named = outOfServiceNodes(run.mode, run.settings)
  const absent = run.driver.operator?.absent.keys() ?? []
  return new Set([...run.injected.damaged.keys(), ...struckBy('wipe'), ...left, ...absent, ...named])
}

function subjectOf({ probe: { f, key }, about }: Demand): string {
  return about === 'key' ? `"${f} ${key}"` : `"${f}"`
}
