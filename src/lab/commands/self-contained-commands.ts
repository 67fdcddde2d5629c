/** Executes the commands whose record has their execution. */

import type { SelfContainedCall, SetExpr } from '../../language/command-ast.ts'
import { SELF_CONTAINED_COMMANDS } from '../../language/commands/command-table.ts'
import type { SelfContainedCommand } from '../../language/commands/self-contained-command.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { type CommandScope, resolveNodes } from '../context/command-context.ts'
import type { CommandOutcome } from '../run/command-outcome.ts'

/** All that such a command may use. */
interface CommandLab extends CommandScope {
  nodesOf(set: SetExpr): Promise<readonly EndpointId[]>
}

/** A compile error here means that a command's file declares a member that `CommandLab` lacks. */
const COMMANDS: readonly SelfContainedCommand<CommandLab>[] = SELF_CONTAINED_COMMANDS

export async function executeSelfContained(scope: CommandScope, { word, args }: SelfContainedCall): Promise<CommandOutcome> {
  const command = COMMANDS.find(({ name }) => name === word)
  if (command === undefined) throw new Error(`the command ${word} is not registered`)
  return command.execute({ ...scope, nodesOf: async (set) => (await resolveNodes(scope, set)).ids }, args)
}
