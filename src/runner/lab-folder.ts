/** Finds the folder at which the paths in a lab begin. That is the lab's own, except for a shrunk lab that still lies in its run folder. */

import { realpathSync } from 'node:fs'
import { basename, dirname, join, relative, resolve } from 'node:path'
import { attempt } from '../util/attempt.ts'
import { writeFileAtomically } from '../util/io/atomic-write.ts'
import { readBounded } from '../util/io/bounded-read.ts'

export const SHRUNK_LAB_FILE = 'minimal.md'
/** Lies beside a shrunk lab, and holds the relative path of the project. So the lab also runs in a copy of the project. */
const PROJECT_FILE = 'minimal.project'

export function labFolderOf(file: string): string {
  const folder = resolve(dirname(file))
  if (basename(file) !== SHRUNK_LAB_FILE) return folder
  return attempt(() => resolve(realpathSync(folder), readBounded(join(folder, PROJECT_FILE)).toString().trimEnd())) ?? folder
}

export function noteProjectOfShrunkLab(runFolder: string, project: string): void {
  writeFileAtomically(join(runFolder, PROJECT_FILE), `${relative(realpathSync(runFolder), project)}\n`)
}
