/** A block of a lesson: its commands, ticked one by one. What is only checked or named stands behind one row, and a task of the student's in its words. */

import { ellipsize, printable } from '../../lab/execute/text-width.ts'
import { forPeople } from '../../lab/language/answers.ts'
import type { LabBlock } from '../../lab/language/lab-types.ts'
import { isBookkeeping } from '../../lab/language/which-command.ts'
import { stepsOf } from '../../lab/play/reduce.ts'
import type { BlockProgress, StepProgress } from '../../lab/play/types.ts'
import { fitRow, type Row, rowWidth, type Style, span, type Tone } from '../style.ts'
import { hang, inlineRows, wrapSpans } from './markdown-rows.ts'
import { blockLook, playSign, stepLooks } from './play-signs.ts'

export interface BlockRows {
  readonly rows: readonly Row[]
  /** The row of the command that runs or ran last; null while none did. */
  readonly focus: number | null
}

export interface BlockLook {
  readonly columns: number
  readonly style: Style
  /** Checks are shown line by line. */
  readonly open: boolean
  /** The line of the command that the student is to type and has asked for; null: none. */
  readonly shown: number | null
}

const MARGIN = '  '
/** Of an answer below its command. */
const MOST_ANSWER_ROWS = 6

export function blockRows(block: LabBlock, progress: BlockProgress | undefined, look: BlockLook): BlockRows {
  const { columns, style } = look
  if (block.role.kind === 'todo') return { rows: todoRows(progress, columns, style), focus: null }
  const steps = progress === undefined || progress.steps.length === 0 ? stepsOf(block) : progress.steps
  const passed = progress?.result?.status === 'passed'
  const known = steps.map((step) => (passed && step.status === 'waiting' ? { ...step, status: 'passed' as const } : step))
  const rows: Row[] = []
  let focus: number | null = null
  const taken = untilFailed(known, progress)
  const groups = groupsOf(untilTurn(taken), look.open)
  for (const [at, group] of groups.entries()) {
    if (group.some(({ status }) => status !== 'waiting')) focus = rows.length
    // Who reads a task types it at once, and the commands before it would not have run.
    const isEarly = group[0]?.yours === true && groups.slice(0, at).some((before) => before.some(({ status }) => status !== 'passed'))
    if (isEarly) rows.push([span(`${MARGIN}${playSign('dot', style)} after that you get a task`, 'dim')])
    else rows.push(...groupRows(group, look, progress === undefined))
  }
  const left = known.length - taken.length
  if (left > 0)
    rows.push([span(`${MARGIN}${playSign('dot', style)} ${left} more ${left === 1 ? 'command' : 'commands'} did not run`, 'dim')])
  return { rows, focus }
}

/** What follows a failure did not run: where rows are few, what failed is in sight instead. */
function untilFailed(steps: readonly StepProgress[], progress: BlockProgress | undefined): readonly StepProgress[] {
  const failed = steps.findIndex(({ status }) => status === 'failed')
  return failed < 0 || progress?.result == null ? steps : steps.slice(0, failed + 1)
}

/** What follows a task is seen when the student has done it. */
function untilTurn(steps: readonly StepProgress[]): readonly StepProgress[] {
  const turn = steps.findIndex(({ yours, status }) => yours === true && status === 'waiting')
  return turn < 0 ? steps : steps.slice(0, turn + 1)
}

const onlyLooks = ({ command, yours }: StepProgress): boolean => yours !== true && isBookkeeping(command)

/** Checks that follow one another are one group, until a comment says something new; any other command is a group of its own. */
export function groupsOf(steps: readonly StepProgress[], open: boolean): readonly (readonly StepProgress[])[] {
  const groups: StepProgress[][] = []
  for (const step of steps) {
    const last = groups.at(-1)
    const joins = !open && last?.[0] !== undefined && onlyLooks(last[0]) && onlyLooks(step) && step.says === undefined
    if (joins) last.push(step)
    else groups.push([step])
  }
  return groups
}

function groupRows(group: readonly StepProgress[], look: BlockLook, next: boolean): readonly Row[] {
  const [first] = group
  if (first === undefined) return []
  if (first.yours === true && first.status === 'waiting') return turnRows(first, look)
  if (!look.open && onlyLooks(first)) return checkRows(group, look, next)
  const says = first.yours === true || first.says === undefined ? [] : hang(MARGIN, inlineRows(first.says, look.columns - 2, look.style))
  return [...says, ...stepRows(first, look)]
}

