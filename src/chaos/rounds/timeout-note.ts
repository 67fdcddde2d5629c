/** Tells which timeouts of a user's protocol the faults of its rounds may not have outlasted. */

import { HELD_KINDS, MAX_EXTRA_FAULT_MS } from '../../protocol/mode-chaos.ts'
import { NEVER_MS } from '../../protocol-sim/time-use.ts'
import { exitOfRun, exitOfSuite } from '../../report/exit-codes.ts'
import type { RunResult } from '../../report/result.ts'
import type { LabNote, LabWarning } from '../../report/warning.ts'
import { exit } from '../../util/exit-code-table.ts'
import { formatDuration } from '../../util/units.ts'
import { holdMsFor, type Round } from './round.ts'
import { heldKinds } from './timed-parts.ts'
import { allowedFaultMs, type ProtocolTimeouts } from './timeout-fault-length.ts'

/** Gives the warning and the note to the last round that passed. A run that failed needs none. `searchedMs` is the search's longest fault. */
export function withTimeoutRemarks(run: RunResult, round: Round, timeouts: ProtocolTimeouts, searchedMs: number): RunResult {
  const last = run.suites.findLast((suite) => exitOfSuite(suite) === exit.passed)
  if (last === undefined || exitOfRun(run) === exit.failed) return run
  const coverages = [...run.suites.map(({ exercised }) => exercised?.chaos), run.omitted?.chaos]
  const longestMs = Math.max(...coverages.flatMap((coverage) => HELD_KINDS.map((kind) => coverage?.longestMs?.[kind] ?? 0)))
  const warnings = [...(last.warnings ?? []), ...timerWarnings(round, timeouts, Math.max(longestMs, searchedMs))]
  const notes = [...(last.notes ?? []), ...timeoutNotes(round, timeouts, longestMs)]
  const noted = { ...last, ...(warnings.length > 0 && { warnings }), ...(notes.length > 0 && { notes }) }
  return { ...run, suites: run.suites.map((suite) => (suite === last ? noted : suite)) }
}

/** `longestMs` is the length of the longest partition, pause or crash. There is no warning if the user has bounded the faults. */
export function timerWarnings(round: Round, timeouts: ProtocolTimeouts, longestMs: number): LabWarning[] {
  const { faults, extraFaultMs, lengthMs, failoverMs } = round.choices
  const isBounded = [faults, extraFaultMs, lengthMs, failoverMs, round.limits.profile.longestFaultMs].some((bound) => bound !== undefined)
  const timer = timeouts.timers.find(({ ms }) => ms <= NEVER_MS)
  if (isBounded || timeouts.limitMs === 0 || heldKinds(round).length === 0 || timer === undefined || timer.ms < longestMs) return []
  const missed = `so no fault outlasted the timer ${timer.name} (${seconds(timer.ms)}, on ${timer.node})`
  const advice = `To test it, ${adviceFor(round, timeouts, holdMsFor(timer.ms))}. If no outage may last that long, set faults.longestMs`
  return [{ code: 'timer-not-outlasted', message: `${describeLongest(longestMs)}, ${missed}. ${advice}` }]
}

/** A protocol that rules out partitions, pauses and crashes gets no note. */
export function timeoutNotes(round: Round, timeouts: ProtocolTimeouts, longestMs: number): LabNote[] {
  if (heldKinds({ ...round, limits: round.unlistedLimits }).length === 0 || !(timeouts.readsClock || timeouts.isRefused)) return []
  const advice = adviceFor(round, timeouts, holdMsFor(longestMs))
  const cause = timeouts.isRefused ? 'The simulator cannot run the code' : 'The code reads a clock'
  const message = `${describeLongest(longestMs)}. ${cause}, so its timeouts cannot be seen. If one is longer, ${advice}`
  return [{ code: 'unseen-timeouts', message }]
}

function describeLongest(ms: number): string {
  return ms === 0 ? 'no partition, pause or crash struck' : `the longest fault lasted ${seconds(ms)}`
}

function adviceFor(round: Round, { limitMs }: ProtocolTimeouts, wantedMs: number): string {
  if (heldKinds(round).length === 0) return 'add partition, sleep or kill to --faults'
  if (limitMs === 0) return 'remove faults.long: false from the protocol'
  const allowedMs = allowedFaultMs(round)
  const flag = `--extra-fault ${formatDuration(Math.min(MAX_EXTRA_FAULT_MS, Math.round(wantedMs / 1000) * 1000))}`
  const isBounded = round.limits.profile.longestFaultMs !== undefined && wantedMs > allowedMs
  return `${isBounded ? 'raise faults.longestMs, and ' : ''}give a longer fault, such as ${flag}. With --simulated it takes less time`
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`
}
