/** `splitbrain new --autograder EXERCISE`: writes what a teacher uploads to Gradescope or Classroom 50. */

import { existsSync, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join, posix } from 'node:path'
import { checkExerciseKey } from '../marking/exercise-key-check.ts'
import { classroom50Script, runAutograderScript, SETUP_SCRIPT } from '../marking/platforms/launch-scripts.ts'
import { packKey } from '../marking/platforms/packed-key.ts'
import { CLASSROOM50_MAX_MIB } from '../marking/platforms/platform-limits.ts'
import { type PackedFile, zipOf } from '../marking/platforms/zip-writer.ts'
import type { SubmissionRunner } from '../marking/runs/run-in-one-mode.ts'
import { packagePath, packageVersion } from '../package.ts'
import { UsageError } from '../util/usage-error.ts'
import { writeNewFile } from './create-without-overwrite.ts'

/** Writes the folder `NAME-autograder`, and returns the lines to print. */
export async function newAutograder(given: string, runSimulated: SubmissionRunner): Promise<string[]> {
  const { name, path, files, publicFiles, hasHidden, warnings = [], answerKey } = await packKey(given)
  const target = `${name}-autograder`
  if (existsSync(target)) throw new UsageError(`${target} already exists`)
  const keyWarnings = answerKey === undefined ? [] : await checkExerciseKey(answerKey, runSimulated, new AbortController().signal)
  const key = posix.join('key', path)
  const program = below('splitbrain', programFiles())
  const scripts = [
    { name: 'setup.sh', content: SETUP_SCRIPT, executable: true },
    { name: 'run_autograder', content: runAutograderScript(key), executable: true },
  ]
  mkdirSync(target, { recursive: true })
  writeNewFile(join(target, 'gradescope.zip'), zipOf([...scripts, ...below('key', files), ...program]))
  const lines = [
    `wrote ${target}, with Splitbrain ${packageVersion()} and without the solution`,
    ...warnings.map(
      (warning) => `warning: ${warning}. Shorten the answer key, or raise the platform's limits. See docs/teaching/autograders.md#limits`,
    ),
    ...keyWarnings.map((warning) => `warning: ${warning}`),
    `Gradescope: upload ${join(target, 'gradescope.zip')}`,
  ]
  if (publicFiles === null)
    return [...lines, 'Classroom 50: nothing written, because that platform would publish the hidden parts of this key']
  const marker = zipOf([...below('key', publicFiles), ...program])
  const script = classroom50Script(key)
  const mib = (marker.length + script.length) / 2 ** 20
  if (mib > CLASSROOM50_MAX_MIB)
    throw new UsageError(
      `Classroom 50 fetches at most ${CLASSROOM50_MAX_MIB} MiB, and this autograder has ${mib.toFixed(1)} MiB. ` +
        `Only ${join(target, 'gradescope.zip')} was written. Move large files out of the key's folder, remove ${target}, and try again`,
    )
  const folder = join(target, 'classroom50')
  mkdirSync(folder, { recursive: true })
  writeNewFile(join(folder, 'autograder.py'), script)
  writeNewFile(join(folder, 'marker.zip'), marker)
  return [
    ...lines,
    `Classroom 50: copy the two files of ${folder}`,
    '  to CLASSROOM/autograders/ASSIGNMENT/ in your classroom50 repository',
    ...(hasHidden ? ['  Classroom 50 cannot hide stages, so hidden ones are left out. Mark them with --csv.'] : []),
  ]
}

/** The running build of Splitbrain. The package's exercises, labs and examples are left out, since they hold solutions. */
function programFiles(): PackedFile[] {
  // dist/ may also hold replaced builds. Its entry file names the current one.
  const build = /build-[0-9a-f]+/.exec(readFileSync(packagePath('dist/cli.cjs'), 'utf8'))?.[0]
  // A code cache is valid only for the path and the Node.js with which it was built.
  const isNeeded = (name: string): boolean =>
    !/\.map$|\/code-cache$|\/\./.test(name) && (!/^dist\/(?:build|draft)-/.test(name) || name.split('/')[1] === build)
  const filesAt = (name: string): string[] =>
    statSync(packagePath(name)).isDirectory()
      ? readdirSync(packagePath(name))
          .sort()
          .map((entry) => `${name}/${entry}`)
          .filter(isNeeded)
          .flatMap(filesAt)
      : [name]
  return ['package.json', 'LICENSE', 'bin', 'dist'].flatMap(filesAt).map((name) => ({ name, content: readFileSync(packagePath(name)) }))
}

function below(folder: string, files: readonly PackedFile[]): PackedFile[] {
  return files.map((file) => ({ ...file, name: `${folder}/${file.name}` }))
}
