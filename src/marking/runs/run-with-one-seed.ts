/** Runs one submission under one seed in every mode of the answer key, saves the run for the teacher, and detects host interference. */

import { existsSync } from 'node:fs'
import { join, relative } from 'node:path'
import { writeLabText, writeSuiteResult } from '../../lab/results/result-files.ts'
import { releaseRunFolder } from '../../lab/run/recording/run-folder.ts'
import type { RunOptions } from '../../lab/run/run-options.ts'
import type { LabRun, ParsedLab as LabText } from '../../language/lab-file/lab-file-types.ts'
import { exitOfSuite, unexplainedIncidents } from '../../report/exit-codes.ts'
import { failureSummary, hostLossLine, incidentLine, stallLine } from '../../report/formats/reporter-phrases.ts'
import type { Stall, SuiteResult } from '../../report/result.ts'
import { SIGNIFICANT_STALL_MS, significantStalls, stalledMs, stallLongerThan } from '../../report/stalls.ts'
import { runOptionsForLab } from '../../runner/run-labs.ts'
import type { SuiteOutcome } from '../../runner/single-lab-runner.ts'
import { reproductionCommand } from '../../runner/suite-result.ts'
import { messageOf } from '../../util/error-message.ts'
import { exit } from '../../util/exit-code-table.ts'
import type { AnswerKey } from '../answer-key.ts'
import { portableSourceOf } from '../portable-source.ts'
import { withSourceLocations } from '../scoring/block-scores.ts'
import type { ExtractedLab } from '../submissions/block-extraction.ts'
import type { SubmissionRunner } from './run-in-one-mode.ts'

export interface MarkingAttempt {
  readonly seed: string
  /** One result per mode. Line numbers refer to the answer key with the student's blocks merged in. */
  readonly suites: readonly SuiteResult[]
  readonly saveErrors: readonly string[]
  /** The host problem that invalidates this attempt, or null if there was none. */
  readonly spoiled: string | null
  /** Whether the host was under load, which may have cost points. */
  readonly busy: boolean
  /** Whether the lab spent too much of its time waiting for a CPU. */
  readonly starved: boolean
}

export interface AttemptOptions {
  readonly patience: number
  readonly realTime?: boolean | undefined
  readonly baseDir?: string
  readonly signal: AbortSignal
  readonly runOnce: SubmissionRunner
}

export async function runAttempt(
  key: AnswerKey,
  extracted: ExtractedLab,
  lab: LabText,
  seed: string,
  options: AttemptOptions,
): Promise<MarkingAttempt> {
  const { patience, realTime, baseDir, signal, runOnce } = options
  const source = { ...key.source, text: extracted.text, lab }
  const runSettings = { seed, patience, realTime, ...(baseDir !== undefined && { baseDir }) }
  const suites: SuiteResult[] = []
  const unkept: string[] = []
  const spoiled: string[] = []
  let busy = false
  let starved = false
  for (const labRun of lab.runs) {
    const ran = await runOnce(
      { source: portableSourceOf(source), mode: labRun.mode, namesServers: extracted.namesServers, ...runSettings },
      signal,
    )
    const stalls = stallsAfterReady(ran.outcome)
    const { result, why } = saveRun(ran.outcome.result, extracted.text, options, (suite) => withSourceLocations(suite, extracted.origins))
    const reason =
      spoiledReason(result, stalls, failoverTimeoutMs(runOptionsForLab({ source, labRun }, runSettings))) ??
      failureBeforeFirstTodo(result, labRun)
    if (reason !== null) spoiled.push(reason)
    starved ||= ran.starved
    busy ||= starved || significantStalls(stalls).length > 0
    const problem = why ?? ran.outcome.unkept[0] ?? null
    if (problem !== null) unkept.push(problem)
    // A run that could not be saved cannot be reproduced, so leave its folder out of the result.
    suites.push(problem === null ? result : { ...result, folder: null })
  }
  return { seed, suites, saveErrors: unkept, spoiled: spoiled[0] ?? null, busy, starved }
}

