/** Finds the network faults that touched no message, and those that the lab ended before it did anything else. */
import type { NetworkPlan } from '../../network/fault-plan.ts'
import { FAULT_RULES, type FaultRule, isRuleActive, type Network, type TouchCounts } from '../../network/types.ts'
import { isUserClient } from '../../protocol/endpoint-ids.ts'
import type { LabWarning } from '../../report/warning.ts'
import { hasInvocation } from '../expect/history-queries.ts'
import type { CommandBody } from '../language/command-ast.ts'
import type { HistoryLog } from '../run/recording/history-log.ts'
import { OBSERVING_COMMANDS } from '../session.ts'

/** These neither send a request nor wait, so a heartbeat meets a fault between two of them only by chance. */
const INSTANT_COMMANDS: readonly string[] = [
  ...OBSERVING_COMMANDS.filter((name) => name !== 'expect'),
  ...['partition', 'isolate', 'cut', 'disconnect', 'hold', 'link', 'heal', 'release', 'undo', 'recover', 'mark'],
]
/** A fault that lasts this long had time to act. A program or a person can pause between two commands; a lab file only stalls. */
const PAUSE_NS = { inFile: 2e9, elsewhere: 100e6 }

interface WatchedRun {
  readonly plan: NetworkPlan
  readonly network: Network
  readonly history: HistoryLog
  readonly load: { readonly running: boolean }
  readonly clock: { nowNs(): number }
}

export interface NetworkFault {
  /** The command as `Exercised` lists it. */
  readonly text: string
  readonly line: number | undefined
}

interface OpenFault extends NetworkFault {
  /** A plan with only this fault. */
  readonly alone: NetworkPlan
  readonly sinceNs: number
  /** The relay's counts when the fault took effect. */
  baseline: TouchCounts | null
  hadTime: boolean
}

type RuleOfLink = readonly [from: string, to: string, rule: FaultRule]

export class NetworkFaultWatch {
  /** The faults that have ended without an effect. */
  readonly unexercised: NetworkFault[] = []
  readonly #run: WatchedRun
  readonly #open = new Set<OpenFault>()
  /** A line that repeats its fault with `every` needs one effect. */
  readonly #exercisedLines = new Set<number | string>()
  #runningCommands = 0

  constructor(run: WatchedRun) {
    this.#run = run
  }

  /** Call before the fault is applied to the relay. */
  begin(fault: NetworkFault, alone: NetworkPlan): void {
    const { clock, load } = this.#run
    this.#open.add({ ...fault, alone, sinceNs: clock.nowNs(), baseline: null, hadTime: load.running || this.#runningCommands > 0 })
  }

  record({ text, line }: NetworkFault, isExercised: boolean): void {
    if (isExercised) this.#exercisedLines.add(line ?? text)
    else this.unexercised.push({ text, line })
  }

  /** Call when a command of the user begins. `work` settles when it ends. */
  onCommand({ name }: CommandBody, work: Promise<unknown>): void {
    if (INSTANT_COMMANDS.includes(name)) return
    for (const fault of this.#open) fault.hadTime = true
    this.#runningCommands++
    const ended = (): number => this.#runningCommands--
    work.then(ended, ended)
  }

  /** Call after each change of the relay's rules. */
  update(): void {
    const { plan, network } = this.#run
    for (const fault of this.#open) {
      if (fault.baseline === null) {
        fault.baseline = network.touched()
        continue
      }
      const rules = this.#rulesOf(fault)
      const isExercised = this.#isExercised(fault, rules)
      if (!isExercised && rules.some(([from, to, rule]) => isRuleActive(plan.rules(from, to), rule))) continue
      this.#open.delete(fault)
      this.record(fault, isExercised)
    }
  }

  /** Forgets the faults that are still in force, for a lab that ended early. */
  clear(): void {
    this.#open.clear()
  }

  /** Judges the faults that are still in force too, and returns all warnings. */
  async finish(): Promise<readonly LabWarning[]> {
    // A relay that has failed has no counts, and its failure is reported elsewhere.
    if (this.#open.size > 0) await this.#run.network.apply([]).catch(() => this.clear())
    for (const fault of this.#open) this.record(fault, this.#isExercised(fault, this.#rulesOf(fault)))
    this.clear()
    return this.unexercised
      .filter(({ text, line }) => !this.#exercisedLines.has(line ?? text))
      .map(({ text, line }) => ({
        code: 'fault-never-struck',
        message: `"${text}" affected no message, or ended at once. While it lasts, send requests over its links or add a "wait"`,
        ...(line !== undefined && { line }),
      }))
  }

  #rulesOf({ alone }: OpenFault): readonly RuleOfLink[] {
    const endpoints = [...new Set([...alone.endpoints, ...this.#run.plan.endpoints])]
    return endpoints.flatMap((from) =>
      endpoints.flatMap((to) => {
        const rules = alone.rules(from, to)
        return FAULT_RULES.filter((rule) => isRuleActive(rules, rule)).map((rule): RuleOfLink => [from, to, rule])
      }),
    )
  }

  #isExercised({ baseline, hadTime, sinceNs, line }: OpenFault, rules: readonly RuleOfLink[]): boolean {
    const { network, clock, plan, history, load } = this.#run
    const countIn = (counts: TouchCounts | null, [from, to, rule]: RuleOfLink): number => counts?.[`${from}>${to}`]?.[rule] ?? 0
    const touching = rules.filter((rule) => countIn(network.touched(), rule) > countIn(baseline, rule))
    if (touching.some(([, , rule]) => rule === 'reset')) return true
    if (!hadTime && clock.nowNs() - sinceNs < (line === undefined ? PAUSE_NS.elsewhere : PAUSE_NS.inFile)) return false
    if (touching.length > 0) return true
    // A client avoids the nodes from which it is cut off, so the relay never sees the requests that the cut diverts.
    const cutOff = new Set(rules.flatMap(([from, to, rule]) => (rule === 'cut' ? [from, to] : [])))
    const hasSent = (client: string): boolean => (load.running && !isUserClient(client)) || hasInvocation(history.events(), sinceNs, client)
    return plan.clients.some((client) => cutOff.has(client) && hasSent(client))
  }
}
