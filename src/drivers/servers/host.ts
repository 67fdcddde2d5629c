/** Implements `ServerHost`: the addresses, folders, tools and member states that the driver offers to a system. */

import { randomBytes } from 'node:crypto'
import { setMaxListeners } from 'node:events'
import { isAppCopy } from '../../application/app-spec.ts'
import type { LauncherContext } from '../../cluster/node-handle.ts'
import type { RunAddresses } from '../../network/tcp/run-addresses.ts'
import type { LastSender, TcpRelay } from '../../network/tcp/tcp-relay.ts'
import { assert } from '../../protocol/assert.ts'
import { initialNodeIds } from '../../protocol/endpoint-ids.ts'
import type { EndpointId, MachineEvent } from '../../protocol/machine.ts'
import type { Mode, Settings } from '../../protocol/mode.ts'
import { loginSecretsOf } from '../../secrets/credential-search.ts'
import { Secrets } from '../../secrets/secrets.ts'
import { type Deferred, deferred } from '../../util/deferred.ts'
import type { DriverOptions } from '../driver.ts'
import type { DataFolders } from './data-folders.ts'
import type { ProgramRunner } from './process/program-runner.ts'
import { findProgram } from './program-lookup.ts'
import { READY_TIMEOUT_MS, type ServerProcess } from './server-process.ts'
import type { Address, Command, CommandResult, MemberStatus, ProgramSpec, RunOptions, ServerHost } from './types.ts'
import { pollUntil, unlessAborted } from './waiting.ts'

export type HostOptions = Pick<DriverOptions, 'mode' | 'nodes' | 'settings' | 'runId' | 'credentials'>

/** The parts of a run that exist only once its system has been described. */
export interface HostResources {
  readonly relay: Pick<TcpRelay, 'setClientProcess' | 'isLinked' | 'lastSenderTo'> & {
    readonly addresses: Pick<RunAddresses, 'real' | 'front' | 'pair' | 'memberAt' | 'clientSource'>
  }
  /** The port numbers of each member, by name. */
  readonly ports: ReadonlyMap<EndpointId, ReadonlyMap<string, number>>
  readonly folders: DataFolders
  readonly runner: ProgramRunner
  readonly supervisor: Pick<LauncherContext, 'restart' | 'emit' | 'watchdog'>
  readonly runDir: string
  nowNs(): number
}

export class Host implements ServerHost {
  readonly mode: Mode
  readonly nodes: readonly EndpointId[]
  readonly helpers: readonly EndpointId[]
  readonly runId: number
  readonly password: string
  readonly secrets: Secrets
  settings: Settings
  readonly #processes = new Map<EndpointId, ServerProcess>()
  /** Resolves the waits for members that have not been spawned yet. */
  readonly #firstSpawns = new Map<EndpointId, Deferred<ServerProcess>>()
  readonly #ending = new AbortController()
  #connected: HostResources | null = null

