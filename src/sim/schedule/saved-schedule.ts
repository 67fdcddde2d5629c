/** Saves a schedule as a file, with its start state and the outcome of each step, and reads such a file. */

import { existsSync, mkdirSync, statSync } from 'node:fs'
import { dirname, join, relative, resolve, sep } from 'node:path'
import { FOLDER_SCHEDULE, MAX_SAVED_STEPS, type SavedSteps } from '../../events/saved-steps.ts'
import { stepDetails } from '../../events/step-text.ts'
import type { Step } from '../../events/step-types.ts'
import { NO_REASON } from '../../protocol/rule-reason.ts'
import { writeFileAtomically } from '../../util/io/atomic-write.ts'
import { readBounded } from '../../util/io/bounded-read.ts'
import { EnvironmentFailure, systemReasonOf } from '../../util/io/environment-errors.ts'
import { isFolder } from '../../util/io/is-folder.ts'
import { decodeText, TextDecodingError } from '../../util/io/text-decoding.ts'
import { printable } from '../../util/text-width.ts'
import { ruleMeaning } from '../invariants/rule-meanings.ts'
import type { SimViolation } from '../runner/run-violation.ts'
import { drawSimTest, type SimulatedMode } from '../simulation.ts'
import { DescribedRun } from './described-run.ts'
import type { Choice, Schedule } from './schedule.ts'
import {
  formatScheduleFile,
  MAX_CHOICES,
  MAX_SCHEDULE_BYTES,
  type ParsedScheduleFile,
  parseScheduleFile,
  ScheduleFileError,
} from './schedule-file.ts'
import type { ScheduleRun } from './schedule-run.ts'

/** Only the first steps of a longer schedule are saved with their outcome, which costs far more time and space than a choice. */
export const MAX_OUTCOMES = 2_000

export interface ScheduleInMode extends Pick<ParsedScheduleFile, 'shrinkingStopped'> {
  readonly mode: SimulatedMode
  readonly bug?: string | undefined
  readonly schedule: Schedule
}

export interface DescribedSchedule {
  readonly starts: readonly Step[]
  /** The steps of the choices that could be made. */
  readonly steps: readonly Step[]
  readonly violation: SimViolation | null
}

/** Of a long schedule, it keeps at least the last `keptSteps`, and at most twice as many. */
export function describeSchedule({ mode, bug, schedule }: ScheduleInMode, keptSteps = Number.POSITIVE_INFINITY): DescribedSchedule {
  const described = new DescribedRun({ mode, bug, ...schedule })
  for (const choice of schedule.choices) {
    described.step(choice)
    if (described.steps.length > 2 * keptSteps) described.steps.splice(0, keptSteps)
  }
  return { starts: described.starts, steps: described.steps, violation: described.run.judge() }
}

/** Returns the last steps of a failing schedule, for a run folder; null if it violates no rule. */
export function scheduleSteps({ mode, bug = 'none', schedule }: ScheduleInMode, shrunkFrom?: number): SavedSteps | null {
  const { starts, steps, violation } = describeSchedule({ mode, bug, schedule }, MAX_SAVED_STEPS)
  if (violation === null) return null
  const meaning = ruleMeaning(mode, violation.invariant)
  return {
    ...{ version: 1, starts, steps, ...(shrunkFrom !== undefined && { shrunkFrom }), ...causeOfBug(mode, bug) },
    violation: {
      rule: violation.invariant,
      why: violation.why,
      hasReason: violation.why !== NO_REASON,
      witness: violation.witness ?? [],
      ...(meaning !== null && { meaning }),
    },
  }
}

export function causeOfBug({ bugs }: SimulatedMode, bug: string): Pick<SavedSteps, 'cause'> {
  const spec = bugs.find(({ name }) => name === bug)
  return spec === undefined ? {} : { cause: { setting: `bug: ${bug}`, why: spec.effect ?? spec.breaks } }
}

/** Returns the lines by which a changed run is recognised. Log lines are left out, since adding one changes no behaviour. */
export function outcomeOf(step: Step): string[] {
  const notes = step.notes.filter((note) => !step.logNotes?.includes(note))
  // An outcome names no other step, since step numbers change when the file is edited.
  const sent = step.sent.map(({ heldSince: _, ...message }) => message)
  // An outcome has the net effect of all handlers, which stays the same when code moves from one to another.
  const { parts: _parts, ...whole } = step
  const details = step.kind === 'recover' ? [] : stepDetails({ ...whole, notes, sent })
  return [step.text, ...details].map(outcomeLine)
}

export function outcomeLine(text: string): string {
  return printable(text).replace(/\s+/g, ' ').replaceAll('→', '->').trim()
}

