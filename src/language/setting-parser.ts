/** Validates and normalizes settings. Front matter, `--flags`, `reset` and `set` all use the same kebab-case names. */

import { isAppSetting, NEEDS_REAL_SERVERS } from '../application/app-spec.ts'
import { MODE_NAMES, modeWithSynonym, namesMode } from '../modes/mode-table.ts'
import { CAPACITY_SETTINGS, hasCapacity } from '../protocol/capacity.ts'
import { initialNodeIds } from '../protocol/endpoint-ids.ts'
import type { EndpointId } from '../protocol/machine.ts'
import type { Mode, SettingSpec } from '../protocol/mode.ts'
import { hasOnlyNames, PASS_ENV_USAGE, uniteNames } from '../protocol/program-environment.ts'
import { MAX_SETTING_VALUE } from '../protocol/setting-parsers.ts'
import { specialiseMode } from '../protocol/specialise-mode.ts'
import { parseZoneLayout } from '../protocol/zones.ts'
import { MAX_SEED, MIN_SEED } from '../util/seed-range.ts'
import {
  formatDuration,
  formatDurationRange,
  formatSize,
  parseCount,
  parseDuration,
  parseDurationRange,
  parseNumber,
  parseOpsRate,
  parseSize,
} from '../util/units.ts'
import type { SettingChange } from './command-ast.ts'
import type { ProtocolLookup } from './parse-context.ts'
import { type ParseOutcome, reject, rejectIfDurationTooLong, tryParse } from './parser/parse-errors.ts'
import { nearestWord } from './spelling-suggestions.ts'
import { findTimeoutConflict, findZonesConflict, type ShortTimeout, timeoutsOfZonePreset, ZONE_SETTINGS } from './zone-settings.ts'

export type Setting = SettingSpec

export const MAX_NODES = 128

const NODE_LIST = /^n(0|[1-9]\d*)(,n(0|[1-9]\d*))*$/
const NODE_GROUPS = /^n[1-9]\d*([,/]n[1-9]\d*)*$/

export const LOAD_RATE = 'load-rate'

/** Returns the settings that all modes have. Of these, `mode` and `preset` determine the other settings and their defaults. */
export function generalSettings(mode: Mode, modes: readonly Mode[] = [mode]): Setting[] {
  const settings: Omit<Setting, 'live'>[] = [
    {
      name: 'mode',
      kind: 'choice',
      choices: [...new Set([...[...modes, mode].map(({ name }) => name), ...MODE_NAMES])],
      defaultValue: mode.name,
      help: 'the protocol',
    },
    {
      name: 'nodes',
      kind: 'count',
      min: 1,
      max: MAX_NODES,
      defaultValue: String(mode.topology?.defaultNodeCount ?? 5),
      help: 'how many nodes start',
    },
    {
      name: 'seed',
      kind: 'count',
      min: MIN_SEED,
      max: MAX_SEED,
      keyword: 'random',
      defaultValue: 'random',
      help: 'decides every random choice of the lab',
    },
    {
      name: 'sync',
      kind: 'choice',
      choices: ['always', 'batch', 'never'],
      defaultValue: 'always',
      help: 'sync a write before its reply: always, batch (one sync every 10 ms), or never',
    },
    {
      name: 'preset',
      kind: 'choice',
      choices: [...new Set(['default', ...Object.keys(mode.presets)])],
      defaultValue: 'default',
      help: 'a named group of settings',
    },
    {
      name: 'bug',
      kind: 'choice',
      choices: [...new Set(['none', ...mode.bugs.map(({ name }) => name)])],
      defaultValue: 'none',
      help: 'adds a known bug, to show that a check finds it',
    },
    { name: 'bug-on', kind: 'nodes', defaultValue: 'all', help: 'the nodes that have the bug' },
    { name: LOAD_RATE, kind: 'text', defaultValue: 'auto', help: 'replaces the rate of each "load start", such as 500/s; for a matrix' },
  ]
  return [...settings.map((setting) => ({ ...setting, live: false })), ...ZONE_SETTINGS, ...(hasCapacity(mode) ? CAPACITY_SETTINGS : [])]
}

export function allSettings(mode: Mode, modes?: readonly Mode[]): Setting[] {
  return [...generalSettings(mode, modes), ...mode.settings]
}

/** Validates and normalizes a setting. Throws LanguageError for an unknown name (at `column`) or a bad value (at `valueColumn`). */
export function readSetting(settings: readonly Setting[], name: string, value: string, column: number, valueColumn: number): SettingChange {
  const setting = settings.find((item) => item.name === name)
  if (setting === undefined && isAppSetting(name)) reject(NEEDS_REAL_SERVERS, column)
  if (setting === undefined)
    reject(
      `unknown setting ${name}`,
      column,
      nearestWord(
        name,
        settings.map((item) => item.name),
      ),
    )
  return { name, value: normalise(setting, value, valueColumn) }
}

