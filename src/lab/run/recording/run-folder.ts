/**
 * Creates and prunes run folders, `.splitbrain/runs/<time>-<seed>-<pid>`. Pruning keeps twenty finished runs, and deletes failed runs last.
 * It spares each folder that the lab did not make, and each with a shrunk lab or a bug report.
 * A finding of the simulator gets `<time>-finding-<pid>`, which becomes the latest run only through `markAsLatest`.
 */

import { existsSync, lstatSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, relative, resolve } from 'node:path'
import { FOLDER_SCHEDULE } from '../../../events/saved-steps.ts'
import { ageMs, isRunOpen, latestRun } from '../../../report/run-lookup.ts'
import { attempt } from '../../../util/attempt.ts'
import { shellQuote } from '../../../util/io/command-hint.ts'
import { EnvironmentFailure, systemReasonOf } from '../../../util/io/environment-errors.ts'
import { makeLabDataFolder } from '../../../util/io/lab-data-folder.ts'
import { ownerMark } from '../../../util/io/process-identity.ts'
import { holdsReport } from './kept-reports.ts'

const MAX_KEPT_RUNS = 20
const FINDING = 'finding'
/** Sorts before every run, so that what a killed `minimise` has left is pruned first. */
const REPLAYS = '0-replays-'
/** The longest time between the making of a folder and the writing of its `pid`, on a machine that stalls. */
const MARKING_MS = 60_000
/** The names that `openFolder` and `makeReplayBase` give. */
const OWN_NAME = new RegExp(`^(?:\\d{8}-\\d{6}(?:\\.\\d{3})?-(?:-?\\d+|${FINDING})-\\d+\\.\\d+|${REPLAYS}\\w{6})$`)
/** The lab writes one of these into a folder before anything else. */
const FIRST_ENTRIES = ['pid', 'nodes', 'events.jsonl', FOLDER_SCHEDULE]

export interface RunFolder {
  readonly path: string
  readonly events: string
  readonly history: string
  readonly nodes: string
  /** The changes of speed, which `RunClock` writes and reads. Absent unless the run used slow motion. */
  readonly speed: string
  /** The time lease. Present only while a run that waits for the machine is open. */
  readonly lease: string
}

let folderCount = 0

/** Makes a fresh run folder under `base`. Throws EnvironmentFailure where it cannot be written. */
export function makeRunFolder(base: string, seed: number, now: Date): RunFolder {
  const runs = runsUnder(base)
  let path = runs
  try {
    path = holdsReplays(base) ? newFolder(base, 'r') : openFolder(base, String(seed), now)
    mkdirSync(join(path, 'nodes'), { recursive: true })
  } catch (cause) {
    const advice = '--folder PATH stores runs in another folder (in the API, use the option baseDir)'
    throw new EnvironmentFailure(`cannot write the run folder ${path}: ${systemReasonOf(cause)}; ${advice}`, cause)
  }
  if (!holdsReplays(base)) {
    updateLatestLink(runs, path)
    prune(runs)
  }
  return runFolderAt(path)
}

/**
 * Makes a `base` for the replays of `minimise`, which the caller removes. Its runs neither prune the user's nor become the latest. Their
 * paths are shorter than those of other runs, since a server may put a Unix socket there, whose path can have only about 100 bytes.
 */
export function makeReplayBase(base: string): string {
  try {
    mkdirSync(runsUnder(base), { recursive: true })
    makeLabDataFolder(base)
    const path = mkdtempSync(join(runsUnder(base), REPLAYS))
    writeFileSync(join(path, 'pid'), ownerMark())
    return path
  } catch (cause) {
    throw new EnvironmentFailure(`cannot write a folder for the replays in ${runsUnder(base)}: ${systemReasonOf(cause)}`, cause)
  }
}

function holdsReplays(base: string): boolean {
  return basename(base).startsWith(REPLAYS) && baseOfRun(base) !== null
}

export interface FindingFolder {
  /** The file that the caller may write. */
  readonly schedule: string
  /** Prunes older runs if the schedule was written, and otherwise removes the folder. */
  close(): void
}

/** Makes a run folder for the schedule of a failure. Throws EnvironmentFailure where it cannot be written. */
export function openFindingFolder(base: string): FindingFolder {
  try {
    const path = openFolder(base, FINDING, new Date())
    return { schedule: join(path, FOLDER_SCHEDULE), close: () => closeFindingFolder(path) }
  } catch (cause) {
    throw new EnvironmentFailure(`cannot write a run folder in ${runsUnder(base)}: ${systemReasonOf(cause)}`, cause)
  }
}

export function isFindingFolder(path: string): boolean {
  return basename(path).includes(`-${FINDING}-`) && existsSync(join(path, FOLDER_SCHEDULE))
}

function closeFindingFolder(path: string): void {
  if (existsSync(join(path, FOLDER_SCHEDULE))) {
    // The folder stays open during the pruning, because a test's fake clock may have given it the oldest name.
    prune(dirname(path))
    releaseRunFolder(path)
  } else rmSync(path, { recursive: true, force: true })
}

function runsUnder(base: string): string {
  return join(base, '.splitbrain', 'runs')
}

