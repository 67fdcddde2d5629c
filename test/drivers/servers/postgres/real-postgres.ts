/** Opens a lab in PostgreSQL mode, and connections to its servers that no fault touches. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { ADMIN_ROLE, Connection } from '../../../../src/drivers/servers/postgres/connection.ts'
import type { Lab } from '../../../../src/lab/lab.ts'
import { asServerStatus } from '../../../../src/modes/servers/server-status.ts'
import { openLabFor } from '../../../../src/runner/open-lab.ts'
import { freshFolder } from '../../../lab/real-lab.ts'

export function openPostgres(nodes: number, settings: Record<string, string> = {}): Promise<Lab> {
  return openLabFor({ mode: 'postgres', nodes, seed: 7, baseDir: freshFolder(), settings })
}

/** Connects as the superuser, until the end of the test. */
export async function connectTo({ run }: Lab, node: string): Promise<Connection> {
  await run.cluster.refresh(node)
  const [host = '', port] = asServerStatus(run.views().find(({ id }) => id === node)?.status)?.address?.split(':') ?? []
  if (!host.startsWith('127.')) throw new Error(`${node} has reported no address`)
  const password = readFileSync(join(run.folder.path, 'password'), 'utf8').trim()
  const connection = await Connection.open(
    { host, port: Number(port), user: ADMIN_ROLE, password, name: 'test' },
    AbortSignal.timeout(10_000),
  )
  onTestFinished(() => connection.close())
  return connection
}
