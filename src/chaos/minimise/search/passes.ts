/** The passes of the strategy. Each takes a failing script, and returns one that fails too. */
import { exit } from '../../../util/exit-code-table.ts'
import { isCheckOf } from '../printing/lab-text.ts'
import { hasRoles } from '../printing/node-names.ts'
import { readRecording } from '../recording/recording.ts'
import { exitCodeOf } from '../replayer.ts'
import { hasLoad, type Script } from '../script.ts'
import * as hardening from './hardening-edits.ts'
import { scriptsWithLaggingReplica } from './lagging-replica.ts'
import * as reducing from './reducing-edits.ts'
import type { Failing, Search } from './search.ts'
import { scriptsAsRecorded, scriptsWithoutFaults, scriptsWithRequests } from './starting-scripts.ts'

/** Returns null if the failure did not come back. */
export type Start = (search: Search) => Promise<Failing | null>
/** Returns null to end its attempt. */
export type Pass = (search: Search, current: Failing) => Promise<Failing | null>

/** How many scripts with single requests are tried for one run. A replay on real servers takes ten times as long. */
const QUICK_TRIES = { simulated: 8, real: 4 }
const SETTLING_PAUSES_MS = [300, 1500]
const PAUSE_MARGIN = 1.5

/** On real programs, a race between requests seldom comes back with single requests, but soon under the same load. */
export const repeatWithoutFaults: Start = (search) => {
  const { recording } = search
  const watchable = search.isSimulated ? [] : recording.violations.filter(({ check }) => isCheckOf(recording.mode, check))
  const scripts = watchable.flatMap((violation) =>
    scriptsWithoutFaults(recording, violation).flatMap((script) => hardening.withWatch(script, violation.check)),
  )
  return search.repeat(scripts.slice(0, 1), [1], recording.violations)
}

export const repeatWithWitness: Start = (search) => {
  const { recording } = search
  const scripts = inTurns(recording.violations.map((violation) => scriptsWithRequests(recording, violation)))
  return search.repeat(firstFew(search, scripts), [1], recording.violations)
}

export const repeatWithLaggingReplica: Start = (search) => {
  const { recording } = search
  const scripts = recording.violations.flatMap((violation) => scriptsWithLaggingReplica(recording, violation))
  return search.repeat(scripts.slice(0, 1), [1], recording.violations)
}

export const repeatAsRecorded: Start = (search) => {
  const { recording } = search
  const scripts = inTurns(recording.violations.map((violation) => scriptsAsRecorded(recording, violation)))
  return search.repeat(scripts, timingsOf(search), recording.violations)
}

/** Real servers may use up the time before the later attempts end, so they first get a reliable lab that keeps its load. */
export const repeatOnRealServers: Start = async (search) => (search.isSimulated ? null : repeatAsRecorded(search))

export const repeatWithLongLoad: Start = (search) => {
  const { recording } = search
  // A watch may repeat the fault, and so keep it in force for longer than the system must survive.
  if (recording.limitsFaults) return Promise.resolve(null)
  const watchable = recording.violations.filter(({ check }) => isCheckOf(recording.mode, check))
  const scripts = watchable.flatMap((violation) => {
    const nearest = scriptsAsRecorded(recording, violation).slice(0, 1)
    return nearest.flatMap((script) => hardening.withWatch(script, violation.check))
  })
  return search.repeat(scripts, [1], recording.violations)
}

export const repeatWithAnyRequests: Start = (search) => {
  const { recording } = search
  const scripts = inTurns(recording.violations.map((violation) => scriptsWithRequests(recording, violation)))
  return search.repeat(scripts, timingsOf(search), recording.violations)
}

/** Takes the requests from the witness of a replay, whose history is short and has fewer faults than the original. */
export const replaceLoad: Pass = async (search, { script, replays }) => {
  if (!hasLoad(script)) return null
  for (const { result, violation } of replays) {
    if (result.folder === null || search.signal.aborted) continue
    const replayed = await readRecording(result.folder, search.recording.mode)
    const own = replayed.violations.filter(({ check }) => check === violation.check)
    const scripts = inTurns(own.map((one) => scriptsWithRequests(replayed, one)))
    const found = await search.repeat(firstFew(search, scripts), [1], [violation])
    if (found !== null) return found
  }
  return null
}

/** Ends the attempt if its script has failed in only one of its real runs. Chance would decide which edits are kept. */
export const requireSecondFailure: Pass = async (search, current) => (search.isSimulated || current.replays.length > 1 ? current : null)

export const narrowLoad: Pass = (search, current) => search.sweep(current, reducing.narrowLoad(current.replays[0].violation))