/** Returns how long a process must stall to risk a leader change. Infinite for a single node. */
function failoverTimeoutMs({ mode, nodes, settings }: RunOptions): number {
  return nodes === 1 ? Number.POSITIVE_INFINITY : (mode.health.failureTimeoutMs?.(settings) ?? Number.POSITIVE_INFINITY)
}

/**
 * Returns the process stalls that occurred after the cluster became ready. Earlier stalls can only change the first leader, which
 * `unexpectedLeader` detects.
 */
function stallsAfterReady({ readyNs, result }: SuiteOutcome): readonly Stall[] {
  return result.stalls.filter(({ time }) => readyNs === null || time >= readyNs)
}

/**
 * Returns why a run must not count towards the mark, or null if it counts. It does not count after an environment failure, or after a
 * process stalled for `silenceMs` or more, since the resulting leader change can let a wrong solution pass. A shorter stall invalidates the
 * run only if it left a block or check without a verdict (`lab/expect/stall-excuse.ts`).
 */
function spoiledReason(suite: SuiteResult, stalls: readonly Stall[], silenceMs: number): string | null {
  if (suite.cut === 'interrupted') return 'the marking was interrupted'
  const broken = suite.cases.find(({ status }) => status === 'environment')
  if (broken !== undefined) return broken.why ?? 'the machine failed'
  const [incident] = unexplainedIncidents(suite)
  if (incident !== undefined) return incidentLine(incident)
  const long = stallLongerThan(stalls, silenceMs)
  if (long !== undefined) return stallLine(long)
  if (exitOfSuite(suite) === exit.passed) return null
  const stall = stallWithoutVerdict(suite, stalls)
  return hostLossLine(suite.hostLoss) ?? (stall === undefined ? null : stallLine(stall))
}

function stallWithoutVerdict({ cases, checks }: SuiteResult, stalls: readonly Stall[]): Stall | undefined {
  const block = cases.find(({ status }) => status === 'unknown')
  if (block !== undefined && stalledMs(block.stalls, 0, Number.POSITIVE_INFINITY) >= SIGNIFICANT_STALL_MS)
    return stallLongerThan(block.stalls, 0)
  const hasNoVerdict = block !== undefined || checks.some(({ verdict }) => verdict === 'unknown')
  return hasNoVerdict ? stallLongerThan(stalls, SIGNIFICANT_STALL_MS) : undefined
}

/**
 * Describes a failure before the student's first block, for which the answer key or the host is to blame. `cases` has one result per block,
 * in order.
 */
function failureBeforeFirstTodo({ cases }: SuiteResult, { parts }: LabRun): string | null {
  const blocks = parts.filter((part) => part.kind === 'lab')
  const firstExercise = blocks.findIndex(({ role }) => role.kind === 'todo' || role.kind === 'check')
  // If this mode has no student block, search all the results.
  const failed = (firstExercise < 0 ? cases : cases.slice(0, firstExercise)).find(({ status }) => status !== 'passed')
  return failed === undefined ? null : `the lab failed before the first "lab todo" block: ${failureSummary(failed)}`
}

/** Saves the lab text next to its result, so that the teacher can rerun it. A failed save does not affect the points. */
function saveRun(
  suite: SuiteResult,
  text: string,
  options: AttemptOptions,
  mapToSources: (suite: SuiteResult) => SuiteResult,
): { readonly result: SuiteResult; readonly why: string | null } {
  if (suite.folder === null || !existsSync(suite.folder)) return { result: { ...suite, folder: null }, why: null }
  const file = join(suite.folder, 'lab.md')
  const result = { ...suite, reproduce: reproductionCommand(relative(process.cwd(), file), suite.seed, options, suite.simulated) }
  try {
    writeLabText(suite.folder, text)
    writeSuiteResult(mapToSources(result))
    return { result, why: null }
  } catch (error) {
    return { result, why: `the run could not be saved: ${messageOf(error)}` }
  } finally {
    releaseRunFolder(suite.folder)
  }
}
