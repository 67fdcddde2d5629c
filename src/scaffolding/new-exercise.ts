/** `splitbrain new --exercise NAME DIR`: copies a programming exercise without its solution. */

import { existsSync, mkdirSync } from 'node:fs'
import { basename, dirname, join, relative } from 'node:path'
import { findChallengeKey, findExercise, HIDDEN_STAGES, noExerciseMessage, RULES, SKELETON, SOLUTION } from '../course/exercise-lookup.ts'
import { findMarkdownFiles, pathKindOf } from '../runner/markdown-files.ts'
import { readBounded } from '../util/io/bounded-read.ts'
import { commandHint } from '../util/io/command-hint.ts'
import { UsageError } from '../util/usage-error.ts'
import { writeNewFile } from './create-without-overwrite.ts'
import { provideDeclarations, referenceLine } from './editor-type-declarations.ts'
import { newGlomersHandout } from './new-glomers-handout.ts'
import { modeFlag } from './new-protocol.ts'

/** Copies exercise `name` into `target`, and returns the lines to print. Writes nothing if any of the files already exists. */
export function newExercise(name: string, target: string): string[] {
  const key = findChallengeKey(name)
  if (key !== null) return newGlomersHandout(key, target)
  const source = findExercise(name)
  if (source === null) throw new UsageError(noExerciseMessage(name))
  if (pathKindOf(target) === 'file') throw new UsageError(`${target} is a file. Name a folder for the exercise`)
  const isHandedOut = (path: string): boolean => pathKindOf(path) === 'file' && ![SOLUTION, HIDDEN_STAGES].includes(basename(path))
  const files = findMarkdownFiles(source, isHandedOut).map((path) => relative(source, path))
  if (files.includes(RULES) && /\bhidden\s*:\s*true\b/.test(readBounded(join(source, RULES)).toString()))
    throw new UsageError(
      `the handout would show the hidden stage in ${join(source, RULES)}. Move that stage to ${HIDDEN_STAGES} in the same folder`,
    )
  const taken = files.map((file) => join(target, file)).find((path) => existsSync(path))
  if (taken !== undefined) throw new UsageError(`${taken} already exists`)
  for (const file of files) {
    mkdirSync(dirname(join(target, file)), { recursive: true })
    writeNewFile(join(target, file), forStudent(file, readBounded(join(source, file)), target))
  }
  return [
    `wrote ${files.length} files to ${target}`,
    ...provideDeclarations(target),
    `read ${join(target, 'README.md')}, write your code in ${join(target, SKELETON)}, and test the first stage:`,
    `  ${commandHint(`splitbrain sim ${modeFlag(join(target, SKELETON))} --stage 1`)}`,
  ]
}

/** Adapts an exercise file for the student, so that its labs run the starter code instead of the solution. */
function forStudent(file: string, content: Buffer, target: string): string | Buffer {
  if (file.endsWith('.md')) return String(content).replace(/^mode:.*$/m, (line) => line.replace(SOLUTION, SKELETON))
  return /^[^/]+(?<!\.d)\.ts$/.test(file) ? referenceLine(target) + String(content) : content
}