export const halveClients: Pass = (search, current) => search.sweep(current, reducing.halveClients)

/** Removes halves of the steps, then quarters, and so on down to single steps. */
export const removeSteps: Pass = async (search, current) => {
  let best = await search.sweep(current, reducing.removeLoad)
  let size = reducing.removableSteps(best.script).length
  do {
    size = Math.max(1, Math.ceil(Math.min(size, reducing.removableSteps(best.script).length) / 2))
    // A replay on real servers takes its time. The second sweep removes the steps whose time a fault needs.
    if (!search.isSimulated && !search.recording.limitsFaults) best = await search.sweep(best, reducing.removeChunks(size, 'saved'))
    best = await search.sweep(best, reducing.removeChunks(size, 'kept'))
  } while (size > 1)
  return best
}

export const simplifySteps: Pass = async (search, current) => {
  const ofTime = search.recording.limitsFaults ? [] : [reducing.removeLastRepairs, reducing.removePauses]
  let best = current
  for (const edits of [reducing.spareProcesses, ...ofTime, reducing.removeAllOptions, reducing.removeOptions])
    best = await search.sweep(best, edits)
  return best
}

export const resetSettings: Pass = (search, current) => search.sweep(current, reducing.resetDrawnSettings(search.recording))

export const showLastRead: Pass = (search, current) =>
  search.replaceBy(current, hardening.withLastRead(current.script, current.replays[0].violation))

/** Adds the write unless the lab is seen to pass without its deliberate bug. */
export const addFirstWrite: Pass = async (search, current) => {
  const { script, replays } = current
  if (script.settings.bug !== undefined) {
    const control = await search.replayer.replay(script, { ...replays[0].conditions, withoutBug: true }, [], search.signal)
    if (exitCodeOf(control) === exit.passed) return current
  }
  return search.replaceBy(current, hardening.withFirstWrite(script, search.recording.mode))
}

/** Takes each change under which the script fails more often. Roles and longer pauses help on real processes, so as often is enough. */
export const harden: Pass = async (search, current) => {
  const { mode, limitsFaults } = search.recording
  let best = search.accept((await search.score(current.script, current, 0)) ?? current)
  if (hasRoles(mode) && !best.script.usesRoles) best = await improve(search, best, [{ ...best.script, usesRoles: true }], 0)
  if (limitsFaults) return best
  const before = best
  best = await improve(search, best, [hardening.withLongerPauses(best.script, PAUSE_MARGIN)], 0)
  if (best === before) best = await improve(search, best, [hardening.withLongerPauses(best.script, 1)], 0)
  best = await improve(search, best, [hardening.withCertainFaults(best.script)], 0)
  best = await improve(search, best, [hardening.withLongerDelays(best.script)], 1)
  best = await improve(search, best, [hardening.withRequestsToAnyNode(best.script)], 1)
  best = await improve(search, best, [hardening.withLongerPauses(best.script, 2)], 1)
  if (!search.isSimulated) return best
  for (const ms of SETTLING_PAUSES_MS) best = await improve(search, best, hardening.withAddedPause(best.script, ms), 1)
  return best
}

/** A failure that needs a load comes at a random moment, so the lab should wait for it. */
export const waitForViolation: Pass = async (search, current) => {
  const { check } = current.replays[0].violation
  if (!isCheckOf(search.recording.mode, check) || search.recording.limitsFaults) return current
  for (const script of hardening.withWatch(current.script, check)) {
    const watching = await improve(search, current, [script], 0)
    if (watching !== current) return watching
  }
  return current
}

/** Goes on with each script that fails under at least `gain` more conditions than the best so far. */
async function improve(search: Search, current: Failing, scripts: readonly Script[], gain: number): Promise<Failing> {
  let best = current
  for (const script of scripts) {
    const least = best.replays.length + gain
    if (least > search.conditions.length) break
    best = search.accept((await search.score(script, best, least)) ?? best)
  }
  return best
}

function firstFew({ isSimulated }: Search, scripts: readonly Script[]): Script[] {
  return scripts.slice(0, isSimulated ? QUICK_TRIES.simulated : QUICK_TRIES.real)
}

function timingsOf({ isSimulated, recording }: Search): number[] {
  return isSimulated ? [...new Set([1, recording.timing ?? 1, 2, 3])] : [1, 2]
}

/** Takes the scripts of the two most promising violations in turn, and then those of the others. */
function inTurns([first = [], second = [], ...others]: readonly (readonly Script[])[]): Script[] {
  const turns = Array.from({ length: Math.max(first.length, second.length) }, (_, at) => [first[at] ?? [], second[at] ?? []].flat())
  return [...turns.flat(), ...others.flat()]
}
