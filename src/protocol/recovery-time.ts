/** The time in which a system must serve again after its faults, and the setting that states it. */
import { parseDuration } from '../util/units.ts'
import type { EndpointId } from './machine.ts'
import type { Mode, SettingSpec, Settings } from './mode.ts'

/** The setting of real servers. A user's protocol has `recovers.withinMs` instead, which the simulator reads too. */
export const RECOVERY_TIME_SETTING: SettingSpec = {
  name: 'recovery-time',
  kind: 'duration',
  keyword: 'auto',
  defaultValue: 'auto',
  live: false,
  help: 'how long a node or key may still refuse requests after the faults; auto is 60s, or three times the failover time if that is longer',
}

/** The lab cannot see what a command of `act` or `exec` is meant to do. */
export const OUT_OF_SERVICE_SETTING: SettingSpec = {
  name: 'out-of-service',
  kind: 'nodes',
  choices: ['none'],
  defaultValue: 'none',
  live: false,
  help: 'the nodes that the lab makes refuse requests on purpose, as with act or exec, and that need not serve at its end',
}

export function outOfServiceNodes(mode: Mode, settings: Settings): readonly EndpointId[] {
  const value = settings[OUT_OF_SERVICE_SETTING.name] ?? 'none'
  return hasRecoveryTimeSetting(mode) && value !== 'none' ? value.split(',') : []
}

const SERVER_DEFAULT_MS = 60_000
const PROTOCOL_DEFAULT_MS = 30_000
/** After a fault, one timeout may end its dead connections, and two more may pass in an election with a split vote. */
export const RECOVERY_FAILOVERS = 3

export interface RecoveryTime {
  readonly ms: number
  /** The time that the user has stated, or 0. */
  readonly statedMs: number
  /** A sentence that names the setting which allows longer. */
  readonly advice: string
}

export function hasRecoveryTimeSetting({ driver, settings }: Mode): boolean {
  return driver !== undefined && settings.some(({ name }) => name === RECOVERY_TIME_SETTING.name)
}

export function recoveryTimeOf(mode: Mode, settings: Settings, nodes: number): RecoveryTime {
  const { mustAnswer, choices } = mode.chaos?.(settings, nodes) ?? {}
  if (hasRecoveryTimeSetting(mode)) {
    const statedMs = parseDuration(settings[RECOVERY_TIME_SETTING.name] ?? '')
    const defaultMs = Math.max(SERVER_DEFAULT_MS, RECOVERY_FAILOVERS * (choices?.failoverMs ?? 0))
    const place = mode.source === undefined ? "the lab's front matter" : "the service file or the lab's front matter"
    return { ms: statedMs ?? defaultMs, statedMs: statedMs ?? 0, advice: `To allow longer, set recovery-time in ${place}, or with --set` }
  }
  const statedMs = mustAnswer?.withinMs
  const isUsersProtocol = mode.source !== undefined && mode.driver === undefined
  const advice = isUsersProtocol ? 'To allow longer, set recovers.withinMs in the protocol' : 'To allow longer, use --patience'
  return { ms: statedMs ?? PROTOCOL_DEFAULT_MS, statedMs: statedMs ?? 0, advice }
}
