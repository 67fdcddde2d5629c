/** Tests that on an overloaded machine the lab gets priority over its nodes, since it keeps time and relays every datagram. */

import { getPriority } from 'node:os'
import { expect, test } from 'vitest'
import { nicenessOf } from '../../../../src/cluster/process/node-priorities.ts'
import { must, openSmall } from '../../../lab/real-lab.ts'
import { eventually } from '../../../wait.ts'

test('after the lab stalls its nodes are reniced, including those started later', async () => {
  const lab = await openSmall()
  try {
    const limit = performance.now() + 500
    while (performance.now() < limit);
    const niceness = (): readonly number[] => [...lab.run.cluster.pids().values()].map((pid) => getPriority(pid))
    const wanted = nicenessOf(3, 1)
    await eventually(() => expect(niceness()).toEqual([wanted, wanted, wanted]))
    await must(lab, 'restart n1')
    await eventually(() => expect(niceness()).toEqual([wanted, wanted, wanted]))
  } finally {
    await lab.close()
  }
})
