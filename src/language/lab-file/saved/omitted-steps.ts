/** Finds the steps of a session that a saved lab cannot repeat, or for which it would get a warning. */
import { innermostCommand } from '../../command-classification.ts'
import { isUndecided, loadsOf } from './seen-loads.ts'
import type { SavedStep, SessionEnd, TranscriptEntry } from './session-types.ts'

/** The reason for each step that is left out. */
export type Omissions = ReadonlyMap<SavedStep, string>

export function omissionsOf(steps: readonly SavedStep[], end: SessionEnd | undefined): Omissions {
  const omissions = new Map<SavedStep, string>()
  const ofUndecidedLoads = loadsOf(steps, end).flatMap((load) => (isUndecided(load) ? load.steps : []))
  for (const step of steps) {
    const { entry, command } = step
    if (innermostCommand(command).name === 'drop') omissions.set(step, 'message numbers differ from run to run')
    else if (command.effect === 'wait' && waitedInStoppedTime(entry)) omissions.set(step, 'a script cannot wait while time is stopped')
    else if (ofUndecidedLoads.includes(step)) omissions.set(step, 'no request of the load had ended')
    else if (checksStateUnderLoad(step, end)) omissions.set(step, 'under load, timing decides whether the nodes are at rest')
    else if (isUndecidedCheck(step)) omissions.set(step, 'the check had no verdict')
  }
  return omissions
}

export function omissionSentences(omissions: Omissions): readonly string[] {
  const told = [...omissions].filter(([{ entry }]) => entry.printed?.answer.status !== 'refused')
  return [...Map.groupBy(told, ([, reason]) => reason)].map(
    ([reason, group]) => `Not saved: ${group.map(([{ command }]) => command.text).join(', ')} (${reason}).`,
  )
}

export function waitedInStoppedTime({ speed, startMs, endMs, printed }: TranscriptEntry): boolean {
  return speed === 0 && (endMs > startMs || printed === null || printed.answer.status === 'unknown')
}

/** A check that found a violation is the point of its session, and stays. */
function checksStateUnderLoad({ entry: { seen, printed }, command }: SavedStep, end: SessionEnd | undefined): boolean {
  const verdicts = printed?.answer.verdicts ?? []
  if (command.name !== 'check' || seen?.hasLoad !== true || verdicts.some(({ verdict }) => verdict === 'invalid')) return false
  return verdicts.some(({ name }) => end?.stateChecks.includes(name))
}

/** A new run may well decide the check, and `unknown` claims nothing. A lab file's own `check` stays as its author wrote it. */
function isUndecidedCheck({ entry: { seen, printed }, command }: SavedStep): boolean {
  const verdicts = printed?.answer.verdicts?.map(({ verdict }) => verdict) ?? []
  return command.name === 'check' && seen !== undefined && verdicts.includes('unknown') && !verdicts.includes('invalid')
}