  constructor({ mode, nodes, settings, runId, credentials }: HostOptions, password = randomBytes(16).toString('hex')) {
    this.password = password
    this.mode = mode
    this.nodes = initialNodeIds(mode, nodes, settings)
    this.helpers = (mode.topology?.helpers?.(settings) ?? []).filter((id) => !isAppCopy(id))
    this.settings = settings
    this.secrets = new Secrets(this.password, loginSecretsOf(settings), credentials?.index)
    this.runId = runId
    for (const id of this.members) this.#firstSpawns.set(id, deferred())
    setMaxListeners(0, this.#ending.signal)
  }

  get members(): readonly EndpointId[] {
    return [...this.nodes, ...this.helpers]
  }

  /** The latest process of each member. */
  get processes(): ReadonlyMap<EndpointId, ServerProcess> {
    return this.#processes
  }

  /** Aborted with the reason when the cluster has failed to start, or the run ends. */
  get ending(): AbortSignal {
    return this.#ending.signal
  }

  get runDir(): string {
    return this.#resources.runDir
  }

  get runner(): ProgramRunner {
    return this.#resources.runner
  }

  get watchdog(): LauncherContext['watchdog'] {
    return this.#resources.supervisor.watchdog
  }

  get probeSource(): string {
    return this.#resources.relay.addresses.clientSource
  }

  clientPrefix(): Promise<string[]> {
    return this.#resources.runner.runTagPrefix()
  }

  setClientProcess(client: EndpointId, pid: number | null): void {
    this.#resources.relay.setClientProcess(client, pid)
  }

  lastSenderTo(client: EndpointId): LastSender | null {
    return this.#resources.relay.lastSenderTo(client)
  }

  connect(resources: HostResources): void {
    this.#connected = resources
  }

  addProcess(id: EndpointId, process: ServerProcess): void {
    this.#processes.set(id, process)
    this.#firstSpawns.get(id)?.resolve(process)
    if (this.ending.aborted) process.abortStart(this.ending.reason)
  }

  /** Makes all waits and all starts that are under way fail with this error. */
  end(reason: unknown): void {
    this.#ending.abort(reason)
    for (const process of this.#processes.values()) process.abortStart(this.ending.reason)
  }

  /** Ends each member in its system's own way, and then all other programs. */
  async shutDownMembers(): Promise<void> {
    await Promise.all([...this.#processes.values()].map((process) => process.shutDown()))
    await this.runner.close()
  }

  findProgram(spec: ProgramSpec): string {
    return findProgram(spec, this.settings)
  }

  real(id: EndpointId, port: string): Address {
    return { port: this.portOf(id, port), host: this.#resources.relay.addresses.real(id) }
  }

  front(id: EndpointId, port: string): Address {
    return { port: this.portOf(id, port), host: this.#resources.relay.addresses.front(id) }
  }

  pair(from: EndpointId, to: EndpointId, port: string): Address {
    return { port: this.portOf(to, port), host: this.#resources.relay.addresses.pair(from, to) }
  }

  portOf(id: EndpointId, name: string): number {
    const port = this.#resources.ports.get(id)?.get(name)
    if (port === undefined) throw new RangeError(`${id} has no port named ${name}`)
    return port
  }

  memberAt(host: string): EndpointId | null {
    return this.#resources.relay.addresses.memberAt(host) ?? null
  }

  dirOf(id: EndpointId): string {
    return this.#resources.folders.dirOf(id)
  }

  wipe(id: EndpointId): Promise<void> {
    return this.#resources.folders.wipe(id)
  }

  writeFile(id: EndpointId, name: string, text: string): Promise<string> {
    return this.#resources.folders.writeFile(id, name, text)
  }

  run(id: EndpointId, command: Command, options?: RunOptions): Promise<CommandResult> {
    const state = this.#processes.get(id)?.state
    const isStopped = state !== 'live' && state !== 'asleep'
    if (isStopped && options?.isQuery !== true) this.#resources.folders.provisioned.markChanged(id)
    return this.#resources.runner.run(id, command, options)
  }

  waitUntil(what: string, test: () => boolean | Promise<boolean>, timeoutMs = READY_TIMEOUT_MS): Promise<void> {
    return pollUntil(what, test, timeoutMs, this.ending)
  }

  async whenReady(id: EndpointId): Promise<void> {
    const process = this.#processes.get(id) ?? (await unlessAborted(this.#firstSpawns.get(id)?.promise, this.ending))
    if (process === undefined) throw new RangeError(`${id} is not a member of this cluster`)
    await process.ready
  }

  isLive(id: EndpointId): boolean {
    return this.#processes.get(id)?.state === 'live'
  }

  isStarting(id: EndpointId): boolean {
    return this.#processes.get(id)?.state === 'starting'
  }

  isLinked(a: EndpointId, b: EndpointId): boolean {
    return this.#resources.relay.isLinked(a, b)
  }

  statusOf(id: EndpointId): MemberStatus | null {
    const process = this.#processes.get(id)
    return process?.state === 'dead' ? null : (process?.lastReport?.status ?? null)
  }

  restart(id: EndpointId, whileStopped?: () => Promise<void>): Promise<void> {
    return this.#resources.supervisor.restart(id, whileStopped)
  }

  nowNs(): number {
    return this.#resources.nowNs()
  }

  emit(id: EndpointId, event: MachineEvent): void {
    const { supervisor, nowNs } = this.#resources
    supervisor.emit({ type: 'node', time: nowNs(), node: id, event })
  }

  /** Reports the crash of one command of a copy of the application, whose other commands go on. */
  emitCommandCrash(id: EndpointId, command: string, why: string): void {
    const { supervisor, nowNs } = this.#resources
    supervisor.emit({ type: 'exit', time: nowNs(), node: id, reason: 'crashed', why, command })
  }

  get #resources(): HostResources {
    assert(this.#connected !== null, 'a system uses addresses, folders and tools only once its members are starting')
    return this.#connected
  }
}
