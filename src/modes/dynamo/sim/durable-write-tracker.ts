/** Tracks which writes are still on some node's disk, and which were legitimately lost with disks or write buffers. */
import type { CausalityGraph } from './causality-graph.ts'
import { type NodeDiskModel, writeIdsOf } from './disk-model.ts'

export class ClusterDisks {
  readonly #nodes: readonly NodeDiskModel[]
  readonly #graph: CausalityGraph
  readonly #excused = new Set<string>()
  readonly #lostByReplicas = new Set<string>()

  constructor(nodes: readonly NodeDiskModel[], graph: CausalityGraph) {
    this.#nodes = nodes
    this.#graph = graph
  }

  get excused(): number {
    return this.#excused.size
  }

  /** Whether the loss of this write is allowed, because faults destroyed every disk that held it or a write that superseded it. */
  isExcused(op: string): boolean {
    return this.#graph.covers(this.#excused, op)
  }

  /**
   * Whether faults destroyed all replicas' copies of this write, or of a write that superseded it. Hints on fallback nodes are not
   * considered.
   */
  wasLostByReplicas(op: string): boolean {
    return this.#graph.covers(this.#lostByReplicas, op)
  }

  /**
   * Whether this write, or one that superseded it, would survive a power loss on this disk; `unknown` if that depends on a write still in
   * progress.
   */
  coverageOn({ synced, written }: NodeDiskModel, key: string, op: string): 'covered' | 'uncovered' | 'unknown' {
    const inSynced = this.#graph.coverage(synced.writeIdsOf(key), op)
    const inWritten = this.#graph.coverage(written.writeIdsOf(key), op)
    if (inSynced === 'uncovered' || inWritten === 'uncovered') return 'uncovered'
    return inSynced === 'unknown' || inWritten === 'unknown' ? 'unknown' : 'covered'
  }

  isOnSomeDisk(key: string, op: string): boolean {
    return this.#nodes.some((node) => this.coverageOn(node, key, op) !== 'uncovered')
  }

  /** After a disk or write buffer is destroyed, marks the given writes as legitimately lost unless another disk holds them. */
  excuseIfOnNoDisk(ops: Iterable<readonly [key: string, op: string]>): void {
    for (const [key, op] of ops) {
      if (!this.#nodes.some((node) => this.coverageOn(node, key, op) === 'covered')) this.#excused.add(op)
      if (!this.#nodes.some((node) => this.#hasOwnCopy(node, key, op))) this.#lostByReplicas.add(op)
    }
  }

  #hasOwnCopy({ synced }: NodeDiskModel, key: string, op: string): boolean {
    const copy = synced.copies.get(key)
    return copy !== undefined && this.#graph.covers(writeIdsOf(copy), op)
  }
}
