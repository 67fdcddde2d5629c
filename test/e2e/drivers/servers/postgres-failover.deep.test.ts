/** Runs `promote`, `rejoin` and `recover` on one real PostgreSQL cluster. Each test starts from the state that the one before left. */

import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Lab } from '../../../../src/lab/lab.ts'
import { openPostgres } from '../../../drivers/servers/postgres/real-postgres.ts'
import { must, say } from '../../../lab/real-lab.ts'
import { describeWith } from '../../../needs.ts'

describeWith('postgres', 'failover in a real PostgreSQL cluster', () => {
  let lab: Lab
  beforeAll(async () => {
    lab = await openPostgres(3, { 'sync-standbys': '1' })
  }, 60_000)
  afterAll(() => lab?.close())

  /** Recovers, and checks that every server has a new write. */
  async function expectRecovery(report: RegExp, value: string): Promise<void> {
    expect(await say(lab, 'recover')).toMatch(report)
    await must(lab, `put mark ${value} timeout=20s`, 'expect primaries = 1 within 10s')
    for (const node of ['n1', 'n2', 'n3']) await expect.poll(() => say(lab, `get mark via=${node}`), { timeout: 20_000 }).toBe(value)
  }

  it('refuses commands that cannot work, and says what to do', async () => {
    expect(await say(lab, 'promote n1')).toMatch(/n1 is already the primary/)
    expect(await say(lab, 'rejoin n1')).toMatch(/promote another server first/)
    expect(await say(lab, 'rejoin n2')).toMatch(/^ok n2 is a standby; nothing was changed/)
    await must(lab, 'sleep n2 n3')
    expect(await say(lab, 'promote')).toMatch(/no standby is running/)
    expect(await say(lab, 'promote n2')).toMatch(/restart or wake it first/)
    await must(lab, 'wake n2 n3')
  })

  it('loses no commit when a standby is promoted under load, beside a running primary', async () => {
    await must(lab, 'mark', 'load start clients=3 keys=50 rate=200/s', 'expect acked >= 50 within 20s', 'promote')
    await must(lab, 'mark', 'expect acked >= 50 within 20s', 'load stop')
    expect(await say(lab, 'promote n1')).toMatch(/n1 is a former primary/)
    expect(await say(lab, 'rejoin n1')).toMatch(/rewound with pg_rewind/)
    await must(lab, 'expect nothing-lost')
  })

  it('recovers when two standbys were promoted to the same timeline number', async () => {
    await must(lab, 'set sync-standbys=0', 'let old = primary', 'kill n1', 'kill $old')
    expect(await say(lab, 'promote')).toMatch(/n1 did not answer, and may have writes that the new primary lacks/)
    await must(lab, 'put forgotten 1 timeout=20s', 'expect primary != $old within 10s', 'kill primary', 'restart n1', 'promote n1')
    await expectRecovery(/rejoined n2 n3/, 'first')
    for (const node of ['n2', 'n3']) expect(await say(lab, `get forgotten via=${node}`)).toBe('none')
  })

  it('recovers from a wiped standby and a wiped primary', async () => {
    await must(lab, 'wipe n1 n2')
    await expectRecovery(/restarted n1 n2, rejoined n3/, 'second')
  })
})
