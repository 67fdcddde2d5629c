/** Runs one lab through a simulated computer, and gives a result to a lab that the computer cannot run to its end. */

import { releaseRunFolder } from '../lab/run/recording/run-folder.ts'
import type { RunOptions } from '../lab/run/run-options.ts'
import { whyNotSimulated } from '../protocol/machine-mode.ts'
import { handleOf } from '../protocol/mode-handle.ts'
import type { CaseResult, CheckResult, RunEvent, SuiteResult } from '../report/result.ts'
import type { LabSource } from './lab-loader.ts'
import { type LabTask, type LabTaskOptions, type LabTaskOutcome, type SimulatedLabRunner, unfinishedResult } from './lab-task.ts'

export interface SimulatedSuite {
  readonly task: LabTask
  readonly options: LabTaskOptions
  readonly run: RunOptions
  readonly timing: number
  readonly runner: SimulatedLabRunner
}

/** The advice for a lab that cannot be simulated. */
export function howToRunReal({ lab }: LabSource): string {
  return lab.simulated === true ? 'Remove "simulated" from its front matter' : 'Leave out --simulated'
}

export async function runSimulatedSuite(
  { task, options, run, timing, runner }: SimulatedSuite,
  report: (event: RunEvent) => void,
  signal: AbortSignal,
): Promise<LabTaskOutcome> {
  const outcomeOf = (result: SuiteResult): LabTaskOutcome => ({ result, unkept: [], answers: [] })
  const skipped = whyNotSimulated(run.mode)
  if (skipped !== null) return outcomeOf({ ...unfinishedResult(task, run, { timing, why: skipped }), skipped })
  const {
    source: { protocols = [], ...source },
    labRun,
    round,
  } = task
  const { seed, patience, update, strict, baseDir, holdFolders, verbose } = options
  const ended: CaseResult[] = []
  const onEvent = (event: RunEvent): void => {
    if (event.type === 'case-end') ended.push(event.result)
    report(event)
  }
  const outcome = await runner(
    {
      ...{ source, labRun, round },
      protocols: protocols.filter(({ name }) => name === labRun.mode).map(handleOf),
      options: { seed, patience, update, strict, baseDir, holdFolders, verbose },
    },
    timing,
    onEvent,
    signal,
  )
  if ('result' in outcome) return outcome
  const { why, isCrash, folders } = outcome
  // The caller releases the last folder, as after `runSuite`.
  for (const folder of folders.slice(0, -1)) releaseRunFolder(folder)
  const result = {
    ...unfinishedResult(task, run, { timing, why: 'the simulated computer has stopped', ended }),
    folder: folders.at(-1) ?? null,
  }
  if (signal.aborted) return outcomeOf({ ...result, cut: 'interrupted' })
  const advice = isCrash ? `the lab crashed: ${why}` : `${why}. Run this lab on real processes`
  const check: CheckResult = { name: 'simulation', verdict: 'unknown', passed: false, why: advice, witness: [], operations: 0, open: 0 }
  return outcomeOf({ ...result, checks: [check] })
}
