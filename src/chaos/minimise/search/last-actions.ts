/** Looks for the finding of a long round in the short labs of its last actions, which need far fewer replays than removing commands does. */

import { optionsFromSettings } from '../../../lab/run/options-from-settings.ts'
import { HELD_KINDS } from '../../../protocol/mode-chaos.ts'
import { finalChecksOf } from '../../../protocol/mode-checks.ts'
import { type RoundSpec, roundAsGiven } from '../../rounds/round.ts'
import type { ActionSteps } from '../../short-labs/action-steps.ts'
import type { Played } from '../../short-labs/repeating-lab.ts'
import { outcomeOf } from '../../short-labs/short-lab-outcome.ts'
import { ShortLabPlan } from '../../short-labs/short-lab-plan.ts'
import { type ShortLab, shortLabText } from '../../short-labs/short-lab-text.ts'
import { discoverSteps } from '../../short-labs/step-discovery.ts'
import { changedSettings, isCheckOf } from '../printing/lab-text.ts'
import { type Recording, readRecording } from '../recording/recording.ts'
import { isActionOfChaos } from '../script.ts'
import { isSameViolation, type Violation, violationsOf } from '../violation.ts'
import type { Failing, Search } from './search.ts'
import { lastMomentOf, scriptsAsRecorded } from './starting-scripts.ts'

/** Chaos runs about this many actions at once. */
const LAST_ACTIONS = 4
/** The share of the time limit that these labs get, once their steps are known. The finding may have nothing to do with an action. */
const TIME_SHARE = 0.4

export async function repeatInShortLab(search: Search): Promise<Failing | null> {
  const { recording, signal, jobs } = search
  const names = lastActionsOf(recording)
  if (names.length === 0) return null
  const spec = specOf(recording, names)
  const round = roundAsGiven(spec)
  const options = { ...optionsFromSettings(spec.mode, spec.settings), baseDir: search.baseDir, patience: 1, attach: false }
  const actions: ActionSteps[] = []
  await discoverSteps({ round, options, overlaps: true, signal }, (found) => void actions.push(...('answer' in found ? [] : found)))
  const endMs = performance.now() + TIME_SHARE * search.limitMs
  const plan = new ShortLabPlan(round, actions, String(recording.seed), 0)
  const play = async (lab: ShortLab | null): Promise<Played | null> => {
    const suite = lab && (await search.replayer.play(shortLabText(spec, round, lab), signal))
    return lab && suite && { lab, suite }
  }
  while (!signal.aborted && performance.now() < endMs) {
    const played = (await Promise.all(Array.from({ length: jobs }, () => play(plan.next())))).filter((one) => one !== null)
    if (played.length === 0) return null
    for (const { lab, suite } of played) plan.record(lab, outcomeOf(suite))
    for (const { suite } of played) {
      const isFound = violationsOf(suite).some((found) => isSought(recording, found))
      const failing = isFound && suite.folder !== null ? await repeatRecorded(search, suite.folder) : null
      // A lab that has met the failure by luck does not end the search.
      if (failing !== null && failing.replays.length > 1) return failing
    }
  }
  return null
}

/** Returns the names of the actions that chaos began last before the violation. */
function lastActionsOf(recording: Recording): string[] {
  const [violation] = recording.violations
  const endMs = violation === undefined ? 0 : lastMomentOf(recording, violation)
  const earlier = recording.steps.filter((step) => isActionOfChaos(step) && step.beginMs <= endMs)
  return [...new Set(earlier.slice(-LAST_ACTIONS).flatMap(({ command }) => command.words[0] ?? []))]
}

/** The labs use only the kinds of fault that the round was allowed to use, since the system may not be meant to survive others. */
function specOf(recording: Recording, actions: readonly string[]): RoundSpec {
  const { mode, seed, result } = recording
  const settings = Object.entries(changedSettings(recording)).flatMap(([name, value]) => (name === 'seed' ? [] : { name, value }))
  const { excluded = {} } = result?.exercised?.chaos ?? {}
  const faults = HELD_KINDS.filter((kind) => !(kind in excluded))
  const checks = (result?.checks ?? [])
    .map(({ name }) => name)
    .filter((name) => isCheckOf(mode, name) && !finalChecksOf(mode).includes(name))
  return { mode, settings, checks, seed, choices: { actions, ...(result !== null && faults.length > 0 && { faults }) } }
}

function isSought({ violations }: Recording, found: Violation): boolean {
  return violations.some((sought) => isSameViolation(sought, found))
}

/** Turns the run of a short lab into a script, which the later passes can edit. */
async function repeatRecorded(search: Search, folder: string): Promise<Failing | null> {
  const played = await readRecording(folder, search.recording.mode)
  const shown = played.violations.filter((found) => isSought(search.recording, found))
  const scripts = shown.slice(0, 1).flatMap((violation) => scriptsAsRecorded(played, violation))
  return search.repeat(scripts, [1], search.recording.violations)
}
