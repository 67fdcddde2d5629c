/**
 * Ends a script's command that waits for stopped time, since the line that would resume time can never run. Whether a command waits depends
 * on the cluster's state, as with `expect … within`, so the guard watches it and does not predict it.
 */
import type { ParsedCommand } from '../../../language/command-ast.ts'
import { builtInName } from '../../../language/commands/command-table.ts'
import { UsageError } from '../../../util/usage-error.ts'
import type { Run } from '../../run/run.ts'

/** A command gets 3 s of the host. They are counted in ticks, so that a stall of the host counts only once. */
const TICK_MS = 100
const MAX_TICKS = 30

export class EndlessWaitGuard {
  readonly #abort = new AbortController()
  readonly #timer: NodeJS.Timeout | undefined
  /** Aborts, with a UsageError as its reason, when the command is found to wait for stopped time. */
  readonly signal = this.#abort.signal

  constructor(run: Run, command: ParsedCommand) {
    if (command.background || command.isHostWork) return
    let lastNs = run.clock.nowNs()
    let ticks = 0
    this.#timer = setInterval(() => {
      const nowNs = run.clock.nowNs()
      ticks = nowNs === lastNs && run.clock.isStopping ? ticks + 1 : 0
      lastNs = nowNs
      if (ticks >= MAX_TICKS * run.options.patience) this.#abort.abort(endlessWaitError(run, command))
    }, TICK_MS)
  }

  release(): void {
    clearInterval(this.#timer)
  }
}

function endlessWaitError({ mode }: Run, command: ParsedCommand): UsageError {
  const background = 'options' in command ? `, or end it with & and use ${builtInName(mode, 'step')}` : ''
  return new UsageError(`"${command.text}" cannot finish while time is stopped; put ${builtInName(mode, 'speed')} 1 before it${background}`)
}
