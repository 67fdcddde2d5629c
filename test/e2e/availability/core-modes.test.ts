/** Holds Raft and Dynamo to `fault-table.ts`. A plain `npm test` runs three of the rows, and CI every eighth, with the short timeout. */

import { describe, expect, test } from 'vitest'
import { deepOnly, sampled } from '../../depth.ts'
import { quickOr, SLOW } from '../../quick-tier.ts'
import { simulatedTable } from '../simulated-table.ts'
import { availabilityLab, timeoutsOf } from './availability-lab.ts'
import { describeAvailability } from './availability-tests.ts'
import { CORE_DESIGNS, DYNAMO_NODE, hiddenFaults, RAFT_LEADER } from './fault-table.ts'

if (quickOr(true, false)) {
  describeAvailability(DYNAMO_NODE, ['crash', 'cut outwards'], ['100ms'])
  describeAvailability(RAFT_LEADER, ['crash'], ['100ms'])
} else
  for (const design of CORE_DESIGNS) {
    const [shortTimeout, longTimeout] = timeoutsOf(design)
    describeAvailability(design, sampled(8, hiddenFaults(design)), [shortTimeout])
    describeAvailability(design, deepOnly(...hiddenFaults(design)), [longTimeout])
  }

describe('the lab of a row fails', { ...SLOW, timeout: 120_000 }, () => {
  const add = simulatedTable()
  const basic = { ...DYNAMO_NODE, settings: { ...DYNAMO_NODE.settings, routing: 'basic' } }
  for (const [design, fault, timeout, claim] of [
    [basic, 'crash', '100ms', 'unserved-ops'],
    [basic, 'slow links', '3s', 'ratio'],
    [RAFT_LEADER, 'slow links', '3s', 'unsent-ops'],
  ]) {
    const result = add(availabilityLab(design, fault, timeout))
    test(`by ${claim}, for ${fault} of ${design.name}`, async () => {
      const failed = (await result()).cases.flatMap(({ commands }) => commands).find(({ passed }) => !passed)
      expect(failed?.command).toContain(claim)
    })
  }
})