/** Gives each `timer` choice the name of its timer. The caller makes each choice before it takes the next. */
function* withTimerNames(run: ScheduleRun, choices: readonly Choice[]): Generator<Choice> {
  for (const choice of choices) {
    if (choice.does !== 'timer') {
      yield choice
      continue
    }
    const { name: given, ...unnamed } = choice
    const timers = run.namedTimers(choice.node)
    const deadlineUs = run.world.process(choice.node)?.deadlineUs ?? 0
    const timer = timers.find(({ name }) => name === given) ?? timers.find(({ dueUs }) => dueUs <= deadlineUs)
    yield timer === undefined ? unnamed : { ...unnamed, name: timer.name }
  }
}

/** Files from before the option `name` have a timer's name only in the outcome, in these words. */
const OLD_TIMER_OUTCOME = /^\w+ fires the timer (.+)$/

function migrateTimers({ schedule, outcomes }: ParsedScheduleFile): Schedule {
  const choices = schedule.choices.map((choice, at): Choice => {
    if (choice.does !== 'timer') return choice
    const name = choice.name ?? OLD_TIMER_OUTCOME.exec(outcomes[at]?.[0] ?? '')?.[1]
    return name === undefined ? choice : { ...choice, name }
  })
  return { ...schedule, choices }
}

/** Returns the text of the schedule's file, for a file in `folder`. Null if it is too long to be read again. */
export function scheduleFileText({ mode, bug = 'none', schedule, shrinkingStopped }: ScheduleInMode, folder: string): string | null {
  if (schedule.choices.length > MAX_CHOICES) return null
  const described = new DescribedRun({ mode, bug, ...schedule, isForFile: true })
  const { run } = described
  for (const choice of withTimerNames(run, schedule.choices.slice(0, MAX_OUTCOMES))) described.step(choice)
  run.apply(withTimerNames(run, schedule.choices.slice(MAX_OUTCOMES)))
  const { nodes, spares, clients, settings, directed, livenessRules, clockSpreadMs } = drawSimTest(
    mode,
    schedule.seed,
    schedule.changes,
  ).scenario
  const changes = { nodes, ...(spares.length > 0 && { spares }), clients, settings, ...(directed !== undefined && { directed }) }
  const text = formatScheduleFile({
    mode:
      mode.source === undefined ? mode.name : `./${relative(folder, mode.source.path).replaceAll(sep, '/')}`.replace(/^\.\/(?=\.\.\/)/, ''),
    bug,
    violates: run.judge()?.invariant ?? null,
    schedule: {
      seed: schedule.seed,
      changes: { ...changes, ...(livenessRules !== undefined && { livenessRules, clockSpreadMs }), ...schedule.changes },
      choices: run.choices,
    },
    shrinkingStopped,
    outcomes: described.steps.map(outcomeOf),
  })
  return Buffer.byteLength(text) > MAX_SCHEDULE_BYTES ? null : text
}

/** Writes the file. Throws ScheduleFileError if it could not be read again for its size, or EnvironmentFailure. */
export function saveSchedule(path: string, run: ScheduleInMode): void {
  const folder = dirname(resolve(path))
  const text = scheduleFileText(run, folder)
  if (text === null)
    throw new ScheduleFileError(`${path} was not written: the run is too long for a schedule file. Shrink it with --minimise`)
  try {
    mkdirSync(folder, { recursive: true })
    writeFileAtomically(path, text)
  } catch (cause) {
    throw new EnvironmentFailure(`cannot write ${path}: ${systemReasonOf(cause)}`, cause)
  }
}

/** Reads a schedule file, or that of a folder which `--out` wrote. Throws ScheduleFileError. */
export function readScheduleFile(fileOrFolder: string): ParsedScheduleFile & { readonly file: string; readonly folder: string } {
  const file = isFolder(fileOrFolder) ? join(fileOrFolder, FOLDER_SCHEDULE) : fileOrFolder
  if (file !== fileOrFolder && !existsSync(file))
    throw new ScheduleFileError(`${fileOrFolder} has no ${FOLDER_SCHEDULE}. Name a folder that sim --out or explore --out wrote`)
  const parsed = parseScheduleFile(readText(file), file)
  return { ...parsed, schedule: migrateTimers(parsed), file, folder: dirname(file) }
}

function readText(file: string): string {
  const refuse = (why: string): never => {
    throw new ScheduleFileError(why)
  }
  try {
    const stats = statSync(file, { throwIfNoEntry: false }) ?? refuse(`there is no ${file}`)
    if (!stats.isFile()) refuse(`${file} is not a file`)
    if (stats.size > MAX_SCHEDULE_BYTES) refuse(`${file} is too large: a schedule file has at most ${MAX_SCHEDULE_BYTES / 2 ** 20} MB`)
    return decodeText(readBounded(file, MAX_SCHEDULE_BYTES))
  } catch (error) {
    if (error instanceof ScheduleFileError) throw error
    return refuse(error instanceof TextDecodingError ? error.in(file) : `cannot read ${file}: ${systemReasonOf(error)}`)
  }
}
