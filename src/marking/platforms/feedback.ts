/** Turns one student's marks into the plain, bounded text that a grading platform shows. */
import { escapeControls } from '../../util/control-characters.ts'
import { isSimulated, type MarkRow, sanitiseLine } from '../mark-row.ts'

export interface Feedback {
  /** The text about the whole submission. It says nothing about hidden stages. */
  readonly summary: string
  readonly stages: readonly StageFeedback[]
  /** False if marking ended without any marks. */
  readonly finished: boolean
  readonly simulated?: true
}

export interface StageFeedback {
  readonly name: string
  /** Null if the stage is not marked. */
  readonly points: number | null
  readonly of: number
  readonly hidden: boolean
  readonly text: string
}

export const NOT_MARKED = 'NOT MARKED'
const ADVICE = 'The score of 0 is not your real mark. Submit again, and tell your teacher if it happens again.'

/** With the bounds on a line, these keep a stage to about 30,000 characters. */
const MAX_STEPS = 150
const MAX_STEP_LENGTH = 200
const MAX_COMMAND_LENGTH = 600

export function unfinishedFeedback(why: string): Feedback {
  return { summary: `${NOT_MARKED}: ${sanitiseLine(why)}\n${ADVICE}`, stages: [], finished: false }
}

/** `shorten` removes the marker's folders from a text. `file` is the file that was marked. */
export function feedbackOf(rows: readonly MarkRow[], file: string | undefined, shorten: (text: string) => string): Feedback {
  const line = (text: string): string => sanitiseLine(shorten(text))
  // A row without points to give is a todo that the key lacks, or one whose checks are all hidden.
  const notes = rows.filter(({ of, hidden, failed }) => of === 0 && !hidden && failed !== null).slice(0, 10)
  const stages = rows
    .filter(({ of }) => of > 0)
    .map((row) => ({ name: line(row.block), points: row.points, of: row.of, hidden: row.hidden === true, text: stageText(row, shorten) }))
  const open = stages.filter(({ points, hidden }) => points === null && !hidden).map(({ name }) => name)
  const summary = [
    ...(open.length === 0 ? [] : [`${NOT_MARKED}: ${open.join(', ')}. ${ADVICE}`]),
    ...(file === undefined ? [] : [`Read from: ${line(file)}`]),
    ...(isSimulated(rows) ? ['Marked on a simulated computer.'] : []),
    ...notes.map(({ failed }) => line(failed ?? '')),
  ]
  return { summary: summary.join('\n'), stages, finished: true, ...(isSimulated(rows) && { simulated: true }) }
}

export function stageTitle({ name, points }: Pick<StageFeedback, 'name' | 'points'>): string {
  return points === null ? `${name} (${NOT_MARKED})` : name
}

/** The report for a reader who may not see hidden stages. */
export function visibleText({ summary, stages }: Feedback): string {
  const parts = stages.filter(({ hidden }) => !hidden).map((one) => `${stageTitle(one)}: ${one.points ?? '-'} of ${one.of}\n${one.text}`)
  return [summary, ...parts]
    .map((part) => part.trimEnd())
    .filter(Boolean)
    .join('\n\n')
}

function stageText({ points, of, result, failed, repeat, counterexample = [] }: MarkRow, shorten: (text: string) => string): string {
  if (points === of) return ''
  const command = repeat?.slice(0, MAX_COMMAND_LENGTH).split('\n').map(escapeControls)
  const steps = counterexample.slice(-MAX_STEPS).map((step) => {
    const flat = escapeControls(shorten(step).replaceAll('\n', ' '))
    return `  ${flat.length > MAX_STEP_LENGTH ? `${flat.slice(0, MAX_STEP_LENGTH - 1)}…` : flat}`
  })
  const omitted = counterexample.length - steps.length
  const text = [
    ...(points !== null
      ? []
      : [result === 'differs' ? 'Runs with different random seeds got different points, so your teacher decides the mark.' : ADVICE]),
    sanitiseLine(shorten(failed ?? '')),
    ...(command === undefined ? [] : ['', 'To repeat it, type this in the folder of your work:', `  ${command.join('\n')}`]),
    ...(steps.length === 0 ? [] : ['', `A short run that fails${omitted > 0 ? `, without its first ${omitted} lines` : ''}:`, ...steps]),
  ]
  // Cutting a line may have split a surrogate pair.
  return escapeControls(text.join('\n'))
}
