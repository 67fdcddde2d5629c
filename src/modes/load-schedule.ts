/** Reads a schedule file, and loads the mode that it names. */

import { usesProtocolApi } from '../protocol/machine-mode.ts'
import type { Settings } from '../protocol/mode.ts'
import { defaultsForMode, PINNED_DEFAULTS } from '../protocol/pinned-defaults.ts'
import { DEFAULT_CLOCK_SPREAD_MS, defaultSettings } from '../sim/runner/scenario.ts'
import { readScheduleFile } from '../sim/schedule/saved-schedule.ts'
import type { Schedule } from '../sim/schedule/schedule.ts'
import { type ParsedScheduleFile, ScheduleFileError } from '../sim/schedule/schedule-file.ts'
import { drawSimTest, type SimulatedMode } from '../sim/simulation.ts'
import { ModeLoadError } from './load-mode.ts'
import { loadSimulatedMode } from './load-simulation.ts'
import { isModePath } from './mode-path.ts'

export interface LoadedSchedule extends Omit<ParsedScheduleFile, 'mode'> {
  readonly file: string
  readonly mode: SimulatedMode
  /** Whether the file names a protocol's file, and no built-in mode. */
  readonly namesFile: boolean
}

/** What replaces the file's own lines: a mode's name or its path from the working directory, and a bug. */
export interface ScheduleOverrides {
  readonly mode?: string | undefined
  readonly bug?: string | undefined
}

/** Loads a schedule file, or that of a folder which `--out` wrote. It runs the protocol's code. Rejects with ScheduleFileError. */
export async function loadSchedule(fileOrFolder: string, overrides: ScheduleOverrides = {}): Promise<LoadedSchedule> {
  const { file, folder, ...parsed } = readScheduleFile(fileOrFolder)
  const loading = overrides.mode === undefined ? loadSimulatedMode(parsed.mode, folder) : loadSimulatedMode(overrides.mode)
  const mode = await loading.catch((error) => {
    throw error instanceof ModeLoadError ? new ScheduleFileError(`${file}: its mode cannot be loaded: ${error.message}`) : error
  })
  const { bug = parsed.bug } = overrides
  if (bug !== 'none' && !mode.bugs.some(({ name }) => name === bug))
    throw new ScheduleFileError(
      `${file}: unknown bug "${bug}" for ${mode.name} mode. To run without a deliberate bug, write "bug none" in the file`,
    )
  const settings = settingsOf(mode, parsed.schedule)
  const changes = {
    // A file without these lines is from before the rules changed, and before some seeds had equal clocks.
    ...(usesProtocolApi(mode) && { livenessRules: 1 as const, clockSpreadMs: DEFAULT_CLOCK_SPREAD_MS }),
    ...parsed.schedule.changes,
    ...(settings !== undefined && { settings }),
  }
  const schedule = Object.keys(changes).length === 0 ? parsed.schedule : { ...parsed.schedule, changes }
  return { ...parsed, schedule, file, mode, bug, namesFile: isModePath(parsed.mode) }
}

/**
 * Completes the file's settings. A setting that the protocol has gained since the file was saved takes its pinned value, or else its
 * default. Returns undefined if the seed can choose them all.
 */
function settingsOf(mode: SimulatedMode, { seed, changes }: Schedule): Settings | undefined {
  const pinned = defaultsForMode(mode, PINNED_DEFAULTS)
  if (changes?.settings !== undefined) return { ...defaultSettings(mode), ...pinned, ...changes.settings }
  return Object.keys(pinned).length === 0 ? undefined : { ...drawSimTest(mode, seed, changes).scenario.settings, ...pinned }
}
