/** Finds and loads all that `splitbrain run` runs: labs, and schedule files. */
import { existsSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { FOLDER_SCHEDULE, isSchedulePath } from '../../events/saved-steps.ts'
import type { LoadedSchedule } from '../../modes/load-schedule.ts'
import { MARK_FILE } from '../../report/recording/simulated-run-writer.ts'
import { displayPath } from '../../util/io/user-script-files.ts'
import { UsageError } from '../usage-error.ts'
import { type LabSelection, type LabSource, loadLabs } from './lab-loader.ts'
import { findMarkdownFiles, pathKindOf } from './markdown-files.ts'

export interface Tests {
  readonly labs: readonly LabSource[]
  readonly schedules: readonly LoadedSchedule[]
}

/** Loads the protocols too, which runs their code. A schedule has no tags, so a tag selects none. */
export async function loadTests(selection: LabSelection): Promise<Tests> {
  const { paths, tags, mode } = selection
  const isScheduleFile = (path: string): boolean => isSchedulePath(path) && pathKindOf(path) !== 'folder'
  const files = tags.length > 0 ? [] : paths.flatMap((path) => (isScheduleFile(path) ? [path] : schedulesIn(path)))
  const labs = await loadLabs({ ...selection, paths: paths.filter((path) => !isScheduleFile(path)), mayBeEmpty: files.length > 0 })
  const schedules: LoadedSchedule[] = []
  for (const file of files) {
    const loaded = await (await import('../../modes/load-schedule.ts')).loadSchedule(displayPath(resolve(file)), { mode })
    if (mode !== undefined && !loaded.namesFile)
      throw new UsageError(`--mode replaces a schedule's protocol file, but ${loaded.file} has no protocol file. Leave out --mode`)
    schedules.push(loaded)
  }
  return { labs, schedules }
}

export function scheduleTitle({ violates, bug }: LoadedSchedule): string {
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
