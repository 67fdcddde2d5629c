/** Refuses a programming exercise whose stages cannot tell the starter code from a solution. */

import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { RULES, SKELETON } from '../../course/exercise-lookup.ts'
import { pathKindOf } from '../../runner/markdown-files.ts'
import { readBounded } from '../../util/io/bounded-read.ts'
import { UsageError } from '../../util/usage-error.ts'
import type { MarkRequest } from '../marking-types.ts'
import type { Exercise } from './exercise-loader.ts'
import { copySubmission, stagingFolder, writeStageFile } from './stage-file-generator.ts'
import { limitsFor } from './stage-messages-and-limits.ts'
import { runStage } from './stage-process.ts'

/** The starter code may pass some stages, as it does in an exercise about finding a bug. */
export async function refuseSolvedSkeleton(
  exercise: Exercise,
  { patience, memoryMb, baseDir = process.cwd() }: MarkRequest,
  signal: AbortSignal,
): Promise<void> {
  const skeleton = join(exercise.folder, SKELETON)
  if (pathKindOf(skeleton) !== 'file') return
  const folder = stagingFolder(baseDir, [skeleton, process.pid])
  try {
    const copy = copySubmission(folder, exercise, skeleton, readBounded(skeleton).toString())
    for (const [index, { name, seeds }] of exercise.stages.entries()) {
      const stageFile = writeStageFile(folder, copy, exercise, index)
      const outcome = await runStage(stageFile, seeds, limitsFor(seeds, patience, memoryMb), signal)
      if (outcome.result === 'passed') continue
      if (outcome.cause !== 'nothing-judged') return
      throw new UsageError(`the stage "${name}" cannot fail, because no rule or check judges anything. Give it one in ${RULES}`)
    }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
  throw new UsageError(`${skeleton} passes every stage, so the exercise cannot mark. Add a rule to ${RULES} that only a solution keeps`)
}
