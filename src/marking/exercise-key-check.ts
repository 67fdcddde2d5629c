/** Tries an exercise's answer key before it marks anyone: with its own solution, and with each task left undone. */

import type { ExerciseFence } from '../course/exercise-block-finder.ts'
import { parseLab } from '../language/lab-file/lab-file-parser.ts'
import type { LabBlock } from '../language/lab-file/lab-file-types.ts'
import { hasStrictWarning, statusOfCheck } from '../report/exit-codes.ts'
import type { SuiteResult } from '../report/result.ts'
import { commandHint, shellQuote } from '../util/io/command-hint.ts'
import { UsageError } from '../util/usage-error.ts'
import { type AnswerKey, todoOfRow } from './answer-key.ts'
import { formatSourceLocation } from './mark-row.ts'
import type { SubmissionRunner } from './runs/run-in-one-mode.ts'
import { runAttempt } from './runs/run-with-one-seed.ts'
import { scoreSubmission } from './scoring/block-scores.ts'
import { mergeIntoKey } from './submissions/answer-key-merge.ts'
import { type ExtractedLab, isEmpty } from './submissions/block-extraction.ts'
import { seedsOf } from './submissions/submission-preparation.ts'
import { inTemporaryFolder } from './temporary-folder.ts'

interface Trial {
  readonly extracted: ExtractedLab
  readonly suites: readonly SuiteResult[]
}

/** Runs the key with only these of its own solutions. Resolves to null if that cannot be parsed, or if the machine spoiled the run. */
type TrialRunner = (solutions: readonly ExerciseFence[], seed: string) => Promise<Trial | null>

/** Throws UsageError for a key whose marks would be wrong. Returns a warning for each task that gives some points for no work. */
export function checkExerciseKey(key: AnswerKey, runOnce: SubmissionRunner, signal: AbortSignal): Promise<readonly string[]> {
  return inTemporaryFolder(async (baseDir) => {
    const { file } = key.source
    const tryWith: TrialRunner = async (solutions, seed) => {
      const merged = mergeIntoKey(key, { file, bodies: new Map(solutions.map((todo) => [todo.id, todo])), refused: new Map() })
      const parsed = parseLab(merged.text, file, key.context)
      if (!parsed.ok || signal.aborted) return null
      const extracted: ExtractedLab = { ...merged, lab: parsed.lab, refused: new Map(), unknown: new Map(), namesServers: false }
      const { suites, spoiled } = await runAttempt(key, extracted, parsed.lab, seed, { patience: 1, baseDir, signal, runOnce })
      return spoiled === null ? { extracted, suites } : null
    }
    const seeds = seedsOf(key, file, { seedFromName: false, patience: 1 })
    const warnings: string[] = []
    for (const name of new Set(key.todos.map((todo) => todo.name))) warnings.push(...(await tryWithoutTask(key, name, seeds, tryWith)))
    await tryOwnSolution(key, seeds, tryWith)
    return warnings
  })
}

/** Some points for no work are only a warning, because a check such as `expect not used wipe` passes then, and yet can fail. */
async function tryWithoutTask(key: AnswerKey, name: string, seeds: readonly string[], tryWith: TrialRunner): Promise<readonly string[]> {
  const at = key.todos.findIndex((todo) => todo.name === name)
  // An earlier task that has no solution in the key leaves the cluster in another state than the one that students find.
  if (key.todos.slice(0, at).some(({ fence }) => isEmpty(fence))) return []
  const others = key.todos.filter((todo) => todo.name !== name)
  const isOfTask = (block: string): boolean => todoOfRow(block).todo === name
  const possible = [...key.maxPoints].reduce((sum, [block, of]) => sum + (isOfTask(block) ? of : 0), 0)
  let points = possible
  // A pass under one seed may be chance.
  for (const seed of seeds) {
    const trial = await tryWith(others, seed)
    if (trial === null) return []
    const rows = scoreSubmission(key, '', key.source.text, trial.extracted, trial.suites).filter(({ block }) => isOfTask(block))
    const earned = rows.reduce((sum, row) => sum + (row.points ?? 0), 0)
    if (earned === 0) return []
    points = Math.min(points, earned)
  }
  const place = formatSourceLocation({ file: key.source.file, line: key.todos[at]?.fence.line ?? 1 })
  const finding = `${place}: the task "${name}" earns ${points} of ${possible} points although it is left undone`
  const advice = 'Make each of its "lab check" blocks expect something that only a solution brings about'
  if (points < possible) return [`${finding}. ${advice}`]
  throw new UsageError(`${finding}, so the answer key cannot mark it. ${advice}`)
}

/** Refuses a key whose blocks all pass while the lab does not, since every student would then be blamed for a flaw of the key. */
async function tryOwnSolution(key: AnswerKey, seeds: readonly string[], tryWith: TrialRunner): Promise<void> {
  if (key.todos.some(({ fence }) => isEmpty(fence))) return
  let flaw: string | null = null
  for (const seed of seeds) {
    const trial = await tryWith(key.todos, seed)
    flaw = trial === null ? null : flawOf(trial)
    if (flaw === null) return
  }
  const { file } = key.source
  const check = commandHint(`splitbrain run ${shellQuote(file)}`)
  throw new UsageError(`${file} cannot be an answer key, because ${flaw}\nCorrect it, and check it with: ${check}`)
}

function flawOf({ extracted, suites }: Trial): string | null {
  if (suites.some(({ cases }) => cases.some(({ status }) => status !== 'passed'))) return null
  const violation = suites.flatMap(({ checks }) => checks).find((check) => statusOfCheck(check) === 'failed')
  if (violation !== undefined) return `its own solution fails the check ${violation.name}: ${violation.why}`
  const blocks = (extracted.lab?.runs ?? []).flatMap(({ parts }) => parts.filter((part): part is LabBlock => part.kind === 'lab'))
  const keyLines = blocks.flatMap(({ role, steps }) => (role.kind === 'todo' ? [] : steps.map(({ line }) => line)))
  const warning = suites
    .filter(hasStrictWarning)
    .flatMap(({ warnings = [] }) => warnings)
    .find(({ line }) => line !== undefined && keyLines.includes(line))
  if (warning?.line === undefined) return null
  return `its line ${extracted.origins[warning.line - 1]?.line} has a warning with its own solution: ${warning.message}`
}
