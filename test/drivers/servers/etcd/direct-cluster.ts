/** Starts etcd members with the lab's command line but without the lab and its relay, so that a test can send any request to them. */

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { EtcdSystem } from '../../../../src/drivers/servers/etcd/system.ts'
import type { Address, ClientContext, Outcome, ServerHost } from '../../../../src/drivers/servers/types.ts'
import type { Operation } from '../../../../src/protocol/machine.ts'
import { freshFolder } from '../../../lab/real-lab.ts'
import { eventually } from '../../../wait.ts'

export const PASSWORD = 'c0ffee'
const START = { isClusterStart: true, isEmpty: true }

export function waitUntil(test: () => boolean | Promise<boolean>): Promise<void> {
  return eventually(async () => expect(await test(), String(test)).toBe(true))
}

async function freeAddresses(count: number): Promise<Address[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'))
  await Promise.all(servers.map((server) => once(server, 'listening')))
  const addresses = servers.map((server) => ({ host: '127.0.0.1', port: (server.address() as AddressInfo).port }))
  await Promise.all(servers.map((server) => once(server.close(), 'close')))
  return addresses
}

export async function startDirectCluster(nodes: readonly string[]) {
  const folder = freshFolder()
  const addresses = await freeAddresses(2 * nodes.length)
  const addressOf = (id: string, port: string): Address => addresses[2 * nodes.indexOf(id) + (port === 'peer' ? 1 : 0)] as Address
  const host: Partial<ServerHost> = {
    nodes,
    settings: {},
    runId: 1,
    password: PASSWORD,
    findProgram: () => 'etcd',
    real: addressOf,
    front: addressOf,
    waitUntil: (_what, test) => waitUntil(test),
    writeFile: async (id, name, text) => {
      mkdirSync(join(folder, id))
      writeFileSync(join(folder, id, name), text)
      return join(folder, id, name)
    },
  }
  const system = new EtcdSystem(host as ServerHost)
  const processes = new Map<string, ChildProcess>()

  function start(id: string, extraFlags: readonly string[] = []): void {
    const [program = '', ...flags] = system.command(id).argv
    processes.set(id, spawn(program, [...flags, ...extraFlags], { cwd: join(folder, id), stdio: 'ignore' }))
  }

  async function kill(id: string): Promise<void> {
    const child = processes.get(id)
    if (child?.kill('SIGKILL')) await once(child, 'exit')
    system.onExit(id)
  }

  async function pause(id: string): Promise<void> {
    const child = processes.get(id)
    child?.kill('SIGSTOP')
    await waitUntil(() => readFileSync(`/proc/${child?.pid}/stat`, 'utf8').includes(') T '))
  }

  function resume(id: string): void {
    processes.get(id)?.kill('SIGCONT')
  }

  /** Performs one operation on a new connection to a member. */
  async function perform(id: string, f: string, key: string, value: Operation['value'] = null, reads?: string): Promise<Outcome> {
    const client = {
      id: 'c1',
      signal: AbortSignal.timeout(30_000),
      addressOf: async (node: string, port: string) => addressOf(node, port),
    } as ClientContext
    const session = await system.connect(client, id)
    const operation = { id: 1, f, key, value, timeoutUs: 30e6, ...(reads !== undefined && { options: { reads } }) }
    return session.perform(operation, client).finally(() => session.close())
  }

  /** Waits until every member serves reads, and returns the leader first. */
  async function byRole(): Promise<string[]> {
    let leader: string | undefined
    await waitUntil(async () => {
      await Promise.all(nodes.map((id) => system.probe(id, 2_000)))
      const statuses = await Promise.all(nodes.map((id) => system.status(id)))
      leader = nodes[statuses.findIndex(({ isLeader }) => isLeader)]
      return leader !== undefined
    })
    return [...nodes.filter((id) => id === leader), ...nodes.filter((id) => id !== leader)]
  }

  onTestFinished(async () => void (await Promise.all(nodes.map(kill))))
  for (const id of nodes) {
    await system.prepare(id, START)
    start(id)
  }
  for (const id of nodes) await waitUntil(() => system.isReady(id, START))
  await system.bootstrap()
  return { system, addressOf, start, kill, pause, resume, perform, byRole }
}
