/** Follows a sync session down to the first key that differs, and keeps that path for the picture. */
import type { EndpointId } from '../../../protocol/machine.ts'
import { descentStep, type HashPair, type MerkleDescent } from '../core/merkle-descent.ts'
import type { NodeContext } from '../core/node-context.ts'
import type { ChildHashes } from './merkle-comparison.ts'
import { childPath } from './xor-merkle-tree.ts'

export class DescentRecorder {
  readonly #ctx: NodeContext
  #descent: MerkleDescent
  /** The tree path at which the descent continues; null if it has ended. */
  #path: string | null = null

  constructor(ctx: NodeContext, peer: EndpointId) {
    this.#ctx = ctx
    this.#descent = { peer, atMs: ctx.wallMs, steps: [] }
  }

  addRoots(roots: HashPair): void {
    const step = descentStep([roots])
    if (step === null) return
    this.#path = ''
    this.#keep({ steps: [step] })
  }

  addChildren(path: string, mine: ChildHashes, theirs: ChildHashes): void {
    if (path !== this.#path) return
    const step = descentStep(mine.map((hash, at) => [hash, theirs[at] ?? null]))
    this.#path = step === null ? null : childPath(path, step.differs.indexOf(true))
    if (step !== null) this.#keep({ steps: [...this.#descent.steps, step] })
  }

  addKey(leaf: string, name: string, hashes: HashPair): void {
    if (leaf === this.#path) this.#keep({ key: { name, hashes } })
  }

  #keep(progress: Partial<MerkleDescent>): void {
    this.#descent = { ...this.#descent, ...progress }
    this.#ctx.lastDescent = this.#descent
  }
}
