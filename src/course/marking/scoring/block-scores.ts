/** Converts the results of a lab run into points. Each `lab check` block earns all of its points or none. */
import type { LabBlock } from '../../../lab/language/lab-file/lab-file-types.ts'
import { statusOfCheck } from '../../../report/exit-codes.ts'
import { failureLocation, failureSummary } from '../../../report/formats/reporter-phrases.ts'
import type { CaseResult, CheckResult, SuiteResult } from '../../../report/result.ts'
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
}

/** Scores one student block: the sum of its checks that passed in every mode, or 0 if the block itself or an end-of-lab check failed. */
function scoreTodo(
  key: AnswerKey,
  extracted: ExtractedLab,
  name: string,
  suites: readonly SuiteResult[],
): Pick<MarkRow, 'points' | 'failed'> {
  const { todo, hidden } = todoOfRow(name)
  const outcomes = outcomesOfTodo(extracted, todo, suites).filter(
    ({ block }) => block.role.kind === 'todo' || key.hiddenLines.has(extracted.origins[block.line - 1]?.line ?? 0) === hidden,
  )
  const failures = outcomes.filter(({ result }) => result.status !== 'passed')
  const [first] = failures
  const failedCheck = suites.flatMap((suite) => suite.checks).find((check) => statusOfCheck(check) !== 'passed')
  if (suites.length === 0 || failures.some(({ block }) => block.role.kind === 'todo') || failedCheck !== undefined)
    return {
      points: 0,
      failed:
        first !== undefined ? failureReason(first) : failedCheck !== undefined ? finalCheckReason(key, failedCheck) : 'it did not run',
    }
  const lost = new Set(failures.map(({ block }) => block.line))
  const checks = new Map(outcomes.flatMap(({ block }) => (block.role.kind === 'check' ? [[block.line, block.role.points]] : [])))
  const points = [...checks].reduce((sum, [line, worth]) => sum + (lost.has(line) ? 0 : worth), 0)
  return { points, failed: first === undefined ? null : failureReason(first) }
}

/** Collects the results of one student block and its checks in every mode. Each suite has one case per block, in order. */
function outcomesOfTodo({ lab }: ExtractedLab, name: string, suites: readonly SuiteResult[]): BlockOutcome[] {
  return suites.flatMap((suite) => {
    const run = lab?.runs.find(({ mode }) => mode === suite.mode)
    const blocks = (run?.parts ?? []).filter((part): part is LabBlock => part.kind === 'lab')
    const abortingCase = suite.cases.find(
      ({ status }, i) => status === 'environment' || (isFailure(status) && blocks[i]?.role.kind === 'steps'),
    )
    return blocks.flatMap((block, i) => {
      const result = suite.cases[i]
      return block.role.kind !== 'steps' && block.role.name === name && result !== undefined ? [{ block, result, suite, abortingCase }] : []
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

function finalCheckReason({ source }: AnswerKey, { name, verdict, why }: CheckResult): string {
  return `${source.file}, at its end: ${name}: ${verdict}: ${why}`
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
