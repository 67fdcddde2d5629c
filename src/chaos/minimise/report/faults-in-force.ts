/** Tells which injected faults were in force at a moment of a recorded run. */
import type { EventOf, LabEvent } from '../../../events/event-types.ts'
import { deadProcessLine } from '../../../lab/run/active-faults.ts'

/** Returns one line for each fault. Null if the run has no sample that tells. */
export function faultsInForce(events: readonly LabEvent[], atNs: number): string[] | null {
  const all = events.filter(({ type }) => type === 'cluster') as EventOf<'cluster'>[]
  // The last sample before the failure may precede the last fault.
  const changedNs = events.findLast(({ type, time }) => (type === 'fault' || type === 'undone') && time <= atNs)?.time ?? 0
  const current = all.filter(({ time }) => time >= changedNs)
  const sample = current.findLast(({ time }) => time <= atNs) ?? current[0]
  if (sample === undefined) return null
  // A sample also lists a process that has ended by itself, and has not run since.
  const exits = events.filter(({ type, time }) => type === 'exit' && time <= Math.max(atNs, sample.time))
  const ofOwnExits = exits.flatMap(({ node, time: exitNs }) => {
    const line = deadProcessLine(String(node))
    const hasRunAgain = all.some(({ time, faults }) => time > exitNs && time < sample.time && !faults.includes(line))
    return hasRunAgain ? [] : line
  })
  return sample.faults.filter((line) => !ofOwnExits.includes(line))
}
