/** Converts the results of a lab run into points. Each `lab check` block earns all of its points or none. */
import { VACUOUS } from '../../checkers/judgement.ts'
import { innermostCommand } from '../../language/command-classification.ts'
import type { LabBlock } from '../../language/lab-file/lab-file-types.ts'
import { hasStrictWarning, statusOfCheck } from '../../report/exit-codes.ts'
import { failureLocation, failureSummary } from '../../report/formats/reporter-phrases.ts'
import type { CaseResult, CheckResult, SuiteResult } from '../../report/result.ts'
import { type AnswerKey, todoOfRow } from '../answer-key.ts'
import { formatSourceLocation, type MarkRow, type SourceLocation, sanitiseLine } from '../mark-row.ts'
import type { LineOrigin } from '../submissions/answer-key-merge.ts'
import type { ExtractedLab } from '../submissions/block-extraction.ts'
import { matchPredictions, predictionCell } from './prediction-answer-matching.ts'

export function zeroPointRows(key: AnswerKey, student: string, why: string): MarkRow[] {
  return [...key.maxPoints].map(([block, of]) => ({ ...ROW_DEFAULTS, student, block, points: 0, of, failed: sanitiseLine(why) }))
}

export function notMarkedRows(key: AnswerKey, student: string, why: string): MarkRow[] {
  return zeroPointRows(key, student, why).map((row) => ({ ...row, points: null, result: 'not marked' }))
}

const ROW_DEFAULTS = { prediction: '', seed: null, result: 'same', runs: '', work: '' } as const

/** Scores a submission. `suites` has one result per mode (none if nothing ran), with line numbers of the original files. */
export function scoreSubmission(
  key: AnswerKey,
  student: string,
  text: string,
  extracted: ExtractedLab,
  suites: readonly SuiteResult[],
): MarkRow[] {
  const ticked = matchPredictions(text, key)
  const seed = suites[0]?.seed ?? null
  const rows = [...key.maxPoints].map(([block, of]): MarkRow => {
    const prediction = sanitiseLine(predictionCell(key.predictions.get(block) ?? [], ticked))
    const refused = extracted.refused.get(todoOfRow(block).todo)
    const mark = refused === undefined ? scoreTodo(key, extracted, block, suites) : { points: 0, failed: refused }
    return {
      ...ROW_DEFAULTS,
      student,
      block,
      of,
      prediction,
      seed,
      ...mark,
      failed: mark.failed === null ? null : sanitiseLine(mark.failed),
    }
  })
  const others = [...extracted.unknown].map(
    ([block, why]): MarkRow => ({ ...ROW_DEFAULTS, student, block: sanitiseLine(block), points: 0, of: 0, failed: sanitiseLine(why) }),
  )
  return [...rows, ...others]
}

interface BlockOutcome {
  readonly block: LabBlock
  readonly result: CaseResult
  readonly suite: SuiteResult
  /**
   * The result of the block that aborted the lab: one with an environment failure, or a failed block that is neither a todo nor a check.
   */
  readonly abortingCase: CaseResult | undefined
  /** The lines of the lab's `reset` commands in this mode, in order. */
  readonly resetLines: readonly number[]
}

/** A reason against the points of a row. */
interface Objection {
  readonly why: string
  /** False if the lab could not decide, so that the student may deserve the points. */
  readonly isCertain: boolean
  /** The one check block whose points are at stake. Without it, all points of the row are. */
  readonly check?: LabBlock
}

type Score = Pick<MarkRow, 'points' | 'failed'> & Partial<Pick<MarkRow, 'result'>>

/**
 * Scores one student block: the sum of its checks that passed in every mode, or 0 if the block itself or an end-of-lab check failed. The
 * row is not marked if that sum depends on something that is undecided.
 */
function scoreTodo(key: AnswerKey, extracted: ExtractedLab, name: string, suites: readonly SuiteResult[]): Score {
  if (suites.length === 0) return { points: 0, failed: 'it did not run' }
  const { todo, hidden } = todoOfRow(name)
  const outcomes = outcomesOfTodo(extracted, todo, suites).filter(
    ({ block }) => block.role.kind === 'todo' || key.hiddenLines.has(extracted.origins[block.line - 1]?.line ?? 0) === hidden,
  )
  const objections = [
    ...outcomes.flatMap((outcome) => objectionToBlock(outcome, outcomes) ?? objectionOfWarning(outcome, extracted) ?? []),
    ...outcomes.flatMap((outcome) => finalChecksAbout(outcome).flatMap((check) => objectionOfFinalCheck(key, check) ?? [])),
  ]
  const worthByLine = new Map(outcomes.flatMap(({ block: { line, role } }) => (role.kind === 'check' ? [[line, role.points]] : [])))
  const pointsDespite = (against: readonly Objection[]): number => {
    const kept = [...worthByLine].filter(([line]) => against.every(({ check }) => check !== undefined && check.line !== line))
    return kept.reduce((sum, [, worth]) => sum + worth, 0)
  }
  const certain = objections.filter(({ isCertain }) => isCertain)
  const points = pointsDespite(certain)
  const doubt = objections.find((objection) => pointsDespite([...certain, objection]) < points)
  if (doubt !== undefined) return { points: null, result: 'not marked', failed: `undecided: ${doubt.why}` }
  return { points, failed: certain[0]?.why ?? null }
}

