/**
 * Turns a scenario into a calm one. Under many faults few operations finish, so a mistake that needs a whole operation to overtake one late
 * message seldom shows. Here clients at different nodes compete for one key, many messages are late, and the only outages are quick restarts.
 */

import { seededRandom } from '../protocol/random.ts'
import { MS } from '../protocol/time.ts'
import { isTimedSeed } from '../sim/runner/scenario.ts'
import type { Program } from '../user-protocol/resolved-definition.ts'
import { allowedFaults, type CustomScenario, faultModelOf, mayPin } from './scenario.ts'

/** The delay of a late message outlasts the usual retry timers, of 50 to 300 ms. The other times are multiples of it. */
const LATE_MS = [300, 600]
const STALE_AGE_FACTOR = 6
const TIMEOUT_FACTOR = 4

export function calmScenario(program: Program, scenario: CustomScenario): CustomScenario {
  const random = seededRandom(`${scenario.seed}/calm`)
  const allowed = allowedFaults(program)
  const lateUs = random.pick(LATE_MS) * MS
  // Short runs are cheap, and often reach the first ballots and ids, which a restart may use again.
  const faultPhaseUs = random.pick([1, 2, 4, 8]) * lateUs
  const calm: CustomScenario = {
    ...scenario,
    preset: 'calm with stale messages',
    network: {
      ...scenario.network,
      // A lost or late write leaves a replica behind, which a stale answer can then confirm.
      loss: allowed.loss ? random.pick([0, 0.1, 0.25]) : 0,
      duplicate: allowed.duplicate ? 0.02 : 0,
      jitterUs: random.pick([200, 2 * MS]),
      late: random.pick([0.02, 0.02, 0.25]),
      lateUs,
    },
    staleMessages: {
      hold: random.pick([0.05, 0.3]),
      repeat: random.pick([0.2, 0.6]),
      overtake: random.pick([0, 0, 0.3]),
      maxAgeUs: Math.min(faultModelOf(program, scenario).delayUs, STALE_AGE_FACTOR * lateUs),
    },
    syncUs: [50, 200],
    faults: {},
    faultEveryUs: lateUs / random.pick([1, 4]),
    faultHoldUs: Math.min(scenario.faultHoldUs, 10 * MS),
    faultPhaseUs,
    maxFaultPhaseUs: Math.max(faultPhaseUs, scenario.maxFaultPhaseUs),
    thinkUs: Math.ceil(lateUs / random.pick([4, 16])),
    timeoutUs: TIMEOUT_FACTOR * lateUs,
    keys: ['x'],
    // If only a leader serves, clients that keep to their nodes do not compete.
    pinned: mayPin(program) ? random.pick([1, 1, 0.2]) : 0,
  }
  if (!isTimedSeed(scenario.seed)) return calm
  return { ...calm, preset: 'calm with timed faults', network: { ...calm.network, loss: 0, duplicate: 0, late: 0 } }
}
