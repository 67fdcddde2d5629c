/** The checkers of transactions accuse no correct execution, whatever statements it mixes. */

import { describe, expect, it } from 'vitest'
import { type Random, seededRandom } from '../../../../src/protocol/random.ts'
import { SimulatedSession } from '../../../checkers/transactions/simulated-session.ts'

function drawStep(random: Random): string {
  const [key, other] = [random.pick(['a', 'b', 'z']), random.pick(['a', 'b', 'z'])]
  const [id, city, account] = [random.between(101, 104), random.pick(['Rome', '"Tel Aviv"', 'null']), random.pick(['Normal', 'Premium'])]
  return random.pick([
    `get ${key}`,
    `put ${key} ${random.pick(['0', '5', 'x'])}`,
    `del ${key}`,
    `cas ${key} 5 0`,
    `${random.pick(['add', 'mul', 'append'])} ${key} 1`,
    `pay ${key} ${other} 5`,
    `total ${key} ${other}`,
    `insert users ${id} A B ${city} C ${account} null`,
    `update users ${id} city=${city}`,
    `update users ${id} account=${account} fname=${key}`,
    `select users ${random.pick([`city=${city}`, `account=${account} fname=A`, `user_id=${id}`, 'show=fname'])}`,
    'table users',
  ])
}

const CUTS = ['account', 'columns', 'each-column', 'user-id']

describe.each(Array.from({ length: 12 }, (_, i) => [i + 1, CUTS[i % CUTS.length] ?? ''] as const))(
  'random transactions (seed %i, cut by %s)',
  (seed, cut) => {
    it('are strictly serializable if they run one at a time', () => {
      const random = seededRandom(seed)
      const session = new SimulatedSession({ 'cut-users': cut }, seed)
      for (let round = 0; round < 25; round++) {
        const client = random.pick(['c1', 'c2'])
        const steps = Array.from({ length: random.between(1, 4) }, () => drawStep(random))
        const level = random.pick(['read-committed', 'snapshot', 'serializable'])
        for (const step of random.chance(0.3) ? steps : [`begin ${level}`, ...steps, random.chance(0.2) ? 'abort' : 'commit'])
          session.ask(`${client} ${step}`)
      }
      expect(session.check('strict-serializable')).toMatchObject({ verdict: 'valid' })
    })

    it('keep snapshot isolation if they overlap', () => {
      const random = seededRandom(seed)
      const session = new SimulatedSession({ 'cut-users': cut }, seed).play(`c1 begin snapshot; c2 begin snapshot; c3 begin snapshot`)
      for (let round = 0; round < 80; round++) {
        const client = random.pick(['c1', 'c2', 'c3'])
        for (const step of random.chance(0.3) ? ['commit', 'begin snapshot'] : [drawStep(random)]) session.ask(`${client} ${step}`)
      }
      expect(session.check('snapshot-isolation')).toMatchObject({ verdict: 'valid' })
    })
  },
)
