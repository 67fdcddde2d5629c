/** Starts a system's servers with the lab's command lines, but without the lab: they dial each other's real addresses, past any relay. */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { processStarter } from '../../cluster/process/execa-spawn.ts'
import { DataFolders, unprivilegedUser } from '../../drivers/servers/data-folders.ts'
import { Host, type HostOptions } from '../../drivers/servers/host.ts'
import { ProgramRunner } from '../../drivers/servers/process/program-runner.ts'
import { RunCleaner } from '../../drivers/servers/process/run-cleaner.ts'
import { ServerProcess } from '../../drivers/servers/server-process.ts'
import type { CreateSystem, ServerSystem } from '../../drivers/servers/types.ts'
import { withTimeout } from '../../drivers/servers/waiting.ts'
import { RunAddresses } from '../../network/tcp/run-addresses.ts'
import { isNode } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'

const WRITE_TIMEOUT_MS = 10_000
const ignore = (): void => {}

/** Returns the milliseconds from the first spawn to the first acknowledged write. Rejects with ProgramNotInstalled. */
export async function measureDirectStart(options: HostOptions, createSystem: CreateSystem, runDir: string): Promise<number> {
  const host = new Host(options)
  const system = await createSystem(host)
  const addresses = await RunAddresses.claim()
  const folders = new DataFolders(runDir, host.members, system.refusesRoot === true ? unprivilegedUser() : null)
  // The cleaner also ends the servers if the benchmark is interrupted.
  const cleaner = new RunCleaner(folders, false)
  const watchdog = { add: ignore, remove: ignore, addGroup: ignore, removeGroup: ignore }
  const real = (id: EndpointId): string => addresses.real(id)
  const { clientSource } = addresses
  const relay = {
    addresses: {
      real,
      front: real,
      pair: (_from: EndpointId, to: EndpointId) => real(to),
      memberAt: (address: string) => addresses.memberAt(address),
      clientSource,
    },
    setProcess: ignore,
    setClientProcess: ignore,
    addClientProcess: () => ignore,
    isLinked: () => true,
    shortConnections: { addToolRun: () => ignore },
  }
  const runner = new ProgramRunner({ start: await processStarter(), prefix: [], watchdog, runDir, folders, cleaner, relay })
  mkdirSync(join(runDir, 'nodes'), { recursive: true })
  host.connect({
    relay,
    ports: new Map(host.members.map((id) => [id, new Map(Object.entries((isNode(id) ? system.ports : system.helperPorts) ?? {}))])),
    supervisor: { watchdog, emit: ignore, restart: () => Promise.reject(new Error('servers cannot be restarted during this benchmark')) },
    folders,
    runner,
    runDir,
    nowNs: () => 0,
  })
  try {
    const startedMs = performance.now()
    const start = { isClusterStart: true, isEmpty: true }
    const shared = {
      start,
      system,
      runner,
      watchdog,
      address: undefined,
      openFronts: async () => {},
      onLeadership: ignore,
      onExit: ignore,
    }
    for (const id of host.members) host.addProcess(id, new ServerProcess({ id, ...shared }))
    await Promise.all(host.members.map((id) => host.whenReady(id)))
    await system.bootstrap?.()
    await withTimeout(writeOnce(host, system), WRITE_TIMEOUT_MS)
    return performance.now() - startedMs
  } finally {
    host.end(new Error('the benchmark has ended'))
    await runner.close()
    await system.close?.()
    await cleaner.clean()
    addresses.release()
  }
}

/** Writes through n1, which is the first primary of Redis and PostgreSQL. Any member of etcd accepts a write. */
async function writeOnce(host: Host, system: ServerSystem): Promise<void> {
  const addressOf = async (id: EndpointId, port: string) => host.real(id, port)
  const client = { id: 'c0', reachable: host.members, timeoutMs: WRITE_TIMEOUT_MS, signal: host.ending, addressOf }
  const session = await system.connect?.(client, 'n1')
  const result = await session
    ?.perform({ id: 1, f: 'put', key: 'city', value: 'Oslo', timeoutUs: WRITE_TIMEOUT_MS * 1000 }, client)
    .finally(() => session.close())
  if (result?.outcome !== 'ok') throw new Error(`the first write failed: ${result?.why ?? result?.code}`)
}
