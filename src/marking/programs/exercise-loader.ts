/** Reads a programming exercise: its separately marked stages, and the teacher's files that a submission may import. */

import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { HIDDEN_STAGES, RULES, SKELETON, SOLUTION } from '../../course/exercise-lookup.ts'
import { loadExports } from '../../modes/load-mode.ts'
import type { Stage } from '../../protocol/public/types.ts'
import { pathKindOf } from '../../runner/markdown-files.ts'
import { readBounded } from '../../util/io/bounded-read.ts'
import { UsageError } from '../../util/usage-error.ts'

export interface ExerciseStage extends Stage {
  /** The name of the file that exports the stage, and its index there. */
  readonly origin: readonly [file: string, index: number]
}

export interface Exercise {
  readonly folder: string
  /** The stages of `rules.ts`, then those of `hidden-stages.ts`. */
  readonly stages: readonly ExerciseStage[]
  /** The teacher's files by name: `rules.ts` and the sources in its folder, except the starter code and the solution. */
  readonly provided: ReadonlyMap<string, string>
}

const MAX_SEEDS = 100_000
const MAX_POINTS = 1000

/** Loads the exercise in `folder`. Rejects with a usage error if its `rules.ts` does not load or has invalid stages. */
export async function readExercise(folder: string): Promise<Exercise> {
  const stages: ExerciseStage[] = []
  for (const name of pathKindOf(join(folder, HIDDEN_STAGES)) === 'file' ? [RULES, HIDDEN_STAGES] : [RULES]) {
    const file = join(folder, name)
    const { stages: own } = ((await loadExports(file)) ?? {}) as { stages?: unknown }
    const mistake = mistakeInStages(own) ?? mistakeInStages([...stages, ...(own as Stage[])])
    if (mistake !== null) throw new UsageError(`${file}: ${mistake}`)
    for (const [at, stage] of (own as Stage[]).entries()) stages.push({ hidden: name === HIDDEN_STAGES, ...stage, origin: [name, at] })
  }
  return { folder, stages, provided: new Map(providedNames(folder).map((name) => [name, readBounded(join(folder, name)).toString()])) }
}

/** The names of the files that a submission is marked beside. */
export function providedNames(folder: string): string[] {
  return readdirSync(folder)
    .filter((name) => /\.(?:m?[jt]s|json)$/.test(name) && name !== SKELETON && name !== SOLUTION)
    .filter((name) => pathKindOf(join(folder, name)) === 'file')
    .sort()
}

export function mistakeInStages(stages: unknown): string | null {
  if (!Array.isArray(stages) || stages.length === 0) return 'the file must export "stages", a list of { name, points, seeds, rules }'
  const isWhole = (value: unknown, max: number): boolean => Number.isInteger(value) && Number(value) >= 1 && Number(value) <= max
  const names = new Set<unknown>()
  for (const [at, stage] of stages.entries()) {
    const { name, points, seeds, rules, hidden } = stage ?? {}
    if (typeof name !== 'string' || name.trim() === '' || names.has(name)) return `stage ${at + 1} needs a name that no other stage has`
    if (!isWhole(points, MAX_POINTS)) return `stage "${name}" needs the field "points", a whole number from 1 to ${MAX_POINTS}`
    if (!isWhole(seeds, MAX_SEEDS)) return `stage "${name}" needs the field "seeds", a whole number from 1 to ${MAX_SEEDS}`
    if (typeof rules !== 'object' || rules === null || Array.isArray(rules))
      return `stage "${name}" needs the field "rules": an object with the same fields as in define()`
    if (hidden !== undefined && typeof hidden !== 'boolean')
      return `in stage "${name}", the field "hidden" is ${hidden}. Write true or false`
    names.add(name)
  }
  return null
}
