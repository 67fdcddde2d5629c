/**
 * Renders a lesson's command block, with a status mark for each step. Consecutive checks share a row. The command that solves a student's
 * task is hidden.
 */

import { answeredAfter, isShownWaiting, WAITS } from '../../course/lessons/player/late-answers.ts'
import { initialSteps } from '../../course/lessons/player/reducer.ts'
import type { BlockProgress, StepProgress } from '../../course/lessons/player/state.ts'
import { groupSteps, isCheckStep, shortAnswerOf } from '../../course/lessons/player/step-display.ts'
import type { LabBlock } from '../../language/lab-file/lab-file-types.ts'
import { plural } from '../../util/plural.ts'
import { ellipsize, printable } from '../../util/text-width.ts'
import { glyphFor } from '../style/glyphs.ts'
import { fitRow, rowWidth, type Style, type StyledRow, span, type Tone } from '../style/styled-text.ts'
import { blockMark, STEP_MARKS } from './lesson-glyphs.ts'
import { hangingIndent, inlineRows, wrapSpans } from './markdown-rows.ts'

export interface BlockRows {
  readonly rows: readonly StyledRow[]
  /** Row of the running or most recent command; null if none has run. */
  readonly focus: number | null
}

export interface BlockRowOptions {
  readonly columns: number
  readonly style: Style
  readonly open: boolean
  /** Line number in the lesson file of the student task whose solution is being shown, or null. */
  readonly shown: number | null
}

const MARGIN = '  '
const MAX_ANSWER_ROWS = 6

export function blockRows(block: LabBlock, progress: BlockProgress | undefined, options: BlockRowOptions): BlockRows {
  const { columns, style } = options
  if (block.role.kind === 'todo') return { rows: todoRows(progress, columns, style), focus: null }
  const steps = progress === undefined || progress.steps.length === 0 ? initialSteps(block) : progress.steps
  const passed = progress?.result?.status === 'passed'
  const markedSteps = steps.map((step) => (passed && step.status === 'waiting' ? { ...step, status: 'passed' as const } : step))
  const rows: StyledRow[] = []
  let focus: number | null = null
  const executed = untilFailed(markedSteps, progress)
  const groups = groupSteps(untilStudentTask(executed), options.open)
  for (const [at, group] of groups.entries()) {
    if (group.some(({ status }) => status !== 'waiting')) focus = rows.length
    // Hide a student task until the commands before it have passed, or the student would type the solution too soon.
    const isEarly = group[0]?.yours === true && groups.slice(0, at).some((before) => before.some(({ status }) => status !== 'passed'))
    if (isEarly) rows.push([span(`${MARGIN}${glyphFor('dot', style)} your task appears next`, 'dim')])
    else rows.push(...groupRows(group, options, progress === undefined))
    for (const step of answeredAfter(group, progress?.lateAnswers))
      rows.push(...stepRows({ ...step, command: `answer to ${step.command}` }, options))
  }
  const omitted = markedSteps.length - executed.length
  if (omitted > 0) rows.push([span(`${MARGIN}${glyphFor('dot', style)} ${plural(omitted, 'more command')} did not run`, 'dim')])
  return { rows, focus }
}

/** Drops the steps after a failure. They did not run, and would push the failure off a small screen. */
function untilFailed(steps: readonly StepProgress[], progress: BlockProgress | undefined): readonly StepProgress[] {
  const failed = steps.findIndex(({ status }) => status === 'failed')
  return failed < 0 || progress?.result == null ? steps : steps.slice(0, failed + 1)
}

/** Drops the steps after the first task that the student has yet to do. */
function untilStudentTask(steps: readonly StepProgress[]): readonly StepProgress[] {
  const taskIndex = steps.findIndex(({ yours, status }) => yours === true && status === 'waiting')
  return taskIndex < 0 ? steps : steps.slice(0, taskIndex + 1)
}

function groupRows(group: readonly StepProgress[], options: BlockRowOptions, isUpcoming: boolean): readonly StyledRow[] {
  const [first] = group
  if (first === undefined) return []
  if (first.yours === true && first.status === 'waiting') return studentTaskRows(first, options)
  if (!options.open && isCheckStep(first)) return checkRows(group, options, isUpcoming)
  const says =
    first.yours === true || first.says === undefined
      ? []
      : hangingIndent(MARGIN, inlineRows(first.says, options.columns - 2, options.style))
  // The rows end at a failed step, so its answer must stand there.
  const waits = isShownWaiting(first) && first.status !== 'failed'
  return [...says, ...stepRows(waits ? { ...first, answer: [WAITS] } : first, options)]
}

