/** Runs one plain server of a store that the application needs beside the servers under test, such as the Redis of a PostgreSQL lab. */

import { join } from 'node:path'
import { appSpecOf } from '../../../application/app-spec.ts'
import { otherStoresOf, STORE_VARIABLES, type Store } from '../../../application/stores.ts'
import type { LauncherContext } from '../../../cluster/node-handle.ts'
import { keepsData } from '../../../modes/servers/settings.ts'
import { RunAddresses } from '../../../network/tcp/run-addresses.ts'
import { PASS_ENV, uniteNames } from '../../../protocol/program-environment.ts'
import { printableOutput } from '../../../secrets/program-output.ts'
import { messageOf } from '../../../util/error-message.ts'
import { EnvironmentFailure, NodeDidNotStart } from '../../../util/io/environment-errors.ts'
import { DirectServers } from '../direct-servers.ts'
import { Host } from '../host.ts'
import { findProgram } from '../program-lookup.ts'
import { SERVER_SYSTEMS } from '../systems.ts'
import type { Address, Environment, ProgramSpec, ServerSystem } from '../types.ts'

const SERVER = 'n1'

class StoreHost extends Host {
  /** The setting `bin` names the program of the servers under test, so an error must not suggest it here. */
  override findProgram({ setting: _, ...spec }: ProgramSpec): string {
    return findProgram(spec)
  }
}

/** Looks up the programs of the run's other stores, and starts nothing. Rejects with ProgramNotInstalled. */
export function describeOtherStores(run: Host): Promise<OtherStore[]> {
  const spec = appSpecOf(run.settings)
  const describe = async (name: Store): Promise<OtherStore> => {
    // Without a topology the host has one node and no helpers, and without settings of its own the system takes its defaults.
    const { topology: _, ...mode } = run.mode
    const settings = { [PASS_ENV]: uniteNames(run.settings[PASS_ENV]) }
    const host = new StoreHost({ mode, nodes: 1, settings, runId: run.runId }, run.password)
    const createSystem = await SERVER_SYSTEMS[name]()
    return new OtherStore(name, run, host, await createSystem(host))
  }
  return Promise.all(spec === null ? [] : otherStoresOf(spec, run.mode.driver).map(describe))
}

export class OtherStore {
  readonly name: Store
  /** Set once the server has ended by itself. */
  failure: string | null = null
  readonly #run: Host
  readonly #host: Host
  readonly #system: ServerSystem
  #servers: Promise<DirectServers> | null = null
  #closing: Promise<void> | undefined

  constructor(name: Store, run: Host, host: Host, system: ServerSystem) {
    this.name = name
    this.#run = run
    this.#host = host
    this.#system = system
  }

  get address(): Address {
    return this.#host.real(SERVER, Object.keys(this.#system.ports)[0] ?? '')
  }

  get clientCommand(): string | undefined {
    return this.#system.clientCommand?.(this.address)
  }

  /** Resolves when the server is ready. Rejects with NodeDidNotStart or EnvironmentFailure. */
  async start(context: LauncherContext, onFailure: (text: string) => void): Promise<void> {
    const subject = `the application's ${this.name} server`
    const printable = (text: string): string => printableOutput(text, this.#host.secrets)
    this.#servers = this.#open(context)
    let isReady = false
    try {
      await (await this.#servers).start(({ reason, why }) => {
        if (reason === 'killed' || !isReady) return
        this.failure = `${subject} has ended (${printable(why)}), which was no fault of this lab`
        onFailure(this.failure)
      })
      isReady = true
    } catch (error) {
      throw error instanceof EnvironmentFailure ? error : new NodeDidNotStart(subject, printable(messageOf(error)))
    }
  }

  /** Returns the store's variables, which are the same for all callers. */
  async environment(): Promise<Environment> {
    const { address } = this
    const all = await this.#system.environment?.({
      writer: address,
      nodes: [address],
      reader: async () => address,
      of: async () => address,
    })
    return Object.fromEntries(Object.entries(all ?? {}).filter(([name]) => STORE_VARIABLES[this.name].includes(name)))
  }

  async close(): Promise<void> {
    // `start` reports a failure to open.
    this.#closing ??= this.#servers?.then(
      (servers) => servers.close(),
      () => {},
    )
    await this.#closing
  }

  async #open({ start, prefix, watchdog }: LauncherContext): Promise<DirectServers> {
    const addresses = await RunAddresses.claim()
    try {
      const ports = new Map<string, number>()
      for (const [name, port] of Object.entries(this.#system.ports)) ports.set(name, await addresses.freePort(port))
      return new DirectServers({
        host: this.#host,
        system: this.#system,
        addresses,
        ports: new Map([[SERVER, ports]]),
        runDir: join(this.#run.runDir, this.name),
        keepsData: keepsData(this.#run.settings),
        start,
        prefix,
        watchdog,
      })
    } catch (error) {
      addresses.release()
      throw error
    }
  }
}
