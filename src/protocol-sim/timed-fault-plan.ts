/** Chooses the timed faults of a seed, within the faults that the protocol allows. */
import { seededRandom } from '../protocol/random.ts'
import { MS } from '../protocol/time.ts'
import type { TimedFaultPlan } from '../sim/nemesis/timed-faults.ts'
import type { Scenario } from '../sim/runner/scenario.ts'
import type { Program } from '../user-protocol/resolved-definition.ts'
import { allowedFaults, faultModelOf } from './scenario.ts'
import type { TimeUse } from './time-use.ts'

export function drawTimedFaults(program: Program, scenario: Scenario, time: TimeUse): TimedFaultPlan {
  const random = seededRandom(`${scenario.seed}/timed faults`)
  const { delayUs, outageUs } = faultModelOf(program, scenario)
  // Under the user's own bound on a fault's length, two faults in a row would act as a longer one.
  const isBounded = program.definition.faults?.longestMs !== undefined
  const restarts = allowedFaults(program).crash ? random.pick(isBounded ? [0, 1] : [0, 0, 2, 5]) : 0
  const lengthsUs = (): number[] => time.timers(false).map(({ ms }) => Math.ceil(ms * MS))
  return {
    restarts,
    lateMessages: isBounded ? 1 - restarts : random.between(restarts === 0 ? 1 : 0, 3),
    maxDelayUs: delayUs,
    maxOutageUs: outageUs,
    timersUs: () => [scenario.timeoutUs, ...lengthsUs().filter((us) => us <= outageUs)],
    random,
  }
}
