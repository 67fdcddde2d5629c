/**
 * Executes `leave` and `join` with the commands of a service file. A node loses its data only after its `leave` has succeeded, since a
 * member that forgets its votes may break any guarantee.
 */
import { AFTER_START, type MemberChange } from '../../../drivers/operator.ts'
import type { MembershipCommand } from '../../../language/command-ast.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { LinkedAbortSignal } from '../../../util/io/linked-abort-signal.ts'
import { type CommandScope, resolveOneNode } from '../../context/command-context.ts'
import { type CommandOutcome, ok, Refusal, unknown } from '../../run/command-outcome.ts'
import { addNode } from '../../run/membership/node-lifecycle.ts'
import type { Run } from '../../run/run.ts'
import { numberOfSeed, operatorOf, refuseOtherRole, resolveOtherNode, runAction, runningPeers } from '../action-command.ts'
import { resolveJoiningNode, retireUnderLock } from './membership-helpers.ts'

const DEFAULT_TIMEOUT_MS = 120_000
const RETRY_MS = 1_000
/** The name of the lock under which the changes take turns. */
const MEMBERS = 'members'

interface Change {
  readonly run: Run
  readonly node: EndpointId
  /** The member to ask; null for each in turn. */
  readonly other: EndpointId | null
  /** Aborts at the command's timeout. */
  readonly signal: AbortSignal
}

export async function executeServiceMembership(scope: CommandScope, command: MembershipCommand): Promise<CommandOutcome> {
  const { run, session } = scope
  if (command.name !== 'join' && command.name !== 'leave') throw new Refusal(`a service has no command "${command.name}"`)
  const isJoin = command.name === 'join'
  const node = isJoin ? resolveJoiningNode(scope, command.node) : await resolveOneNode(scope, command.nodes, 'leave')
  refuseOtherRole(run, command.name, node)
  const asked = isJoin ? command.seed : command.via
  const other = asked === null ? null : await resolveOtherNode(scope, asked)
  return run.turns.runExclusive([MEMBERS], async () => {
    const overdue = new AbortController()
    const cancel = run.clock.after((command.timeoutMs ?? DEFAULT_TIMEOUT_MS) * session.patience, () => overdue.abort())
    using stop = new LinkedAbortSignal(scope.signal, run.ending, overdue.signal)
    try {
      const change = { run, node, other, signal: stop.signal }
      if (isJoin) return (await join(change)) ?? ok(`${node} joined; undo: leave ${node}`)
      return (await leave(change)) ?? ok(`${node} left, and its data are deleted; undo: join ${node}`)
    } finally {
      cancel()
    }
  })
}

/** Resolves to null on success, as the functions below do. */
async function leave(change: Change): Promise<CommandOutcome | null> {
  const { run, node } = change
  const operator = operatorOf(run)
  if (operator.peersOf(node).every((id) => operator.absent.has(id))) throw new Refusal(`${node} is the last member, so it cannot leave`)
  operator.absent.set(node, 'leaving')
  if (!operator.needsServer('leave', node)) await stopNode(change)
  const failure = await repeat('leave', change)
  if (failure !== null) return failure
  await stopNode(change)
  await operator.reset(node)
  operator.absent.set(node, 'out')
  return null
}

async function join(change: Change): Promise<CommandOutcome | null> {
  const { run, node } = change
  const operator = operatorOf(run)
  if (!operator.absent.has(node)) throw new Refusal(`${node} is a member already. Only a node that has left can join`)
  const unfinished = operator.absent.get(node) === 'leaving' ? await leave(change) : null
  if (unfinished !== null) return unfinished
  const failure = await admit(change)
  if (failure === null) operator.absent.delete(node)
  else await stopNode(change)
  return failure
}

/** Starts the node, with the commands that the file has before and after the start. */
async function admit(change: Change): Promise<CommandOutcome | null> {
  const { run, node } = change
  const operator = operatorOf(run)
  const startsFirst = operator.needsServer('join', node)
  const failure = startsFirst ? null : await repeat('join', change)
  if (failure !== null) return failure
  await run.turns.runExclusive([node], () => addNode(run, node))
  if (startsFirst) return repeat('join', change)
  return operator.nodesWith(AFTER_START).includes(node) ? repeat(AFTER_START, change) : null
}

/** Servers refuse a change of members during an election or another change, so an operator tries again. */
async function repeat(name: MemberChange | typeof AFTER_START, { run, node, other, signal }: Change): Promise<CommandOutcome | null> {
  let why = 'no other member runs'
  for (let tries = 0; !signal.aborted; tries++) {
    const peers = runningPeers(run, node)
    const asked = other ?? peers[tries % peers.length]
    if (asked !== undefined) {
      const outcome = await runAction(run, { name, node, other: asked, number: numberOfSeed(run) }, signal)
      if (outcome.status === 'ok') return null
      if (outcome.lacksProgram === true) return outcome
      if (!signal.aborted || tries === 0) why = outcome.text ?? why
    }
    await run.clock.delay(RETRY_MS, signal)
  }
  return unknown('timeout', `"${name}" of the service file has not succeeded (${why}). To bring ${node} back, type: join ${node}`)
}

async function stopNode({ run, node }: Change): Promise<void> {
  if (run.cluster.ids.includes(node) && !run.ending.aborted) await retireUnderLock(run, node)
}
