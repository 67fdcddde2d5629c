/** Tells which timeouts of a user's protocol the faults of its rounds may not have outlasted. */

import { HELD_KINDS, MAX_EXTRA_FAULT_MS } from '../../protocol/mode-chaos.ts'
import { exitOfRun, exitOfSuite } from '../../report/exit-codes.ts'
import type { RunResult } from '../../report/result.ts'
import type { LabNote } from '../../report/warning.ts'
import { exit } from '../../util/exit-code-table.ts'
import { formatDuration } from '../../util/units.ts'
import { holdMsFor, type Round } from './round.ts'
import { heldKinds } from './timed-parts.ts'
import { allowedFaultMs, type ProtocolTimeouts } from './timeout-fault-length.ts'

/** Gives the notes to the last round that passed. A run that failed needs none. */
export function withTimeoutNotes(run: RunResult, round: Round, timeouts: ProtocolTimeouts): RunResult {
  const last = run.suites.findLast((suite) => exitOfSuite(suite) === exit.passed)
  if (last === undefined || exitOfRun(run) === exit.failed) return run
  const coverages = [...run.suites.map(({ exercised }) => exercised?.chaos), run.omitted?.chaos]
  const longestMs = Math.max(...coverages.flatMap((coverage) => HELD_KINDS.map((kind) => coverage?.longestMs?.[kind] ?? 0)))
  const added = timeoutNotes(round, timeouts, longestMs)
  if (added.length === 0) return run
  const noted = { ...last, notes: [...(last.notes ?? []), ...added] }
  return { ...run, suites: run.suites.map((suite) => (suite === last ? noted : suite)) }
}

/** `longestMs` is the length of the longest partition, pause or crash. A protocol that rules out all three gets no note. */
export function timeoutNotes(round: Round, timeouts: ProtocolTimeouts, longestMs: number): LabNote[] {
  if (heldKinds({ ...round, limits: round.unlistedLimits }).length === 0) return []
  const longest = longestMs === 0 ? 'no partition, pause or crash struck' : `the longest fault of the rounds lasted ${seconds(longestMs)}`
  const notes: LabNote[] = []
  const [timer] = timeouts.timers
  if (timer !== undefined && timer.ms >= longestMs) {
    const advice = adviceFor(round, timeouts, holdMsFor(timer.ms))
    const missed = `so no fault outlasted the timer ${timer.name} (${seconds(timer.ms)}, on ${timer.node})`
    notes.push({ code: 'timer-not-outlasted', message: `${longest}, ${missed}. To test it, ${advice}` })
  }
  if (timeouts.readsClock || timeouts.isRefused) {
    const advice = adviceFor(round, timeouts, holdMsFor(longestMs))
    const cause = timeouts.isRefused ? 'The simulator cannot run the code' : 'The code reads a clock'
    notes.push({ code: 'unseen-timeouts', message: `${longest}. ${cause}, so its timeouts cannot be seen. If one is longer, ${advice}` })
  }
  return notes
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