/** Returns null for a block that passed, and for a check that was skipped because its todo had not passed. */
function objectionToBlock(outcome: BlockOutcome, ofTodo: readonly BlockOutcome[]): Objection | null {
  const { block, result, suite, abortingCase } = outcome
  if (result.status === 'passed') return null
  const isSkipped = result.status === 'skipped'
  if (isSkipped && ofTodo.some((other) => other.suite === suite && other.block.role.kind === 'todo' && isFailure(other.result.status)))
    return null
  const cause = isSkipped ? abortingCase : result
  return { why: failureReason(outcome), isCertain: cause?.status !== 'unknown', ...(block.role.kind === 'check' && { check: block }) }
}

/** A check with a warning has tested less than it seems to. A warning about a student's own command says nothing about the checks. */
function objectionOfWarning({ block, suite }: BlockOutcome, { origins }: ExtractedLab): Objection | null {
  if (block.role.kind !== 'check' || !hasStrictWarning(suite)) return null
  for (const { line } of block.steps) {
    const warning = suite.warnings?.find((one) => one.line === line)
    const place = origins[line - 1]
    if (warning !== undefined && place !== undefined)
      return { why: `${formatSourceLocation(place)}: ${warning.message}`, isCertain: false, check: block }
  }
  return null
}

/** The checks at the lab's end concern every block, and those before a `reset` only the blocks on the cluster that it replaces. */
function finalChecksAbout({ block, suite, resetLines }: BlockOutcome): readonly CheckResult[] {
  const ownResetLine = resetLines.find((line) => line > block.line)
  return suite.checks.filter(({ resetLine }) => resetLine === undefined || resetLine === ownResetLine)
}

/** The final checks only guard against harm, so one that had nothing to judge is no objection. */
function objectionOfFinalCheck({ source }: AnswerKey, check: CheckResult): Objection | null {
  const status = statusOfCheck(check)
  if (status === 'passed' || check.kind === VACUOUS) return null
  const place = check.resetLine === undefined ? `${source.file}, at its end` : source.file
  return { why: `${place}: ${check.name}: ${check.verdict}: ${check.why}`, isCertain: status === 'failed' }
}

/** Collects the results of one student block and its checks in every mode. Each suite has one case per block, in order. */
function outcomesOfTodo({ lab }: ExtractedLab, name: string, suites: readonly SuiteResult[]): BlockOutcome[] {
  return suites.flatMap((suite) => {
    const run = lab?.runs.find(({ mode }) => mode === suite.mode)
    const blocks = (run?.parts ?? []).filter((part): part is LabBlock => part.kind === 'lab')
    const abortingCase = suite.cases.find(
      ({ status }, i) => status === 'environment' || (isFailure(status) && blocks[i]?.role.kind === 'steps'),
    )
    const steps = blocks.flatMap((block) => block.steps)
    const resetLines = steps.flatMap(({ line, command }) => (innermostCommand(command).name === 'reset' ? line : []))
    return blocks.flatMap((block, i) => {
      const result = suite.cases[i]
      return block.role.kind !== 'steps' && block.role.name === name && result !== undefined
        ? [{ block, result, suite, abortingCase, resetLines }]
        : []
    })
  })
}

function failureReason({ result, suite, abortingCase }: Pick<BlockOutcome, 'result' | 'suite' | 'abortingCase'>): string {
  const at = formatSourceLocation(failureLocation(result))
  if (result.status !== 'skipped' || result.why !== null) return `${at}: ${failureSummary(result)}`
  if (suite.cut === 'time-limit') return `${at}: the time limit was reached before it ran`
  if (suite.cut === 'interrupted') return `${at}: the marking was interrupted before it reached this work`
  return `${at}: not reached${abortingCase === undefined ? '' : `: ${formatSourceLocation(failureLocation(abortingCase))}: ${failureSummary(abortingCase)}`}`
}

function isFailure(status: CaseResult['status']): boolean {
  return status === 'failed' || status === 'unknown'
}

/** Maps the line numbers of the merged lab text back to the student's file and the answer key. */
export function withSourceLocations(suite: SuiteResult, origins: readonly LineOrigin[]): SuiteResult {
  const placeOf = (line: number): SourceLocation => origins[line - 1] ?? { file: suite.file, line }
  const cases = suite.cases.map((one) => ({
    ...one,
    file: placeOf(one.line).file,
    line: placeOf(one.line).line,
    commands: one.commands.map((command) => ({ ...command, line: placeOf(command.line).line })),
  }))
  return { ...suite, cases }
}
