/** Polls for host problems that no fault explains: stalls of the shim's thread, and datagrams dropped by the kernel. */
import type { Cluster } from '../../../cluster/cluster.ts'
import type { FaultEvent } from '../../../history/event-types.ts'
import type { Shim, ShimReport } from '../../../network/types.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { EventStream } from '../recording/event-stream.ts'
import { formatStall, wasContinuedWithin } from './stall-detector.ts'

const POLL_MS = 1_000
/** Shorter delays are normal scheduling jitter. */
const STALL_MS = 50

/** Kernel drops at the socket of one node incarnation. */
export interface NodeDrops {
  readonly id: EndpointId
  readonly pid: number
  readonly kernelDrops: number
  /** Whether the node was paused in this run, in which case drops at its full socket are expected. */
  readonly slept: boolean
}

export class HostMonitor {
  readonly #shim: Pick<Shim, 'report'>
  readonly #events: Pick<EventStream, 'emit'>
  readonly #nodes: () => readonly NodeDrops[]
  readonly #timer: NodeJS.Timeout
  #onReport: (report: ShimReport) => void = () => {}
  #shimDrops = 0
  #reportedMs = performance.now()
  /** Drops reported so far, by pid, because each incarnation counts from zero. */
  readonly #nodeDrops = new Map<number, number>()

  constructor(shim: Pick<Shim, 'report'>, events: Pick<EventStream, 'emit'>, nodes: () => readonly NodeDrops[], everyMs = POLL_MS) {
    this.#shim = shim
    this.#events = events
    this.#nodes = nodes
    this.#timer = setInterval(() => void this.poll(), everyMs)
  }

  async poll(): Promise<void> {
    this.#pollNodeDrops()
    // A dead shim is reported through its failure listener, so ignore the error here.
    const report = await this.#shim.report().catch(() => null)
    if (report === null) return
    this.#onReport(report)
    const { stallMs, kernelDrops } = report
    // If the whole process was suspended, the lab reports that stall itself, and it includes the shim's.
    const wasStopped = wasContinuedWithin(performance.now() - this.#reportedMs)
    this.#reportedMs = performance.now()
    if (stallMs > STALL_MS && !wasStopped) this.#events.emit('stall', formatStall(stallMs, 'the network'), { where: 'shim', ms: stallMs })
    if (kernelDrops === null || kernelDrops <= this.#shimDrops) return
    this.#reportDrops('shim', kernelDrops - this.#shimDrops)
    this.#shimDrops = kernelDrops
  }

  /** Subscribes to the shim's reports. Each report resets the stall measurement, so only this class polls for them. */
  onReport(listener: (report: ShimReport) => void): void {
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
    this.#events.emit('host-loss', `this machine dropped ${datagrams} datagrams to ${where}, which no rule explains`, { where, datagrams })
  }
}

/** Returns the drop counts of live and paused nodes. `faults` identifies the nodes that were ever paused. */
export function nodeDrops(cluster: Pick<Cluster, 'pids' | 'hostStatus'>, faults: readonly FaultEvent[]): readonly NodeDrops[] {
  const pausedNodes = new Set(faults.flatMap(({ text }) => (text.startsWith('sleep ') ? text.split(' ').slice(1) : [])))
  return [...cluster.pids()].flatMap(([id, pid]) => {
    const host = cluster.hostStatus(id)
    return host === null ? [] : [{ id, pid, kernelDrops: host.kernelDrops, slept: pausedNodes.has(id) }]
  })
}
