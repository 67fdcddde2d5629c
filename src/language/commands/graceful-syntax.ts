/** Syntax and help of `as=graceful` and `as=rolling`, which `kill` and `restart` have on real servers. */
import type { Mode } from '../../protocol/mode.ts'
import type { ArgumentCursor } from '../parser/argument-cursor.ts'
import { reject } from '../parser/parse-errors.ts'
import type { CommandDefinition, CommandForm } from './command-definition.ts'
import type { OptionSpec } from './command-spec.ts'

const DEPLOYMENT_HELP = 'the copies of an application may wait or exit at their start'

const GRACE: OptionSpec = {
  name: 'grace',
  kind: 'duration',
  min: 1,
  help: "the time from a server's stop signal to SIGKILL. Default: 30s, or that of the service file",
}

export const KILL_OPTIONS: readonly OptionSpec[] = [
  { name: 'as', kind: 'choice', choices: ['graceful'], help: 'a real server gets its stop signal, and time to exit' },
  GRACE,
]

export const RESTART_OPTIONS: readonly OptionSpec[] = [
  {
    name: 'as',
    kind: 'choice',
    choices: ['graceful', 'rolling', 'deployment'],
    help: 'graceful: real servers get their stop signal; rolling: also one by one; deployment: for the copies of an application',
  },
  GRACE,
  { name: 'timeout', kind: 'duration', min: 1, help: 'for as=rolling: how long each server may take to serve. Default: the recovery time' },
]

const SERVER_OPTIONS = ['grace', 'timeout']

export function parseKill(cursor: ArgumentCursor): CommandForm {
  const nodes = cursor.nodes()
  if (cursor.text('as') === 'graceful') return { name: 'kill', nodes, graceful: { graceMs: cursor.number('grace') } }
  rejectOption(cursor, 'grace', 'as=graceful')
  return { name: 'kill', nodes }
}

export function parseRestart(cursor: ArgumentCursor): CommandForm {
  const nodes = cursor.nodes()
  const manner = cursor.text('as')
  const graceful = { graceMs: cursor.number('grace') }
  // A rolling restart touches only running servers, and so repairs nothing.
  if (manner === 'rolling') return { name: 'restart', effect: 'fault', nodes, graceful, rolling: { timeoutMs: cursor.number('timeout') } }
  rejectOption(cursor, 'timeout', 'as=rolling')
  if (manner === 'graceful') return { name: 'restart', nodes, graceful }
  rejectOption(cursor, 'grace', 'as=graceful or as=rolling')
  return { name: 'restart', nodes, ...(manner === 'deployment' && { isDeployment: true }) }
}

function rejectOption(cursor: ArgumentCursor, name: string, needed: string): void {
  const token = cursor.line.tokens.find((given) => given.kind === 'option' && given.name === name)
  if (token !== undefined) reject(`${name}= needs ${needed}`, token.start + 1)
}

/** Returns why the mode's nodes cannot stop gracefully, or undefined if they can. */
export function whyNoGracefulStop({ faults }: Mode): string | undefined {
  return faults?.transport === 'tcp' ? undefined : 'only real servers have a procedure for shutting down'
}

/** Takes these options from `kill` or `restart` in a mode without real servers, so that help and completion do not offer them. */
export function withModeStops(command: CommandDefinition, mode: Mode): CommandDefinition {
  const why = whyNoGracefulStop(mode)
  if (why === undefined || (command.name !== 'kill' && command.name !== 'restart')) return command
  const refusal = (choice: string): string => `as=${choice} does not work in ${mode.name} mode: ${why}. Leave it out`
  const options = command.options
    .filter(({ name }) => !SERVER_OPTIONS.includes(name))
    .map((option) => {
      if (option.name !== 'as') return option
      const choices = command.name === 'restart' ? ['deployment'] : []
      const refused = (option.choices ?? []).filter((choice) => !choices.includes(choice))
      return { ...option, choices, help: DEPLOYMENT_HELP, refusedChoices: new Map(refused.map((choice) => [choice, refusal(choice)])) }
    })
  return { ...command, options }
}