/** Creates a folder that is marked as in use, so that no other process prunes it. */
function openFolder(base: string, label: string, now: Date): string {
  const stamp = now.toISOString().replace(/[-:]/g, '').replace('T', '-').slice(0, 19)
  mkdirSync(runsUnder(base), { recursive: true })
  makeLabDataFolder(base)
  const path = newFolder(runsUnder(base), `${stamp}-${label}-${process.pid}`)
  writeFileSync(join(path, 'pid'), ownerMark())
  return path
}

export function runFolderAt(path: string): RunFolder {
  return {
    path,
    events: join(path, 'events.jsonl'),
    history: join(path, 'history.jsonl'),
    nodes: join(path, 'nodes'),
    speed: resolve(path, 'speed.jsonl'),
    lease: resolve(path, 'time-lease'),
  }
}

/**
 * Creates a new folder `name.N`, trying the next N if that exists. Names can clash when containers share the directory and have equal pids.
 */
function newFolder(runs: string, name: string): string {
  for (;;) {
    const path = join(runs, `${name}.${++folderCount}`)
    try {
      mkdirSync(path, { mode: 0o700 })
      return path
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    }
  }
}

/** Keeps a finished run from being pruned while this process runs. */
export function holdRunFolder(path: string): void {
  attempt(() => writeFileSync(join(path, 'pid'), ownerMark()))
}

/** Marks the folder as no longer in use, so that it may be pruned. */
export function releaseRunFolder(path: string): void {
  try {
    rmSync(join(path, 'pid'), { force: true })
  } catch {
    // The mark names this process, so it expires when the process ends.
  }
}

export function removeRunFolder(path: string): void {
  rmSync(path, { recursive: true, force: true })
  const runs = dirname(path)
  const newest = readdirSync(runs)
    .sort()
    .findLast((name) => OWN_NAME.test(name) && !name.includes(FINDING))
  if (newest !== undefined) updateLatestLink(runs, join(runs, newest))
  else rmSync(join(dirname(runs), 'latest'), { force: true })
}

export function markAsLatest(path: string): void {
  updateLatestLink(dirname(path), path)
}

/** Returns the argument that selects this run in `replay` and `report`: empty for the latest run, else its name or its path. */
export function runArgumentFor(path: string, cwd = process.cwd()): string {
  const base = baseOfRun(path)
  if (base === null) return basename(path)
  if (relative(cwd, base) !== '') return shellQuote(path)
  return basename(latestRun(base) ?? '') === basename(path) ? '' : basename(path)
}

/** Returns the `--folder` flag that keeps runs under `base`; empty if `base` is the working directory. */
export function folderFlagFor(base: string | null, cwd = process.cwd()): string {
  return base === null || relative(cwd, base) === '' ? '' : ` --folder ${shellQuote(base)}`
}

/** Returns the base directory of a run folder, or null if `makeRunFolder` did not create the path. */
export function baseOfRun(path: string): string | null {
  const runs = dirname(path)
  return runs.endsWith(join('.splitbrain', 'runs')) ? dirname(dirname(runs)) : null
}

/** Updates the `latest` symlink. On file systems without symlinks, such as exFAT, readers fall back to the newest run. */
function updateLatestLink(runs: string, path: string): void {
  const link = join(dirname(runs), 'latest')
  try {
    rmSync(link, { force: true })
    symlinkSync(relative(dirname(link), path), link)
  } catch {
    // Updating the link also fails if two labs start at once; either may then count as the latest.
  }
}

/** Deletes old runs. A run that cannot be deleted is skipped, so that pruning never blocks a new run. */
function prune(runs: string): void {
  const finished = readdirSync(runs)
    .filter((name) => !isBeingMade(join(runs, name)) && !isRunOpen(join(runs, name)) && isDisposable(join(runs, name)))
    .sort()
    .reverse()
  if (finished.length <= MAX_KEPT_RUNS) return
  const keepFirst = [
    ...finished.filter((name) => isWorthKeeping(join(runs, name))),
    ...finished.filter((name) => !isWorthKeeping(join(runs, name))),
  ]
  for (const name of keepFirst.slice(MAX_KEPT_RUNS)) {
    try {
      rmSync(join(runs, name), { recursive: true, force: true })
    } catch {
      // The folder probably belongs to another user.
    }
  }
}

/** Whether the lab has made the folder, and it holds no report. A run that the user has renamed or copied is hers. */
function isDisposable(path: string): boolean {
  try {
    if (!OWN_NAME.test(basename(path)) || !lstatSync(path).isDirectory()) return false
    const names = readdirSync(path)
    return (names.length === 0 || names.some((name) => FIRST_ENTRIES.includes(name))) && !holdsReport(path)
  } catch {
    return false
  }
}

/** Whether another thread or process has just made the folder, and may not have written its `pid` yet. Ask this before `isRunOpen`. */
function isBeingMade(path: string): boolean {
  try {
    return readdirSync(path).every((name) => name === 'pid') && ageMs(path) < MARKING_MS
  } catch {
    return false
  }
}

/** Whether the folder holds a finding, a session that failed, or a lab that did not pass. Most sessions end without a verdict. */
function isWorthKeeping(path: string): boolean {
  if (existsSync(join(path, FOLDER_SCHEDULE))) return true
  try {
    const { kind, status }: Record<string, unknown> = Object(JSON.parse(readFileSync(join(path, 'result.json'), 'utf8')))
    return kind === 'lab' ? status !== 'passed' : status === 'failed'
  } catch {
    return false
  }
}
