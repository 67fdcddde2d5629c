import { protocol } from 'splitbrain/protocol'
import { expect, test } from 'vitest'
import { simulate } from '../../src/sim/simulate.ts'
import { deepOnly } from '../depth.ts'
import { simulated } from './protocols.ts'

const p = protocol<{ type: 'ball'; left: number }>()
const NO_FAULTS = { crash: false, pause: false, partition: false, loss: false, duplicate: false, clock: false }

test.each([
  ['itself', 1, 0, 'invalid'],
  ['itself', 1, 1, 'unknown'],
  ...deepOnly(['its peer', 2, 0, 'invalid'], ['its peer', 2, 1, 'unknown']),
])('a node that sends to %s (%i nodes), counting down by %i, is %s at the limit on steps', async (_, nodes, by, verdict) => {
  const node = p.role(
    {},
    {
      start(me) {
        for (let copy = 0; copy < (nodes === 1 ? 1 : 500); copy++)
          me.send(me.peers[0] ?? me.id, { type: 'ball', left: 1e6 + by * copy * 1e6 })
      },
      ball: (me, { left }, from) => (left > 0 ? me.send(from, { type: 'ball', left: left - by }) : undefined),
    },
  )
  const mode = await simulated(p.define({ roles: { n: node }, nodes, operations: [], faults: NO_FAULTS, atEnd: { never: () => false } }))
  const result = simulate({ mode, seed: 1, rowsOnDemand: true, observer: {} })
  expect([result.verdict, result.violation?.isStall]).toEqual([verdict, undefined])
})
