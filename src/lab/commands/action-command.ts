/** Executes `act`: runs an action of the service file. */

import type { ActionRequest, Operator } from '../../drivers/operator.ts'
import type { ActCommand } from '../../language/command-ast.ts'
import { commandParts, printCommand } from '../../language/command-parts.ts'
import { quoteIfNeeded } from '../../language/parser/tokenizer.ts'
import { assert } from '../../protocol/assert.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { MAX_ACTION_NUMBER } from '../../protocol/mode-chaos.ts'
import { quotation } from '../../util/quotation.ts'
import { leadersOf } from '../context/cluster-roles.ts'
import { type CommandScope, resolveOneNode } from '../context/command-context.ts'
import { type CommandOutcome, fail, ok, Refusal, unknown, value } from '../run/command-outcome.ts'
import type { Run } from '../run/run.ts'
import { FIRST_CLIENT } from '../run/run-options.ts'
import { busyKey } from './busy-keys.ts'
import { missingProgramField } from './exec-command.ts'

/** Chaos runs hundreds of actions, and the record keeps the answer of each. */
const MAX_OUTPUT_CHARACTERS = 2_000

export async function executeAct(scope: CommandScope, { action, nodes, other, number, key }: ActCommand): Promise<CommandOutcome> {
  const { run, signal } = scope
  const node = await resolveOneNode(scope, nodes, 'act')
  refuseOtherRole(run, action, node)
  const second = other === null ? (runningPeers(run, node)[0] ?? node) : await resolveOtherNode(scope, other)
  return runAction(run, { name: action, node, other: second, number: number ?? numberOfSeed(run) }, signal, key)
}

/** Without `given`, the command gets a key that the clients are busy with. */
export async function runAction(
  run: Run,
  request: ActionRequest,
  signal: AbortSignal,
  given: string | null = null,
): Promise<CommandOutcome> {
  const key = given ?? busyKey(run.history.events(), request.number)
  const beginNs = run.clock.nowNs()
  const isAtLeader = leadersOf(run).includes(request.node)
  const outcome = await runCommand(run, request, key, signal)
  const endNs = run.clock.nowNs()
  run.record.actions.runs.push({
    ...request,
    key: run.mode.faults?.actionTraits?.[request.name]?.takesKey === true ? key : null,
    status: outcome.status === 'ok' ? 'ok' : outcome.status === 'unknown' ? 'timeout' : 'fail',
    answer: outcome.text ?? '',
    beginMs: beginNs / 1e6,
    endMs: endNs / 1e6,
    isCalm: run.record.faultPeriods.between(beginNs, endNs).length === 0,
    isAtLeader,
  })
  return outcome
}

async function runCommand(run: Run, request: ActionRequest, key: string, signal: AbortSignal): Promise<CommandOutcome> {
  const operator = operatorOf(run)
  const leader = operator.needsLeader(request) ? await findLeader(run, request.number) : null
  if (leader === undefined) return fail('no-leader', `"${request.name}" names the leader, and no leader is known now`)
  const exit = await operator.run({ ...request, key, leader, client: FIRST_CLIENT }, signal)
  const output = exit.output.trim().slice(-MAX_OUTPUT_CHARACTERS)
  if (exit.code === 0) return output === '' ? ok() : value(output)
  const said = output === '' ? '' : `: ${quotation(output.replace(/\s+/g, ' '))}`
  if (exit.code === null) return unknown('timeout', `the program was killed before it had finished${said}`)
  return { ...fail('exit', `code ${exit.code}${said}`), ...missingProgramField(exit.code) }
}

/** Returns the command that runs this action. */
export function actLine({ name, node, other, number }: ActionRequest, key: string | null): string {
  const options = { other, number: String(number), ...(key !== null && { key: quoteIfNeeded(key) }) }
  return printCommand(commandParts('act', { sides: [[node]], words: [name], options }))
}

/** `number` chooses among several leaders. */
async function findLeader(run: Run, number: number): Promise<EndpointId | undefined> {
  await run.refresh()
  const leaders = leadersOf(run)
  return leaders[number % leaders.length]
}

export async function resolveOtherNode(scope: CommandScope, set: ActCommand['nodes']): Promise<EndpointId> {
  const other = await resolveOneNode(scope, set, 'other=')
  if (!scope.run.cluster.ids.includes(other)) throw new Refusal(`other= takes a node of the service, and ${other} is none`)
  return other
}

export function operatorOf({ driver: { operator } }: Run): Operator {
  assert(operator !== undefined, 'only a service has the commands of an operator')
  return operator
}

export function refuseOtherRole(run: Run, name: string, node: EndpointId): void {
  const able = operatorOf(run).nodesWith(name)
  if (!able.includes(node)) throw new Refusal(`the service file has "${name}" only for ${able.join(' ')}`)
}

/** Returns the other members of the node's role that run. */
export function runningPeers(run: Run, node: EndpointId): EndpointId[] {
  const { peersOf, absent } = operatorOf(run)
  return run.views().flatMap(({ id, state }) => (state === 'live' && peersOf(node).includes(id) && !absent.has(id) ? id : []))
}

export function numberOfSeed({ options }: Run): number {
  return Math.abs(options.seed) % (MAX_ACTION_NUMBER + 1)
}
