/** Generated protocols give the same answer in `sim` and `explore` as on plain objects. `test/e2e/` adds real processes. */
import { expect, it } from 'vitest'
import { enginesFor } from './engines.ts'
import { generateProtocol } from './generated-protocols.ts'

it.each([2, 3])('generated protocol %i', async (seed) => {
  const { sim, explore } = await enginesFor(generateProtocol(seed))
  const { outcome, stats } = sim(seed)
  expect([outcome, stats.opsOk > 0]).toEqual(['valid', true])
  expect(await explore()).toMatchObject({ code: 0, text: expect.stringContaining('reached the last hop ran') })
})

it('both engines notice another answer', async () => {
  const { sim, explore } = await enginesFor(generateProtocol(1, 'another'))
  expect(sim(1).outcome).toContain('wrong answer')
  expect(await explore()).toMatchObject({ code: 1, text: expect.stringContaining('wrong answer') })
})