function turnRows({ says = '', command, line }: StepProgress, { columns, style, shown }: BlockLook): readonly Row[] {
  const task = inlineRows(`**Your turn:** ${says}`, columns - 4, { ...style, colour: true }, 'accent')
  const told: readonly Row[] = shown === line ? [fitRow([span(`${MARGIN}    `), span(printable(command), 'bold')], columns)] : []
  return [...hang(`${MARGIN}${playSign('here', style)} `, task, 'accent'), ...told]
}

/** One row, and below it what went wrong. */
function checkRows(group: readonly StepProgress[], look: BlockLook, next: boolean): readonly Row[] {
  const { columns, style } = look
  const wrong = group.find(({ status }) => status === 'failed')
  const status = wrong?.status ?? (group.every((step) => step.status === group[0]?.status) ? (group[0]?.status ?? 'waiting') : 'running')
  const { sign, tone, words } = stepLooks[status]
  const names = group.flatMap(({ command, answer }) => (command.startsWith('let ') ? nameOf(command, answer, status) : []))
  const checks = group.filter(({ command }) => /^(?:expect|always)\b/.test(command)).length
  const says = group[0]?.says ?? (checks === 0 ? '' : checks === 1 ? '1 check' : `${checks} checks`)
  const text = [says, ...(says === '' || status === 'passed' ? names : [])].filter((one) => one !== '').join(' · ')
  // A `mark` alone says nothing to anybody.
  if (text === '') return []
  const row = [span(`${MARGIN}${playSign(sign, style)} `, tone), span(printable(text), words)]
  const hint: Row = next && checks > 0 && says !== group[0]?.says ? [span(` (ctrl-o shows ${checks === 1 ? 'it' : 'them'})`, 'dim')] : []
  const told = rowWidth([...row, ...hint]) <= columns ? [...row, ...hint] : row
  return [fitRow(told, columns), ...(wrong === undefined ? [] : stepRows(wrong, look))]
}

/** `$old is n2`, or before that `saves leader as $old`. */
function nameOf(command: string, answer: readonly string[], status: StepProgress['status']): readonly string[] {
  const told = answer[0]?.replace(/^ok\b ?/, '') ?? ''
  if (told !== '') return [told]
  const [, name = '', meant = ''] = /^let\s+([^\s=]+)\s*=?\s*(.*)/.exec(command) ?? []
  return status === 'passed' ? [] : [`saves ${meant} as $${name}`]
}

function todoRows(progress: BlockProgress | undefined, columns: number, style: Style): readonly Row[] {
  if (progress?.status === 'skipped') return hang(`${MARGIN}${playSign('dot', style)} `, [[span('You typed nothing here.', 'dim')]], 'dim')
  const look = blockLook(progress?.status)
  const text = look === null ? 'Your turn: type the commands at the prompt. An empty Enter says that you are done.' : 'This part is done.'
  return hang(`${MARGIN}${playSign(look?.sign ?? 'here', style)} `, inlineRows(text, columns - 4, style, 'accent'), look?.tone ?? 'accent')
}

function stepRows({ command, status, answer }: StepProgress, { columns, style }: BlockLook): readonly Row[] {
  const look = stepLooks[status]
  // What `set` answers is what was typed.
  const told = answer
    .map((line) => (status === 'failed' ? forPeople(line) : line))
    .map((line) => printable(line.replace(/^ok\b,? ?/, '').replace(/; undo: .*$/, '')))
    .filter((line) => line !== '' && command !== `set ${line}`)
  const tone = status === 'failed' ? 'bad' : 'dim'
  const words = hang(`${MARGIN}${playSign(look.sign, style)} `, wrapSpans([span(printable(command), look.words)], columns - 4), look.tone)
  const [head, ...more] = words
  const beside: Row = [...(head ?? []), span(` ${playSign('answer', style)} `, 'dim'), span(told[0] ?? '', tone)]
  if (told.length === 1 && more.length === 0 && rowWidth(beside) <= columns) return [beside]
  return [...words, ...answerRows(told, columns, tone)]
}

/** A sentence is told in full. Of a table each line is a row, and what does not fit is left out. */
function answerRows(told: readonly string[], columns: number, tone: Tone): readonly Row[] {
  const lines =
    told.length === 1
      ? wrapSpans([span(told[0] ?? '', tone)], columns - 6)
      : told.map((line): Row => [span(ellipsize(line, columns - 6), tone)])
  const rows = lines.slice(0, MOST_ANSWER_ROWS).map((row): Row => [span(`${MARGIN}    `), ...row])
  const left = lines.length - rows.length
  return left === 0 ? rows : [...rows, [span(`${MARGIN}    and ${left} more lines`, 'dim')]]
}
