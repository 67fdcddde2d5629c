/** Runs the copies of the user's application as helper processes of the server driver. They start once the servers are ready. */

import { statSync } from 'node:fs'
import { resolve } from 'node:path'
import { type AppCommand, type AppSpec, appIds, appSpecOf } from '../../../application/app-spec.ts'
import type { NodeExit } from '../../../cluster/process/supervised-process.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { Settings } from '../../../protocol/mode.ts'
import { printableOutput } from '../../../secrets/program-output.ts'
import { deferred } from '../../../util/deferred.ts'
import { EnvironmentFailure, NodeDidNotStart } from '../../../util/io/environment-errors.ts'
import { describeExit } from '../../../util/io/exit-status.ts'
import type { ApplicationExit, LogLine, ScriptExit, ScriptRequest } from '../../driver.ts'
import { fillEnvironment } from '../caller-environment.ts'
import type { Host } from '../host.ts'
import { CredentialStore } from '../http/login/credential-store.ts'
import { Login } from '../http/login/login.ts'
import { type ProgramExit, type ProgramRunner, withLogTail } from '../process/program-runner.ts'
import { ServerProcess } from '../server-process.ts'
import type { Address, Environment, MemberStatus } from '../types.ts'
import { withTimeout } from '../waiting.ts'
import { AppOutput } from './app-output.ts'
import { checkPath, chooseAppPorts, findListener, listeningPorts } from './app-ports.ts'
import { CommandGroup } from './command-group.ts'
import { type ExplainedExit, explainExit } from './exit-explanation.ts'
import { keepMaskedLogs } from './masked-logs.ts'
import { TimedLog } from './timed-log.ts'

/** How long before the end of its time to start the lab looks for other ports of a copy. */
const LAST_LOOK_MS = 1_000
/** The commands of a login are the user's, so the faults of the application's links do not hit them. */
const LOGIN_CLIENT = 'c0'

export interface ApplicationOptions {
  readonly host: Host
  /** `RunAddresses.prefix`. */
  readonly addressPrefix: string
  /** Returns the variables that lead a copy to the servers. */
  environment(id: EndpointId): Promise<Environment>
  runScript(request: ScriptRequest): Promise<ScriptExit>
}

/** Throws EnvironmentFailure if the settings name an application whose folder is missing. */
export function checkAppFolder(settings: Settings): void {
  const dir = appSpecOf(settings)?.dir
  try {
    if (dir === undefined || statSync(dir).isDirectory()) return
  } catch {
    // The message below covers each reason.
  }
  throw new EnvironmentFailure(`the application cannot start in ${dir}: there is no such folder`)
}

export class Application {
  /** Null if the run has no application. */
  readonly spec: AppSpec | null
  readonly ids: readonly EndpointId[]
  /** The values of `setup`, and the results of the login. Undefined if the run has no application. */
  readonly credentials: CredentialStore | undefined
  /** The time from when the servers were ready until all copies were. */
  startMs = 0
  lastExit: ApplicationExit | undefined
  readonly #options: ApplicationOptions
  readonly #addresses = new Map<EndpointId, Address>()
  readonly #processes = new Map<EndpointId, ServerProcess>()
  readonly #groups = new Map<EndpointId, CommandGroup>()
  /** The running copies that are not ready, because the command that listens has crashed. */
  readonly #unready = new Set<EndpointId>()
  readonly #extraStartMs = new Map<EndpointId, number>()
  readonly #serversReady = deferred<void>()
  readonly #log = new TimedLog()
  #hasBegun = false
  #closeMaskedLogs: (() => void) | undefined

