/** Starts toy nodes as real processes, and talks to them as a client through a relay in this thread. */

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Relay } from '../../../src/network/udp/relay.ts'
import type { Message } from '../../../src/protocol/machine.ts'
import type { NodeCore } from '../../../src/runtime/node/node-core.ts'
import {
  type FromChild,
  type HostStatus,
  NO_CLOCK_FAULT,
  NO_DISK_FAULT,
  type NodeConfig,
  type ToChild,
} from '../../../src/runtime/process/ipc-messages.ts'
import { SkewedClock } from '../../../src/runtime/process/skewed-clock.ts'
import { UdpEndpoint } from '../../../src/runtime/process/udp/udp-event-loop.ts'
import { RunClock } from '../../../src/util/io/run-clock.ts'
import { type Started, start } from '../../start.ts'
import { until } from '../../wait.ts'
import { makeCore, NO_STREAMS, RUN, Scripted } from '../node/support.ts'
import { bundlePrograms } from './bundle-programs.ts'
import type { ToyStatus } from './programs/toy-mode.ts'

export interface Exit {
  readonly code: number | null
  readonly signal: string | null
}

export class ToyProcess {
  readonly child: Started
  readonly said: FromChild[] = []
  stderr = ''
  exit: Exit | null = null
  #nextInspection = 1

  constructor(program: string, config: NodeConfig) {
    this.child = start(process.execPath, [program, JSON.stringify(config)], { stdio: ['ignore', 'ignore', 'pipe'], ipc: true })
    this.child.on('message', (message) => this.said.push(message as FromChild))
    this.child.stderr?.on('data', (text) => {
      this.stderr += text
    })
    this.child.on('exit', (code, signal) => {
      this.exit = { code, signal }
    })
  }

  tell(message: ToChild): void {
    this.child.send(message)
  }

  of<T extends FromChild['type']>(type: T): (FromChild & { readonly type: T })[] {
    return this.said.filter((message): message is FromChild & { readonly type: T } => message.type === type)
  }

  bound(): Promise<number> {
    return until('bound', () => this.of('bound')[0]?.port)
  }

  async inspect(): Promise<ToyStatus> {
    const id = this.#nextInspection++
    this.tell({ type: 'inspect', id, query: { what: 'status' } })
    return (await until('an answer', () => this.of('inspected').find((message) => message.id === id))).answer as ToyStatus
  }

  async status(): Promise<HostStatus> {
    const seen = this.of('status').length
    return (await until('a status', () => this.of('status')[seen])).host
  }

  get halt(): string | undefined {
    return this.of('halt')[0]?.reason
  }

  async exited(): Promise<Exit> {
    return until('the exit', () => this.exit ?? undefined)
  }

  async kill(): Promise<void> {
    this.child.kill('SIGKILL')
    await this.exited()
  }
}

export class ToyBench {
  readonly folder = mkdtempSync(join(tmpdir(), 'splitbrain-host-'))
  readonly machine = new Scripted()
  readonly #core: NodeCore = makeCore('c1', this.machine, { durable: false })
  readonly #processes: ToyProcess[] = []
  readonly #outgoing: Message[] = []
  readonly #relay = new Relay('toy', new RunClock())
  #addresses = {}
  #endpoint: UdpEndpoint | null = null

  async open(): Promise<void> {
    await bundlePrograms(
      ['toy-node', 'toy-lab'].map((name) => join(import.meta.dirname, 'programs', `${name}.ts`)),
      this.folder,
    )
    this.machine.always = (output) => output.send.push(...this.#outgoing.splice(0).map((message) => ({ to: 'n1', message })))
    this.#core.recover(NO_STREAMS, false)
    const onFailure = (error: unknown): void => {
      throw error
    }
    this.#endpoint = await UdpEndpoint.open({ core: this.#core, clock: new SkewedClock(), onTurn: () => {}, onFailure })
    this.#addresses = { n1: await this.#relay.open('n1'), c1: await this.#relay.open('c1') }
    this.#relay.attach('c1', this.#endpoint.port)
    this.#endpoint.setAddresses(this.#addresses)
    this.#endpoint.start()
  }

  program(name: 'toy-node' | 'toy-lab'): string {
    return join(this.folder, `${name}.mjs`)
  }

  dataDir(): string {
    return mkdtempSync(join(this.folder, 'data-'))
  }

  config(dataDir: string, more: Partial<NodeConfig> = {}): NodeConfig {
    const fixed = {
      mode: 'toy',
      id: 'n1',
      role: 'node',
      statusEveryMs: 100,
      runClock: new RunClock().shareWith('n1'),
      members: ['n1'],
      settings: {},
      bug: 'none',
      runId: RUN,
      seed: '1',
    } as const
    return { ...fixed, incarnation: 1, lostDisk: false, sync: 'always', clock: NO_CLOCK_FAULT, disk: NO_DISK_FAULT, dataDir, ...more }
  }

  spawn(config: NodeConfig): ToyProcess {
    const node = new ToyProcess(this.program('toy-node'), config)
    this.#processes.push(node)
    return node
  }

  /** Spawns a node, exchanges addresses with it, and waits for its first status. */
  async start(dataDir: string, more: Partial<NodeConfig> = {}): Promise<ToyProcess> {
    const node = this.spawn(this.config(dataDir, more))
    this.#relay.attach('n1', await node.bound())
    node.tell({ type: 'go', addresses: this.#addresses })
    await until('the first status', () => node.of('status')[0])
    return node
  }

  /** Sends one message from the client to the node. */
  say(message: Message & { readonly text?: string }): void {
    this.#outgoing.push(message)
    this.#core.control({ type: 'reach', nodes: null })
    this.#endpoint?.wake()
  }

  /** Sends each message in its own datagram, by waiting for one to leave before queueing the next. */
  async sayEach(messages: readonly Message[]): Promise<void> {
    const before = this.#core.counters.datagramsOut
    for (const [index, message] of messages.entries()) {
      this.say(message)
      await until('it to leave', () => this.#core.counters.datagramsOut > before + index)
    }
  }

  replied(text: string): boolean {
    return this.machine.messages.some((message) => (message as { text?: string }).text === text)
  }

  async put(text: string): Promise<void> {
    this.say({ type: 'put', text })
    await until(`a reply to ${text}`, () => this.replied(text))
  }

  async close(): Promise<void> {
    for (const node of this.#processes) if (node.exit === null) await node.kill()
    await this.#endpoint?.close()
    await this.#relay.close()
    rmSync(this.folder, { recursive: true, force: true })
  }
}