/** Like `readSetting`, but returns a result instead of throwing. */
export function checkSetting(settings: readonly Setting[], name: string, value: string): ParseOutcome<string> {
  return tryParse(() => readSetting(settings, name, value, 1, 1).value)
}

/**
 * Returns every setting of the mode in normalized form. Given values override the preset, which overrides the defaults. A preset of zones
 * lengthens the timeouts that are not given.
 */
export function completeSettings(
  mode: Mode,
  given: readonly SettingChange[],
  modes?: readonly Mode[],
): ParseOutcome<Record<string, string>> {
  return tryParse(() => {
    const values = combineSettings(mode, given, modes)
    for (const { name, needed } of timeoutsOfZonePreset(mode, values, given)) values[name] = needed
    return values
  })
}

/** Returns the timeouts that `completeSettings` lengthens. The given settings must be valid. */
export function lengthenedTimeouts(mode: Mode, given: readonly SettingChange[], modes?: readonly Mode[]): readonly ShortTimeout[] {
  return timeoutsOfZonePreset(mode, combineSettings(mode, given, modes), given)
}

function combineSettings(mode: Mode, given: readonly SettingChange[], modes?: readonly Mode[]): Record<string, string> {
  const settings = allSettings(mode, modes)
  const values: Record<string, string> = {}
  for (const setting of settings) values[setting.name] = normalise(setting, setting.defaultValue, 1)
  const changes = given.map(({ name, value }) => readSetting(settings, name, value, 1, 1))
  const preset = changes.findLast(({ name }) => name === 'preset')?.value
  for (const [name, value] of Object.entries(preset === undefined ? {} : (mode.presets[preset] ?? {}))) {
    values[name] = readSetting(settings, name, value, 1, 1).value
  }
  for (const { name, value } of changes) values[name] = addsUp(settings, name) ? uniteNames(values[name], value) : value
  return values
}

/** Whether a further value of the setting adds to the earlier ones. */
export function addsUp(settings: readonly Setting[], name: string): boolean {
  return settings.some((setting) => setting.name === name && setting.kind === 'names')
}

/** Returns the names of the settings that the last preset among `given` stands for. */
export function presetSettingNames(mode: Mode, given: readonly SettingChange[]): readonly string[] {
  return Object.keys(mode.presets[given.findLast(({ name }) => name === 'preset')?.value ?? ''] ?? {})
}

/**
 * Returns why a combination of settings, each valid alone, cannot start a cluster; null if it can. `values` comes from `completeSettings`.
 */
export function findSettingsConflict(mode: Mode, values: Readonly<Record<string, string>>): string | null {
  return findClusterConflict(mode, values) ?? findTimeoutConflict(mode, values)
}

function findClusterConflict(mode: Mode, values: Readonly<Record<string, string>>): string | null {
  const nodes = Number(values.nodes)
  const nodeNames = initialNodeIds(mode, nodes, values)
  for (const { name, kind, choices = ['all'] } of allSettings(mode)) {
    const value = values[name] ?? ''
    if (kind !== 'nodes' || choices.includes(value)) continue
    const unknownNode = value.split(',').find((id) => !nodeNames.includes(id))
    if (unknownNode !== undefined)
      return `the setting "${name}" includes ${unknownNode}, but the cluster has only the nodes ${nodeNames[0]} to ${nodeNames.at(-1)}`
  }
  return findZonesConflict(values, nodeNames) ?? mode.validateSettings?.(values, nodes) ?? null
}

export interface ClusterSetup {
  readonly mode: Mode
  readonly nodes: readonly EndpointId[]
  /** The names of the zones. Undefined if the settings are invalid. */
  readonly zones: readonly string[] | undefined
}

/**
 * Returns the specialised mode, the node ids and the zones of a cluster with the given settings. If the settings are invalid, which the caller reports
 * elsewhere, the mode is returned as it is.
 */
export function clusterSetupOf(mode: Mode, given: readonly SettingChange[]): ClusterSetup {
  const settings = allSettings(mode)
  const completed = completeSettings(
    mode,
    given.filter(({ name, value }) => checkSetting(settings, name, value).ok),
  )
  const values = completed.ok ? completed.value : {}
  const isValid = completed.ok && findClusterConflict(mode, values) === null
  const nodes = initialNodeIds(mode, Number(values.nodes ?? 0), values)
  if (!isValid) return { mode, nodes, zones: undefined }
  return { mode: specialiseMode(mode, values), nodes, zones: parseZoneLayout(values)?.names ?? [] }
}

