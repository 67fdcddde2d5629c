/**
 * Starts a node's process: spawns it, waits until it has bound a port, attaches the port to the relay, and then tells the node to
 * begin.
 */

import { writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { detectLostDisk } from '../../cluster/disk-faults.ts'
import type { LauncherContext, NodeLauncher, NodeSpec } from '../../cluster/node-handle.ts'
import type { NodeExit } from '../../cluster/process/supervised-process.ts'
import type { UdpRelay } from '../../network/types.ts'
import { helperKindOf } from '../../protocol/helper-process-kinds.ts'
import type { EndpointId, MachineEvent } from '../../protocol/machine.ts'
import { usesProtocolApi } from '../../protocol/machine-mode.ts'
import type { Mode, ModeSource, Settings } from '../../protocol/mode.ts'
import { incarnationSeed } from '../../protocol/random.ts'
import type { NodeConfig } from '../../runtime/process/ipc-messages.ts'
import { bundlePath } from '../../util/io/bundle-paths.ts'
import { settleAll } from '../../util/settle-all.ts'
import type { DriverOptions } from '../driver.ts'
import type { AddressBook } from './address-book.ts'
import { NodeProcess } from './node-process.ts'

export interface LauncherOptions extends LauncherContext {
  readonly options: DriverOptions
  readonly relay: UdpRelay
  /** The initial members. */
  readonly founders: readonly EndpointId[]
  readonly addresses: AddressBook
  /** The latest process of each node and helper. The launcher keeps it up to date. */
  readonly processes: Map<EndpointId, NodeProcess>
}

/**
 * Minimum interval between a node's status reports. Large clusters use a longer one, so that all nodes together send at most 100 per
 * second.
 */
const MIN_STATUS_INTERVAL_MS = 100
const STATUS_INTERVAL_PER_NODE_MS = 10

export class Launcher implements NodeLauncher<NodeProcess> {
  readonly detectLostDisk = detectLostDisk
  readonly #context: LauncherOptions
  #settings: Settings
  #watchedKey: string | null = null
  #isSourceWritten = false

  constructor(context: LauncherOptions) {
    this.#context = context
    this.#settings = context.options.settings
  }

  async prepare(ids: readonly EndpointId[]): Promise<void> {
    const { addresses, options } = this.#context
    await settleAll([...ids, ...(options.endpoints ?? [])].map((id) => addresses.open(id)))
  }

  spawn(member: NodeSpec, onExit: (exit: NodeExit) => void): NodeProcess {
    const { options, relay, prefix, start, watchdog, processes } = this.#context
    const nodeProcess = new NodeProcess({
      config: this.#config(member),
      command: [...prefix, ...(options.command ?? defaultCommand(options.mode))],
      logFile: member.logFile,
      clock: options.clock,
      start,
      watchdog,
      onEvents: (events) => {
        for (const [at, event] of events.entries()) this.#forwardEvent(member, nodeProcess, event, at === 0)
      },
      // When the process exits, detach its port from the relay at once, because another process may reuse the port.
      onGone: () => void relay.detach(member.id).catch(() => {}),
      onExit,
    })
    processes.set(member.id, nodeProcess)
    return nodeProcess
  }

  async attach({ id }: NodeSpec, nodeProcess: NodeProcess): Promise<void> {
    const port = await nodeProcess.started()
    await this.#context.addresses.open(id)
    if (nodeProcess.state !== 'dead') await this.#context.addresses.attach(id, port)
  }

  release(member: NodeSpec, nodeProcess: NodeProcess): void {
    nodeProcess.go(this.#context.addresses.all())
    // Resend the faults, which may have changed while the node was starting.
    nodeProcess.setClock(member.clock)
    nodeProcess.setDisk(member.disk)
    if (this.#watchedKey !== null) nodeProcess.post({ type: 'watch-key', key: this.#watchedKey })
    this.#sendNodeList(nodeProcess)
  }

  detach(id: EndpointId): Promise<void> {
    return this.#context.addresses.detach(id)
  }

  /** Sends each node the pids of the other nodes, so that it can kill them if the lab dies. */
  onPidsChanged(pids: readonly number[]): void {
    for (const nodeProcess of this.#context.processes.values()) {
      if (nodeProcess.state !== 'starting') nodeProcess.post({ type: 'siblings', pids: pids.filter((pid) => pid !== nodeProcess.pid) })
    }
  }

  onMembershipChanged(removed?: EndpointId): Promise<void> {
    const { addresses, processes } = this.#context
    if (removed !== undefined) {
      addresses.forget(removed)
      processes.delete(removed)
    }
    for (const nodeProcess of processes.values()) this.#sendNodeList(nodeProcess)
    return addresses.broadcast()
  }

  set(name: string, value: string): void {
    this.#settings = { ...this.#settings, [name]: value }
    for (const nodeProcess of this.#context.processes.values()) nodeProcess.post({ type: 'control', control: { type: 'set', name, value } })
  }

  watchKey(key: string): void {
    this.#watchedKey = key
    for (const id of this.#context.nodes()) this.#context.processes.get(id)?.post({ type: 'watch-key', key })
  }

  #sendNodeList(nodeProcess: NodeProcess): void {
    if (this.#followsNodes(nodeProcess)) nodeProcess.post({ type: 'control', control: { type: 'nodes', nodes: this.#context.nodes() } })
  }

  #followsNodes({ id }: Pick<NodeSpec, 'id'>): boolean {
    return helperKindOf(this.#context.options.mode, id)?.tracksNodes === true
  }

  #forwardEvent({ id: node }: NodeSpec, nodeProcess: NodeProcess, event: MachineEvent, startsMessage: boolean): void {
    const time = this.#context.options.clock.nowNs()
    if (event.type !== 'stall' || typeof event.ms !== 'number' || typeof event.labMs !== 'number')
      this.#context.emit({ type: 'node', time, node, incarnation: nodeProcess.incarnation, startsMessage, event })
    // Ignore the stall that a deliberate pause causes.
    else if (!nodeProcess.wasJustResumed) this.#context.emit({ type: 'stall', time, node, ms: event.ms, labMs: event.labMs })
  }

  /**
   * Writes the user's compiled protocol to the run folder, once for all node starts, and returns the path. A resumed run overwrites the
   * file, so that it never runs an old copy.
   */
  #writeSource(source: ModeSource): string {
    const file = resolve(this.#context.options.runDir, 'compiled-protocol.json')
    if (!this.#isSourceWritten) writeFileSync(file, JSON.stringify(source))
    this.#isSourceWritten = true
    return file
  }

  #config(member: NodeSpec): NodeConfig {
    const { mode, seed, sync, runId, bug = 'none', bugNodes, clock } = this.#context.options
    const { founders } = this.#context
    const initialMembers = member.joined ? founders.filter((id) => id !== member.id) : founders
    return {
      mode: mode.name,
      ...(mode.source !== undefined && { sourceFile: this.#writeSource(mode.source) }),
      id: member.id,
      role: member.role,
      members: this.#followsNodes(member) ? this.#context.nodes() : initialMembers,
      settings: this.#settings,
      bug: bugNodes === undefined || bugNodes.includes(member.id) ? bug : 'none',
      runId,
      incarnation: member.incarnation,
      lostDisk: member.lostDisk,
      seed: incarnationSeed(seed, member.id, member.incarnation),
      runSeed: seed,
      dataDir: member.dataDir,
      sync,
      statusEveryMs: Math.max(MIN_STATUS_INTERVAL_MS, STATUS_INTERVAL_PER_NODE_MS * founders.length),
      // The computing of a start, with the replay of the log, takes lab time in every mode.
      runClock: clock.shareWith(member.id, 0),
      clock: member.clock,
      disk: member.disk,
    }
  }
}

/** The V8 flags that give a process the young-generation heap of the mode's nodes. */
export function nodeFlags({ topology: { semiSpaceMb: youngMb = 1 } = {} }: Pick<Mode, 'topology'>): readonly string[] {
  return [`--max-semi-space-size=${youngMb}`]
}

function defaultCommand(mode: Mode): readonly string[] {
  // A node with the default heap size limits the heap itself, which starts faster (see runtime/process/young-generation.ts).
  const flags = mode.topology?.semiSpaceMb === undefined ? [] : nodeFlags(mode)
  return [process.execPath, ...flags, bundlePath(`node-${usesProtocolApi(mode) ? 'custom' : mode.name}.cjs`)]
}
