/** Defines a test for each fault that a design hides, with a short and a long timeout. */
import { describe, expect, test } from 'vitest'
import { simulatedTable } from '../simulated-table.ts'
import { availabilityLab, timeoutsOf } from './availability-lab.ts'
import { type Design, hiddenFaults } from './fault-table.ts'

const TABLE_MS = 600_000

export function describeAvailability(design: Design, faults = hiddenFaults(design), timeouts = timeoutsOf(design)): void {
  if (faults.length === 0) return
  describe(`clients do not notice a fault of ${design.name}`, { timeout: TABLE_MS }, () => {
    const add = simulatedTable()
    for (const fault of faults)
      for (const timeout of timeouts) {
        const result = add(availabilityLab(design, fault, timeout))
        test(`${fault}, with timeout=${timeout}`, async () => {
          const { cases } = await result()
          const failed = cases.flatMap(({ commands }) => commands).filter(({ passed }) => !passed)
          expect(failed, `The design hides it: ${design.hides}`).toEqual([])
          expect(new Set(cases.map(({ status }) => status))).toEqual(new Set(['passed']))
        })
      }
  })
}
