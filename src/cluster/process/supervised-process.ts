/** The life cycle of one incarnation of a node, which is the same for every driver: its state, kill, pause, resume and exit. */
import type { FatalLine } from '../../protocol/fatal-line.ts'
import { deferred } from '../../util/deferred.ts'
import { type ProcessUsage, processTreeUsage } from '../../util/io/procfs.ts'
import type { SignalTarget } from './signal-target.ts'

export type NodeProcessState = 'starting' | 'live' | 'asleep' | 'dead'

export interface NodeExit {
  /** Why the process ended: `killed` by the lab, `halted` deliberately by the node itself, or `crashed`. */
  readonly reason: 'killed' | 'halted' | 'crashed'
  readonly fatal?: FatalLine
  readonly why: string
  /** Whether the node halted because its write-ahead log is damaged. */
  readonly damaged?: true
}

export const KILLED: NodeExit = { reason: 'killed', why: 'killed by the lab' }
/** Reading /proc blocks the lab's thread, so a node's memory and CPU time are measured only this often. */
const USAGE_INTERVAL_MS = 2_000

/** A driver's subclass spawns the process, sets `pid` and `target`, makes the state `live`, and calls `end` once the process is gone. */
export abstract class SupervisedProcess {
  /** `starting` until `NodeLauncher.release` has made the node live. */
  state: NodeProcessState = 'starting'
  /** The id of the node's main process; undefined until it is spawned, or if the spawn failed. */
  pid: number | undefined
  /** When the node was last resumed (`performance.now()`); -Infinity if never. */
  resumedAtMs = Number.NEGATIVE_INFINITY
  protected target: SignalTarget | null = null
  protected isKilled = false
  readonly #ended = deferred<NodeExit>()
  #onExit: ((exit: NodeExit) => void) | null
  #usage: { readonly atMs: number; readonly value: ProcessUsage | null } = { atMs: Number.NEGATIVE_INFINITY, value: null }

  constructor(onExit: (exit: NodeExit) => void) {
    this.#onExit = onExit
  }

  /** Resolves when the process is up. Rejects with NodeDidNotStart on exit or timeout, or EnvironmentFailure if the spawn failed. */
  abstract started(): Promise<unknown>

  /** Resolves when the node has exited and the reason is known. Never rejects. */
  get exited(): Promise<NodeExit> {
    return this.#ended.promise
  }

  /** Sends SIGKILL, and resolves when the node has exited. */
  async kill(): Promise<void> {
    if (!this.isDead()) {
      this.markKilled()
      await (this.target?.kill?.() ?? this.target?.killNow())
    }
    await this.exited
  }

  /** Sends SIGKILL without waiting. Used by the exit handler. */
  killNow(): void {
    if (this.isDead()) return
    this.markKilled()
    this.target?.killNow()
  }

  async pause(): Promise<void> {
    if (this.state !== 'live') return
    this.state = 'asleep'
    await this.target?.stop()
  }

  resume(): void {
    if (this.state !== 'asleep') return
    this.state = 'live'
    this.resumedAtMs = performance.now()
    this.target?.resume()
  }

  /** Returns the memory and CPU time of the node's processes, or null if they are unknown. */
  usage(): ProcessUsage | null {
    const nowMs = performance.now()
    if (this.pid === undefined || this.state === 'starting' || this.isDead()) return null
    if (nowMs - this.#usage.atMs >= USAGE_INTERVAL_MS) this.#usage = { atMs: nowMs, value: processTreeUsage(this.pid) }
    return this.#usage.value
  }

  protected isDead(): boolean {
    return this.state === 'dead'
  }

  protected markKilled(): void {
    this.isKilled = true
  }

  /** Reports the exit. Only the first call counts. */
  protected end(exit: NodeExit): void {
    const onExit = this.#onExit
    this.#onExit = null
    this.state = 'dead'
    this.#ended.resolve(exit)
    onExit?.(exit)
  }
}
