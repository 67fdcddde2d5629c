/** Checks the options of `openLab`, before any thread or process starts. */

import { inspect } from 'node:util'
import type { OpenLabOptions } from '../api-types.ts'
import { PASS_ENV } from '../protocol/program-environment.ts'
import { DEFAULT_TIMING, isTiming, MAX_TIMING } from '../protocol/timing-seed.ts'
import { checkOptionNames, PRINTABLE_TYPES, usageError } from './argument-checks.ts'

/** The options of `openLab`, with each setting as its text. */
export type CheckedOpenOptions = Omit<OpenLabOptions, 'settings'> & { readonly settings?: Readonly<Record<string, string>> }

/** Node's timers overflow at 2^31 ms, which this factor reaches with a timeout of under four minutes. */
const MAX_PATIENCE = 10_000

const OPTION_NAMES = [
  'mode',
  'nodes',
  'resume',
  'seed',
  'simulated',
  'timing',
  'settings',
  'app',
  'patience',
  'realTime',
  'baseDir',
  'attach',
  'signal',
  'strict',
  'checks',
] satisfies (keyof OpenLabOptions)[]

/**
 * Throws an error with the code `usage` for an unknown option, and for a value that cannot work. The lab itself checks the names of modes
 * and the ranges of settings.
 */
export function checkedOpenOptions(options: OpenLabOptions): CheckedOpenOptions {
  checkOptionNames('openLab', options, OPTION_NAMES)
  const { app, signal, checks } = options
  if (checks !== undefined && checks !== 'none') throw wrongOption('checks', "'none', or left out", checks)
  if (typeof app === 'function') throw wrongOption('app', 'a command, or an object with "start"', app)
  if ((signal ?? null) !== null && typeof signal?.addEventListener !== 'function') throw wrongOption('signal', 'an AbortSignal', signal)
  for (const name of ['nodes', 'seed'] as const) {
    const value = options[name]
    if (value !== undefined && !PRINTABLE_TYPES.includes(typeof value)) throw wrongOption(name, 'a whole number', value)
  }
  return {
    mode: textOf('mode', options.mode),
    nodes: options.nodes,
    resume: textOf('resume', options.resume),
    seed: options.seed,
    timing: timingOf(options),
    settings: settingsOf(options.settings || {}),
    app,
    patience: patienceOf(options.patience ?? 1),
    realTime: booleanOf('realTime', options.realTime),
    baseDir: textOf('baseDir', options.baseDir),
    attach: Boolean(options.attach ?? true),
    signal,
    strict: booleanOf('strict', options.strict),
    checks,
  } as CheckedOpenOptions
}

function textOf(name: string, value: unknown): string | undefined {
  if (value === undefined || value === null) return undefined
  if (typeof value !== 'string') throw wrongOption(name, 'a string', value)
  return value
}

function booleanOf(name: string, value: unknown): boolean | undefined {
  if (value !== undefined && typeof value !== 'boolean') throw wrongOption(name, 'true or false', value)
  return value
}

/** Accepts a number as text too, since it often comes from an environment variable. */
function patienceOf(value: unknown): number {
  const factor = typeof value === 'string' ? Number(value) : value
  if (typeof factor === 'number' && factor > 0 && factor <= MAX_PATIENCE) return factor
  throw wrongOption('patience', `a number above 0 and at most ${MAX_PATIENCE}`, value)
}

function settingsOf(settings: unknown): Readonly<Record<string, string>> {
  if (typeof settings !== 'object' || settings === null) throw wrongOption('settings', "an object such as { preset: 'fast' }", settings)
  const given = Object.entries(settings).filter(([, value]) => value !== undefined)
  for (const [name, value] of given)
    if (!PRINTABLE_TYPES.includes(typeof value) && !(name === PASS_ENV && Array.isArray(value)))
      throw wrongOption(`settings.${name}`, 'a string or a number', value)
  return Object.fromEntries(given.map(([name, value]) => [name, String(value)]))
}

/** Returns the timing of a simulated lab, or undefined for a real one. As on the command line, a timing implies `simulated`. */
function timingOf({ simulated, timing }: { readonly simulated?: unknown; readonly timing?: unknown }): number | undefined {
  const isSimulated = booleanOf('simulated', simulated)
  if (timing === undefined) return isSimulated === true ? DEFAULT_TIMING : undefined
  if (!isTiming(timing)) throw wrongOption('timing', `a whole number from 0 to ${MAX_TIMING}`, timing)
  if (isSimulated === false) throw usageError('only a simulated lab has a timing. Remove either timing or simulated: false')
  return timing
}

function wrongOption(name: string, expected: string, value: unknown): Error {
  return usageError(`the option ${name} must be ${expected}, not ${inspect(value)}`)
}
