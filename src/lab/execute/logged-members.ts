/**
 * join, leave, promote and transfer where a log says who belongs to the cluster: whoever leads is asked until it is so. What a node that goes
 * has, a majority of the others has too, so nobody hands anything over.
 */
import type { EndpointId, OperationResult } from '../../machine/contract.ts'
import { type Done, fail, ok, Refusal, unknown } from '../answer.ts'
import type { MemberCommand } from '../language/ast.ts'
import { addNode } from '../run/come-and-go.ts'
import type { MemberRequest } from '../run/member-requests.ts'
import { oneNode, type Scope } from '../scope.ts'
import { codeOf, newcomer, refuseTaken, retire, whyOf } from './member-answers.ts'

/** A log of many megabytes has to be copied before a node votes. */
const TIMEOUT_MS = 30_000
/** While the faults in force leave no majority, only a restart or a heal in the background can make the change succeed. */
const TIMEOUT_WITHOUT_MAJORITY_MS = 5_000

export function executeLogged(scope: Scope, command: MemberCommand): Promise<Done> {
  switch (command.name) {
    case 'join':
      return join(scope, command)
    case 'leave':
    case 'remove':
      return leave(scope, command)
    case 'promote':
      return promote(scope, command)
    case 'transfer':
      return transfer(scope, command)
  }
}

async function join(scope: Scope, { node: named, standby, timeoutMs }: Extract<MemberCommand, { name: 'join' }>): Promise<Done> {
  const { run } = scope
  const node = newcomer(scope, named)
  await run.turns.take([node], async () => {
    await run.refresh()
    // One that left and runs on need only be taken in again.
    const { members = run.cluster.ids } = run.mode.membership?.(run.views()) ?? {}
    if (members.includes(node)) refuseTaken(scope, node)
    if (!run.cluster.ids.includes(node)) await addNode(run, node)
  })
  const result = await ask(scope, 'join', node, timeoutMs, standby)
  if (result.outcome === 'ok')
    return ok(`${node} ${standby ? 'gets the log and does not vote; to let it: promote' : 'joined and votes; undo: leave'} ${node}`)
  // Nobody knows whether it is in: a node that others may count on stays.
  if (result.outcome === 'info') return unknown(codeOf(result), `${whyOf(result)}; ${node} runs and may still come in; undo: leave ${node}`)
  await retire(run, node)
  return fail(codeOf(result), whyOf(result))
}

async function leave(scope: Scope, { name, nodes, stays, timeoutMs }: Extract<MemberCommand, { name: 'leave' | 'remove' }>): Promise<Done> {
  const { run } = scope
  const node = await oneNode(scope, nodes, name)
  if (run.cluster.ids.length === 1) throw new Refusal(`${node} is the last node, and the last cannot leave`)
  const result = await ask(scope, name, node, timeoutMs)
  if (result.outcome === 'fail') return fail(codeOf(result), whyOf(result))
  if (result.outcome === 'info') return unknown(codeOf(result), `${whyOf(result)}; ${node} runs on and may still leave`)
  if (stays === true) return ok(`${node} left, and its process runs on; to end it: leave ${node}`)
  await retire(run, node)
  return ok(`${node} left; undo: join ${node}`)
}

async function promote(scope: Scope, { nodes, timeoutMs }: Extract<MemberCommand, { name: 'promote' | 'transfer' }>): Promise<Done> {
  const node = await oneNode(scope, nodes, 'promote')
  const result = await ask(scope, 'promote', node, timeoutMs)
  if (result.outcome === 'ok') return ok(`${node} votes`)
  return result.outcome === 'fail' ? fail(codeOf(result), whyOf(result)) : unknown(codeOf(result), whyOf(result))
}

async function transfer(scope: Scope, { nodes, timeoutMs }: Extract<MemberCommand, { name: 'promote' | 'transfer' }>): Promise<Done> {
  const { run } = scope
  const node = await oneNode(scope, nodes, 'transfer')
  // What was heard last may be older than the last change of leader.
  await run.refresh()
  const before = run.summary().leader
  if (before === node) throw new Refusal(`${node} leads already`)
  const result = await ask(scope, 'transfer', node, timeoutMs)
  if (result.outcome === 'ok') return ok(`${node} leads${before === null ? '' : `; undo: transfer ${before}`}`)
  return result.outcome === 'fail' ? fail(codeOf(result), whyOf(result)) : unknown(codeOf(result), whyOf(result))
}

function ask(
  { run, session }: Scope,
  f: MemberRequest,
  node: EndpointId,
  timeoutMs: number | undefined,
  standby = false,
): Promise<OperationResult> {
  const usualMs = run.health.predicted.state === 'unhealthy' ? TIMEOUT_WITHOUT_MAJORITY_MS : TIMEOUT_MS
  return run.members.ask(f, { node, timeoutMs: (timeoutMs ?? usualMs) * session.patience, ...(standby && { as: 'learner' }) })
}
