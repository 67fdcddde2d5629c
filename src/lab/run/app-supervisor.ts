/** Starts a crashed copy of the application again, or only its crashed command if it has several, as systemd or Docker would. */
import type { Fault } from '../../history/event-types.ts'
import { appIds, appSpecOf } from '../../protocol/application/app-spec.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { RunPort } from './run-interface.ts'

/** The pause before each start. It keeps a copy that cannot start from occupying a core. */
const RESTART_DELAY_MS = 500
/** The records of the history that end or start a process. */
const LIFECYCLE_KINDS = ['exit', 'kill', 'restart', 'wipe']

interface SupervisedRun extends RunPort {
  recordFault(fault: Fault): void
}

export function isSupervised({ mode, settings }: Pick<RunPort, 'mode' | 'settings'>, id: EndpointId): boolean {
  return mode.driver !== undefined && appIds(settings).includes(id) && appSpecOf(settings)?.isSupervised === true
}

/** Whether the process last ended by itself, and not by a command. */
export function hasCrashed({ history }: Pick<RunPort, 'history'>, id: EndpointId): boolean {
  return history.recorder.faults().findLast(({ kind, nodes }) => nodes.includes(id) && LIFECYCLE_KINDS.includes(kind))?.kind === 'exit'
}

export class AppSupervisor {
  readonly #run: SupervisedRun
  readonly #restarting = new Set<EndpointId>()

  constructor(run: SupervisedRun) {
    this.#run = run
  }

  /** Keeps starting the copy until it runs, a command has taken it over, or the run ends. */
  async onExit(id: EndpointId, command?: string): Promise<void> {
    if (command !== undefined) return this.#restartCommand(id, command)
    const run = this.#run
    if (!isSupervised(run, id) || this.#restarting.has(id)) return
    this.#restarting.add(id)
    do await run.clock.delay(RESTART_DELAY_MS, run.ending)
    while (this.#needsRestart(id) && !(await this.#restart(id)))
    this.#restarting.delete(id)
  }

  #needsRestart(id: EndpointId): boolean {
    const run = this.#run
    return !run.ending.aborted && hasCrashed(run, id) && this.#stateOf(id) === 'dead'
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
    this.#run.events.emit('note', `${subject} was started again after its crash`)
  }
}
