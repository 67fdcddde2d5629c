/** Writes a round of `splitbrain chaos` as the text of an ordinary lab. */

import { stringify } from 'yaml'
import { labContext } from '../../lab/context/lab-file-context.ts'
import { optionsFromSettings } from '../../lab/run/options-from-settings.ts'
import type { SettingChange } from '../../language/command-ast.ts'
import { parseLab } from '../../language/lab-file/lab-file-parser.ts'
import type { Settings } from '../../protocol/mode.ts'
import type { ChaosProfile } from '../../protocol/mode-chaos.ts'
import { type Random, seededRandom } from '../../protocol/random.ts'
import { LabForecast } from '../../runner/lab-forecast.ts'
import { attempt } from '../../util/attempt.ts'
import { actionPart, membershipPart, operatorSeconds, restartPart } from './operator-parts.ts'
import { hasExternalNodes, hasLoad, type Round, type RoundSpec, roundOf } from './round.ts'
import { crashPart, damagePart, firstPart, inTurnPart, secondPart } from './round-parts.ts'
import { actionRecoveryCommands, actionRecoverySeconds, recoverySeconds } from './round-recovery.ts'
import { commandsWithoutLoad } from './round-without-load.ts'
import { extraFaultPart, longFaultParts, missingLongFaultPart, slowEpisodesPart, timedSeconds, timeoutFaultPart } from './timed-parts.ts'

const PARTS = [
  firstPart,
  secondPart,
  actionPart,
  inTurnPart,
  longFaultParts,
  slowEpisodesPart,
  extraFaultPart,
  membershipPart,
  crashPart,
  restartPart,
  // A node with damaged files need not do what it did before.
  actionRecoveryCommands,
  damagePart,
  timeoutFaultPart,
  missingLongFaultPart,
]
/** A lab's time limit, in lengths of its first part. */
const LIMIT_FACTOR = 15
const MIN_LIMIT_SECONDS = 300
/** Other people's servers may need a minute for each start, and their rounds have several more. */
const EXTERNAL_LIMIT_SECONDS = 600
/** Each part of a round waits for a recovery, and so does each long fault and each crash. */
const MAX_RECOVERIES = 14

export interface LabBody {
  readonly title: string
  readonly heading: string
  readonly commands: readonly string[]
}

/** Throws UsageError if the user's settings or choices are invalid. */
export function roundLab(spec: RoundSpec): string {
  return generatedLab(spec, (round) => ({
    title: `Chaos, seed ${spec.seed}`,
    heading: `Faults${hasLoad(round.mode) ? ' under load' : ''}, then recovery`,
    commands: hasLoad(round.mode) ? PARTS.flatMap((part) => part(round)) : commandsWithoutLoad(round),
  }))
}

/** Returns a lab of one block, with the settings, the checks and the time limit of a round. */
export function generatedLab(spec: RoundSpec, bodyOf: (round: Round) => LabBody): string {
  const random = seededRandom(`${spec.seed}/round`)
  const options = optionsFromSettings(spec.mode, withVariations(spec, random))
  const { mode, given, bug } = options
  const round = roundOf(spec, options, random)
  const checks = [...new Set([...(round.limits.profile.checks ?? []), ...spec.checks])]
  const usualSeconds = Math.max(MIN_LIMIT_SECONDS, LIMIT_FACTOR * round.seconds) + (hasExternalNodes(round) ? EXTERNAL_LIMIT_SECONDS : 0)
  const furtherSeconds = timedSeconds(round) + operatorSeconds(round)
  const isUsual = furtherSeconds === 0 && round.statedRecoveryMs === 0 && round.limits.roundTripMs === 0
  const limitSeconds = usualSeconds + (isUsual ? 0 : furtherSeconds + MAX_RECOVERIES * recoverySeconds(round))
  const front = {
    mode: mode.source?.path ?? mode.name,
    seed: String(spec.seed),
    ...Object.fromEntries(given.map(({ name, value }) => [name, value])),
    ...(bug !== 'none' && { 'excuse-bug': 'false' }),
    ...(checks.length > 0 && { checks: checks.join(', ') }),
    limit: `${limitSeconds + actionRecoverySeconds(round)}s`,
  }
  const { title, heading, commands } = bodyOf(round)
  const header = stringify(front, { schema: 'failsafe', lineWidth: 0 })
  return `---\n${header}---\n# ${title}\n\n## ${heading}\n\`\`\`lab\n> ${commands.join('\n> ')}\n\`\`\`\n`
}

/** Returns how long a round takes if the system starts and recovers at once. Throws UsageError as `roundLab` does. */
export function plannedRoundMs(spec: RoundSpec): number {
  const parsed = parseLab(roundLab(spec), 'round.md', { ...labContext, protocolAt: () => spec.mode })
  const [labRun] = parsed.ok ? parsed.lab.runs : []
  // The run of a round reports its problems, with their lines.
  return labRun === undefined ? 0 : new LabForecast(labRun).plannedMs
}

/** Adds a draw of the mode's harmless settings. It leaves out one that touches the user's settings or preset, or conflicts with them. */
function withVariations(spec: RoundSpec, random: Random): readonly SettingChange[] {
  const { mode } = spec
  const { profile, taken } = givenSetup(spec)
  const add = (chosen: readonly SettingChange[], variation: Settings): readonly SettingChange[] => {
    const varied = [...chosen, ...Object.entries(variation).map(([name, value]) => ({ name, value }))]
    const isFree = Object.keys(variation).every((name) => !taken.includes(name))
    return isFree && attempt(() => optionsFromSettings(mode, varied)) !== undefined ? varied : chosen
  }
  return (profile.variations ?? []).map((choices) => random.pick(choices)).reduce(add, withNeededSettings(spec))
}

/** Returns the user's settings, and those that the system needs unless the user has given others. */
export function withNeededSettings(spec: RoundSpec): readonly SettingChange[] {
  const { profile, taken } = givenSetup(spec)
  const needed = Object.entries(profile.neededSettings ?? {}).flatMap(([name, value]) => (taken.includes(name) ? [] : { name, value }))
  return [...spec.settings, ...needed]
}

/** `taken` are the names of the settings that the user has given, also through a preset. */
function givenSetup({ mode, settings: fixed }: RoundSpec): { readonly profile: ChaosProfile; readonly taken: readonly string[] } {
  const { settings, nodes } = optionsFromSettings(mode, fixed)
  const taken = [...fixed.map(({ name }) => name), ...Object.keys(mode.presets[settings.preset ?? ''] ?? {})]
  return { profile: mode.chaos?.(settings, nodes) ?? {}, taken }
}