  constructor(options: ApplicationOptions) {
    this.#options = options
    this.spec = appSpecOf(options.host.settings)
    this.ids = appIds(options.host.settings)
    this.credentials = this.spec === null ? undefined : new CredentialStore(this.#createLogin(this.spec))
  }

  /** Returns the address at which a copy listens. It passes no relay. The port stays the same across restarts. */
  addressOf(id: EndpointId): Address {
    const address = this.#addresses.get(id)
    if (address === undefined) throw new RangeError(`${id} is not a started copy of the application`)
    return address
  }

  /** Whether the copy is ready, and neither dead nor asleep. */
  isLive(id: EndpointId): boolean {
    return this.#processes.get(id)?.state === 'live' && !this.#unready.has(id)
  }

  /** Returns the handle of a copy's next incarnation. The first one waits for `start`. */
  spawn(id: EndpointId, runner: ProgramRunner, onExit: (exit: NodeExit) => void): ServerProcess {
    const { spec } = this
    if (spec === null) throw new RangeError('this run has no application')
    const { host } = this.#options
    const show = (text: string): void => host.emit(id, { type: 'output', text })
    const onOverflow = (): void => show(`(more output is left out here; type "stderr ${id}" to see its end)`)
    const output = new AppOutput(host.secrets, show, onOverflow, (line) => this.#log.add(id, line, host.nowNs()))
    let env: Environment = {}
    const withinMs = spec.withinMs + (this.#extraStartMs.get(id) ?? 0)
    this.#extraStartMs.delete(id)
    let lookAtMs = 0
    let ending: ExplainedExit | undefined
    let isWanted = (): boolean => true
    const explain = (command: AppCommand | null, exit: ProgramExit, isStarting: boolean): ExplainedExit =>
      explainExit(command?.name ?? null, { ...exit, output: printableOutput(exit.output, host.secrets) }, isStarting)
    const group = new CommandGroup({
      commands: spec.commands,
      start: ({ name, argv }, keep) => {
        const onOutput = (chunk: Buffer): void => {
          keep(chunk)
          output.add(chunk, performance.now())
        }
        return runner.start(id, { argv, cwd: resolve(spec.dir), env }, { isApplication: true, label: name, isWanted, onOutput })
      },
      outlives: (command, exit) => {
        const goesOn = spec.isSupervised && spec.commands.length > 1 && process.state !== 'starting' && isWanted()
        if (goesOn) this.#onCommandCrash(id, spec, command.name ?? '', explain(command, exit, false).text)
        return goesOn
      },
    })
    const process: ServerProcess = new ServerProcess({
      id,
      runner,
      start: { isClusterStart: false, isEmpty: false },
      isDeferred: !this.#hasBegun,
      watchdog: host.watchdog,
      address: undefined,
      filterOutput: (text) => printableOutput(text, host.secrets),
      readyText: () => readyTextOf(spec, this.addressOf(id).port),
      explainExit: (exit, isStarting) => {
        ending = explain(group.endedBy, exit, isStarting)
        return ending.text
      },
      system: {
        readyTimeoutMs: withinMs,
        prepare: async () => {
          await this.#serversReady.promise
          env = await this.#environmentOf(id, spec)
          lookAtMs = performance.now() + withinMs - LAST_LOOK_MS
        },
        launch: (isStillWanted) => {
          isWanted = isStillWanted
          return group.start()
        },
        isReady: async () => {
          if (await this.#isReady(id, spec)) return true
          // Reading /proc is slow, and only the message at the time limit needs it.
          if (performance.now() < lookAtMs) return false
          const ports = await listeningPorts(runner.programsOf(id).map(({ pid }) => [id, pid]))
          if (ports.length === 0 || ports.includes(this.addressOf(id).port)) return false
          throw new Error(`it listens on port ${ports.join(' and ')} instead`)
        },
        status: async () => {
          if (this.#unready.has(id)) await this.#checkReadiness(id, spec)
          return this.#statusOf(id, spec)
        },
      },
      openFronts: async () => {},
      onLeadership: () => {},
      onExit: (exit) => {
        if (exit.reason !== 'killed') this.lastExit = ending
        onExit(exit)
      },
    })
    this.#processes.set(id, process)
    this.#groups.set(id, group)
    this.credentials?.noteRestart(id)
    this.#unready.delete(id)
    return process
  }

  /** See `Driver.extendNextStart`. */
  extendNextStart(id: EndpointId, ms: number): void {
    this.#extraStartMs.set(id, ms)
  }

  /** See `Driver.restartCommand`. */
  async restartCommand(id: EndpointId, command: string): Promise<boolean> {
    const group = this.#groups.get(id)
    if (group === undefined || this.#processes.get(id)?.state !== 'live') return false
    this.credentials?.noteRestart(id)
    try {
      return await group.restart(command)
    } catch {
      // The program has gone missing. The copy then ends, and its next start reports the reason.
      await group.tree.kill()
      return false
    }
  }

  /** Starts all copies, and resolves when they are ready and the login has run. Rejects with NodeDidNotStart or EnvironmentFailure. */
  async start(runner: ProgramRunner): Promise<void> {
    if (this.spec === null) return
    const beginMs = performance.now()
    const ports = await chooseAppPorts(this.#options.addressPrefix, this.ids.length)
    for (const [at, port] of ports.entries()) this.#addresses.set(this.ids[at] ?? '', { host: '127.0.0.1', port })
    const { spec, credentials } = this
    const { runDir, secrets } = this.#options.host
    this.#closeMaskedLogs = keepMaskedLogs(runDir, this.ids, secrets)
    await secrets.learn(() => this.#setUp(runner, spec))
    this.#hasBegun = true
    this.#serversReady.resolve()
    await Promise.all([...this.#processes.values()].map(({ ready }) => ready))
    await credentials?.start(this.ids[0] ?? '')
    this.startMs = performance.now() - beginMs
  }

  /** The lines are masked only now, since a secret may be printed before the lab learns it. */
  logLines(): readonly LogLine[] {
    return this.#log.lines.map((line) => ({ ...line, text: printableOutput(line.text, this.#options.host.secrets) }))
  }

  /** Kills all copies. They end before the servers do, so that none crashes because the run ends. */
  async stop(): Promise<void> {
    await Promise.all([...this.#processes.values()].map((process) => process.kill()))
    this.#closeMaskedLogs?.()
  }

  #createLogin(spec: AppSpec): Login {
    const { secrets, password, ending } = this.#options.host
    return new Login({
      ...{ spec, secrets, password, ending },
      addressOf: (copy) => this.addressOf(copy),
      runCommand: async (copy, request) => {
        const variables = { ...request.variables, ...(await this.#environmentOf(copy, spec, LOGIN_CLIENT)) }
        return this.#options.runScript({ ...request, variables, client: LOGIN_CLIENT, cwd: resolve(spec.dir) })
      },
    })
  }

  /** Runs the setup command as the first copy, whose log gets its output. */
  async #setUp(runner: ProgramRunner, spec: AppSpec): Promise<void> {
    const [id] = this.ids
    if (spec.setup === null || id === undefined) return
    const command = { argv: spec.setup, cwd: resolve(spec.dir), env: await this.#environmentOf(id, spec) }
    const program = await runner.start(id, command, { isApplication: true })
    const exit = await withTimeout(program.exited, spec.withinMs).catch(() => null)
    this.credentials?.keepSetupOutput(exit?.stdout ?? program.output())
    if (exit?.code === 0) return
    const problem =
      exit === null ? `did not finish within ${spec.withinMs / 1000} s (the setting app-within)` : `ended with ${describeExit(exit)}`
    throw new NodeDidNotStart(id, withLogTail(`app-setup ${problem}`, printableOutput(program.output(), this.#options.host.secrets)))
  }

  async #environmentOf(id: EndpointId, spec: AppSpec, caller = id): Promise<Environment> {
    const given = { ...(await this.#options.environment(caller)), PORT: String(this.addressOf(id).port), SPLITBRAIN_APP: id }
    // Python buffers its output if that is a pipe, and a killed copy would lose it.
    return { PYTHONUNBUFFERED: '1', ...given, ...fillEnvironment(spec.env, given) }
  }

  async #isReady(id: EndpointId, { ready }: AppSpec): Promise<boolean> {
    if (ready === 'none') return true
    const address = await findListener(this.addressOf(id).port)
    if (address === null) return false
    this.#addresses.set(id, address)
    if (ready !== 'port') await checkPath(address, ready)
    return true
  }

  #onCommandCrash(id: EndpointId, spec: AppSpec, command: string, why: string): void {
    this.#options.host.emitCommandCrash(id, command, why)
    void this.#checkReadiness(id, spec)
  }

  async #checkReadiness(id: EndpointId, spec: AppSpec): Promise<void> {
    if (await this.#isReady(id, spec).catch(() => false)) this.#unready.delete(id)
    else this.#unready.add(id)
  }

  #statusOf(id: EndpointId, { ready }: AppSpec): MemberStatus {
    const { host, port } = this.addressOf(id)
    return { role: 'app', isLeader: false, ...(ready !== 'none' && { address: `${host.includes(':') ? `[${host}]` : host}:${port}` }) }
  }
}

function readyTextOf({ ready }: AppSpec, port: number): string {
  if (ready !== 'port') return `the application to answer GET ${ready} on port ${port}, which is in the variable PORT`
  return `the application to listen on port ${port}, which is in the variable PORT (if it does not listen, set app-ready to none)`
}
