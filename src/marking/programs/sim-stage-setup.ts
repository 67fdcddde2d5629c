/** Implements `splitbrain sim --stage`: sets up one stage of a programming exercise in the same way as `splitbrain mark`. */

import { dirname, relative, resolve } from 'node:path'
import { findExercise, noExerciseMessage, RULES } from '../../course/exercise-lookup.ts'
import { pathKindOf } from '../../runner/markdown-files.ts'
import { readBounded } from '../../util/io/bounded-read.ts'
import { UsageError } from '../../util/usage-error.ts'
import { readExercise } from './exercise-loader.ts'
import { copySubmission, stagingFolder, writeStageFile } from './stage-file-generator.ts'

/**
 * Prepares the exercise stage given by name or number (from 1). `key` is the teacher's folder. Without it, `file` runs where it is, with
 * the `rules.ts` beside it.
 */
export async function prepareStage(
  file: string,
  stage: string,
  key: string | undefined,
): Promise<{ mode: string; seeds: string; coverage: boolean }> {
  if (pathKindOf(file) !== 'file') throw new UsageError(`--stage needs your file, as in --mode ./skeleton.ts. There is no file ${file}`)
  const found = findExercise(key ?? dirname(file))
  if (found === null)
    throw new UsageError(key === undefined ? `there is no ${RULES} beside ${file}. Name the exercise with --key` : noExerciseMessage(key))
  const exercise = await readExercise(found)
  const names = exercise.stages.map(({ name }) => name)
  const index = /^\d+$/.test(stage) ? Number(stage) - 1 : names.indexOf(stage)
  const seeds = exercise.stages[index]?.seeds
  if (seeds === undefined)
    throw new UsageError(`there is no stage ${stage}. The stages: ${names.map((name, at) => `${at + 1} ${name}`).join(', ')}`)
  const path = resolve(file)
  const folder = stagingFolder(process.cwd(), [path, key === undefined ? null : found])
  const submission = key === undefined ? path : copySubmission(folder, exercise, path, readBounded(path).toString())
  const mode = writeStageFile(folder, submission, exercise, index)
  return {
    mode: `./${relative(process.cwd(), mode)}`,
    seeds: `1..${seeds}`,
    coverage: Object.keys(exercise.stages[index]?.rules.sometimes ?? {}).length > 0,
  }
}
