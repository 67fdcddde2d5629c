/** Executes the faults of `chaos start` as commands, and undoes only what is still its own. */

import type { LineOutcome } from '../../language/answer-types.ts'
import { type CommandParts, endpointsOf, printCommand, withNames } from '../../language/command-parts.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { resumesProcesses } from '../run/fault-pairing.ts'
import type { ActiveChaos } from '../run/injected-faults.ts'
import type { Run } from '../run/run.ts'

/** Executes one command line on behalf of chaos. Resolves when the command ends; never rejects. */
export type ChaosLineExecutor = (line: string) => Promise<LineOutcome>

/** Injects faults until `runner.stopping` aborts, and resolves once it has undone them all. */
export type ChaosLoop = (runner: ChaosRunner, seed: string) => Promise<void>

export type Undo = () => Promise<void>

export class ChaosRunner implements ActiveChaos {
  readonly run: Run
  readonly unconfirmed: string[] = []
  readonly #stopping = new AbortController()
  readonly #executeLine: ChaosLineExecutor
  readonly #loop: Promise<void>
  readonly #stuck: string[] = []
  #injected = 0
  #cancelled = false

  /** `number` counts the run's starts of chaos. */
  constructor(run: Run, number: number, loop: ChaosLoop, executeLine: ChaosLineExecutor) {
    this.run = run
    this.#executeLine = executeLine
    this.#loop = loop(this, `${run.options.seed}/chaos/${number}`)
    // `stop` reports an error of the loop.
    this.#loop.catch(() => {})
  }

  get stopping(): AbortSignal {
    return this.#stopping.signal
  }

  get injected(): number {
    return this.#injected
  }

  /** Undo commands that left a process down, each with its reason. */
  get stuck(): readonly string[] {
    return this.#stuck
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#loop
  }

  /** Stops without undoing any fault. Used when the run ends. */
  cancel(): void {
    this.#cancelled = true
    this.#stopping.abort()
  }

  /** Executes an operator's command, which may fail, and counts it under `action`. Resolves to whether it succeeded. */
  async act(action: string, command: string): Promise<boolean> {
    if (this.#cancelled) return false
    const { ok, text } = await this.#executeLine(command)
    this.run.events.emit('chaos', undefined, { action, ...(!ok && { error: text }) })
    return ok
  }

  /** Executes a fault's command. Returns the function that undoes it, or null if the command did not succeed. */
  async inject(command: string, undo?: CommandParts): Promise<Undo | null> {
    const { ok, isUnknown } = await this.#executeLine(command)
    // A change of unknown outcome, such as a `join` that timed out, may still take effect.
    if (isUnknown === true && undo !== undefined && !this.#cancelled) {
      this.unconfirmed.push(command)
      await this.#undo(undo, [])
    }
    if (!ok) return null
    this.#injected += 1
    if (undo === undefined) return async () => {}
    const { cluster, plan } = this.run
    const named = endpointsOf(undo).filter((name) => plan.endpoints.includes(name))
    const tokens = new Map(named.map((id) => [id, cluster.stateTokenOf(id)]))
    // The lab records the owner of network, clock and disk faults. A stopped process is ours until another command changes its state.
    const isOfProcess = resumesProcesses(undo)
    const isOurs = (id: EndpointId): boolean => plan.endpoints.includes(id) && (!isOfProcess || cluster.stateTokenOf(id) === tokens.get(id))
    return async () => {
      const ours = named.filter(isOurs)
      const restricted = withNames(undo, (name) => (named.includes(name) && !ours.includes(name) ? null : name))
      const hasAllSides = restricted.sides.every((side) => side.length > 0)
      if (hasAllSides && !this.#cancelled) await this.#undo(restricted, isOfProcess ? ours : [])
    }
  }

  async #undo(undo: CommandParts, stopped: readonly EndpointId[]): Promise<void> {
    const line = printCommand(undo)
    const answer = await this.#executeLine(line)
    if (!answer.ok && stopped.length === 0) this.unconfirmed.push(line)
    // If chaos paused a process and another command has just killed it, there is nothing to report.
    const downStates = undo.name === 'wake' ? ['asleep'] : ['asleep', 'dead', 'restarting']
    // A server may refuse to start on damaged files.
    const mustRun = stopped.filter((id) => this.run.mode.driver === undefined || !this.run.injected.damaged.has(id))
    const isStillDown = this.run.processViews().some(({ id, state }) => mustRun.includes(id) && downStates.includes(state))
    if (!answer.ok && isStillDown) this.#stuck.push(`${line}: ${answer.text}`)
  }
}
