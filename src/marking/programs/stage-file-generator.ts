/**
 * Generates the file that runs one stage of an exercise: a protocol for `--mode` that combines the student's code with the teacher's rules.
 */
import { createHash } from 'node:crypto'
import { mkdirSync, realpathSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { makeLabDataFolder } from '../../util/io/lab-data-folder.ts'
import type { Exercise } from './exercise-loader.ts'

/** Creates a working folder named by a hash of `inputs`. It is inside `baseDir`, so that imports find the packages installed there. */
export function stagingFolder(baseDir: string, inputs: readonly unknown[]): string {
  const folder = join(makeLabDataFolder(baseDir), 'stages', createHash('sha256').update(JSON.stringify(inputs)).digest('hex').slice(0, 12))
  mkdirSync(folder, { recursive: true })
  return realpathSync(folder)
}

/**
 * Copies a submission beside the teacher's files, so that its import of `./rules.ts` loads the teacher's version. Returns the copy's path.
 */
export function copySubmission(folder: string, { provided }: Exercise, path: string, text: string): string {
  for (const [name, content] of provided) writeFileSync(join(folder, name), content)
  const given = basename(path).replace(/\.txt$/i, '')
  const name = /^[\p{L}\p{N} ._-]+\.m?[jt]s$/u.test(given) && !provided.has(given) ? given : 'submission.ts'
  writeFileSync(join(folder, name), text)
  return join(folder, name)
}

/**
 * Writes the protocol file for stage `index` (from 0) and returns its path. The teacher's rules must be in the submission's folder. A stage
 * has long faults, and demands progress of each operation, only if its rules ask for that, so that a key from before them keeps its marks.
 */
export function writeStageFile(folder: string, submission: string, { stages }: Exercise, index: number): string {
  const [rulesFile = '', at] = stages[index]?.origin ?? []
  const file = join(folder, `stage+${index + 1}.mjs`)
  const source = `import * as submission from ${JSON.stringify(submission)}
import { stages } from ${JSON.stringify(join(dirname(submission), rulesFile))}

if (submission.default?.kind !== 'protocol')
  throw new Error(${JSON.stringify(`${basename(submission)} exports no protocol. End it with: export default p.define({ … })`)})
const { kind, roles, client, resendMs, settings, bugs } = submission.default
const { rules } = stages[${at}]
const { faults, progress, recovers } = rules

export default {
  kind,
  name: 'stage-${index + 1}',
  client,
  resendMs,
  bugs,
  ...rules,
  faults: { long: faults?.longestMs !== undefined, ...faults },
  progress: progress && { eachOperation: (progress.except ?? recovers?.mustAnswer) !== undefined, ...progress },
  roles: { ...roles, ...rules.roles },
  settings: { ...settings, ...rules.settings },
}
`
  writeFileSync(file, source)
  return file
}
