/** Runs a submission in one mode on a fresh cluster. The request and the result are serialisable for IPC. */

import { bundledCourse } from '../../course/bundled-course.ts'
import { releaseRunFolder } from '../../lab/run/recording/run-folder.ts'
import type { RunOptions } from '../../lab/run/run-options.ts'
import { runOptionsForLab } from '../../runner/run-labs.ts'
import { runSuite, type SuiteOutcome } from '../../runner/single-lab-runner.ts'
import { runQueueWaitMs } from '../../util/io/cpu-wait.ts'
import { loadSource, type PortableSource } from '../portable-source.ts'
import { predictFirstLeader } from './distinct-leader-seeds.ts'
import { MAX_WAIT_FRACTION } from './host-capacity.ts'

function watchCpuStarvation(): () => boolean {
  const startedMs = performance.now()
  const before = runQueueWaitMs('self')
  return () => {
    const now = runQueueWaitMs('self')
    return now !== null && before !== null && now - before > MAX_WAIT_FRACTION * (performance.now() - startedMs)
  }
}

export interface SubmissionRunRequest {
  /** The answer key with the student's blocks merged in. */
  readonly source: PortableSource
  readonly mode: string
  readonly seed: string
  readonly patience: number
  readonly realTime?: boolean | undefined
  readonly baseDir?: string
  /** Whether the submission names nodes (`n2`), so that its result depends on which node is elected. */
  readonly namesServers: boolean
}

export interface SubmissionRunResult {
  readonly outcome: SuiteOutcome
  readonly starved: boolean
}

export type SubmissionRunner = (order: SubmissionRunRequest, signal: AbortSignal) => Promise<SubmissionRunResult>

const MAX_CLUSTER_STARTS = 5

export const runSubmission: SubmissionRunner = async ({ source: sent, mode, namesServers, ...rest }, signal) => {
  const source = await loadSource(sent)
  const labRun = source.lab.runs.find((one) => one.mode === mode)
  if (labRun === undefined) throw new Error(`${source.file} does not run in ${mode} mode`)
  let wasStarved = (): boolean => false
  const options = runOptionsForLab({ source, labRun }, { ...rest, course: bundledCourse })
  const run = { ...options, services: { ...options.services, isMarking: true } }
  for (let starts = 1; ; starts++) {
    let unfit: string | null = null
    const outcome = await runSuite({
      source,
      labRun,
      run,
      round: 1,
      answers: 'compare',
      afterFailure: 'next',
      signal,
      unfit: (opened) => {
        // Measure CPU starvation only from here, because cluster start-up itself keeps two CPUs busy.
        wasStarved = watchCpuStarvation()
        unfit = namesServers ? unexpectedLeader(opened.run.summary().leader, run) : null
        return unfit
      },
      onBlock: () => {},
    })
    if (unfit === null || starts === MAX_CLUSTER_STARTS || signal.aborted) return { outcome, starved: wasStarved() }
    if (outcome.result.folder !== null) releaseRunFolder(outcome.result.folder)
  }
}

/** Reports a first leader other than the one that the seed determines, which means that a process was delayed. */
function unexpectedLeader(leader: string | null, run: RunOptions): string | null {
  const expected = predictFirstLeader(String(run.seed), run)
  return expected === null || expected === leader
    ? null
    : `the machine was busy: ${leader ?? 'nobody'} is the leader, but with seed ${run.seed} the leader should be ${expected}`
}
