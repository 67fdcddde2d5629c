/** Collects the files of a key that an autograder needs. They hold no solution. */

import { existsSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { parseExerciseFence } from '../../course/exercise-block-finder.ts'
import { CHALLENGES, findChallengeKey, findExercise, HIDDEN_STAGES, noExerciseMessage, SKELETON } from '../../course/exercise-lookup.ts'
import { replaceFenceBodies } from '../../course/lessons/handout-filling.ts'
import { policyViolation } from '../../language/forbidden-commands.ts'
import { readMarkdown } from '../../language/lab-file/lab-file-splitter.ts'
import { findModeEntry } from '../../modes/mode-table.ts'
import { readBounded } from '../../util/io/bounded-read.ts'
import { splitLines } from '../../util/markdown/front-matter.ts'
import { UsageError } from '../../util/usage-error.ts'
import { type AnswerKey, loadAnswerKey } from '../answer-key.ts'
import { removeHiddenChecks } from '../handout.ts'
import { durationS, type KeyChallenge, keyWithout, readGlomersKey } from '../nodes/glomers-key.ts'
import { readExercise } from '../programs/exercise-loader.ts'
import { repairScript } from '../submissions/script-repair.ts'
import { HALF_CORE_RATE, TIME_LIMIT_SECONDS } from './platform-limits.ts'
import type { PackedFile } from './zip-writer.ts'

export interface PackedKey {
  readonly name: string
  /** The value of `--key`, relative to the folder of `files`. */
  readonly path: string
  readonly files: readonly PackedFile[]
  /** The files without hidden stages, for a platform that publishes them. Null if they are no key without those. */
  readonly publicFiles: readonly PackedFile[] | null
  readonly hasHidden: boolean
  /** What the teacher must change on the platform before the key can be marked there. */
  readonly warnings?: readonly string[]
  /** Set for a lab. Unlike `files`, it has the solution. */
  readonly answerKey?: AnswerKey
}

export async function packKey(given: string): Promise<PackedKey> {
  const challenges = findChallengeKey(given)
  if (challenges !== null) return packChallenges(challenges)
  const exercise = findExercise(given)
  if (exercise !== null) return packExercise(exercise)
  if (!existsSync(given)) throw new UsageError(noExerciseMessage(given))
  return packLab(given)
}

async function packExercise(folder: string): Promise<PackedKey> {
  const { provided, stages } = await readExercise(folder)
  // The skeleton tells an unchanged handout from a student's work.
  const files = [...[...provided].map(([name, content]) => ({ name, content })), ...filesIn(folder, [SKELETON, 'setup.sh'])]
  // Every source file beside the rules is packed, so a second solution there would be too.
  const solution = files.find(({ name }) => /solution/i.test(name))
  if (solution !== undefined)
    throw new UsageError(
      `${join(folder, solution.name)} looks like a solution, and submissions could import it. Move it out of that folder`,
    )
  const hidesInRules = stages.some(({ hidden, origin }) => hidden && origin[0] !== HIDDEN_STAGES)
  return {
    name: basename(folder),
    path: '.',
    files,
    publicFiles: hidesInRules ? null : files.filter(({ name }) => name !== HIDDEN_STAGES),
    hasHidden: stages.some(({ hidden }) => hidden),
  }
}

function packChallenges(file: string): PackedKey {
  const { challenges } = readGlomersKey(file)
  const hidden = challenges.filter((challenge) => challenge.hidden).map(({ id }) => id)
  const without = (ids: readonly string[]): PackedFile[] => [{ name: CHALLENGES, content: keyWithout(file, ids) }]
  return {
    name: basename(file) === CHALLENGES ? basename(dirname(file)) : basename(file).replace(/\.[^.]*$/, ''),
    path: CHALLENGES,
    files: [...without([]), ...filesIn(dirname(file), ['setup.sh'])],
    publicFiles: hidden.length === challenges.length ? null : without(hidden),
    hasHidden: hidden.length > 0,
    warnings: warningsAbout(challenges),
  }
}

function warningsAbout(challenges: readonly KeyChallenge[]): string[] {
  const seconds = challenges.reduce((sum, challenge) => sum + durationS(challenge), 0)
  const large = challenges.filter(({ runs }) => runs.some(({ limits }) => limits !== undefined)).map(({ id }) => id)
  const fast = challenges.filter(({ rate }) => rate > HALF_CORE_RATE).map(({ id }) => id)
  return [
    ...(fast.length > 0
      ? [`half a CPU core is not enough for the request rate of ${fast.join(', ')}, unless you set rate: ${HALF_CORE_RATE}`]
      : []),
    ...(seconds > TIME_LIMIT_SECONDS ? [`the challenges take ${seconds} s, but the time limit is ${TIME_LIMIT_SECONDS} s`] : []),
    ...(large.length > 0 ? [`half a CPU core and 768 MB of memory are not enough for the 25 nodes of ${large.join(' and ')}`] : []),
  ]
}

async function packLab(file: string): Promise<PackedKey> {
  const answerKey = await loadAnswerKey(file)
  const { source, todos, checks } = answerKey
  if (source.lab.runs[0]?.challenge !== undefined)
    throw new UsageError(`${file} is a challenge lab. Marking it needs its solution, which an autograder must not hold. Use "mark --csv"`)
  const own = source.lab.runs.find(({ mode }) => findModeEntry(mode) == null)
  if (own !== undefined) throw new UsageError(`${file} has the mode ${own.mode}, but an autograder supports only the built-in modes`)
  // A restricted command stays in its todo, because that is what allows students to use it.
  const nothingAllowed = { allowedCommands: new Set<string>(), reservedVariables: new Set<string>() }
  const steps = source.lab.runs.flatMap(({ parts }) => parts.flatMap((part) => (part.kind === 'lab' ? part.steps : [])))
  const kept = new Set(steps.filter(({ command }) => policyViolation(command, nothingAllowed) !== null).map(({ line }) => line))
  const text = replaceFenceBodies(source.text, (fence) =>
    parseExerciseFence(fence)?.kind === 'todo' ? fence.body.filter((_, at) => kept.has(fence.bodyLine + at)) : fence.body,
  )
  const content = withoutQuestions(text)
  // The name stays, because the default seed is derived from it.
  const name = basename(source.file)
  const isJudgedOpenly = todos.every((todo) => checks.some((check) => check.name === todo.name && !check.hidden))
  return {
    name: name.replace(/\.[^.]*$/, ''),
    path: name,
    files: [{ name, content }, ...filesIn(dirname(file), ['setup.sh'])],
    publicFiles: isJudgedOpenly ? [{ name, content: removeHiddenChecks(content) }] : null,
    hasHidden: checks.some(({ hidden }) => hidden),
    answerKey,
  }
}

/** Removes the prediction questions, which hold their answers and earn no points. */
function withoutQuestions(text: string): string {
  const lines = splitLines(text)
  for (const piece of [...readMarkdown(text)].reverse())
    if (piece.kind === 'fence' && piece.info.split(/\s+/)[0] === 'predict') lines.splice(piece.line - 1, piece.body.length + 2)
  return lines.join('\n')
}

function filesIn(folder: string, names: readonly string[]): PackedFile[] {
  return names
    .filter((name) => existsSync(join(folder, name)))
    .map((name) => ({ name, content: repairScript(name, readBounded(join(folder, name))) }))
}
