/** Protects the shrunk lab and the bug report in a run folder. A record of their hashes tells whether someone has edited them since. */
import { createHash } from 'node:crypto'
import { existsSync, lstatSync, mkdirSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { attempt } from '../../../util/attempt.ts'
import { writeFileAtomically } from '../../../util/io/atomic-write.ts'

const REPORT_NAMES = ['minimal.md', 'bug-report.md', 'bug-report']
const RECORD_FILE = '.report-hashes'
const LATER_FOLDER = 'report-'

export function holdsReport(runFolder: string): boolean {
  return readdirSync(runFolder).some((name) => REPORT_NAMES.includes(name) || name.startsWith(LATER_FOLDER))
}

/**
 * Returns the folder for a new report and its lab. That is the run folder, unless its report may have been edited. The files refer to each
 * other, so they then all go into `report-2`, or the next such folder.
 */
export function folderForReport(runFolder: string): string {
  let folder = runFolder
  for (let number = 2; !isAsWritten(folder); number++) folder = join(runFolder, `${LATER_FOLDER}${number}`)
  mkdirSync(folder, { recursive: true })
  return folder
}

/** Call after writing into a folder that `folderForReport` has returned. */
export function recordReport(folder: string): void {
  const lines = [...pathsIn(folder)].map((path) => recordLineOf(folder, path))
  writeFileAtomically(join(folder, RECORD_FILE), lines.join('\n'))
}

/** A report without a record, as of an earlier version, counts as edited. A deleted file is no edit that could be lost. */
function isAsWritten(folder: string): boolean {
  const recorded = new Set(attempt(() => readFileSync(join(folder, RECORD_FILE), 'utf8').split('\n')))
  for (const path of pathsIn(folder)) if (!recorded.has(recordLineOf(folder, path))) return false
  return true
}

function* pathsIn(
  folder: string,
  paths: readonly string[] = REPORT_NAMES.filter((name) => existsSync(join(folder, name))),
): Generator<string> {
  for (const path of paths) {
    if (!lstatSync(join(folder, path)).isDirectory()) yield path
    else
      yield* pathsIn(
        folder,
        readdirSync(join(folder, path)).map((name) => join(path, name)),
      )
  }
}

function recordLineOf(folder: string, path: string): string {
  const file = join(folder, path)
  const hash = lstatSync(file).isFile() ? createHash('sha256').update(readFileSync(file)).digest('hex') : 'no-file'
  return `${hash} ${JSON.stringify(path)}`
}
