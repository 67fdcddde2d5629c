/**
 * The objects that a lesson needs for one cluster: the command runner and the incident collector. A retry replaces them along with the
 * cluster.
 */

import { waitUntilReady } from '../../../lab/context/cluster-readiness.ts'
import type { Lab } from '../../../lab/lab.ts'
import type { LabRun, LabStep } from '../../../language/lab-file/lab-file-types.ts'
import type { CommandResult } from '../../../report/result.ts'
import { BlockRunner } from '../../../runner/block-runner.ts'
import type { BlockState } from '../../../runner/block-state.ts'
import { IncidentCollector } from '../../../runner/incident-collector.ts'
import type { RunClock } from '../../../util/io/run-clock.ts'
import type { AnswerFacts } from './state.ts'

export interface LessonCluster {
  readonly lab: Lab
  readonly runner: BlockRunner
  readonly witness: IncidentCollector
  readonly startNs: number
  /** Aborts background commands and stops calling the hooks. */
  detach(): Promise<void>
}

/** Callbacks that report the progress of the lesson's command blocks, until `detach` is called. */
export interface LessonClusterHooks {
  /** Called before each step. Returns the step to run, which may be the student's version instead of the one in the lesson file. */
  beforeStep(lab: Lab, block: BlockState, step: LabStep): Promise<LabStep>
  onStepChecked(block: BlockState, result: CommandResult, facts: AnswerFacts): void
  onBlockSettled(block: BlockState, witness: IncidentCollector): void
}

export async function openLessonCluster(lab: Lab, labRun: LabRun, clock: RunClock, hooks: LessonClusterHooks): Promise<LessonCluster> {
  const nowNs = (): number => clock.nowNs()
  const witness = new IncidentCollector(labRun, nowNs)
  const unsubscribe = witness.subscribe(lab)
  const detached = new AbortController()
  const runner = new BlockRunner({
    lab,
    signal: AbortSignal.any([lab.stopped, detached.signal]),
    nowNs,
    cut: () => null,
    before: (block, step) => hooks.beforeStep(lab, block, step),
    onJudged: (block, result, { status, code, isReport }) => {
      const facts = { status, ...(code !== undefined && { code }), ...(isReport && { isReport }) }
      if (!detached.signal.aborted) hooks.onStepChecked(block, result, facts)
    },
    onOver: (block) => {
      if (!detached.signal.aborted) hooks.onBlockSettled(block, witness)
    },
  })
  await waitUntilReady(lab, lab.stopped)
  const startNs = lab.run.clock.nowNs()
  lab.session.markNs = startNs
  lab.session.isPlayed = true
  const detach = (): Promise<void> => {
    unsubscribe()
    detached.abort()
    return runner.settle()
  }
  return { lab, runner, witness, startNs, detach }
}
