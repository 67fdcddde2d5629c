/** The table of all commands, shared by the parser, help, completion, lab files, line mode and the typed API. */

import type { Mode } from '../../protocol/mode.ts'
import { ACT_REFUSAL, actionCommands, withExceptedActions } from './action-syntax.ts'
import { assertionCommands } from './assertion-syntax.ts'
import { withStepAwaits } from './await-step-syntax.ts'
import { disturbanceCommands } from './clock-chaos-recovery-syntax.ts'
import type { CommandDefinition } from './command-definition.ts'
import { dataCommands, withDataOptions, withOwnTimeout } from './data-syntax.ts'
import { execCommands, execRefusal } from './exec-syntax.ts'
import { withModeStops } from './graceful-syntax.ts'
import { inspectionCommands } from './inspection-syntax.ts'
import { LIE, lieCommands } from './lie-syntax.ts'
import { withModeLoadMix } from './load-syntax.ts'
import { membershipCommands, withAlias, withModeMembership } from './membership-syntax.ts'
import { toCommandDefinition } from './mode-command-syntax.ts'
import { networkCommands, tcpCommands } from './network-syntax.ts'
import { processCommands } from './process-syntax.ts'
import { faultRefusal, withoutRefusedFaults } from './refused-faults.ts'
import { runtimeFeatureRefusal } from './runtime-features.ts'
import { sessionCommands } from './session-syntax.ts'
import { stderrCommand } from './stderr-command.ts'
import { timeCommands } from './timing-syntax.ts'
import { withTransactions } from './transaction-syntax.ts'

/** The commands that have a file of their own, with their execution. Register a new one here. */
export const SELF_CONTAINED_COMMANDS = [stderrCommand]

export const COMMANDS: readonly CommandDefinition[] = [
  ...dataCommands,
  ...processCommands,
  ...membershipCommands,
  ...networkCommands,
  ...disturbanceCommands,
  ...timeCommands,
  ...inspectionCommands,
  ...assertionCommands,
  ...sessionCommands,
  ...SELF_CONTAINED_COMMANDS,
]

const ENDING_COMMANDS = new Map<string, readonly string[] | undefined>(
  [...COMMANDS, ...tcpCommands, LIE].map(({ name, endedBy }) => [name, endedBy]),
)

/** Returns `endedBy` of a built-in command. */
export function commandsThatEnd(name: string): readonly string[] {
  return ENDING_COMMANDS.get(name) ?? []
}

const DATA_COMMAND_NAMES = new Set(dataCommands.map(({ name }) => name))
/** The names of commands that a client sends to the cluster. A mode supports only those listed in its `operations`. */
const OPERATIONS = new Set([...DATA_COMMAND_NAMES, ...membershipCommands.map(({ name }) => name)])

/**
 * Returns the word that runs a built-in command in this mode. A mode's own command keeps its name,
 * so that a new built-in one breaks no protocol: the built-in `step` then becomes `lab-step`.
 */
export function builtInName(mode: Mode, name: string): string {
  const isTaken = mode.commands?.some((command) => command.name === name)
  return isTaken ? builtInName(mode, `lab-${name}`) : name
}

function withFreeName(command: CommandDefinition, mode: Mode): CommandDefinition {
  const name = builtInName(mode, command.name)
  if (name === command.name) return command
  const rename = (line: string): string => line.replace(command.name, name)
  return { ...command, name, usage: command.usage.map(rename), examples: command.examples.map(rename) }
}

/** The parser asks for a mode's commands several times in each line, and adapting them takes longer than parsing it. */
const commandsByMode = new WeakMap<Mode, readonly CommandDefinition[]>()

/** The built-in commands adapted to the mode, plus the mode's own. A mode's command replaces a built-in operation of the same name. */
export function commandsOf(mode: Mode): readonly CommandDefinition[] {
  return commandsByMode.getOrInsertComputed(mode, () => adaptCommands(mode))
}

function adaptCommands(mode: Mode): CommandDefinition[] {
  const own = (mode.commands ?? []).map((spec) =>
    spec.kind === 'operation' ? withOwnTimeout(withDataOptions(toCommandDefinition(spec), mode), mode) : toCommandDefinition(spec),
  )
  const has = (name: string): boolean => mode.operations.includes(name) && !own.some((command) => command.name === name)
  const isOffered = (name: string): boolean => !OPERATIONS.has(name) || has(name)
  const common = COMMANDS.filter(({ name }) => isOffered(name)).map((command) => {
    if (DATA_COMMAND_NAMES.has(command.name)) return withAlias(withOwnTimeout(withDataOptions(command, mode), mode), mode)
    if (command.name === 'load') return withModeLoadMix(command, mode)
    return withStepAwaits(withModeMembership(withModeStops(command, mode), mode), mode)
  })
  const commands = [
    ...withoutRefusedFaults([...common, ...tcpCommands], mode)
      .filter(({ name }) => runtimeFeatureRefusal(mode, name) === undefined)
      .map((command) => withFreeName(withExceptedActions(command, mode), mode)),
    ...lieCommands(mode),
    ...execCommands(mode),
    ...actionCommands(mode),
    ...own,
  ]
  return withTransactions(commands, mode)
}

/** Whether the name is a built-in client operation, whether or not the current mode supports it. */
export function isOperation(name: string): boolean {
  return OPERATIONS.has(name)
}

export function hasCommand(mode: Mode, name: string): boolean {
  return commandsOf(mode).some((command) => command.name === name)
}

/** Returns the error for a built-in command that the mode refuses, or undefined if the name is no such command. */
export function commandRefusal(mode: Mode, name: string): string | undefined {
  if (name === 'exec') return execRefusal(mode)
  if (name === 'act') return ACT_REFUSAL
  const whyNoHold = name === 'go' ? mode.data?.transactions?.refused?.stop : undefined
  if (whyNoHold !== undefined) return `go does not work here: ${whyNoHold}`
  const isBuiltIn = [...COMMANDS, ...tcpCommands].some((command) => command.name === name)
  return isBuiltIn ? (faultRefusal(mode, name) ?? runtimeFeatureRefusal(mode, name)) : undefined
}
