/** Who belongs to the cluster. join: a process comes, and the protocol is asked to take it in. What goes is in leave.ts. */
import type { EndpointId, OperationResult } from '../../machine/contract.ts'
import { type Done, fail, ok, Refusal, unknown } from '../answer.ts'
import type { MemberCommand } from '../language/ast.ts'
import { addNode } from '../run/come-and-go.ts'
import { oneNode, type Scope } from '../scope.ts'
import { leave, remove } from './leave.ts'
import { executeLogged } from './logged-members.ts'
import { codeOf, liveBut, newcomer, refuseCount, refuseTaken, retire, whyOf } from './member-answers.ts'

/** It is answered when the join is known; the data comes after. */
const JOIN_TIMEOUT_MS = 10_000
/** Seeds that are asked one after another. */
const MOST_SEEDS = 3

export function executeMembers(scope: Scope, command: MemberCommand): Promise<Done> {
  if (scope.run.mode.logsMembers === true) return executeLogged(scope, command)
  switch (command.name) {
    case 'join':
      return join(scope, command)
    case 'leave':
      return leave(scope, command)
    case 'remove':
      return remove(scope, command)
    case 'promote':
    case 'transfer':
      throw new Refusal(`${command.name} is for a mode whose log says who belongs`)
  }
}

async function join(scope: Scope, { node: named, seed, timeoutMs }: Extract<MemberCommand, { name: 'join' }>): Promise<Done> {
  const { run } = scope
  const node = newcomer(scope, named)
  // One that has not handed over all it has runs still: it need only be taken in again.
  const runs = run.leaving.isOut(node)
  const first = await run.turns.take([node], async () => {
    if (!runs) refuseTaken(scope, node)
    refuseCount(scope, run.cluster.ids.length + (runs ? 0 : 1), `${node} cannot join`)
    const asked = seed === null ? liveBut(scope, [node]) : await seedNode(scope, await oneNode(scope, seed, 'seed='))
    if (asked === null) throw new Refusal('no node is live that could be asked')
    run.leaving.callOff(node, 'back')
    if (!runs) await addNode(run, node)
    return asked
  })
  const { result, through } = await joinThrough(scope, node, first, seed === null ? MOST_SEEDS : 1, timeoutMs)
  if (result.outcome === 'ok') return ok(`${node} joined through ${through}; undo: leave ${node}`)
  // Nobody knows whether it is in: a node that others may count on stays.
  if (result.outcome === 'info') return unknown(codeOf(result), `${whyOf(result)}; ${node} runs and may still come in; undo: leave ${node}`)
  if (!runs) await retire(run, node)
  return fail(codeOf(result), whyOf(result))
}

/** A seed that nobody named may leave or die in the same moment: then another is asked. */
async function joinThrough(
  scope: Scope,
  node: EndpointId,
  first: EndpointId,
  most: number,
  timeoutMs: number | undefined,
): Promise<{ readonly result: OperationResult; readonly through: EndpointId }> {
  const { run, session } = scope
  const asked = [first]
  const nowMs = (): number => run.clock.nowNs() / 1e6
  const endMs = timeoutMs === undefined ? null : nowMs() + timeoutMs * session.patience
  for (let through = first, unsure = false; ; asked.push(through)) {
    const leftMs = endMs === null ? JOIN_TIMEOUT_MS * session.patience : Math.max(1, Math.ceil(endMs - nowMs()))
    const result = await run.members.ask('join', { node, seed: through, timeoutMs: leftMs })
    unsure ||= result.outcome === 'info'
    const next = result.outcome === 'ok' || result.code !== 'no-change' || asked.length === most ? null : liveBut(scope, [node, ...asked])
    // What an earlier one may have brought about no later one can rule out.
    if (next === null) return { result: result.outcome === 'fail' && unsure ? { ...result, outcome: 'info' } : result, through }
    through = next
  }
}

async function seedNode({ run }: Scope, seed: EndpointId): Promise<EndpointId> {
  const state = run.views().find(({ id }) => id === seed)?.state
  if (state !== 'live') throw new Refusal(`the seed ${seed} is ${state ?? 'not there'}`)
  return seed
}
