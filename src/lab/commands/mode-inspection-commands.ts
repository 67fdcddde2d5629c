/** Executes the inspection commands that a mode defines, such as `ring city`, `hints` and `merkle n1 n2`. */
import type { EndpointId } from '../../protocol/machine.ts'
import type { ArgValue, ModeCommand } from '../language/command-ast.ts'
import { clusterPortOf } from '../run/cluster-inspector.ts'
import { type CommandScope, resolveNodes } from './command-context.ts'
import { type CommandOutcome, fail, Refusal, value } from './command-outcome.ts'

type ResolvedArg = string | number | readonly EndpointId[]

export async function executeModeCommand(scope: CommandScope, command: ModeCommand): Promise<CommandOutcome> {
  const { run } = scope
  const spec = run.mode.viewCommands?.find(({ name }) => name === command.word)
  if (spec === undefined) throw new Refusal(`${command.word} is no command of ${run.mode.name}`)
  const args: Record<string, ResolvedArg> = Object.create(null)
  for (const [name, arg] of Object.entries(command.args)) args[name] = await resolveArg(scope, arg)
  const answer = await spec.run(clusterPortOf(run), args)
  if (answer.ok) return value(answer.lines.join('\n'))
  if (answer.code === null) throw new Refusal(answer.why)
  return fail(answer.code, answer.why)
}

async function resolveArg(scope: CommandScope, arg: ArgValue): Promise<ResolvedArg> {
  if (typeof arg === 'string' || typeof arg === 'number') return arg
  if (isSet(arg)) return (await resolveNodes(scope, arg)).ids
  throw new Error('a mode command takes keys, nodes, counts and words')
}

function isSet(arg: ArgValue): arg is Extract<ArgValue, { items: unknown }> {
  return typeof arg === 'object' && 'items' in arg
}