function studentTaskRows({ says = '', command, line }: StepProgress, { columns, style, shown }: BlockRowOptions): readonly StyledRow[] {
  const task = inlineRows(`**Your turn:** ${says}`, columns - 4, { ...style, colour: true }, 'accent')
  const revealed: readonly StyledRow[] = shown === line ? [fitRow([span(`${MARGIN}    `), span(printable(command), 'bold')], columns)] : []
  return [...hangingIndent(`${MARGIN}${glyphFor('chosen', style)} `, task, 'accent'), ...revealed]
}

function checkRows(group: readonly StepProgress[], options: BlockRowOptions, isUpcoming: boolean): readonly StyledRow[] {
  const { columns, style } = options
  const failedStep = group.find(({ status }) => status === 'failed')
  const status =
    failedStep?.status ?? (group.every((step) => step.status === group[0]?.status) ? (group[0]?.status ?? 'waiting') : 'running')
  const { sign, tone, words } = STEP_MARKS[status]
  const names = group.flatMap(({ command, answer }) => (command.startsWith('let ') ? describeBinding(command, answer, status) : []))
  const checks = group.filter(({ command }) => /^(?:expect|always)\b/.test(command)).length
  const says = group[0]?.says ?? (checks === 0 ? '' : plural(checks, 'check'))
  const text = [says, ...(says === '' || status === 'passed' ? names : [])].filter((part) => part !== '').join(' · ')
  // A group without text has no rows. This happens if it holds only `mark` commands.
  if (text === '') return []
  const row = [span(`${MARGIN}${glyphFor(sign, style)} `, tone), span(printable(text), words)]
  const hint: StyledRow =
    isUpcoming && checks > 0 && says !== group[0]?.says ? [span(` (ctrl-o shows ${checks === 1 ? 'it' : 'them'})`, 'dim')] : []
  const withHint = rowWidth([...row, ...hint]) <= columns ? [...row, ...hint] : row
  const lines = hangingIndent(`${MARGIN}${glyphFor(sign, style)} `, wrapSpans(withHint.slice(1), columns - 4), tone)
  return [...lines, ...(failedStep === undefined ? [] : stepRows(failedStep, options))]
}

/** Describes a `let` step: `leader is n2 (saved as $old)` once it has run, `saves leader as $old` before. */
function describeBinding(command: string, answer: readonly string[], status: StepProgress['status']): readonly string[] {
  const value = answer[0]?.replace(/^ok\b ?/, '') ?? ''
  const [, name = '', expression = ''] = /^let\s+([^\s=]+)\s*=?\s*(.*)/.exec(command) ?? []
  if (value !== '') return [status === 'passed' ? `${value.replace(`$${name}`, () => expression)} (saved as $${name})` : value]
  return status === 'passed' ? [] : [`saves ${expression} as $${name}`]
}

function todoRows(progress: BlockProgress | undefined, columns: number, style: Style): readonly StyledRow[] {
  if (progress?.status === 'skipped')
    return hangingIndent(`${MARGIN}${glyphFor('dot', style)} `, [[span('You typed nothing here.', 'dim')]], 'dim')
  const mark = blockMark(progress?.status)
  const text = mark === null ? 'Your turn: type the commands at the prompt. When done, press Enter on an empty line.' : 'This part is done.'
  return hangingIndent(
    `${MARGIN}${glyphFor(mark?.sign ?? 'chosen', style)} `,
    inlineRows(text, columns - 4, style, 'accent'),
    mark?.tone ?? 'accent',
  )
}

function stepRows({ command, status, answer }: StepProgress, { columns, style }: BlockRowOptions): readonly StyledRow[] {
  const mark = STEP_MARKS[status]
  const answerLines = shortAnswerOf({ command, answer })
  const tone = status === 'failed' ? 'bad' : 'dim'
  const words = hangingIndent(
    `${MARGIN}${glyphFor(mark.sign, style)} `,
    wrapSpans([span(printable(command), mark.words)], columns - 4),
    mark.tone,
  )
  const [head, ...more] = words
  const beside: StyledRow = [...(head ?? []), span(` ${glyphFor('answer', style)} `, 'dim'), span(answerLines[0] ?? '', tone)]
  if (answerLines.length === 1 && more.length === 0 && rowWidth(beside) <= columns) return [beside]
  return [...words, ...stepAnswerRows(answerLines, columns, tone)]
}

/** Renders a step's result. A single line is wrapped; several lines are treated as a table, and each is truncated. */
function stepAnswerRows(answerLines: readonly string[], columns: number, tone: Tone): readonly StyledRow[] {
  const lines =
    answerLines.length === 1
      ? wrapSpans([span(answerLines[0] ?? '', tone)], columns - 6)
      : answerLines.map((line): StyledRow => [span(ellipsize(line, columns - 6), tone)])
  const rows = lines.slice(0, MAX_ANSWER_ROWS).map((row): StyledRow => [span(`${MARGIN}    `), ...row])
  const omitted = lines.length - rows.length
  return omitted === 0 ? rows : [...rows, [span(`${MARGIN}    and ${omitted} more lines`, 'dim')]]
}
