/**
 * Makes the search keep the user's settings. A protocol of the public API takes them as overrides. In a core mode each seed draws its own
 * cluster, with the timeouts that its checks assume, so the search takes only the seeds that agree with the user.
 */

import { optionsFromSettings } from '../../lab/run/options-from-settings.ts'
import type { RunOptions } from '../../lab/run/run-options.ts'
import { checkSetting, presetSettingNames } from '../../language/setting-parser.ts'
import { requireMachineMode } from '../../modes/load-mode.ts'
import { withSimulation } from '../../modes/load-simulation.ts'
import { usesProtocolApi } from '../../protocol/machine-mode.ts'
import type { Mode, Settings } from '../../protocol/mode.ts'
import type { Scenario } from '../../sim/runner/scenario.ts'
import type { SimOverrides, SimulatedMode } from '../../sim/simulation.ts'

export type ChosenOptions = Pick<RunOptions, 'nodes' | 'bug' | 'settings' | 'given'>

export interface KeptSettings {
  /** Absent if the user left the number of nodes open. */
  readonly nodes: number | undefined
  /** The settings of the protocol that the user gave, also through a preset, in normal form. */
  readonly settings: Settings
  /** The settings of the lab that the simulator lacks, such as `sync=never`, each as `NAME=VALUE`. */
  readonly unsupported: readonly string[]
}

/** The settings of the lab that the simulator has too. */
const SHARED_SETTINGS = ['nodes', 'bug', 'preset']

export function keptSettingsOf(mode: Mode, { nodes, settings, given }: ChosenOptions): KeptSettings {
  const names = [...new Set([...presetSettingNames(mode, given), ...given.map(({ name }) => name)])]
  const isOfProtocol = (name: string): boolean => mode.settings.some((spec) => spec.name === name)
  const defaults = optionsFromSettings(mode, []).settings
  const unsupported = names.filter((name) => !isOfProtocol(name) && !SHARED_SETTINGS.includes(name) && settings[name] !== defaults[name])
  return {
    nodes: names.includes('nodes') ? nodes : undefined,
    settings: Object.fromEntries(Object.entries(settings).filter(([name]) => names.includes(name) && isOfProtocol(name))),
    unsupported: unsupported.map((name) => `${name}=${settings[name]}`),
  }
}

/** What the seeds of a search run. */
export interface SearchSubject extends SimOverrides {
  readonly mode: SimulatedMode
  readonly bug?: string
  accepts(scenario: Scenario): boolean
}

export async function searchSubjectOf(given: Mode, options: ChosenOptions): Promise<SearchSubject> {
  const kept = keptSettingsOf(given, options)
  const settings = Object.keys(kept.settings).length === 0 ? undefined : kept.settings
  const overrides = usesProtocolApi(requireMachineMode(given, 'the search')) ? { nodes: kept.nodes, settings } : {}
  const mode = await withSimulation(given, overrides)
  const accepts = (scenario: Scenario): boolean => keepsSettings(mode, scenario, kept)
  return { mode, ...overrides, ...(options.bug !== 'none' && { bug: options.bug }), accepts }
}

/** Whether a run starts with the user's settings, and no fault may change one of them. */
function keepsSettings(mode: Mode, scenario: Scenario, { nodes, settings }: KeptSettings): boolean {
  if (nodes !== undefined && scenario.nodes.length !== nodes) return false
  return Object.entries(settings).every(([name, value]) => {
    const drawn = checkSetting(mode.settings, name, scenario.settings[name] ?? '')
    return drawn.ok && drawn.value === value && !mayChange(scenario, name)
  })
}

function mayChange({ faults, liveSettingValues }: Scenario, name: string): boolean {
  if ((faults.settings ?? 0) === 0) return false
  return liveSettingValues === null || Object.hasOwn(liveSettingValues, name)
}

export function formatKeptSettings({ nodes, settings }: KeptSettings): string {
  const words = Object.entries({ ...(nodes !== undefined && { nodes }), ...settings }).map(([name, value]) => `${name}=${value}`)
  return words.join(' ')
}
