/** Finds a programming exercise: a folder with `rules.ts`, a list of Maelstrom challenges, or the name of one in the package. */
import { existsSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { packagePath } from '../package.ts'
import { listSubfolders, pathKindOf } from '../runner/markdown-files.ts'

export const RULES = 'rules.ts'
/** Exports further `stages`, which are all hidden. The handout leaves this file out. */
export const HIDDEN_STAGES = 'hidden-stages.ts'
export const SKELETON = 'skeleton.ts'
export const SOLUTION = 'solution.ts'
export const CHALLENGES = 'challenges.yaml'

export function shippedExercises(): string[] {
  return listSubfolders(packagePath('exercises'))
    .filter(hasRules)
    .map((folder) => basename(folder))
}

/** Returns the exercise's absolute path, or null. A user's folder takes precedence over a bundled exercise of the same name. */
export function findExercise(given: string): string | null {
  if (given === '') return null
  if (basename(given) === RULES && pathKindOf(given) === 'file') return resolve(dirname(given))
  if (hasRules(given)) return resolve(given)
  const name = given.replace(/^exercises\//, '').replace(/\/$/, '')
  return shippedExercises().includes(name) ? packagePath(`exercises/${name}`) : null
}

/** Returns the absolute path of a key that lists Maelstrom challenges: a YAML file, the one in a folder, or a shipped one. Or else null. */
export function findChallengeKey(given: string): string | null {
  if (/\.ya?ml$/i.test(given)) return resolve(given)
  if (given === '' || hasRules(given)) return null
  if (hasChallenges(given)) return resolve(given, CHALLENGES)
  const name = given.replace(/^exercises\//, '').replace(/\/$/, '')
  return shippedChallengeKeys().includes(name) ? packagePath(`exercises/${name}/${CHALLENGES}`) : null
}

function shippedChallengeKeys(): string[] {
  return listSubfolders(packagePath('exercises'))
    .filter(hasChallenges)
    .map((folder) => basename(folder))
}

function hasChallenges(folder: string): boolean {
  return existsSync(join(folder, CHALLENGES))
}

export function noExerciseMessage(given: string): string {
  return `there is no exercise "${given}". Name a folder that contains ${RULES}, or one of: ${shippedExercises().join(', ')}. For Maelstrom nodes: ${shippedChallengeKeys().join(', ')}`
}

function hasRules(folder: string): boolean {
  return existsSync(join(folder, RULES))
}
