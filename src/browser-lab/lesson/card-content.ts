/** Describes a card in a state of the lesson player. */

import { progressCounts } from '../../course/lessons/lesson-builder.ts'
import { currentPartIndex } from '../../course/lessons/player/position.ts'
import { choiceOrder, countUnanswered, hasAnswers, openQuestion } from '../../course/lessons/player/questions.ts'
import type { LessonOutcome, PlayState, Variables } from '../../course/lessons/player/state.ts'
import { capitalise, isCheckStep, joinWithAnd } from '../../course/lessons/player/step-display.ts'
import type { LabBlock, Prediction } from '../../language/lab-file/lab-file-types.ts'
import type { Mode } from '../../protocol/mode.ts'
import { exitOfSuite, statusOfCheck, unexplainedIncidents } from '../../report/exit-codes.ts'
import { formatCheckVerdict, formatVerdictWithCaveat } from '../../report/formats/reporter-phrases.ts'
import { exit } from '../../util/exit-code-table.ts'
import { plural } from '../../util/plural.ts'
import type { Card } from './cards.ts'
import { challengeContent } from './challenge-card.ts'
import { withValues } from './command-text.ts'
import type { CardContent, Remark } from './lesson-view.ts'
import { type RichText, richBlocks, richInline, type TextContext } from './rich-text.ts'
import { pendingTask, shownSteps } from './shown-steps.ts'

type Line = readonly [tone: Remark['tone'], markdown: string]
type Body = Partial<Omit<CardContent, 'remarks'>> & { readonly lines?: readonly Line[] }

const WITHOUT_CONTROLS = { hasControls: false }

/** `name` is the lesson's name in the page. `mode` is the present one, which a `reset` may have changed. */
export function contentOf(card: Card, state: PlayState, name: string, mode: Mode): CardContent {
  const variables = variablesOf(state)
  const context: TextContext = {
    lesson: name,
    mode: mode.name,
    modeTerms: mode.display?.glossary,
    substitute: (text) => withValues(text, variables),
  }
  if (state.game !== undefined) return challengeContent(state, state.game, context)
  const { lines = [], ...body } = bodyOf(card, state, context)
  return {
    heading: richInline(headingOf(card), context, WITHOUT_CONTROLS),
    text: richBlocks(card.passage, context),
    remarks: lines.map(([tone, markdown]) => ({ tone, text: richInline(markdown, context, { hasControls: tone === 'plain' }) })),
    ...body,
  }
}

export function headingOf({ kind, heading }: Card): string {
  return kind === 'question' ? 'What do you expect?' : kind === 'feedback' ? 'Your guess' : heading
}

/** A text may name a variable before the block that sets it. Until then it reads as a placeholder. */
function variablesOf({ lesson, variables }: PlayState): Variables {
  const commands = lesson.parts.flatMap((part) => (part.kind === 'lab' ? part.steps.map(({ command }) => command) : []))
  const placeholders = commands.flatMap((command) => (command.name === 'let' ? [[command.variable, `‹${command.variable}›`] as const] : []))
  return new Map([...placeholders, ...variables])
}

