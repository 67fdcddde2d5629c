/** The driver of real servers. A `ServerSystem` describes the programs; the driver runs them behind the TCP relay. */

import { rmSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import type { DataFolder } from '../../cluster/data-files.ts'
import type { LauncherContext, NodeLauncher } from '../../cluster/node-handle.ts'
import type { MemberHosts } from '../../events/event-types.ts'
import { keepsData } from '../../modes/servers/settings.ts'
import type { PacketLoss } from '../../network/tcp/packet-loss.ts'
import type { ConnectionObserver, ServerSide } from '../../network/tcp/relayed-connection.ts'
import { TcpRelay } from '../../network/tcp/tcp-relay.ts'
import { endpointOf, isNode } from '../../protocol/endpoint-ids.ts'
import { FATAL_LINE_EVENT } from '../../protocol/fatal-line.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { passedNames } from '../../protocol/program-environment.ts'
import type { Secrets } from '../../secrets/secrets.ts'
import { messageOf } from '../../util/error-message.ts'
import { EnvironmentFailure, NodeDidNotStart, systemReasonOf } from '../../util/io/environment-errors.ts'
import { requireLinuxForServers } from '../../util/io/macos.ts'
import { quotation } from '../../util/quotation.ts'
import type { ClientConnection, ConnectionOptions, ProbeConnection } from '../../workload/client-connection.ts'
import type { LoadPlan, OperationSource } from '../../workload/types.ts'
import type {
  AccessPoint,
  AlarmingLines,
  ApplicationRecord,
  Driver,
  DriverOptions,
  ScriptExit,
  ScriptRequest,
  ServerUse,
  VerdictCaveat,
} from '../driver.ts'
import type { Operator } from '../operator.ts'
import { checkAppNeeds } from './app/app-needs.ts'
import { Application, checkAppFolder } from './app/application.ts'
import { describeOtherStores, type OtherStore } from './app/other-store.ts'
import { PrimaryWatch } from './app/primary-watch.ts'
import { TrafficWatch } from './app/traffic-watch.ts'
import { BypassWatch } from './bypass-watch.ts'
import { CallerEnvironments } from './caller-environment.ts'
import { type ConnectionContext, connectProbe, ServerConnection } from './connections.ts'
import { DataFolders, unprivilegedUser } from './data-folders.ts'
import { Host, type HostOptions, type HostResources } from './host.ts'
import { HttpClients } from './http/http-clients.ts'
import { ServerPowerCuts } from './power-cut/server-power-cuts.ts'
import { runClientScript } from './process/client-script.ts'
import { LogWatch } from './process/log-watch.ts'
import { ProgramRunner } from './process/program-runner.ts'
import { RunCleaner } from './process/run-cleaner.ts'
import { ServerProcess } from './server-process.ts'
import { ServerProgressRecord } from './server-progress.ts'
import { askVersion } from './server-version.ts'
import type { CreateSystem, Environment, MemberStatus, ServerSystem } from './types.ts'
import { pollUntil, unlessAborted, withTimeout } from './waiting.ts'

/** How long the final reads wait for `ServerSystem.isSettled`. Sentinel takes over 10 s to demote an old primary. */
const SETTLE_TIMEOUT_MS = 30_000
/** A probe of a restarted server is repeated after this time. It may have gone to a leader that is no more. */
const SERVICE_PROBE_TIMEOUT_MS = 3_000
/** How long the end of the cluster's start waits for each member's status. */
const FIRST_STATUS_TIMEOUT_MS = 1_000

/** Rejects with EnvironmentFailure if a program of the system is missing. It starts nothing, and creates no file. */
export async function checkServersCanStart(options: Omit<HostOptions, 'runId'>, createSystem: CreateSystem): Promise<void> {
  requireLinuxForServers()
  const host = new Host({ ...options, runId: 0 })
  await createSystem(host)
  await describeOtherStores(host)
  checkAppFolder(options.settings)
  checkAppNeeds(options.settings)
}

export async function openServerDriver(options: DriverOptions, createSystem: CreateSystem): Promise<ServerDriver> {
  requireLinuxForServers()
  const host = new Host(options)
  const system = await createSystem(host)
  const otherStores = await describeOtherStores(host)
  let driver: ServerDriver | undefined
  const relay = await TcpRelay.open({
    seed: options.seed,
    carriesDatagrams: system.mayBypassRelay === true,
    nowMs: () => options.clock.nowNs() / 1e6,
    onWarning: (text) => warn(host, text),
    observe: (to, connection, from) => driver?.observe(to, connection, from) ?? [],
  })
  try {
    driver = new ServerDriver(options, host, system, relay, await addMembers(relay, host, system), otherStores)
    return driver
  } catch (error) {
    await relay.close()
    throw error
  }
}

export class ServerDriver implements Driver {
  readonly network: TcpRelay
  readonly hosts: Readonly<Record<EndpointId, MemberHosts>>
  readonly application: Application
  readonly otherStores: readonly OtherStore[]
  readonly progress: ServerProgressRecord
  readonly createOperationSources?: (plan: LoadPlan) => readonly OperationSource[]
  primaryRecord: PrimaryWatch | undefined
  serverVersion: string | undefined
  alarmingLines: AlarmingLines | undefined
  readonly #http: HttpClients | undefined
  readonly #traffic: TrafficWatch | undefined
  readonly #options: DriverOptions
  readonly #host: Host
  readonly #system: ServerSystem
  readonly #ports: HostResources['ports']
  readonly #folders: DataFolders
  readonly #cleaner: RunCleaner
  readonly #bypasses: BypassWatch
  readonly #environments: CallerEnvironments
  readonly #connections: ConnectionContext
  #settingsApplied: Promise<void> = Promise.resolve()
  #isClusterStart = true

  constructor(
    options: DriverOptions,
    host: Host,
    system: ServerSystem,
    relay: TcpRelay,
    ports: HostResources['ports'],
    otherStores: readonly OtherStore[],
  ) {
    this.network = relay
    this.hosts = Object.fromEntries(host.members.map((id) => [id, { real: relay.addresses.real(id), front: relay.addresses.front(id) }]))
    this.otherStores = otherStores
    this.progress = new ServerProgressRecord(relay)
    this.#options = options
    this.#host = host
    this.#system = system
    this.#ports = ports
    this.application = new Application({
      host,
      addressPrefix: relay.addresses.prefix,
      environment: (id) => this.environment(id),
      runScript: (request) => this.runScript(request),
    })
    writePassword(options.runDir, host.password)
    this.#folders = new DataFolders(options.runDir, host.members, system.refusesRoot === true ? unprivilegedUser() : null)
    this.#cleaner = new RunCleaner(this.#folders, keepsData(options.settings))
    this.#bypasses = new BypassWatch(
      (options) => relay.checkBypass({ ...options, starting: host.members.filter((id) => host.isStarting(id)) }),
      (text) => warn(host, text),
    )
    if (system.mayBypassRelay === true) this.#bypasses.watchFaults(relay)
    this.#environments = new CallerEnvironments(host, system, relay)
    this.#connections = {
      system,
      helpers: host.helpers,
      // A server outside the cluster may serve data of its own.
      isLive: (id) => host.isLive(id) && system.operator?.absent.has(id) !== true,
      isLinked: (a, b) => relay.isLinked(endpointOf(a), b),
      distanceMs: (from, to) => relay.distanceMs(endpointOf(from), to),
      addressOf: async (client, member, port) => ({ port: host.portOf(member, port), host: await relay.route(endpointOf(client), member) }),
      settingsApplied: () => this.#settingsApplied,
      mask: (text) => host.secrets.mask(text),
      afterCommand: () => relay.updateRoles(),
    }
    const workload = options.mode.data?.http
    const http =
      workload &&
      new HttpClients({
        workload,
        host,
        system,
        application: this.application,
        servers: this.#connections,
        scripts: {
          cwd: resolve(this.application.spec?.dir ?? dirname(options.mode.source?.path ?? '.')),
          runScript: (request) => this.runScript(request),
        },
        isDisturbed: () => relay.hasHadFault || host.members.some((id) => !host.isLive(id)),
      })
    this.#http = http
    if (http !== undefined) this.createOperationSources = (plan) => http.operationSources(plan)
    if (http !== undefined && system.wirePatterns !== undefined)
      this.#traffic = new TrafficWatch(system.wirePatterns, {
        isId: (value) => http.isId(value),
        isServing: () => this.application.ids.some((id) => this.application.isLive(id)),
        nowNs: () => options.clock.nowNs(),
      })
  }

  get nodes(): readonly EndpointId[] {
    return this.#host.nodes
  }

  get packetLoss(): PacketLoss {
    return this.network.packetLoss
  }

  get operator(): Operator | undefined {
    return this.#system.operator
  }

  get password(): string {
    return this.#host.password
  }

  get applicationRecord(): ApplicationRecord | undefined {
    if (this.application.spec === null) return undefined
    return {
      startMs: this.application.startMs,
      servers: () => Promise.all(this.nodes.map((id) => this.#useOf(id))),
      log: () => this.application.logLines(),
      traffic: this.#traffic,
      lastExit: this.application.lastExit,
    }
  }

  get secrets(): Secrets {
    return this.#host.secrets
  }

  /** Returns the observers of a client's new connection. An unidentified caller may be the application. */
  observe(to: EndpointId, connection: ServerSide, from: EndpointId | null): readonly ConnectionObserver[] {
    const isOfApplication = isNode(to) && (from === null || this.application.ids.includes(from))
    const observers = [this.#system.observe?.(to, connection), isOfApplication ? this.#traffic?.observe(to) : undefined]
    return observers.filter((observer) => observer !== undefined)
  }

  async accessPoints(client: EndpointId): Promise<readonly AccessPoint[]> {
    const pointsOf = async (node: EndpointId): Promise<AccessPoint[]> => {
      const port = this.#clientPortOf(node)
      if (port === undefined) return []
      const address = { host: await this.network.routeProgram(client, node), port: this.#host.portOf(node, port) }
      const command = this.#system.clientCommand?.(address)
      return [{ node, address: `${address.host}:${address.port}`, ...(command !== undefined && { command }) }]
    }
    return [...(await Promise.all(this.#host.members.map(pointsOf))).flat(), ...(await this.#environments.writerPoint(client))]
  }

  async environment(caller: EndpointId): Promise<Environment> {
    this.network.packetLoss.addCaller(caller)
    const others = await Promise.all(this.otherStores.map((store) => store.environment()))
    return Object.assign({}, ...others, await this.#environments.variables(caller))
  }

  async runScript(request: ScriptRequest): Promise<ScriptExit> {
    return runClientScript(this.#host.runner, this.network, request, await this.environment(request.client))
  }

  restartCommand(id: EndpointId, command: string): Promise<boolean> {
    return this.application.restartCommand(id, command)
  }

  extendNextStart(id: EndpointId, ms: number): void {
    this.application.extendNextStart(id, ms)
  }

  addInProcessCaller(caller: EndpointId): void {
    this.network.addInProcessCaller(caller)
  }

  createLauncher(context: LauncherContext): NodeLauncher<ServerProcess> {
    const { runDir, clock } = this.#options
    const [host, system, relay, folders] = [this.#host, this.#system, this.network, this.#folders]
    const runner = new ProgramRunner({ ...context, runDir, folders, cleaner: this.#cleaner, relay, passEnv: passedNames(host.settings) })
    host.connect({
      relay,
      ports: this.#ports,
      folders,
      runner,
      runDir,
      supervisor: context,
      nowNs: () => clock.nowNs(),
    })
    const dataFolderOf = (id: EndpointId): DataFolder => ({
      id,
      dir: folders.dirOf(id),
      logFiles: isNode(id) ? system.logFiles : undefined,
    })
    return {
      prepare: async () => {
        await Promise.all(this.otherStores.map((store) => store.start(context, (text) => warn(host, text))))
      },
      spawn: ({ id }, onExit) => {
        if (this.application.ids.includes(id)) return this.application.spawn(id, runner, onExit)
        const isClusterStart = this.#isClusterStart
        const process = new ServerProcess({
          id,
          system,
          runner,
          start: { isClusterStart, isEmpty: folders.isEmpty(id) },
          watchdog: context.watchdog,
          address: this.#clientAddressOf(id),
          filterOutput: (text) => host.secrets.maskAdded(text),
          log: this.#watchLog(id),
          mayExit: () => system.operator?.absent.get(id) === 'leaving',
          openFronts: () => relay.openFronts(id),
          checkFronts: () => relay.checkFronts(id),
          onPrepared: () => folders.provisioned.update(dataFolderOf(id)),
          // A process tree takes a moment to die, in which the relay would accept calls that the server refuses.
          onKill: () => void relay.closeFronts(id),
          onStatus: () => void relay.updateRoles(),
          onLeadership: (status) => this.#onLeadership(id, status),
          onExit: (exit) => {
            void relay.closeFronts(id)
            system.onExit?.(id)
            this.#http?.noteFault()
            onExit(exit)
          },
        })
        host.addProcess(id, process)
        // The other members may be waiting for this one, so they fail with it, and do not run into their own timeouts.
        if (isClusterStart) process.ready.catch((error: unknown) => host.end(error))
        return process
      },
      release: (_node, process) => process.released(),
      onAllStarted: async () => {
        const [version] = await Promise.all([askVersion(host, system), this.#bootstrap()])
        this.serverVersion = version
        await this.application.start(runner)
        this.#watchPrimary()
      },
      dataFolderOf,
      onFilesRestored: (id) => folders.provisioned.markChanged(id),
      powerCuts: new ServerPowerCuts(folders),
      wipe: (id) => folders.wipe(id),
      set: (name, value) => this.#set(name, value),
      shutDown: async () => {
        host.end(new Error('the run has ended'))
        this.primaryRecord?.stop()
        await this.application.stop()
        await Promise.all([host.shutDownMembers(), ...this.otherStores.map((store) => store.close())])
      },
    }
  }

  async connect(options: ConnectionOptions): Promise<ClientConnection> {
    return this.#http?.connect(options) ?? new ServerConnection(this.#connections, options)
  }

  async connectProbe(options: ConnectionOptions): Promise<ProbeConnection> {
    return connectProbe(this.#connections, options)
  }

  async repair(): Promise<readonly string[]> {
    return (await this.#system.repair?.()) ?? []
  }

  async awaitService(id: EndpointId, timeoutMs: number, signal: AbortSignal): Promise<string | null> {
    const [host, system] = [this.#host, this.#system]
    const findLack = async (): Promise<string | null> => {
      if (!host.isLive(id)) return 'it does not run'
      // A helper serves no clients, and so has no probe.
      const probed = isNode(id) ? await withTimeout(system.probe(id, SERVICE_PROBE_TIMEOUT_MS), SERVICE_PROBE_TIMEOUT_MS) : null
      if (probed !== null && probed.outcome !== 'ok') return probed.why ?? 'it fails the probe'
      return (await system.isSettled?.()) === false ? 'the servers have not settled' : null
    }
    let lack: string | null = 'it does not answer'
    const serves = async (): Promise<boolean> => {
      lack = await findLack().catch((error: unknown) => quotation(messageOf(error)))
      return lack === null
    }
    return pollUntil('it to serve', serves, timeoutMs, signal).then(
      () => null,
      () => lack,
    )
  }

  async settle(signal: AbortSignal): Promise<string | null> {
    await this.packetLoss.awaitRetransmissions(signal)
    const isSettled = async (): Promise<boolean> => (await this.#system.isSettled?.()) ?? true
    return pollUntil('the servers to settle', isSettled, this.#system.settleTimeoutMs ?? SETTLE_TIMEOUT_MS, signal).then(
      () => null,
      messageOf,
    )
  }

  async verdictCaveat(): Promise<VerdictCaveat | null> {
    // A check during a fault does not wait for the servers to settle, so it may read writes that a deposed primary is about to lose.
    const deposed = this.nodes.find((id) => this.#host.isLive(id) && this.#host.statusOf(id)?.deposed === true)
    const text = `${deposed} is no longer the primary, and may still lose writes. Type "recover", then check again`
    const found = await this.#bypasses.look()
    // Traffic beside the relay matters only if a fault should have stopped it, or a distance delayed it.
    const bypass = this.network.hasShapedTraffic ? found : null
    const storeFailures = this.otherStores.flatMap(({ failure }) => failure ?? [])
    const notes = [bypass?.text, ...storeFailures, deposed && text, this.packetLoss.failure].filter(Boolean)
    return notes.length === 0 ? null : { voidsValid: bypass?.voidsValid === true || storeFailures.length > 0, text: notes.join('; ') }
  }

  async close(): Promise<void> {
    try {
      this.#bypasses.stop()
      await this.#system.close?.()
    } finally {
      await Promise.all([this.network.close(), this.#cleaner.clean()])
    }
  }

  async #bootstrap(): Promise<void> {
    const host = this.#host
    const processes = [...host.processes]
    const bootstrap = unlessAborted(this.#system.bootstrap?.(), host.ending).catch((error: unknown) => {
      throw error instanceof EnvironmentFailure ? error : new NodeDidNotStart('the cluster', messageOf(error))
    })
    // A member that dies now would otherwise show only as a timeout of the bootstrap.
    const exits = processes.map(async ([id, { exited }]) => Promise.reject(new NodeDidNotStart(id, (await exited).why)))
    await Promise.race([bootstrap, ...exits])
    await Promise.all([this.#bypasses.look(), ...processes.map(([, process]) => process.refresh(FIRST_STATUS_TIMEOUT_MS))])
    this.#isClusterStart = false
  }

  #watchLog(node: EndpointId): LogWatch {
    const mask = (text: string): string => this.secrets.mask(text)
    return new LogWatch({
      patterns: this.#system.fatalPatterns,
      mask,
      onLine: (text) => this.progress.logOf(node).add({ node, text, atNs: this.#options.clock.nowNs() }),
      onFatal: (fatal, isUpdate) => this.#host.emit(node, { type: FATAL_LINE_EVENT, ...fatal, isUpdate }),
      onAlarming: (line) => {
        this.alarmingLines ??= { count: 0, node, first: mask(line) }
        this.alarmingLines.count++
      },
    })
  }

  #watchPrimary(): void {
    const [host, system] = [this.#host, this.#system]
    if (system.primary === undefined || this.#options.mode.data?.http?.isApplication !== true || host.ending.aborted) return
    this.primaryRecord = new PrimaryWatch({
      primary: () => this.#environments.writer,
      isReachable: (id) => host.isLive(id) && this.application.ids.some((copy) => this.network.isLinked(copy, id)),
      actsAsPrimary: (id) => host.statusOf(id)?.isLeader === true,
      write: async (id, timeoutMs) => (await system.probe(id, timeoutMs)).outcome === 'ok',
      nowNs: () => this.#options.clock.nowNs(),
    })
  }

  async #useOf(id: EndpointId): Promise<ServerUse> {
    const copies = this.application.ids
    const isPrimary = id === this.#environments.writer
    const wasPrimary = !isPrimary && this.primaryRecord?.failovers.some(({ oldPrimary }) => oldPrimary === id) === true
    const isSilent = !this.#host.isLive(id) || copies.some((copy) => !this.network.isLinked(copy, id))
    return { id, isPrimary, wasPrimary, isSilent, ...(await this.network.usage(copies, id)) }
  }

  #onLeadership(id: EndpointId, { term, deposed }: MemberStatus): void {
    this.#environments.noteLeader()
    const type = this.#options.mode.topology?.leaderLabels?.event
    if (type !== undefined && isNode(id) && !deposed) this.#host.emit(id, { type, ...(typeof term === 'number' && { term }) })
    if (!this.#isClusterStart && !this.#host.ending.aborted) void this.#bypasses.look()
  }

  #set(name: string, value: string): void {
    const host = this.#host
    this.#http?.noteFault()
    host.settings = { ...host.settings, [name]: value }
    this.#settingsApplied = this.#settingsApplied
      .then(() => this.#system.set?.(name, value))
      .catch((error: unknown) => warn(host, `${name}=${value} did not reach all servers: ${messageOf(error)}`))
  }

  /** Returns the name of the port at which the member serves applications; undefined if it has no port. */
  #clientPortOf(id: EndpointId): string | undefined {
    const [first] = this.#ports.get(id)?.keys() ?? []
    return isNode(id) ? ((this.#system.nodePorts?.(id) ?? this.#system).clientPort ?? first) : first
  }

  /** Returns the `host:port` at which the member serves applications; undefined if it has no port. */
  #clientAddressOf(id: EndpointId): string | undefined {
    const name = this.#clientPortOf(id)
    return name === undefined ? undefined : `${this.network.addresses.real(id)}:${this.#host.portOf(id, name)}`
  }
}

/** Declares the members to the relay, and returns their ports. A port that an installed service holds is replaced by the next free one. */
async function addMembers(relay: TcpRelay, { members }: Host, system: ServerSystem): Promise<HostResources['ports']> {
  const wantedBy = (id: EndpointId): ServerSystem['ports'] =>
    isNode(id) ? (system.nodePorts?.(id) ?? system).ports : (system.helperPorts ?? {})
  const free = new Map<number, number>()
  for (const port of new Set(members.flatMap((id) => Object.values(wantedBy(id))))) free.set(port, await relay.addresses.freePort(port))
  const portsOf = (id: EndpointId): Map<string, number> =>
    new Map(Object.entries(wantedBy(id)).map(([name, port]) => [name, free.get(port) ?? port]))
  for (const id of members) relay.addMember(id, [...portsOf(id).values()])
  if (system.usesPairAddresses === true) await Promise.all(members.flatMap((from) => members.map((to) => relay.route(from, to))))
  return new Map(members.map((id) => [id, portsOf(id)]))
}

function writePassword(runDir: string, password: string): void {
  const file = join(runDir, 'password')
  try {
    // A file that exists already would keep its permissions.
    rmSync(file, { force: true })
    writeFileSync(file, `${password}\n`, { mode: 0o600, flag: 'wx' })
  } catch (error) {
    throw new EnvironmentFailure(`cannot write ${file}: ${systemReasonOf(error)}`, error)
  }
}

/** Shows a warning about the whole cluster. An event needs a node, so it is recorded for the first. */
function warn(host: Host, text: string): void {
  host.emit(host.nodes[0] ?? '', { type: 'problem', text })
}
