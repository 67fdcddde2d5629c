/** With loss on the links of one Dynamo node, that node suspects its healthy peers. The health must not blame them alone. */

import { expect, it } from 'vitest'
import { deepOnly } from '../../depth.ts'
import { give, withRun } from '../browser-lab/node-runs.ts'

const SAMPLES = 36

it.each(['1', ...deepOnly('2', '4')])(
  'with seed %s, every suspicion that the health reports names the node with the lossy links',
  async (seed) => {
    const reasons = await withRun({ mode: 'dynamo', settings: { seed } }, async (run) => {
      for (const line of ['load start clients=4 rate=40/s keys=20', 'wait 2s', 'link n1 | rest clients loss=30%']) await give(run, line)
      const seen = new Set<string>()
      for (let sample = 0; sample < SAMPLES; sample++) {
        await give(run, 'wait 250ms')
        const { state, why } = run.lab.run.health.observed
        // A hint rightly names the replica that it is kept for.
        if (state !== 'healthy' && !/\bhints?\b/.test(why)) seen.add(why)
      }
      return [...seen]
    })
    expect(reasons).not.toEqual([])
    expect(reasons.filter((why) => !/\bn1\b/.test(why))).toEqual([])
  },
)
