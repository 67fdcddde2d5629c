/** Says early that the shrinking of a run on real servers cannot give a short lab, so that the user need not wait for its time limit. */
import { plural } from '../../util/plural.ts'
import { removableSteps } from './search/reducing-edits.ts'
import type { Failing } from './search/search.ts'
import { MAX_REAL_JOBS } from './trials.ts'

/** Removing halves needs about this many replays for each halving, with their confirmations. */
const REPLAYS_PER_HALVING = 8
const STOP = 'Press ctrl-c to stop; the report of the original run is written already'

/** `failing` is the run as it was recorded, or null if that did not fail again. Returns null if the time that is left may suffice. */
export function poorOutlookOf(failing: Failing | null, leftMs: number): string | null {
  if (failing === null) return `The run's own commands did not bring the failure back, so removing some cannot succeed. ${STOP}`
  const replayMs = failing.replays[0].result.ms
  const steps = removableSteps(failing.script).length
  const neededMs = (REPLAYS_PER_HALVING * Math.log2(Math.max(1, steps)) * replayMs) / MAX_REAL_JOBS
  if (neededMs <= leftMs) return null
  const facts = `A replay takes ${Math.round(replayMs / 1000)} s, and ${plural(steps, 'command')} could go`
  return `${facts}, so the lab will stay long. That needs about --minimise-time ${Math.ceil((2 * neededMs) / 60_000)}m. ${STOP}`
}
