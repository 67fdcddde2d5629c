/** Watches the logs and the traffic of a cluster, first without an action and then during one, and tells the action's steps from the rest. */
import type { ServerLogLine } from '../../drivers/driver.ts'
import { progressOf } from '../../lab/commands/await-step-command.ts'
import type { Run } from '../../lab/run/run.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { quote } from '../../util/quoted-text.ts'
import type { ActionStep, ActionSteps } from './action-steps.ts'
import { distinctLines, logStepsOf } from './log-steps.ts'

/** How long the cluster is watched without the action, and how long it must be silent before the action counts as over. */
const SILENCE_MS = 2_000
/** A server may go on with an action after its program has ended. This bounds the wait for that. */
const MAX_AFTERMATH_MS = 20_000
/** Heartbeats never fall silent, so of such traffic the turns in this many link delays after the program's end count. */
const AFTERMATH_DELAYS = 16
const POLL_MS = 250
const MAX_LOG_STEPS = 40
const MAX_TURN_STEPS = 20
/** Beside the nodes of the call, faults aim at this many of those that logged the most steps. */
const MAX_LOGGING_NODES = 2

export type StepSource = 'log' | 'log and traffic'

interface WatchOptions {
  readonly delayMs: number
  readonly source: StepSource
  /** The nodes that a lab can name, with these names. */
  readonly names: ReadonlyMap<EndpointId, string>
  /** Returns what an older cluster has logged without any action, which includes the lines of background tasks. */
  usualLines(): readonly ServerLogLine[]
  /** What the nodes logged during the same action on another cluster. Null if this is its first run. */
  readonly otherRun: readonly ServerLogLine[] | null
  readonly signal: AbortSignal
}

interface TimedStep extends ActionStep {
  readonly atNs: number
  /** The other side of a turn. */
  readonly peer?: string
}

export class StepWatch {
  readonly #run: Run
  readonly #options: WatchOptions
  readonly #earlierLines: readonly ServerLogLine[]
  readonly #usual: { readonly fromNs: number; readonly toNs: number }

  /** Resolves once it has seen what the cluster does without the action. */
  static async begin(run: Run, options: WatchOptions): Promise<StepWatch> {
    const fromNs = run.clock.nowNs()
    await run.clock.delay(SILENCE_MS, options.signal)
    return new StepWatch(run, options, fromNs)
  }

  private constructor(run: Run, options: WatchOptions, fromNs: number) {
    this.#run = run
    this.#options = options
    this.#earlierLines = linesSince(run, fromNs)
    // Answers to the last requests of the load may still travel in the first half.
    this.#usual = { fromNs: (fromNs + run.clock.nowNs()) / 2, toNs: run.clock.nowNs() }
  }

  /** Call when the action's program has ended. `node` is the name of the node for which it ran. */
  async stepsSince(beganNs: number, node: string): Promise<Pick<ActionSteps, 'steps' | 'nodes'>> {
    const { clock } = this.#run
    const { signal } = this.#options
    const endedNs = clock.nowNs()
    const lastSignNs = (): number => {
      const lines = distinctLines({ usual: this.#usualLines, during: linesSince(this.#run, beganNs) })
      return [...lines, ...this.#turnSteps(beganNs, endedNs, node)].reduce((latest, { atNs }) => Math.max(latest, atNs), endedNs)
    }
    const isOver = (): boolean => clock.nowNs() >= Math.min(lastSignNs() + SILENCE_MS * 1e6, endedNs + MAX_AFTERMATH_MS * 1e6)
    while (!signal.aborted && !isOver()) await clock.delay(POLL_MS, signal)
    const ofServers = [...this.#logSteps(beganNs), ...this.#turnSteps(beganNs, endedNs, node)]
    const ofProgram: TimedStep = { command: null, label: 'the end of its program', afterMs: (endedNs - beganNs) / 1e6, atNs: endedNs, node }
    const steps: [TimedStep, ...TimedStep[]] = [ofProgram, ...ofServers]
    const byCount = [...Map.groupBy(ofServers, (step) => step.peer ?? step.node)].sort(([, a], [, b]) => b.length - a.length)
    return { steps: steps.sort((a, b) => a.atNs - b.atNs), nodes: byCount.slice(0, MAX_LOGGING_NODES).map(([name]) => name) }
  }

  get #usualLines(): ServerLogLine[] {
    return [...this.#earlierLines, ...this.#options.usualLines()]
  }

  #logSteps(beganNs: number): TimedStep[] {
    const mask = (text: string): string => this.#run.credentials.mask(this.#run.driver.secrets?.mask(text) ?? text)
    const logs = { usual: this.#usualLines, during: linesSince(this.#run, beganNs), otherRun: this.#options.otherRun, mask }
    const steps = logStepsOf(logs).flatMap(({ node: id, atNs, phrase }) => {
      const node = this.#options.names.get(id)
      const label = `${node} ${quote(phrase)}`
      return node === undefined ? [] : { command: `await log ${label}`, label, afterMs: (atNs - beganNs) / 1e6, atNs, node }
    })
    return evenSample(steps, MAX_LOG_STEPS)
  }

  /** Takes the turns between the action's node and the peer with which it has the most beyond the usual ones. */
  #turnSteps(beganNs: number, endedNs: number, node: string): TimedStep[] {
    const { names, source, delayMs } = this.#options
    const [id] = [...names].find(([, name]) => name === node) ?? []
    if (source === 'log' || id === undefined) return []
    const { fromNs, toNs } = this.#usual
    const ofPeers = [...names].flatMap(([peerId, peer]) => {
      if (peerId === id) return []
      const trail = progressOf(this.#run).turnsBetween(id, peerId)
      const usualPerNs = trail.since(fromNs).filter(({ atNs }) => atNs < toNs).length / (toNs - fromNs)
      const untilNs = usualPerNs === 0 ? this.#run.clock.nowNs() : endedNs + AFTERMATH_DELAYS * delayMs * 1e6
      const turns = trail.since(beganNs).filter(({ atNs }) => atNs <= untilNs)
      return { peer, turns, excess: turns.length - usualPerNs * (untilNs - beganNs) }
    })
    const [busiest] = ofPeers.sort((a, b) => b.excess - a.excess)
    if (busiest === undefined) return []
    const steps = busiest.turns.map(({ atNs }, at): TimedStep => {
      const command = `await traffic ${node} | ${busiest.peer} turns=${at + 1}`
      const label = `turn ${at + 1} of ${node} | ${busiest.peer}`
      return { command, label, afterMs: (atNs - beganNs) / 1e6, atNs, node, peer: busiest.peer, needsSilence: true }
    })
    return evenSample(steps, MAX_TURN_STEPS)
  }
}

export function linesSince(run: Run, ns: number): ServerLogLine[] {
  return run.cluster.ids.flatMap((id) => progressOf(run).logOf(id).since(ns))
}

/** Returns at most `count` items, with the last one among them. */
function evenSample<Item>(items: readonly Item[], count: number): Item[] {
  const stride = Math.ceil(items.length / count)
  return items.filter((_, at) => (items.length - 1 - at) % stride === 0)
}
