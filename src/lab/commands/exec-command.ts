/** Executes `exec`: runs a shell line as a client of real servers, and answers with its output. */

import type { ExecCommand } from '../../language/command-ast.ts'
import { execRefusal } from '../../language/commands/exec-syntax.ts'
import { spelledNames } from '../../protocol/program-environment.ts'
import { messageOf } from '../../util/error-message.ts'
import { describeExit } from '../../util/io/exit-status.ts'
import { LinkedAbortSignal } from '../../util/io/linked-abort-signal.ts'
import { quotedLine } from '../../util/quotation.ts'
import { formatDuration } from '../../util/units.ts'
import type { CommandScope } from '../context/command-context.ts'
import { type CommandOutcome, fail, ok, refused, unknown, value } from '../run/command-outcome.ts'
import { FIRST_CLIENT } from '../run/run-options.ts'
import type { LabPort } from './lab-interface.ts'

/** The shell's exit codes for a program that it cannot start (POSIX, section 2.8.2), and what the user can do. */
const START_FAILURES: ReadonlyMap<number | null, string> = new Map([
  [126, 'a program is not executable; use chmod +x, or name its interpreter'],
  [127, 'a program was not found; install it, or give its path'],
])

export async function executeExec({ services }: LabPort, scope: CommandScope, command: ExecCommand): Promise<CommandOutcome> {
  const { run, session } = scope
  if (services.isMarking === true) return refused('the command "exec" is not allowed in a lab that is being marked')
  if (run.driver.runScript === undefined) return refused(execRefusal(run.mode))
  const client = command.client ?? FIRST_CLIENT
  // Opening the client enters it into the fault plan.
  await run.client(client)
  const timeoutMs = command.timeoutMs * session.patience
  const timeout = AbortSignal.timeout(Math.ceil(timeoutMs))
  using stop = new LinkedAbortSignal(scope.signal, run.ending, timeout)
  try {
    const exit = await run.driver.runScript({
      script: command.script,
      client,
      cwd: run.options.labDir ?? process.cwd(),
      variables: Object.fromEntries([...session.variables].map(([name, held]) => [name, [held].flat().join(' ')])),
      passEnv: spelledNames(command.script),
      signal: stop.signal,
    })
    const output = run.events.redact(exit.output).replaceAll('\r\n', '\n').trimEnd()
    if (exit.code === 0) return output === '' ? ok() : value(output)
    const withOutput = (outcome: CommandOutcome): CommandOutcome =>
      output === '' ? outcome : { ...outcome, text: `${outcome.text}\n${output.split('\n').map(quotedLine).join('\n')}`, quotes: [output] }
    if (exit.code === null && timeout.aborted)
      return withOutput(unknown('timeout', `the program was killed after ${formatDuration(timeoutMs)}`))
    if (exit.code === null && stop.signal.aborted) return withOutput(unknown('interrupted', 'the program was killed'))
    const hint = START_FAILURES.get(exit.code)
    const ending = exit.code === null ? describeExit(exit) : `code ${exit.code}`
    return { ...withOutput(fail('exit', hint === undefined ? ending : `${ending}: ${hint}`)), ...missingProgramField(exit.code) }
  } catch (error) {
    return refused(`the program did not start: ${messageOf(error)}`)
  }
}

export function missingProgramField(code: number | null): Pick<CommandOutcome, 'lacksProgram'> {
  return START_FAILURES.has(code) ? { lacksProgram: true } : {}
}
