/** Opens a lab from a user's request: mode, node count, seed and unparsed settings. */

import { appSettingsOf } from '../application/app-description.ts'
import { AppSpecError } from '../application/app-spec.ts'
import { Lab } from '../lab/lab.ts'
import { labComputer } from '../lab/run/host/lab-computer.ts'
import type { Course } from '../lab/run/injected-services.ts'
import { defaultChanges, optionsFromSettings, strictSettings } from '../lab/run/options-from-settings.ts'
import { loadRecordedRun, modeToResume, type RecordedRun } from '../lab/run/resume/recorded-run-loader.ts'
import { settingsForResume } from '../lab/run/resume/resume-settings.ts'
import type { RunOptions } from '../lab/run/run-options.ts'
import type { SettingChange } from '../language/command-ast.ts'
import { nearestWord } from '../language/spelling-suggestions.ts'
import { findMode } from '../modes/core-modes.ts'
import { DEFAULT_MODE } from '../modes/default-mode.ts'
import { loadMode, ModeLoadError } from '../modes/load-mode.ts'
import { MODE_NAMES, namesMode } from '../modes/mode-table.ts'
import type { Mode } from '../protocol/mode.ts'
import { UsageError } from '../util/usage-error.ts'

export interface LabRequest {
  /** The name of a built-in mode, or the path of a user's protocol. */
  readonly mode?: string | undefined
  readonly nodes?: number | undefined
  /** An earlier run to resume: `latest`, a run name or a folder. It supplies the defaults for the other fields. */
  readonly resume?: string | undefined
  /** The seed of the run's random choices: any safe integer, random by default. */
  readonly seed?: number | undefined
  /** Settings as unparsed text: `{ preset: 'fast', 'pre-vote': 'off', sync: 'never', bug: 'double-vote' }`. */
  readonly settings?: Readonly<Record<string, string>>
  /** The user's application, as `OpenLabOptions.app` describes it. */
  readonly app?: unknown
  /** The directory in which `.splitbrain/` is created. Defaults to the working directory. */
  readonly baseDir?: string | undefined
  /** A factor by which the timeouts of operations and the deadlines of `expect … within` are multiplied. Defaults to 1. */
  readonly patience?: number
  /** See `RunOptions.realTime`. */
  readonly realTime?: boolean | undefined
  /** See `RunOptions.defaults`. */
  readonly defaults?: RunOptions['defaults']
  /** With false, Maelstrom nodes get Maelstrom's own verdict. */
  readonly strict?: boolean | undefined
  /** Whether `splitbrain top` may attach. Defaults to true. */
  readonly attach?: boolean
  readonly course?: Course
}

/** Opens a lab. Rejects with UsageError for bad settings, and with EnvironmentFailure if the host cannot run the cluster. */
export async function openLabFor(request: LabRequest): Promise<Lab> {
  const { resume, baseDir = process.cwd() } = request
  const recorded = resume === undefined ? undefined : await loadRecordedRun(baseDir, resume)
  const mode = await requireMode(request.mode ?? (recorded === undefined ? DEFAULT_MODE : modeToResume(recorded)))
  const refusal = labComputer().whyNot(mode)
  if (refusal !== null) throw new UsageError(`${refusal}. Open it on real processes`)
  return Lab.open(runOptionsOf(request, recorded, mode))
}

/** Converts a request to run options. Unless a loaded `mode` is passed, the request must name a core mode. */
export function runOptionsOf(
  request: LabRequest,
  goesOnFrom?: RecordedRun,
  mode: Mode = findMode(request.mode ?? DEFAULT_MODE) ?? rejectUnknownMode(request.mode ?? DEFAULT_MODE),
): RunOptions {
  // A resumed run must keep its mode. If it ran a user's protocol, accept any protocol file, since the file may have been moved or renamed.
  if (goesOnFrom !== undefined && (goesOnFrom.source === undefined ? mode.name !== goesOnFrom.mode : mode.source === undefined)) {
    throw new UsageError(
      `${goesOnFrom.name} ran in ${goesOnFrom.mode} mode, so it cannot be resumed in ${mode.name} mode. Resume it without naming a mode`,
    )
  }
  const given = [request.settings ?? {}, settingsOfApp(request.app)].flatMap((settings) =>
    Object.entries(settings).map(([name, value]): SettingChange => ({ name, value })),
  )
  given.unshift(...defaultChanges(mode, request.defaults), ...strictSettings(mode, request.strict))
  if (request.nodes !== undefined) given.push({ name: 'nodes', value: String(request.nodes) })
  if (request.seed !== undefined) given.push({ name: 'seed', value: String(request.seed) })
  return {
    ...optionsFromSettings(mode, goesOnFrom === undefined ? given : settingsForResume(goesOnFrom, mode, given)),
    resumeFrom: goesOnFrom,
    baseDir: request.baseDir ?? process.cwd(),
    patience: request.patience ?? 1,
    realTime: request.realTime,
    defaults: request.defaults,
    attach: request.attach ?? true,
    // The code that runs lab files is imported on first use, to keep start-up short.
    services: { course: request.course, runLabFile: async (...args) => (await import('./run-labs.ts')).runLabFile(...args) },
  }
}

function settingsOfApp(app: unknown): Readonly<Record<string, string>> {
  try {
    return app === undefined ? {} : appSettingsOf(app)
  } catch (error) {
    throw error instanceof AppSpecError ? new UsageError(error.message) : error
  }
}

async function requireMode(nameOrPath: string): Promise<Mode> {
  if (!namesMode(nameOrPath)) rejectUnknownMode(nameOrPath)
  return loadMode(nameOrPath).catch((error: unknown) =>
    Promise.reject(error instanceof ModeLoadError ? new UsageError(error.message) : error),
  )
}

function rejectUnknownMode(name: string): never {
  const close = nearestWord(name, MODE_NAMES)
  throw new UsageError(`unknown mode ${name}; available: ${MODE_NAMES.join(', ')}${close === undefined ? '' : `. Did you mean ${close}?`}`)
}
