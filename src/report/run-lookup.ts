/**
 * Finds the run folder that a command-line argument names: a path, a run's name, a unique prefix of a name, or `latest`. Also tells whether
 * a run still uses its folder.
 */
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { isFolder } from '../util/io/is-folder.ts'
import { ownerStateOf } from '../util/io/process-identity.ts'

const MAX_LISTED_RUNS = 5
/**
 * A run from another host or container counts as ended if its event file has not changed for this long. A running lab writes to that file
 * at least twice a second.
 */
const ABANDONED_AFTER_MS = 3_600_000

export class RunNotFound extends Error {
  static override readonly name = 'RunNotFound'
  /** Makes the CLI exit with the code for a usage error. */
  readonly code = 'usage'
}

/**
 * Returns the folder of the named run. `base` is the folder that contains `.splitbrain`. Throws RunNotFound, which lists the available
 * runs.
 */
export function findRun(base: string, run: string): string {
  const runs = join(base, '.splitbrain', 'runs')
  if (run === 'latest') {
    const latest = latestRun(base)
    if (latest === null)
      throw new RunNotFound(`no run has been saved in this folder yet: ${join(base, '.splitbrain', 'latest')} does not exist`)
    return requireRunFolder(latest)
  }
  if (isFolder(run)) return requireRunFolder(run)
  const names = isFolder(runs) ? readdirSync(runs).sort() : []
  const matches = names.filter((name) => name.startsWith(run))
  const exact = names.find((name) => name === run) ?? (matches.length === 1 ? matches[0] : undefined)
  if (exact !== undefined) return requireRunFolder(join(runs, exact))
  if (matches.length > 1)
    throw new RunNotFound(`${matches.length} runs begin with ${run}: ${formatRunNames(matches)}. Give the full name of one run`)
  if (names.length === 0) throw new RunNotFound(`there is no run ${run}: ${runs} contains no runs`)
  throw new RunNotFound(`there is no run ${run}. Available runs: ${formatRunNames(names)}`)
}

/** Returns the latest run: the target of the `latest` symlink, or else the last by name, since names begin with a timestamp. */
export function latestRun(base: string): string | null {
  const latest = join(base, '.splitbrain', 'latest')
  if (existsSync(latest)) return realpathSync(latest)
  const runs = join(base, '.splitbrain', 'runs')
  const names = isFolder(runs) ? readdirSync(runs).sort().reverse() : []
  const newest = names.find((name) => existsSync(join(runs, name, 'events.jsonl')))
  return newest === undefined ? null : join(runs, newest)
}

function formatRunNames(names: readonly string[]): string {
  const shown = names.slice(-MAX_LISTED_RUNS).reverse().join(', ')
  return names.length > MAX_LISTED_RUNS ? `${shown} and ${names.length - MAX_LISTED_RUNS} more` : shown
}

export function requireRunFolder(folder: string): string {
  if (!existsSync(join(folder, 'events.jsonl'))) throw new RunNotFound(`${folder} is not a run folder: it has no events.jsonl`)
  return folder
}

export function isRunOpen(path: string): boolean {
  try {
    const marked = ownerStateOf(readFileSync(join(path, 'pid'), 'utf8'))
    return marked === 'elsewhere' ? ageMs(join(path, 'events.jsonl')) < ABANDONED_AFTER_MS : marked === 'running'
  } catch {
    return false
  }
}

/** Avoids `Date.now`, which shows the simulated time in a thread that has loaded one of Node's modules for a simulated protocol. */
export function ageMs(path: string): number {
  const now = new Date()
  return now.getTime() - statSync(path).mtimeMs
}
