/** Runs seeded sequences of cuts, kills, restarts and promotions on PostgreSQL, in which a running standby always has every commit. */

import { expect, it, onTestFinished } from 'vitest'
import { seededRandom } from '../../../../src/protocol/random.ts'
import { openPostgres } from '../../../drivers/servers/postgres/real-postgres.ts'
import { must, say } from '../../../lab/real-lab.ts'
import { describeWith } from '../../../needs.ts'

const NODES = ['n1', 'n2', 'n3']
const ROUNDS = 5

describeWith('postgres', 'sequences of failovers with one synchronous standby', () => {
  it.each([1, 2, 3, 4])('lose no acknowledged commit, seed %i', { timeout: 240_000 }, async (seed) => {
    const random = seededRandom(seed)
    const lab = await openPostgres(NODES.length, { 'sync-standbys': '1' })
    onTestFinished(() => lab.close())
    const commands = []
    const keys = []
    const run = (...lines) => {
      commands.push(...lines)
      return must(lab, ...lines)
    }
    const put = () => {
      keys.push(`k${keys.length}`)
      return run(`put ${keys.at(-1)} kept timeout=20s`)
    }
    let primary = 'n1'
    for (let round = 0; round < ROUNDS; round++) {
      const [behind, ahead] = random.shuffle(NODES.filter((id) => id !== primary))
      if (random.chance(0.5)) await run('set apply-delay=10s')
      await put()
      const isKilled = random.chance(0.3)
      await run(isKilled ? `kill ${behind}` : `cut ${behind} | ${primary}`)
      await put()
      await put()
      await run(random.chance(0.7) ? `kill ${primary}` : `isolate ${primary}`)
      if (isKilled) await run(`restart ${behind}`)
      if (random.chance(0.5)) await run(`restart ${ahead}`)
      await run('promote', 'set apply-delay=off', 'heal')
      for (const key of keys) expect(await say(lab, `get ${key} timeout=20s`), `${key} after: ${commands.join('; ')}`).toBe('kept')
      await run(`rejoin ${primary}`, `rejoin ${behind}`)
      primary = ahead
    }
    await must(lab, 'expect nothing-lost')
  })
})