function normalise(setting: Setting, value: string, column: number): string {
  if (setting.keyword !== undefined && value === setting.keyword) return value
  switch (setting.kind) {
    case 'on-off':
      return onOff(setting, value, column)
    case 'choice': {
      const choices = setting.choices ?? []
      const elsewhere = setting.unsupportedChoices?.[value]
      if (elsewhere !== undefined) reject(`${setting.name}=${value} does not exist in this mode: ${elsewhere}`, column)
      if (!choices.includes(value))
        reject(`${setting.name} must be ${joinWithOr(choices)}, not "${value}"`, column, nearestWord(value, choices))
      return value
    }
    case 'count': {
      const isSigned = (setting.min ?? 1) < 0
      const count = isSigned && /^-?\d+$/.test(value) ? Number(value) : parseCount(value)
      return String(checkRange(setting, count, value, column, 'a whole number', String))
    }
    case 'number': {
      const bounds = { min: -Number.MAX_VALUE, max: Number.MAX_VALUE, ...setting }
      return String(checkRange(bounds, parseNumber(value), value, column, 'a number', String))
    }
    case 'duration':
      rejectIfDurationTooLong(value, column)
      return `${checkRange(setting, parseDuration(value), value, column, 'a duration like 250ms or 3s', formatDuration)}ms`
    case 'counts':
    case 'durations': {
      const kind = setting.kind === 'counts' ? 'count' : 'duration'
      return value
        .split(',')
        .map((item) => normalise({ ...setting, kind }, item, column))
        .join(',')
    }
    case 'duration-range': {
      const range = parseDurationRange(value)
      if (range === null || range.lowMs < (setting.min ?? 1)) {
        reject(`${setting.name} takes two durations, low first, like 300-600 or 300ms-600ms, not "${value}"`, column)
      }
      return formatDurationRange(range)
    }
    case 'nodes':
    case 'groups': {
      const words = setting.choices ?? (setting.kind === 'nodes' ? ['all'] : [])
      if (words.includes(value)) return value
      const wanted = setting.kind === 'nodes' ? 'nodes like n2 or n1,n3' : 'groups of nodes like n1,n2/n3,n4,n5'
      if (!(setting.kind === 'nodes' ? NODE_LIST : NODE_GROUPS).test(value))
        reject(`${setting.name} must be ${joinWithOr([...words, wanted])}, not "${value}"`, column)
      return value
    }
    case 'names':
      return hasOnlyNames(value) ? uniteNames(value) : reject(PASS_ENV_USAGE, column)
    case 'rate':
      if (!parseOpsRate(value)) reject(`${setting.name} takes a rate like 100/s or ${setting.keyword}, not "${value}"`, column)
      return value
    case 'text':
      if (setting.name === LOAD_RATE && value !== 'auto' && parseOpsRate(value) === null)
        reject(`${LOAD_RATE} takes a rate like 500/s, max or auto, not "${value}"`, column)
      return value.trim()
    case 'size':
      return formatSize(checkRange(setting, parseSize(value), value, column, 'a size like 64kb', formatSize))
  }
}

function onOff(setting: Setting, value: string, column: number): string {
  if (value === 'on' || value === 'true' || value === 'yes') return 'on'
  if (value === 'off' || value === 'false' || value === 'no') return 'off'
  reject(`${setting.name} must be on or off, not "${value}"`, column)
}

function checkRange(
  setting: Setting,
  parsed: number | null,
  value: string,
  column: number,
  what: string,
  format: (n: number) => string,
): number {
  if (parsed === null)
    reject(
      `${setting.name} takes ${joinWithOr([what, ...(setting.keyword === undefined ? [] : [setting.keyword])])}, not "${value}"`,
      column,
    )
  const { min = 1, max = MAX_SETTING_VALUE } = setting
  if (parsed < min) reject(`${setting.name} must be at least ${format(min)}, not ${value}`, column)
  if (parsed > max) reject(`${setting.name} must be at most ${format(max)}, not ${value}`, column)
  return parsed
}

export function joinWithOr(words: readonly string[]): string {
  return words.length < 2 ? (words[0] ?? 'nothing') : `${words.slice(0, -1).join(', ')} or ${words.at(-1)}`
}

export function requireMode(modes: readonly Mode[], name: string, column: number, protocolAt?: ProtocolLookup): Mode {
  const found = modes.find((mode) => mode.name === name)
  if (found !== undefined) return found
  if (protocolAt !== undefined && namesMode(name)) {
    const protocol = protocolAt(name)
    return typeof protocol === 'string' ? reject(protocol, column) : protocol
  }
  const meant = modeWithSynonym(name)
  const hint = meant === undefined ? undefined : `${name} is called ${meant} here: write mode=${meant}`
  reject(
    hint ?? `unknown mode ${name}; available: ${joinWithOr(MODE_NAMES)}`,
    column,
    hint === undefined ? nearestWord(name, MODE_NAMES) : undefined,
  )
}
