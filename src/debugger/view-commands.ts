/** The commands that show something, and leave the run as it is. */
import { formatStall } from '../events/stall-text.ts'
import { formatStep, formatSteps } from '../events/step-text.ts'
import { explainStall } from '../sim/liveness/stall-explanation.ts'
import { runAtOnce } from '../sim/runner/interruptible.ts'
import { sourceLines } from '../sim/schedule/source-lines.ts'
import { plural } from '../util/plural.ts'
import { UsageError } from '../util/usage-error.ts'
import { type DebugCommand, numberOf, takesNothing, wordsOf } from './command-types.ts'
import { Expression } from './expression.ts'
import { outcomeText, pendingListLines, ruleLines, stateLines, stepLines, watchText } from './moment-text.ts'
import { isRoutineStep } from './move-commands.ts'
import type { DebugSession } from './session.ts'
import { shownProcesses } from './state-fields.ts'

const LISTED_MESSAGES = 20
const TRACED_STEPS = 40

export const VIEW_COMMANDS: readonly DebugCommand[] = [
  {
    names: ['step'],
    help: [['step', 'shows all details of this step']],
    run({ session, width }, rest) {
      if (rest !== '') throw new UsageError('"step" only shows the current step. To move, type "next N" or "goto N"')
      return { lines: stepLines(session, width) }
    },
  },
  {
    names: ['state'],
    help: [['state [WHAT…]', 'shows the states of the processes, or a part. Examples: "state n1", "state term", "state n1.log"']],
    run: ({ session }, rest) => ({ lines: stateLines(session.moment, rest === '' ? session.shown : checkedFilter(session, rest)) }),
  },
  {
    names: ['show'],
    help: [['show WHAT…|all', 'chooses which parts of the states the screen shows']],
    run({ session }, rest) {
      session.shown = rest === 'all' || rest === '' ? [] : checkedFilter(session, rest)
      return {}
    },
  },
  {
    names: ['print', 'p'],
    help: [['print EXPR', 'prints the value of an expression']],
    run({ session }, rest) {
      const outcome = new Expression(rest).at(session.branch, session.position)
      if ('error' in outcome) throw new UsageError(`${rest}: ${outcome.error}`)
      const text = outcomeText(outcome)
      return { lines: text.endsWith('…') ? JSON.stringify(outcome.value, null, 2).split('\n') : [text] }
    },
  },
  {
    names: ['watch'],
    help: [['watch EXPR', 'shows the value of the expression at every step']],
    run({ session }, rest) {
      const watch = new Expression(rest)
      session.watches = [...session.watches.filter(({ text }) => text !== rest), watch]
      return { lines: [`watch ${watchText(session, watch).text}`] }
    },
  },
  {
    names: ['unwatch'],
    help: [['unwatch [EXPR]', 'removes that watch, or all']],
    run({ session }, rest) {
      if (rest !== '' && !session.watches.some(({ text }) => text === rest)) throw new UsageError(`${rest} is not watched`)
      session.watches = session.watches.filter(({ text }) => rest !== '' && text !== rest)
      return {}
    },
  },
  {
    names: ['pending'],
    help: [['pending [all]', 'lists the pending messages and timers']],
    run({ session }, rest) {
      if (rest !== 'all') takesNothing('pending', rest)
      return { lines: pendingListLines(session, rest === 'all' ? Number.POSITIVE_INFINITY : LISTED_MESSAGES) }
    },
  },
  {
    names: ['rules'],
    help: [['rules', 'lists the rules, and whether they hold']],
    run({ session }, rest) {
      takesNothing('rules', rest)
      return { lines: ruleLines(session.moment) }
    },
  },
  {
    names: ['why'],
    help: [['why', 'explains a stuck run: what waits, what repeats, and the step to blame']],
    run({ session: { branch }, width }, rest) {
      takesNothing('why', rest)
      const { mode, bug, ...start } = branch.start
      const stall = runAtOnce(explainStall({ mode, bug, schedule: { ...start, choices: branch.choices() } }))
      if (stall === null) throw new UsageError('"why" explains only a run that is still stuck after the command "recover"')
      return { lines: [...formatStall(stall, width), ...(stall.step === undefined ? [] : [`to see that step, type goto ${stall.step}`])] }
    },
  },
  {
    names: ['source'],
    help: [['source', "shows the code of this step's handler"]],
    run({ session }, rest) {
      takesNothing('source', rest)
      const calls = session.moment.steps.flatMap(({ handlers }) => handlers).filter(({ source }) => source !== undefined)
      if (calls.length === 0) throw new UsageError('no handler of the protocol ran in this step')
      const distinct = calls.filter(({ source }, at) => calls.findIndex((other) => other.source === source) === at)
      return { lines: distinct.flatMap((call) => sourceLines(call, session.start.mode)) }
    },
  },
  {
    names: ['trace'],
    help: [['trace [N|all]', `lists the last ${TRACED_STEPS} or N steps. "trace all" also shows routine steps`]],
    run({ session: { branch, position }, width }, rest) {
      const steps = branch.frames.slice(0, position + 1).flatMap((frame) => frame.steps)
      if (rest === 'all') return { lines: formatSteps(steps, { width }) }
      const count = rest === '' ? TRACED_STEPS : numberOf(rest, 'a number of steps')
      const shown = steps.filter((step) => step.number > 0 && (step.number === position || !isRoutineStep(step))).slice(-count || position)
      const omitted = position - shown.length
      const note = omitted > 0 ? [`(${plural(omitted, 'earlier or routine step')} left out; "trace all" shows them)`] : []
      return { lines: position === 0 ? ['no step yet'] : [...note, ...shown.flatMap((step) => formatStep(step, { width }))] }
    },
  },
]

function checkedFilter({ moment }: DebugSession, rest: string): string[] {
  const words = wordsOf(rest)
  const isKnown = (word: string): boolean =>
    shownProcesses(moment, [word]).some(({ view, fields }) => view.id === word || fields.length > 0)
  const unknown = words.find((word) => !isKnown(word))
  if (unknown !== undefined) throw new UsageError(`${unknown} is neither a process nor a part of a state (such as n1.log) at this step`)
  return words
}
