/** Runs a lesson's final checks, and saves the result in the run folder in the same format as `splitbrain run`. */

import { credentialsOfRun } from '../../../drivers/run-credentials.ts'
import { outOfScopeOf } from '../../../lab/expect/check-runner.ts'
import { writeLabText } from '../../../lab/results/result-files.ts'
import { healthTimelineOf, operationCountsOf } from '../../../lab/results/run-totals.ts'
import { serverResultOf } from '../../../lab/results/server-result.ts'
import type { RunOptions } from '../../../lab/run/run-options.ts'
import type { LabRun } from '../../../language/lab-file/lab-file-types.ts'
import type { SuiteResult } from '../../../report/result.ts'
import type { BlockState } from '../../../runner/block-state.ts'
import { runFinalChecks } from '../../../runner/final-checks.ts'
import type { LabSource } from '../../../runner/lab-loader.ts'
import { applicationResultOf, buildSuiteResult } from '../../../runner/suite-result.ts'
import type { LessonCluster } from './cluster-session.ts'

export interface PlayedLesson {
  readonly source: LabSource
  readonly labRun: LabRun
  readonly run: RunOptions
  /** The state of every command block of the lesson, in file order, including blocks that did not run. */
  readonly blocks: readonly BlockState[]
  readonly ms: () => number
}

/** Runs the final checks; null if the lab was stopped meanwhile. `onProgress` gets the current check, the number finished and the total. */
export async function runLessonChecks(
  { lab, runner, witness, startNs }: LessonCluster,
  { source, labRun, run, blocks, ms }: PlayedLesson,
  onProgress: (what: string, done: number, of: number) => void,
): Promise<SuiteResult | null> {
  await runner.settle()
  const healthTimeline = healthTimelineOf(lab, startNs)
  const operations = operationCountsOf(lab)
  const { verdicts } = witness
  const checks = await runFinalChecks(lab, source.lab.checks, labRun, lab.stopped, onProgress)
  await lab.run.pollHost()
  if (lab.stopped.aborted) return null
  const { folder } = lab
  const common = { source, labRun, run, round: 1, cut: 'none', folder, ms: ms() } as const
  const outOfScope = source.lab.checks ? outOfScopeOf(lab.run) : []
  const suite = buildSuiteResult({
    // A student may pause or stray, so a warning says nothing about the lesson.
    strict: false,
    dilation: lab.dilation,
    ...common,
    blocks,
    witness,
    checks,
    outOfScope,
    warnings: lab.session.warnings,
    session: lab.session,
    exercised: lab.exercised,
    verdicts,
    operations,
    healthTimeline,
    servers: serverResultOf(lab.run),
    application: applicationResultOf(lab),
  })
  const credentials = credentialsOfRun(process.env, run)
  writeLabText(folder, credentials.mask(source.text))
  lab.storeResult(credentials.mask(suite))
  return suite
}