/** Keeps the lab's own text, which may quote a student's value, from being read as Markdown. */
function literal(text: string): string {
  return text.replace(/[\\`*_[\]<>&~]/g, '\\$&')
}

function bodyOf({ kind, at, passage }: Card, state: PlayState, context: TextContext): Body {
  const chosen = state.predictions.get(at)
  switch (kind) {
    case 'text':
      return {}
    case 'block':
      return { ...blockBody(at, state, context), ...(passage === '' && { text: richBlocks('Now see it in the cluster.', context) }) }
    case 'question':
      return {
        ...questionBody(at, chosen, false, state, context),
        lines: chosen === undefined ? [] : [['dim', 'Your guess is noted. Go on to see what happens.']],
      }
    case 'feedback':
      return {
        lines: feedbackLines(state.lesson.parts[at] as Prediction, chosen),
      }
    case 'end':
      return endBody(state, context)
  }
}

function blockBody(at: number, state: PlayState, context: TextContext): Body {
  const { steps = [], lateAnswers = [], result = null } = state.blocks.get(at) ?? {}
  const checks = result === null ? [] : steps.filter((step) => isCheckStep(step) && step.status !== 'waiting')
  const notice = state.notice?.tone === 'warn' ? state.notice.lines.map((line): Line => ['warn', line]) : []
  const inline = (markdown: string): RichText => richInline(markdown, context, WITHOUT_CONTROLS)
  return {
    steps: shownSteps(state.lesson.parts[at] as LabBlock, { steps, lateAnswers }, state.variables, inline),
    lines: currentPartIndex(state) === at ? [...notice, ...phaseLines(state)] : [],
    ...(checks.length > 0 && {
      details: { summary: 'How the lab checked this', lines: checks.map(({ command, answer }) => `${command} → ${answer.join('\n')}`) },
    }),
  }
}

function phaseLines(state: PlayState): readonly Line[] {
  const { phase } = state
  const task = pendingTask(state)
  if (task !== undefined) return [['task', `**Your turn:** ${task.says ?? ''}`]]
  switch (phase.kind) {
    case 'changed':
      return [['warn', literal(`You ${joinWithAnd(phase.changes.words)}. If you keep that, the next steps may fail.`)]]
    case 'mending':
      return [['dim', 'Undoing your changes…']]
    case 'rebuilding':
      return [['dim', 'Starting a fresh cluster…']]
    case 'doing':
      return [
        phase.warned ? ['warn', 'You have given no command yet.'] : ['task', '**Your turn:** use the picture, or type commands below.'],
      ]
    case 'failed': {
      const changes = [...state.meddled, ...state.dataChanges]
      const why: Line = ['bad', literal(`This step failed: ${state.blocks.get(phase.at)?.result?.why ?? 'it did not pass'}`)]
      return changes.length === 0 ? [why] : [why, ['warn', literal(`Before this step you ${joinWithAnd(changes)}.`)]]
    }
    default:
      return []
  }
}

function questionBody(at: number, chosen: number | undefined, isReview: boolean, state: PlayState, context: TextContext): Body {
  const { question, choices } = state.lesson.parts[at] as Prediction
  const shown = choiceOrder(state, at, isReview).map((index) => ({
    index,
    text: richInline(choices[index]?.text ?? '', context, WITHOUT_CONTROLS),
    isChosen: index === chosen,
  }))
  const isAsked = state.phase.kind === 'asking' && state.phase.at === at
  const isOpen = isAsked || (isReview && openQuestion(state) === at)
  return { question: { text: richInline(question, context), choices: shown, isOpen } }
}

function feedbackLines({ question, choices, because }: Prediction, chosen: number | undefined): readonly Line[] {
  const picked = choices[chosen ?? -1]
  const right = choices.filter((choice) => choice.right).map(({ text }) => text)
  const reason = (text: string | undefined): readonly Line[] => (text ? [['plain', capitalise(text)]] : [])
  const answer: Line = ['good', `Right answer: ${right.join('; ')}`]
  if (picked === undefined) return [['dim', question], ...(right.length === 0 ? [] : [answer]), ...reason(because)]
  const said = `You said: ${picked.text}`
  if (right.length === 0) return [['dim', question], ['plain', said], ...reason(because)]
  if (picked.right) return [['dim', question], ['good', `You were right: ${picked.text}`], ...reason(because)]
  return [['dim', question], ['bad', said], ...reason(picked.why), answer, ...reason(because)]
}

function endBody(state: PlayState, context: TextContext): Body {
  const { phase } = state
  switch (phase.kind) {
    case 'asking': {
      const wrong = phase.again?.wrong ?? undefined
      const why = (state.lesson.parts[phase.at] as Prediction).choices[wrong ?? -1]?.why ?? ''
      return {
        heading: richInline(
          state.predictions.has(phase.at) ? 'One question to try again' : 'A question that you passed',
          context,
          WITHOUT_CONTROLS,
        ),
        text: [],
        ...questionBody(phase.at, wrong, true, state, context),
        lines: wrong === undefined ? [] : [['bad', `Not that one. ${capitalise(why)}`]],
      }
    }
    case 'judging':
      return { lines: [['dim', 'The lab repairs everything, and checks the run…']] }
    case 'done':
      return withOpenQuestion(verdictBody(state, phase.outcome), state, context)
    case 'broken':
      return { lines: [['bad', literal(`The lab cannot continue: ${phase.why}`)]] }
    default:
      return {}
  }
}

function withOpenQuestion(verdict: Body, state: PlayState, context: TextContext): Body {
  const at = openQuestion(state)
  if (at === null) return verdict
  const chosen = state.atLast.get(at)
  const wrong = (state.lesson.parts[at] as Prediction).choices[chosen ?? -1]
  const reply: readonly Line[] = wrong === undefined ? [] : [['bad', `Not that one. ${capitalise(wrong.why ?? '')}`]]
  return { ...verdict, ...questionBody(at, chosen, true, state, context), lines: [...reply, ...(verdict.lines ?? [])] }
}

function verdictBody(state: PlayState, { suite, next }: LessonOutcome): Body {
  const { steps, of, right, learnt, asked } = progressCounts(state)
  const lines: Line[] = [
    exitOfSuite(suite) === exit.passed
      ? ['good', 'You have finished the lesson, and all its steps went as planned.']
      : ['bad', `The lesson is over, but not all its checks passed. ${steps} of ${of} steps passed.`],
  ]
  for (const check of suite.checks)
    if (statusOfCheck(check) !== 'passed') lines.push(['warn', literal(`${check.name}: ${formatCheckVerdict(check)}, ${check.why}`)])
  for (const { text } of unexplainedIncidents(suite)) lines.push(['warn', literal(text)])
  if (hasAnswers(state))
    lines.push(['dim', `Right answers: ${learnt} of ${asked}${learnt > right ? `, and ${right} at the first try` : ''}.`])
  const open = countUnanswered(state)
  if (open > 0)
    lines.push(['warn', `You left ${plural(open, 'question')} without an answer. A lesson that you hand in needs an answer to each.`])
  if (next !== null) lines.push(['dim', literal(`Next: ${next.title}`)])
  const verdicts = suite.checks.map((check) => `${check.name}: ${formatVerdictWithCaveat(check)}`)
  return { lines, ...(verdicts.length > 0 && { details: { summary: 'The final checks', lines: verdicts } }) }
}
