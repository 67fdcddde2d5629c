/** Polls for host problems that no fault explains: stalls of the relay's thread, and datagrams dropped by the kernel. */

import type { Cluster } from '../../../cluster/cluster.ts'
import type { FaultEvent } from '../../../history/event-types.ts'
import type { Network, NetworkReport } from '../../../network/types.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { isEndedBy, stopsProcesses } from '../fault-pairing.ts'
import type { EventStream } from '../recording/event-stream.ts'
import { formatStall, wasContinuedWithin } from './stall-detector.ts'

const POLL_MS = 1_000
/** A delay counts as a stall only above this length; shorter ones are normal scheduling jitter. */
const STALL_MS = 50
/**
 * The longest time that a node may take to report dropped datagrams. A node looks for drops at every tenth status report, which is every 13
 * s in the largest cluster.
 */
const DROP_REPORT_DELAY_NS = 20e9

export interface NodeDrops {
  readonly id: EndpointId
  readonly pid: number
  readonly kernelDrops: number
  /** Whether the node is or recently was paused. A paused node's socket buffer fills up, so dropped datagrams are then expected. */
  readonly slept: boolean
}

export class HostMonitor {
  readonly #network: Pick<Network, 'report'>
  readonly #events: Pick<EventStream, 'emit'>
  readonly #nodes: () => readonly NodeDrops[]
  readonly #timer: NodeJS.Timeout
  #onReport: (report: NetworkReport) => void = () => {}
  #relayDrops = 0
  #reportedMs = performance.now()
  /** Number of dropped datagrams that each node has reported, keyed by pid because a restarted node counts from zero. */
  readonly #nodeDrops = new Map<number, number>()

  constructor(network: Pick<Network, 'report'>, events: Pick<EventStream, 'emit'>, nodes: () => readonly NodeDrops[], everyMs = POLL_MS) {
    this.#network = network
    this.#events = events
    this.#nodes = nodes
    this.#timer = setInterval(() => void this.poll(), everyMs)
  }

  async poll(): Promise<void> {
    this.#pollNodeDrops()
    // Ignore the error: a dead relay is reported through its failure listener.
    const report = await this.#network.report().catch(() => null)
    if (report === null) return
    this.#onReport(report)
    const { stallMs, stallLabMs = stallMs, kernelDrops } = report
    // If the whole lab process was suspended, the relay's thread stalled with it. That stall is reported elsewhere, so skip it here.
    const wasStopped = wasContinuedWithin(performance.now() - this.#reportedMs)
    this.#reportedMs = performance.now()
    if (stallMs > STALL_MS && !wasStopped)
      this.#events.emit('stall', formatStall(stallMs, 'the network'), { where: 'shim', ms: stallMs, labMs: stallLabMs })
    if (kernelDrops === null || kernelDrops <= this.#relayDrops) return
    this.#reportDrops('shim', kernelDrops - this.#relayDrops)
    this.#relayDrops = kernelDrops
  }

  /**
   * Subscribes to the relay's reports. Only this class may request them, because each request resets the relay's stall measurement.
   */
  onReport(listener: (report: NetworkReport) => void): void {
    this.#onReport = listener
  }

  close(): void {
    clearInterval(this.#timer)
  }

  #pollNodeDrops(): void {
    for (const { id, pid, kernelDrops, slept } of this.#nodes()) {
      const reported = this.#nodeDrops.get(pid) ?? 0
      if (kernelDrops <= reported) continue
      this.#nodeDrops.set(pid, kernelDrops)
      if (!slept) this.#reportDrops(id, kernelDrops - reported)
    }
  }

  #reportDrops(where: string, datagrams: number): void {
    this.#events.emit('host-loss', `this machine dropped ${datagrams} datagrams to ${where}; no injected fault caused this`, {
      where,
      datagrams,
    })
  }
}

/** Returns the nodes that are paused, or whose pause ended so recently that its drops may not be reported yet. */
export function recentlyPausedNodes(faults: readonly FaultEvent[], nowNs: number): ReadonlySet<EndpointId> {
  const paused = new Set<EndpointId>()
  for (const { kind, nodes, time } of faults) {
    if (kind === 'sleep') for (const id of nodes) paused.add(id)
    else if (nowNs - time < DROP_REPORT_DELAY_NS) continue
    else if (kind === 'recover') paused.clear()
    else if (endsPause(kind)) for (const id of nodes) paused.delete(id)
  }
  return paused
}

function endsPause(name: string): boolean {
  return isEndedBy('sleep', name) || stopsProcesses({ name }) || name === 'retired'
}

export function nodeDrops(
  cluster: Pick<Cluster, 'pids' | 'hostStatus'>,
  faults: readonly FaultEvent[],
  nowNs: number,
): readonly NodeDrops[] {
  const pausedNodes = recentlyPausedNodes(faults, nowNs)
  return [...cluster.pids()].flatMap(([id, pid]) => {
    const host = cluster.hostStatus(id)
    return host === null ? [] : [{ id, pid, kernelDrops: host.kernelDrops, slept: pausedNodes.has(id) }]
  })
}
