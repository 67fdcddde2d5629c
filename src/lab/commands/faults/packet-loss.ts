/** What the loss of TCP packets in a cut means for the answers of commands. */
import type { ParsedCommand } from '../../../language/command-ast.ts'
import type { CommandScope } from '../../context/command-context.ts'
import type { CommandOutcome } from '../../run/command-outcome.ts'

/** Delays the answer of a command that ended a cut until the connections carry bytes again. The steps of `chaos` keep their schedule. */
export async function afterRetransmissions({ run, author, signal }: CommandScope, outcome: CommandOutcome): Promise<CommandOutcome> {
  if (author !== 'chaos') await run.driver.packetLoss?.awaitRetransmissions(signal)
  return outcome
}

/** Adds a note to an answer that might differ if TCP's timeouts had been able to fire. The text stays, since labs compare it. */
export function withPacketLossNote({ run }: CommandScope, command: ParsedCommand, outcome: CommandOutcome): CommandOutcome {
  const caveat = run.driver.packetLoss?.caveat ?? null
  if (caveat === null || !['expect', 'exec', 'mode-command'].includes(command.name)) return outcome
  const expectsFailure = command.name === 'expect' && command.expectation.not
  if (outcome.status === 'refused' || (outcome.status === 'ok' && !expectsFailure)) return outcome
  return { ...outcome, note: outcome.note === undefined ? caveat : `${outcome.note}; ${caveat}` }
}
