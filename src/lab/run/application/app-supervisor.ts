/** Starts a crashed copy of the application again, or only its crashed command if it has several, as systemd or Docker would. */

import { appIds, appSpecOf } from '../../../application/app-spec.ts'
import type { Fault } from '../../../history/event-types.ts'
import { WRITE } from '../../../models/id-workload.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { RunPort } from '../run-interface.ts'

/** The pause before each start. It keeps a copy that cannot start from occupying a core. */
const RESTART_DELAY_MS = 500
/** How long a deployed copy may wait for its database, on top of its time to start before and after that. */
const LONGEST_OUTAGE_MS = 60_000
/** The records of the history that end or start a process. */
export const LIFECYCLE_KINDS = ['exit', 'kill', 'restart', 'wipe']

interface SupervisedRun extends RunPort {
  recordFault(fault: Fault): void
}

export function isSupervised({ mode, settings }: Pick<RunPort, 'mode' | 'settings'>, id: EndpointId): boolean {
  return mode.driver !== undefined && appIds(settings).includes(id) && appSpecOf(settings)?.isSupervised === true
}

/** Whether the process last ended by itself, and not by a command. */
export function hasCrashed(run: Pick<RunPort, 'history'>, id: EndpointId): boolean {
  return lastLifecycleRecord(run, id) === 'exit'
}

function lastLifecycleRecord({ history }: Pick<RunPort, 'history'>, id: EndpointId): string | undefined {
  return history.recorder.faults().findLast(({ kind, nodes }) => nodes.includes(id) && LIFECYCLE_KINDS.includes(kind))?.kind
}

export class AppSupervisor {
  readonly #run: SupervisedRun
  readonly #restarting = new Set<EndpointId>()
  /** The deployed copies that have not acknowledged a write yet. */
  readonly #unproven = new Set<EndpointId>()

  constructor(run: SupervisedRun) {
    this.#run = run
  }

  /**
   * Replaces the copies, as a deployment does. Resolves when they are ready, have exited, or have had twice their usual time to start, and
   * so have tried to reach the database. Their starts go on after that.
   */
  async deploy(ids: readonly EndpointId[], signal: AbortSignal): Promise<void> {
    const run = this.#run
    await run.cluster.kill(ids)
    run.recordFault({ kind: 'restart', nodes: ids, text: `restart ${ids.join(' ')}` })
    const withinMs = appSpecOf(run.settings)?.withinMs ?? 0
    const starts = ids.map((id) => {
      this.#awaitFirstWrite(id)
      run.driver.extendNextStart?.(id, withinMs + LONGEST_OUTAGE_MS * run.options.patience)
      // A copy that exits is started again by `onExit`.
      return run.cluster.restart([id]).then(() => run.health.onFaultsChanged())
    })
    const usualMs = run.driver.applicationRecord?.startMs ?? 0
    await Promise.race([
      Promise.allSettled(starts),
      run.clock.delay(Math.min(withinMs, 2 * usualMs), AbortSignal.any([signal, run.ending])),
    ])
  }

  /** Whether the copy was deployed, and has neither acknowledged a write nor been killed since. Its exit is then no crash. */
  isDeploying(id: EndpointId): boolean {
    return this.#unproven.has(id) && lastLifecycleRecord(this.#run, id) === 'restart'
  }

  /** Keeps starting the copy until it runs, a command has taken it over, or the run ends. */
  async onExit(id: EndpointId, command?: string): Promise<void> {
    if (command !== undefined) return this.#restartCommand(id, command)
    const run = this.#run
    if (!(isSupervised(run, id) || this.isDeploying(id)) || this.#restarting.has(id)) return
    this.#restarting.add(id)
    do await run.clock.delay(RESTART_DELAY_MS, run.ending)
    while (this.#needsRestart(id) && !(await this.#restart(id)))
    this.#restarting.delete(id)
  }

  #awaitFirstWrite(id: EndpointId): void {
    const { history, clock } = this.#run
    const sinceNs = clock.nowNs()
    this.#unproven.add(id)
    const unlisten = history.recorder.listen(({ type, f, node, time }) => {
      // A running load reports late, so a write may be one of the copy's predecessor.
      if (type !== 'ok' || f !== WRITE || node !== id || time < sinceNs) return
      this.#unproven.delete(id)
      unlisten()
    })
  }

  #needsRestart(id: EndpointId): boolean {
    const run = this.#run
    return !run.ending.aborted && (hasCrashed(run, id) || this.isDeploying(id)) && this.#stateOf(id) === 'dead'
  }

  #stateOf(id: EndpointId): string | undefined {
    return this.#run.processViews().find((view) => view.id === id)?.state
  }

  /** The other commands keep running, since a restart would also cure their mistakes, such as a pool of dead connections. */
  async #restartCommand(id: EndpointId, command: string): Promise<void> {
    const run = this.#run
    do await run.clock.delay(RESTART_DELAY_MS, run.ending)
    while (!run.ending.aborted && this.#stateOf(id) === 'asleep')
    if (!run.ending.aborted && (await run.driver.restartCommand?.(id, command))) this.#record(id, `the command "${command}" of ${id}`)
  }

  async #restart(id: EndpointId): Promise<boolean> {
    const run = this.#run
    try {
      await run.cluster.restart([id])
    } catch {
      // Many applications cannot start while their database is down. The copy's log has the reason.
      return false
    }
    this.#record(id, id)
    return true
  }

  #record(id: EndpointId, subject: string): void {
    this.#run.recordFault({ kind: 'restart', nodes: [id], text: `restart ${id}` })
    this.#run.events.emit('note', `${subject} was started again after its ${this.isDeploying(id) ? 'exit' : 'crash'}`)
  }
}
