/** Finds the history file that a command-line argument names: the file itself, a folder that contains it, or a run's name. */
import { existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { BadHistory } from '../history/bad-history-error.ts'
import { findRun, RunNotFound } from './run-lookup.ts'

/** The file names used by Splitbrain and Jepsen runs, in order of preference. */
const HISTORY_FILE_NAMES = ['history.jsonl', 'history.edn', 'history.json', 'history.txt']

/** Returns the path of the history file that `name` refers to, or throws BadHistory. `base` is the folder that contains `.splitbrain`. */
export function findHistory(base: string, name: string): string {
  const found = statSync(name, { throwIfNoEntry: false })
  if (found !== undefined && !found.isDirectory()) return name
  const folder = found === undefined ? runFolder(base, name) : name
  const file = HISTORY_FILE_NAMES.map((name) => join(folder, name)).find((path) => existsSync(path))
  if (file === undefined) throw new BadHistory(0, `this folder has no history (${HISTORY_FILE_NAMES.join(', ')})`, folder)
  return file
}

function runFolder(base: string, name: string): string {
  try {
    return findRun(base, name)
  } catch (error) {
    if (error instanceof RunNotFound)
      throw new BadHistory(0, `there is no such file, and no saved run matches either: ${error.message}`, name)
    throw error
  }
}
