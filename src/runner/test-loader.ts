/** Finds and loads all that `splitbrain run` runs: labs, and schedule files. */

import { existsSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { FOLDER_SCHEDULE, isSchedulePath } from '../events/saved-steps.ts'
import { hasConfigurations } from '../language/lab-file/lab-file-types.ts'
import type { LoadedSchedule } from '../modes/load-schedule.ts'
import { isModePath, isProtocolPath, listedNameOf } from '../modes/mode-path.ts'
import { MARK_FILE } from '../report/recording/simulated-run-writer.ts'
import type { ParsedScheduleFile } from '../sim/schedule/schedule-file.ts'
import type { CiSlice } from '../util/ci-slice.ts'
import { displayPath } from '../util/io/user-script-files.ts'
import { UsageError } from '../util/usage-error.ts'
import { type LabSelection, type LabSource, loadLabs } from './lab-loader.ts'
import { findMarkdownFiles, pathKindOf } from './markdown-files.ts'
import { filterFlagsOf, selectsFile, selectsRun } from './test-filter.ts'

export interface Tests<Schedule = LoadedSchedule> {
  readonly labs: readonly LabSource[]
  readonly schedules: readonly Schedule[]
}

type TestSelection = LabSelection & { readonly shard?: CiSlice }

/** What is known of a schedule before its protocol is loaded. */
interface ListedSchedule extends Pick<LoadedSchedule, 'file' | 'violates' | 'bug' | 'namesFile'> {
  readonly mode: { readonly name: string }
}

/** Loads the protocols too, which runs their code. */
export function loadTests(selection: TestSelection): Promise<Tests> {
  return findTests(selection, (file) => loadScheduleFile(file, selection))
}

/** Finds the same tests as `loadTests`, and loads no protocol file. */
export function listTests(selection: TestSelection): Promise<Tests<ListedSchedule>> {
  return findTests<ListedSchedule>({ ...selection, isListing: true }, async (file) => {
    const saved = await readSchedule(file)
    const mode = selection.mode ?? saved.mode
    if (!isProtocolPath(mode)) return loadScheduleFile(file, selection)
    return { ...saved, mode: { name: listedNameOf(mode) }, namesFile: isModePath(saved.mode) }
  })
}

async function readSchedule(file: string): Promise<ParsedScheduleFile & { readonly file: string }> {
  return (await import('../sim/schedule/saved-schedule.ts')).readScheduleFile(file)
}

async function loadScheduleFile(file: string, { mode }: TestSelection): Promise<LoadedSchedule> {
  return (await import('../modes/load-schedule.ts')).loadSchedule(file, { mode })
}

/** A schedule has no tags, so a tag selects none. */
async function findTests<Schedule extends ListedSchedule>(
  selection: TestSelection,
  open: (file: string) => Promise<Schedule>,
): Promise<Tests<Schedule>> {
  const { paths, tags, mode } = selection
  const isScheduleFile = (path: string): boolean => isSchedulePath(path) && pathKindOf(path) !== 'folder'
  const files = tags.length > 0 ? [] : paths.flatMap((path) => (isScheduleFile(path) ? [path] : schedulesIn(path)))
  const filters = filterFlagsOf(selection)
  const mayBeEmpty = files.length > 0 || filters.length > 0
  const selected = files.map((path) => displayPath(resolve(path))).filter((file) => selectsFile(selection, file))
  // A broken schedule is refused before the code of any other test is loaded.
  for (const file of selected) await readSchedule(file)
  const labs = await loadLabs({ ...selection, paths: paths.filter((path) => !isScheduleFile(path)), mayBeEmpty, areTests: true })
  const schedules: Schedule[] = []
  for (const file of selected) {
    const loaded = await open(file)
    if (!selectsRun(selection, file, scheduleTitle(loaded), loaded.mode.name)) continue
    if (selection.overrides !== undefined)
      throw new UsageError(`${file} is a schedule, whose mode and settings are fixed. Leave it out with --exclude`)
    if (mode !== undefined && !loaded.namesFile)
      throw new UsageError(`--mode replaces a schedule's protocol file, but ${loaded.file} has no protocol file. Leave out --mode`)
    schedules.push(loaded)
  }
  if (labs.length + schedules.length === 0 && filters.length > 0)
    throw new UsageError(
      `nothing to run: no lab in ${paths.join(', ')} is left by ${[...filters, ...(tags.length > 0 ? ['--tag'] : [])].join(' and ')}`,
    )
  return { labs: selection.shard === undefined || selection.update === true ? labs : labs.flatMap(splitMatrix), schedules }
}

/** Makes each configuration a test of its own, so that `--shard` spreads a matrix over the machines. */
function splitMatrix(source: LabSource): readonly LabSource[] {
  const { lab } = source
  return hasConfigurations(lab) ? lab.runs.map((run) => ({ ...source, lab: { ...lab, runs: [run] } })) : [source]
}

export function scheduleTitle({ violates, bug }: ListedSchedule): string {
  return `${violates === null ? 'A saved run' : `A run that broke "${violates}"`}${bug === 'none' ? '' : `, with the bug ${bug}`}`
}

/** The schedule in a folder that `--out` wrote is no test that the user chose to keep, so it runs only if that folder is named. */
function schedulesIn(folder: string): string[] {
  if (pathKindOf(folder) !== 'folder') return []
  const isOutput = (file: string): boolean =>
    file === join(dirname(file), FOLDER_SCHEDULE) &&
    resolve(dirname(file)) !== resolve(folder) &&
    existsSync(join(dirname(file), MARK_FILE))
  return findMarkdownFiles(folder, isSchedulePath).filter((file) => pathKindOf(file) === 'file' && !isOutput(file))
}
