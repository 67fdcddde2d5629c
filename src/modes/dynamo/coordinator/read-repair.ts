/** Read repair (Dynamo §5): sends the merged result of a read to the replicas that returned a stale copy. */
import type { EndpointId } from '../../../protocol/machine.ts'
import { reached } from '../../../protocol/situations.ts'
import type { NodeContext } from '../core/node-context.ts'
import { situations } from '../situations.ts'
import type { KeyCopy } from '../versions/version-types.ts'
import { type ReplicateRequest, storeCopyOrHint } from './replica-handlers.ts'
import { callWithRetry } from './replica-retry.ts'
import type { QuorumTarget } from './target-selection.ts'

export interface ReadResponder extends QuorumTarget {
  /** The digest of the copy that the responder returned, or null if it has no copy. */
  readonly digest: string | null
}

export class ReadRepair {
  readonly #ctx: NodeContext
  readonly #key: string
  readonly #copy: KeyCopy
  readonly #digest: string
  readonly #sent = new Set<EndpointId>()

  constructor(ctx: NodeContext, key: string, copy: KeyCopy) {
    this.#ctx = ctx
    this.#key = key
    this.#copy = copy
    this.#digest = ctx.versioning.digest(copy)
  }

  repairAsync(responders: readonly ReadResponder[]): void {
    for (const responder of responders) if (this.#isStale(responder)) this.#send(responder, () => {})
    this.#reportUnsharedTombstone(responders)
  }

  /**
   * Read repair does not copy an expired tombstone to a replica that lacks the key, since that could undo a purge. It tells a replica that
   * has the tombstone, whose tombstone collector then finds out whether to purge or to copy it.
   */
  #reportUnsharedTombstone(responders: readonly ReadResponder[]): void {
    if (!this.#isEmptyOrPurgeable || !responders.some(({ hintFor, digest }) => hintFor === null && digest === null)) return
    const holder = responders.find(({ hintFor, digest }) => hintFor === null && digest !== null)?.node
    if (holder === undefined) return
    if (holder === this.#ctx.id) this.#ctx.copies.unsharedTombstones.add(this.#key)
    else this.#ctx.send(holder, { type: 'reap-check', key: this.#key })
  }

  /**
   * Repairs stale replicas before the client gets its reply. Calls `done` with the up-to-date nodes once there are `needed` of them, or all
   * were tried.
   */
  repairBlocking(
    responders: readonly ReadResponder[],
    targets: readonly QuorumTarget[],
    needed: number,
    done: (holders: readonly QuorumTarget[]) => void,
  ): void {
    const holders: QuorumTarget[] = responders.filter((responder) => !this.#isStale(responder))
    if (holders.length >= needed) {
      done(holders)
      return
    }
    const stale = responders.filter((responder) => this.#isStale(responder))
    // Repair the stale responders. If they are too few to reach `needed`, also send the repair to the targets that have not replied yet.
    const unanswered = targets.filter(({ node }) => !responders.some((responder) => responder.node === node))
    const lacking = holders.length + stale.length < needed ? [...stale, ...unanswered] : stale
    if (lacking.length === 0) {
      done(holders)
      return
    }
    reached(situations.blockingRepair)
    this.#ctx.count('blocking-repairs')
    let outstanding = lacking.length
    let isDone = false
    for (const target of lacking) {
      this.#send(target, (isStored) => {
        outstanding--
        if (isStored) holders.push(target)
        if (isDone || (holders.length < needed && outstanding > 0)) return
        isDone = true
        done(holders)
      })
    }
  }

  hasSent(node: EndpointId, copy: KeyCopy): boolean {
    return this.#sent.has(node) && this.#ctx.versioning.digest(copy) === this.#digest
  }

  #isStale({ digest }: ReadResponder): boolean {
    return digest !== this.#digest && !(digest === null && this.#isEmptyOrPurgeable)
  }

  /** Whether the merged copy is empty or has only expired tombstones. If so, a replica that lacks the key needs no repair. */
  get #isEmptyOrPurgeable(): boolean {
    const { wallMs, options } = this.#ctx
    return this.#copy.versions.every((version) => version.value === null && wallMs - version.wallMs > options.graceUs / 1_000)
  }

  #send(target: QuorumTarget, done: (isStored: boolean) => void): void {
    this.#sent.add(target.node)
    reached(situations.readRepair)
    this.#ctx.count('read-repairs')
    if (target.node === this.#ctx.id) {
      const stored = storeCopyOrHint(this.#ctx, this.#key, this.#copy, target.hintFor, 'read-repair', false)
      if (stored === null) done(false)
      else if (stored.position === null) done(true)
      else this.#ctx.whenDurable(stored.position, () => done(true), stored.stream)
      return
    }
    const { digest: map } = this.#ctx.membership.ring
    const body: ReplicateRequest = {
      type: 'replicate',
      key: this.#key,
      copy: this.#copy,
      home: target.hintFor,
      durable: false,
      cause: 'read-repair',
      map,
    }
    callWithRetry(this.#ctx, target.node, { ...body }, (reply) => done(reply?.type === 'replicated'))
  }
}
