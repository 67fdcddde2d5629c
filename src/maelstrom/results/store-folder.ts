/** Creates a run's folder in Maelstrom's layout, `store/WORKLOAD/TIME`, and the links to it. */
import { appendFileSync, lstatSync, mkdirSync, rmSync, symlinkSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { writeFileAtomically } from '../../util/io/atomic-write.ts'
import { EnvironmentFailure, systemReasonOf } from '../../util/io/environment-errors.ts'

export const STORE = 'store'

/** Creates the folder and points the three links at it. Throws EnvironmentFailure if `baseDir` cannot be written. */
export function makeStoreFolder(baseDir: string, workload: string, now: Date): string {
  const store = join(baseDir, STORE)
  const parent = join(store, workload)
  try {
    mkdirSync(parent, { recursive: true })
    const folder = newFolder(parent, now.getTime())
    for (const link of [join(store, 'current'), join(store, 'latest'), join(parent, 'latest')]) replaceLink(link, folder)
    return folder
  } catch (cause) {
    throw new EnvironmentFailure(`cannot write the results to ${parent}: ${systemReasonOf(cause)}; run the test in another folder`, cause)
  }
}

/** Names the folder after the time in UTC, such as `20240131T094500.123Z`. If that name is taken, the next millisecond is used. */
function newFolder(parent: string, nowMs: number): string {
  for (let ms = nowMs; ; ms++) {
    const folder = join(parent, new Date(ms).toISOString().replace(/[-:]/g, ''))
    try {
      mkdirSync(folder)
      return folder
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    }
  }
}

function replaceLink(link: string, target: string): void {
  try {
    if (lstatSync(link, { throwIfNoEntry: false })?.isSymbolicLink() === true) rmSync(link, { force: true })
    symlinkSync(relative(dirname(link), target), link)
  } catch {
    // The file system has no links, another run is setting the same link, or the user has a real file or folder of that name, which is kept.
  }
}

/** Writes or extends a file of the run. Throws EnvironmentFailure, which names the file. */
export function writeStoreFile(file: string, text: string, mode: 'replace' | 'append' = 'replace'): void {
  try {
    if (mode === 'append') appendFileSync(file, text)
    else writeFileAtomically(file, text)
  } catch (cause) {
    throw new EnvironmentFailure(`${file} cannot be written: ${systemReasonOf(cause)}`, cause)
  }
}
