/** A TCP relay under a fault plan, with three members whose servers run in the test's process. */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { onTestFinished } from 'vitest'
import { NetworkPlan } from '../../../src/network/fault-plan.ts'
import { listen } from '../../../src/network/tcp/listen.ts'
import { TcpRelay } from '../../../src/network/tcp/tcp-relay.ts'
import { skipUnlessLinux } from '../../platform.ts'
import { eventually } from '../../wait.ts'

export const until = <T>(check: () => T | Promise<T>): Promise<T> => eventually(check, 2)

/** One end of a connection, which records what it receives. */
export class Peer {
  readonly socket: Socket
  text = ''
  /** `end`, or the code of the error; null while the connection is open. */
  ending: string | null = null

  constructor(socket: Socket) {
    this.socket = socket.setEncoding('latin1').setNoDelay()
    socket.on('data', (text: string) => {
      this.text += text
    })
    socket.on('end', () => {
      this.ending ??= 'end'
    })
    socket.on('error', (error: NodeJS.ErrnoException) => {
      this.ending ??= error.code ?? 'error'
    })
    onTestFinished(() => void socket.destroy())
  }
}

export async function openRelay() {
  const warnings: string[] = []
  skipUnlessLinux('the relay uses all of 127.0.0.0/8')
  const relay = await TcpRelay.open({ seed: 'test', nowMs: () => performance.now(), onWarning: (text) => warnings.push(text) })
  onTestFinished(() => relay.close())
  const port = await relay.addresses.freePort(17_000)
  const plan = new NetworkPlan()
  plan.addEndpoint('c1')
  const accepted = { n1: [] as Peer[], n2: [] as Peer[], n3: [] as Peer[] }
  for (const [id, peers] of Object.entries(accepted)) {
    plan.addEndpoint(id)
    relay.addMember(id, [port])
    await relay.openFronts(id)
    const server = createServer({ allowHalfOpen: true }, (socket) => peers.push(new Peer(socket)))
    await listen(server, { host: relay.addresses.real(id), port })
    onTestFinished(() => void server.close())
  }
  const dial = (host: string, localAddress?: string): Peer =>
    new Peer(connect({ host, port, allowHalfOpen: true, ...(localAddress !== undefined && { localAddress }) }))
  return {
    relay,
    port,
    accepted,
    warnings,
    dial,
    change(edit: (plan: NetworkPlan) => void): Promise<number> {
      edit(plan)
      return relay.apply(plan.takeUpdates())
    },
    /** Connects through a pair address, and returns the caller's and the server's end. */
    async connected(from: string, to: keyof typeof accepted): Promise<[Peer, Peer]> {
      const index = accepted[to].length
      const caller = dial(await relay.route(from, to))
      return [caller, await until(() => accepted[to][index] ?? Promise.reject(new Error('not accepted yet')))]
    },
    counters: async (link: string) => (await relay.report()).links[link],
  }
}

/** Starts a toy server as the member's process, behind a shell so that it is a descendant. Returns a function that sends it a command. */
export function startToyServer(relay: TcpRelay, id: string): (command: string) => Promise<unknown> {
  const program = fileURLToPath(new URL('fixtures/toy-server.mjs', import.meta.url))
  const child = spawn('sh', ['-c', '"$0" "$1"; exit', process.execPath, program], { stdio: ['pipe', 'pipe', 'inherit'] })
  const exited = once(child, 'exit')
  onTestFinished(async () => {
    child.stdin.end()
    await exited
  })
  relay.setProcess(id, child.pid ?? null)
  const lines = createInterface({ input: child.stdout })
  return (command) => {
    child.stdin.write(`${command}\n`)
    return once(lines, 'line')
  }
}
