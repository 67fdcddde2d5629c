/** A protocol that refuses each client's second put for good. */
import { expect, it } from 'vitest'
import { loadSimulatedMode } from '../../../src/modes/load-simulation.ts'
import { explainStall } from '../../../src/sim/liveness/stall-explanation.ts'
import { runAtOnce } from '../../../src/sim/runner/interruptible.ts'
import { scheduleOfSeed } from '../../../src/sim/schedule/seed-schedule.ts'
import { simulate } from '../../../src/sim/simulate.ts'
import { folderWith } from '../../loader/protocol-files.ts'

const QUOTA = `import { applyOp, protocol } from 'splitbrain/protocol'
const p = protocol()
const server = p.role({ disk: { values: {} } }, {
  request(me, op) {
    if (op.f === 'put' && me.disk.values[op.client]) return me.fail(op, 'quota'); if (op.f === 'put') me.disk.values[op.client] = '1'
    me.reply(op, applyOp(me.disk.values, op))
  },
})
export default p.define({ roles: { n1: server },  })
`
const load = (source: string) => loadSimulatedMode('./p.ts', folderWith({ 'p.ts': source }))

it('names a step of the client that waits', async () => {
  const mode = await load(QUOTA)
  const { schedule } = scheduleOfSeed({ mode, seed: 5 })
  const explanation = runAtOnce(explainStall({ mode, schedule }, Number.POSITIVE_INFINITY))
  expect(explanation?.waits).toEqual([expect.stringMatching(/^c1: put/)])
  expect(explanation?.cause).toMatch(/step \d+ \([^)]*c1.*another client \(c2/)
})

it('demands only that a new client is served, with oldClients: false', async () => {
  const source = QUOTA.replace('roles:', 'recovers: { oldClients: false }, roles:')
  expect(simulate({ mode: await load(source), seed: 5 }).violation).toBeUndefined()
  const refusesAll = await load(source.replaceAll('[op.client]', '.used'))
  expect(simulate({ mode: refusesAll, seed: 5 }).violation?.invariant).toBe('recovers')
})
