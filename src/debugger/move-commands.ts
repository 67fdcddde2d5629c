/** The commands that move along a branch. */
import { isDeepStrictEqual } from 'node:util'
import type { Step } from '../events/step-types.ts'
import { plural } from '../util/plural.ts'
import { UsageError } from '../util/usage-error.ts'
import { findMessage } from './choice-commands.ts'
import { type Answer, type CommandScope, type DebugCommand, numberOf, takesNothing } from './command-types.ts'
import { Expression, type Outcome } from './expression.ts'
import { outcomeText } from './moment-text.ts'
import type { DebugSession } from './session.ts'

/** One command adds at most this many steps to a branch, since a cluster with timers never comes to rest. */
const MAX_NEW_STEPS = 2_000

export const MOVE_COMMANDS: readonly DebugCommand[] = [
  {
    names: ['next', 'n'],
    help: [
      ['next [N]', 'goes forward one or N steps. Past the last step, the cluster runs without faults'],
      ['next PROCESS', 'goes to the next step of that process'],
      ['next change', 'goes forward, and skips routine steps such as heartbeats'],
    ],
    run: (scope, rest) => (/^\d*$/.test(rest) ? next(scope, numberOf(rest || '1', 'a number of steps')) : findStep(scope.session, rest, 1)),
  },
  {
    names: ['back', 'b'],
    help: [['back [N]', 'goes back one or N steps. "back PROCESS" and "back change" work as with "next"']],
    run(scope, rest) {
      const { session } = scope
      if (/^until\b/.test(rest)) return search(scope, rest.slice('until'.length).trim(), -1)
      if (!/^\d*$/.test(rest)) return findStep(session, rest, -1)
      if (session.position === 0) return { lines: ['already at the start of the run'] }
      return goTo(session, session.position - numberOf(rest || '1', 'a number of steps'))
    },
  },
  {
    names: ['goto'],
    help: [['goto N|start|end', 'goes to that step']],
    run({ session }, rest) {
      const { length } = session.branch
      const position = rest === 'start' ? 0 : rest === 'end' ? length : numberOf(rest, "a step's number")
      if (position > length) throw new UsageError(`there is no step ${position}; the last one is ${length}`)
      return goTo(session, position)
    },
  },
  {
    names: ['run', 'continue', 'c'],
    help: [['run', 'goes to the violation, or else to the last step']],
    run({ session }, rest) {
      takesNothing('run', rest)
      const { length, violation } = session.branch
      return { ...goTo(session, length), lines: violation === null ? ['no violation was found up to here'] : [] }
    },
  },
  {
    names: ['until'],
    help: [
      ['until EXPR', 'goes forward to the step that makes the expression true'],
      ['back until EXPR', 'goes back to the last step that made the expression true'],
      ['until changed EXPR', 'goes forward to the step that changes the value of EXPR'],
    ],
    run: (scope, rest) => search(scope, rest, 1),
  },
  {
    names: ['changed'],
    help: [['changed EXPR', 'goes back to the last step that changed EXPR, as in changed n1.disk.term']],
    run: (scope, rest) => search(scope, `changed ${rest}`, -1),
  },
  {
    names: ['sender'],
    help: [['sender [N]', "goes back to the step that sent this step's message, or message N"]],
    run({ session }, rest) {
      const message = rest === '' ? session.moment.steps[0]?.message : findMessage(session.moment, rest)
      if (message === undefined)
        throw new UsageError('this step receives no message; type "sender N", where N is the number of a pending message')
      return goTo(session, message.heldSince ?? message.sentIn)
    },
  },
]

function goTo(session: DebugSession, position: number): Answer {
  session.goTo(position)
  return { moved: true }
}

async function next({ session, signal }: CommandScope, count: number): Promise<Answer> {
  const { branch, position } = session
  const wanted = position + count
  await session.extend(Math.min(MAX_NEW_STEPS, wanted - branch.length), signal)
  if (branch.length === position && count > 0)
    return { lines: [branch.isOver ? 'this is the last step of the run' : 'nothing is pending; begin an operation, or restart a node'] }
  return goTo(session, wanted)
}

/** Whether a step only keeps the cluster going: it changes no state, and its messages are heartbeats or the like. */
export function isRoutineStep({ kind, changes, notes, message, sent }: Step): boolean {
  const messages = message === undefined ? sent : [message, ...sent]
  const isQuiet = changes.length === 0 && notes.length === 0 && messages.every(({ isRoutine }) => isRoutine)
  return isQuiet && (kind === 'deliver' || kind === 'timer' || kind === 'sync')
}

function findStep(session: DebugSession, what: string, direction: 1 | -1): Answer {
  const { frames } = session.branch
  if (what !== 'change' && !frames.some(({ processes }) => processes.some(({ id }) => id === what)))
    throw new UsageError(`expected a number of steps, a process or the word "change", not ${what}`)
  for (let at = session.position + direction; at > 0 && at < frames.length; at += direction)
    if (frames[at]?.steps.some((step) => (what === 'change' ? !isRoutineStep(step) : step.process === what))) return goTo(session, at)
  throw new UsageError(`there is no ${direction === 1 ? 'later' : 'earlier'} ${what === 'change' ? 'change' : `step of ${what}`}`)
}

async function search({ session, signal }: CommandScope, text: string, direction: 1 | -1): Promise<Answer> {
  const { branch, position } = session
  const [, changed, source = ''] = /^(changed(?:\s+|$))?(.*)$/s.exec(text) ?? []
  const expression = new Expression(source)
  const outcomes = await expression.along(branch, direction === 1 ? branch.length : position, signal)
  const valueAt = (at: number): unknown => (outcomes[at] as { readonly value?: unknown } | undefined)?.value
  const stopsAt = (at: number): boolean =>
    changed === undefined ? Boolean(valueAt(at)) && !valueAt(at - 1) : at > 0 && !isDeepStrictEqual(valueAt(at), valueAt(at - 1))
  for (let at = position + direction; at >= 0 && at < outcomes.length; at += direction) if (stopsAt(at)) return goTo(session, at)
  const now = outcomes[position] as Outcome
  if ('error' in now && outcomes.every((outcome) => 'error' in outcome)) throw new UsageError(`${source}: ${now.error}`)
  const { length } = branch
  if (direction === 1) {
    await session.extend(MAX_NEW_STEPS, signal, (at) => outcomes.push(expression.at(branch, at)) > 0 && stopsAt(at))
    if (branch.length > length && (stopsAt(branch.length) || branch.violation !== null)) return goTo(session, branch.length)
  }
  const steps = direction === 1 ? `the next ${plural(branch.length - position, 'step')}` : 'the earlier steps'
  branch.truncate(length)
  throw new UsageError(
    `none of ${steps} ${changed === undefined ? 'makes the expression true' : 'changes the expression'}. Its current value is ${outcomeText(now)}`,
  )
}
