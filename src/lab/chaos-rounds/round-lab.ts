/** Writes a round of `splitbrain chaos` as the text of an ordinary lab. */
import { stringify } from 'yaml'
import type { Mode, Settings } from '../../protocol/mode.ts'
import type { ChaosProfile } from '../../protocol/mode-chaos.ts'
import { type Random, seededRandom } from '../../protocol/random.ts'
import { attempt } from '../../util/attempt.ts'
import { systemLimitsOf } from '../commands/chaos/auto/system-limits.ts'
import type { SettingChange } from '../language/command-ast.ts'
import { LAB_PREFIX, modeSubjectOf } from '../language/parser/expectation-parser.ts'
import { optionsFromSettings } from '../run/options-from-settings.ts'
import { firstFaultCommand, secondFaultCommands } from './round-faults.ts'
import { hasOwnRequests, loadCommand, secondLoadCommand } from './round-load.ts'

const FAULT_SECONDS = 20
/** A system with long timeouts gets a longer round, which has room for this many failovers. */
const MIN_FAILOVERS = 6
/** The length of the second part's faults, relative to the first. With its recovery, it makes a round about half as long again. */
const SECOND_PART_SHARE = 0.4
/** With fewer successful operations during the faults, a pass would show too little. */
const MIN_SERVED = 50
const RECOVERY_SECONDS = 30
const MAX_TIMEOUT = '10m'

export interface RoundSpec {
  readonly mode: Mode
  /** The user's settings, which every round keeps. */
  readonly settings: readonly SettingChange[]
  /** The checks beside those that the mode promises. */
  readonly checks: readonly string[]
  readonly seed: number
}

/** Throws UsageError if the user's settings are invalid. */
export function roundLab(spec: RoundSpec): string {
  const random = seededRandom(`${spec.seed}/round`)
  const { mode, settings, nodes, given, bug } = optionsFromSettings(spec.mode, withVariations(spec, random))
  const limits = systemLimitsOf(mode, settings, nodes)
  const seconds = Math.max(FAULT_SECONDS, Math.ceil((MIN_FAILOVERS * limits.failoverMs) / 1000))
  const checks = [...new Set([...(limits.profile.checks ?? []), ...spec.checks])]
  const front = {
    mode: mode.source?.path ?? mode.name,
    seed: String(spec.seed),
    ...Object.fromEntries(given.map(({ name, value }) => [name, value])),
    ...(bug !== 'none' && { 'excuse-bug': 'false' }),
    ...(checks.length > 0 && { checks: checks.join(', ') }),
    limit: `${15 * seconds}s`,
  }
  const load = loadCommand(mode, limits, spec.seed, random)
  const acked = labSubject(mode, 'acked')
  const recovery = recoveryCommands(mode, limits.profile, Math.max(RECOVERY_SECONDS, seconds))
  // A change to a seed's first part would keep the commands that were printed for earlier failures from finding them.
  const firstPart = [
    load,
    '# no verdict if this fails: the system served no request before the first fault',
    `expect ${acked} >= 1 within ${RECOVERY_SECONDS}s`,
    firstFaultCommand(limits, spec.seed),
    `wait ${seconds}s`,
    '# no verdict if this fails: the system served too few requests during the faults',
    `expect ${acked} >= ${MIN_SERVED}`,
    'chaos stop',
    '# no verdict if this fails: no fault struck',
    `expect ${labSubject(mode, 'faults')} >= 1`,
    ...recovery,
  ]
  const secondPart = [
    ...(keepsLoad(mode, limits.profile) ? [] : ['load stop', secondLoadCommand(mode, limits, spec.seed)]),
    ...secondFaultCommands(limits, spec.seed, Math.ceil(SECOND_PART_SHARE * seconds), random),
    ...recovery,
  ]
  const commands = [...firstPart, '# The second part has other faults.', ...secondPart]
  const header = stringify(front, { schema: 'failsafe', lineWidth: 0 })
  return `---\n${header}---\n# Chaos, seed ${spec.seed}\n\n## Faults under load, then recovery\n\`\`\`lab\n> ${commands.join('\n> ')}\n\`\`\`\n`
}

/** Returns the name by which a lab reads its own subject in this mode. */
function labSubject(mode: Mode, name: string): string {
  return modeSubjectOf(mode, name, false) === undefined ? name : `${LAB_PREFIX}${name}`
}

function mustRecover(mode: Mode): boolean {
  return (mode.health.excuseOutage?.(false) ?? null) === null
}

/** Whether one load runs through the whole round. New clients might wait for ever for what the old ones hold, such as a lock. */
function keepsLoad(mode: Mode, { answers }: ChaosProfile): boolean {
  if (hasOwnRequests(mode)) return answers === 'some' || !mustRecover(mode)
  return mode.load?.clients !== undefined
}

/** The final check `termination` only probes with reads, so the round also demands that the load is served again. */
function recoveryCommands(mode: Mode, { answers = 'all' }: ChaosProfile, seconds: number): string[] {
  if (!mustRecover(mode)) return []
  if (!hasOwnRequests(mode)) return [`expect ${labSubject(mode, 'recovered')} within ${seconds}s`]
  const acked = labSubject(mode, 'acked')
  // A failure of a mode's own operation may be an answer, so only successes are counted.
  const someSucceed = ['mark', `expect ${acked} >= 10 within ${seconds}s`]
  if (answers === 'some') return someSucceed
  const unstated =
    '# no verdict if this fails: some requests get no answer. Say whether they must, with recovers.mustAnswer or recovers.mayWait'
  return [
    ...someSucceed,
    'load stop',
    '# These clients never give up, so a kind of request that gets no answer soon blocks them all.',
    `load start clients=3 rate=60/s timeout=${MAX_TIMEOUT}`,
    'mark',
    ...(answers === 'unstated' ? [unstated] : []),
    `expect ${acked} >= ${MIN_SERVED} within ${2 * seconds}s`,
  ]
}

/** Adds a draw of the mode's harmless settings. It leaves out one that touches the user's settings or preset, or conflicts with them. */
function withVariations({ mode, settings: fixed }: RoundSpec, random: Random): readonly SettingChange[] {
  const { settings, nodes } = optionsFromSettings(mode, fixed)
  const taken = [...fixed.map(({ name }) => name), ...Object.keys(mode.presets[settings.preset ?? ''] ?? {})]
  const add = (chosen: readonly SettingChange[], variation: Settings): readonly SettingChange[] => {
    const varied = [...chosen, ...Object.entries(variation).map(([name, value]) => ({ name, value }))]
    const isFree = Object.keys(variation).every((name) => !taken.includes(name))
    return isFree && attempt(() => optionsFromSettings(mode, varied)) !== undefined ? varied : chosen
  }
  const { neededSettings = {}, variations = [] } = mode.chaos?.(settings, nodes) ?? {}
  const needed = Object.entries(neededSettings).flatMap(([name, value]) => (taken.includes(name) ? [] : { name, value }))
  return variations.map((choices) => random.pick(choices)).reduce(add, [...fixed, ...needed])
}
