import { expect, it, onTestFinished, vi } from 'vitest'
import { openPostgres } from '../../../../drivers/servers/postgres/real-postgres.ts'
import { must, say } from '../../../../lab/real-lab.ts'
import { describeWith } from '../../../../needs.ts'

describeWith('postgres', 'a real PostgreSQL cluster', () => {
  it("replicates until a partition, whatever the user's PG variables say", { timeout: 60_000 }, async () => {
    const variables = {
      PGOPTIONS: '-c default_transaction_read_only=on',
      PGPASSWORD: 'wrong',
      PGUSER: 'wrong',
      PGDATABASE: 'wrong',
      PGSERVICE: 'wrong',
      PGSSLMODE: 'require',
      PGSSLNEGOTIATION: 'direct',
      PGREPLICATION: 'true',
      PGCLIENT_ENCODING: 'latin1',
    }
    onTestFinished(() => void vi.unstubAllEnvs())
    for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value)
    const lab = await openPostgres(2, { 'sync-standbys': '1', 'synchronous-commit': 'remote_apply' })
    onTestFinished(() => lab.close())
    await must(lab, 'put city Tromsø timeout=20s')
    expect(await say(lab, 'get city via=n2 timeout=20s')).toBe('Tromsø')
    await must(lab, 'cut n1 | n2')
    expect((await lab.do('put city Bergen timeout=300ms')).status).not.toBe('ok')
    await must(lab, 'expect linearizable')
  })
})
