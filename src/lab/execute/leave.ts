/**
 * leave and remove: the protocol is asked to let a node go, and its process ends. A leave waits until others have what the node has; only
 * a dead node, which can hand over nothing, goes without. `remove` asks nobody.
 */
import type { EndpointId } from '../../machine/contract.ts'
import { type Done, fail, ok, Refusal, unknown } from '../answer.ts'
import type { MemberCommand } from '../language/ast.ts'
import { retireNode } from '../run/come-and-go.ts'
import type { LeaveEnd } from '../run/leaving.ts'
import { oneNode, type Scope } from '../scope.ts'
import { codeOf, liveBut, refuseCount, retire, whyOf } from './member-answers.ts'

type Command = Extract<MemberCommand, { name: 'leave' | 'remove' }>

const LEAVE_TIMEOUT_MS = 90_000
/** It is answered when it is recorded. */
const REMOVE_TIMEOUT_MS = 10_000

export async function leave(scope: Scope, command: Command): Promise<Done> {
  const { run } = scope
  const { node, via } = await goer(scope, command)
  if (stateOf(scope, node) === 'dead') return removeDead(scope, node, via, command)
  // A node that lives is asked itself; for one that sleeps another waits.
  const through = via ?? (stateOf(scope, node) === 'live' ? node : liveBut(scope, [node])) ?? node
  const timeoutMs = (command.timeoutMs ?? LEAVE_TIMEOUT_MS) * scope.session.patience
  const watch = run.leaving.watch(node)
  const over = new AbortController()
  const until = AbortSignal.any([over.signal, scope.signal])
  const result = await Promise.race([run.members.ask('leave', { node, via: through, timeoutMs, until }), watch.ended])
  watch.stop()
  over.abort()
  if (typeof result === 'string') return ended(scope, node, result)
  if (result.outcome === 'ok') return ended(scope, node, 'left')
  if (result.code === 'silent') return ended(scope, node, 'silent')
  // Only its own word counts: another may not have heard yet that it joined.
  if (result.code === 'no-member' && result.outcome === 'fail' && through === node) {
    await retire(run, node)
    return ok(`${node} was not in the ring; its process is stopped`)
  }
  if (result.outcome === 'fail') {
    run.leaving.forget(node)
    return fail(codeOf(result), whyOf(result))
  }
  if (!run.leaving.isOut(node)) return unknown(codeOf(result), `${whyOf(result)}; ${node} runs on and may still leave`)
  const waits = `${node} waits for ${run.leaving.waitsFor(node)}`
  return unknown(codeOf(result), `${waits}; its process ends once others have its data; undo: join ${node}`)
}

async function ended(scope: Scope, node: EndpointId, end: LeaveEnd): Promise<Done> {
  const { leaving } = scope.run
  switch (end) {
    case 'left':
      leaving.forget(node)
      await retire(scope.run, node)
      return ok(`${node} left; undo: join ${node}`)
    case 'removed':
      return ok(`${node} is gone: it was removed meanwhile`)
    case 'back':
      return unknown('back', `${node} was told to join again meanwhile`)
    case 'dead':
      return unknown('dead', `${node} died before others had all its data; restart ${node} to keep it, or remove ${node}`)
    case 'silent': {
      const why = stateOf(scope, node) === 'asleep' ? 'is asleep' : 'does not answer'
      return unknown(
        'silent',
        `${node} ${why}, and others may lack what it has: it stays, unless the request still reaches it; ask again later, or: remove ${node}`,
      )
    }
  }
}

/** Its data cannot be handed over any more. */
async function removeDead(scope: Scope, node: EndpointId, via: EndpointId | null, command: Command): Promise<Done> {
  const failed = await removeNow(scope, node, via, command)
  if (failed !== null) return failed
  scope.run.events.emit('note', `${node} was dead and could hand over nothing: a write that no other node has is lost`)
  return ok(`${node} left; undo: join ${node}`)
}

export async function remove(scope: Scope, command: Command): Promise<Done> {
  const { node, via } = await goer(scope, command)
  const failed = await removeNow(scope, node, via, command)
  return failed ?? ok(`removed ${node} without its data: a write that no other node has is lost; undo: join ${node}`)
}

/** Null: done. In the node's turn: nobody restarts it while the ring lets it go. */
function removeNow(
  scope: Scope,
  node: EndpointId,
  via: EndpointId | null,
  { timeoutMs = REMOVE_TIMEOUT_MS }: Command,
): Promise<Done | null> {
  const { run, session } = scope
  return run.turns.take([node], async () => {
    if (!run.cluster.ids.includes(node)) throw new Refusal(`${node} is gone; the nodes are ${run.cluster.ids.join(' ')}`)
    const through = via ?? liveBut(scope, [node])
    if (through === null) throw new Refusal('no node is live that could be told')
    const result = await run.members.ask('remove', { node, via: through, timeoutMs: timeoutMs * session.patience })
    // It had left, or never came in: only its process is there.
    const isOut = result.outcome === 'ok' || result.code === 'no-member'
    if (isOut) {
      run.leaving.callOff(node, 'removed')
      await retireNode(run, node)
      return null
    }
    const why = `${through}: ${whyOf(result)}`
    return result.outcome === 'fail' ? fail(codeOf(result), why) : unknown(codeOf(result), `${why}; ${node} may be out of the ring`)
  })
}

/** The node that is to go, and who is to see to it; refused where too few would be left. */
async function goer(scope: Scope, { name, nodes, via }: Command): Promise<{ readonly node: EndpointId; readonly via: EndpointId | null }> {
  const { run } = scope
  const node = await oneNode(scope, nodes, name)
  const asked = via === null ? null : await oneNode(scope, via, 'via=')
  if (asked === node && name === 'remove') throw new Refusal(`${node} cannot remove itself; name another, or leave via= out`)
  if (asked !== null && stateOf(scope, asked) !== 'live') throw new Refusal(`${asked}, which is to see to it, is ${stateOf(scope, asked)}`)
  await run.turns.take([node], async () => {
    const staying = run.cluster.ids.filter((id) => id !== node && !run.leaving.nodes.includes(id))
    if (!run.cluster.ids.includes(node)) throw new Refusal(`there is no ${node}`)
    if (staying.length === 0)
      throw new Refusal(`${node} is the last node, and the last cannot ${name === 'leave' ? 'leave' : 'be removed'}`)
    refuseCount(scope, staying.length, `${node} cannot ${name === 'leave' ? 'leave' : 'be removed'}`)
  })
  return { node, via: asked }
}

function stateOf({ run }: Scope, node: EndpointId): string | undefined {
  return run.views().find(({ id }) => id === node)?.state
}
