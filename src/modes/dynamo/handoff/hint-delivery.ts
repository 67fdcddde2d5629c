/** Delivers hints to recovered replicas in rate-limited batches, one batch at a time, to avoid overloading them. */
import type { EndpointId } from '../../../protocol/machine.ts'
import { reached } from '../../../protocol/situations.ts'
import { readFields, readList } from '../../../util/schema.ts'
import { readEndpoint } from '../../shared/message-field-schemas.ts'
import type { MessageBody, NodeContext, Respond } from '../core/node-context.ts'
import { type CopyItem, parseCopyItems, parseRefusedIndexes, takeBatch } from '../rpc/key-value-batches.ts'
import { servePeerWrites } from '../rpc/peer-handler-registration.ts'
import { situations } from '../situations.ts'
import { type Hint, HintStore } from './hint-store.ts'

const TIMEOUT_US = 1_000_000
/** Maximum number of hints in a batch. Below this limit, a batch holds what the setting `hint-rate` allows in 100 ms. */
const MAX_BATCH_SIZE = 50
const MAX_SLEEP_US = 1_000_000
/** Jitter as a fraction of the pause between batches and of the scan interval. */
const JITTER = 0.5

export function createHintStore(ctx: NodeContext): HintStore {
  const store: HintStore = new HintStore(ctx, () => delivery.begin())
  const delivery = new HintDelivery(ctx, store)
  return store
}

class HintDelivery {
  readonly #ctx: NodeContext
  readonly #store: HintStore
  #isDelivering = false

  constructor(ctx: NodeContext, store: HintStore) {
    this.#ctx = ctx
    this.#store = store
    servePeerWrites(ctx, 'handoff', (body, reply) => this.#onHandoff(body, reply))
    servePeerWrites(ctx, 'adopt-hint', (body, reply) => this.#onAdoptHint(body, reply))
  }

  begin(): void {
    this.#scheduleScan()
  }

  #scheduleScan(): void {
    this.#scanWhenDue(this.#ctx.nowUs, 1 - JITTER * this.#ctx.random.next())
  }

  /**
   * Schedules the next search for deliverable hints after `fraction` of the `hint-scan` interval. Lowering that setting while the timer
   * runs shortens the wait.
   */
  #scanWhenDue(sinceUs: number, fraction: number): void {
    const restUs = sinceUs + fraction * this.#ctx.options.hintScanUs - this.#ctx.nowUs
    this.#ctx.after('hint-scan', Math.min(restUs, MAX_SLEEP_US), () => {
      if (restUs > MAX_SLEEP_US) this.#scanWhenDue(sinceUs, fraction)
      else {
        this.#scan()
        this.#scheduleScan()
      }
    })
  }

  #scan(): void {
    if (this.#isDelivering || this.#store.count() === 0) return
    const { membership, detector, random } = this.#ctx
    // Hints for a replica that is down must wait, unless that replica or this node has left the ring.
    const ready = this.#store.replicas.filter(
      (replica) => !membership.isMember || !membership.ring.members.includes(replica) || detector.isUp(replica),
    )
    if (ready.length === 0) return
    this.#isDelivering = true
    this.#deliver(random.shuffle(ready), new Set())
  }

  /** Delivers batch after batch, one replica at a time. `skipped` collects the hints that could not be delivered in this scan. */
  #deliver(replicas: readonly EndpointId[], skipped: Set<Hint>): void {
    const [replica, ...others] = replicas
    if (replica === undefined) {
      this.#isDelivering = false
      return
    }
    const batchSize = Math.max(1, Math.min(MAX_BATCH_SIZE, Math.floor(this.#ctx.options.hintRate / 10)))
    const waiting = this.#deliverable(this.#store.oldest(replica, batchSize, skipped), skipped)
    if (waiting.length === 0) {
      // No hint in this batch can be delivered until the next scan. Continue with this replica's other hints if it has any, or else with
      // the next replica.
      const rest = this.#store.oldest(replica, 1, skipped).length > 0 ? replicas : others
      this.#ctx.after('next-hints', 0, () => this.#deliver(rest, skipped))
      return
    }
    const admitted = this.#ctx.admission.admit(waiting.length)
    if (admitted === 0) {
      this.#throttle(1, () => this.#deliver(replicas, skipped))
      return
    }
    const batch = waiting.slice(0, takeBatch(waiting.slice(0, admitted).map(itemOf)).length)
    this.#sendBatch(batch, (failed) => {
      for (const hint of failed) skipped.add(hint)
      this.#throttle(batch.length, () => this.#deliver(failed.size === batch.length ? others : replicas, skipped))
    })
  }

  /** Calls `run` after the time that sending `items` hints takes at `hint-rate`, with jitter so that senders do not synchronise. */
  #throttle(items: number, run: () => void): void {
    const { options, random } = this.#ctx
    this.#ctx.after('hint-throttle', (1e6 * items * (1 + JITTER * (2 * random.next() - 1))) / Math.max(1, options.hintRate), run)
  }

  #deliverable(hints: readonly Hint[], skipped: Set<Hint>): readonly Hint[] {
    return hints.filter((hint) => {
      const ready = this.#destinationsOf(hint) !== null
      if (!ready) skipped.add(hint)
      return ready
    })
  }

  /**
   * Returns the hint's recipients, and whether each must store it as its own copy or as a hint. Returns null if the hint must wait for a
   * node that is down.
   */
  #destinationsOf(hint: Hint): readonly HintDestination[] | null {
    const { membership, detector } = this.#ctx
    const destinations: HintDestination[] = []
    for (const replica of this.#recipientsOf(hint)) {
      if (replica === this.#ctx.id || detector.isUp(replica)) destinations.push({ to: replica, as: 'copy', hint })
      else {
        // A leaving node cannot wait for the replica, so it passes the hint to another fallback node.
        const other = membership.isMember ? undefined : this.#findOtherFallback(hint)
        if (other === undefined) return null
        destinations.push({ to: other, as: 'hint', hint: { ...hint, home: replica } })
      }
    }
    return destinations.length === 0 ? null : destinations
  }

  /** Returns the hint's intended replica, or all current replicas if that node no longer replicates the key. */
  #recipientsOf({ home, key }: Hint): readonly EndpointId[] {
    const { ring } = this.#ctx.membership
    const replicas = ring.replicasOf(ring.partitionOf(key))
    if (replicas.includes(home)) return [home]
    reached(situations.hintRedirected)
    return replicas
  }

  #findOtherFallback({ key }: Hint): EndpointId | undefined {
    const { membership, detector, id } = this.#ctx
    const { ring } = membership
    const replicas = ring.replicasOf(ring.partitionOf(key))
    const up = ring.preferenceListOf(ring.partitionOf(key)).filter((node) => node !== id && detector.isUp(node))
    return up.find((node) => !replicas.includes(node)) ?? up[0]
  }

  #sendBatch(hints: readonly Hint[], done: (failed: ReadonlySet<Hint>) => void): void {
    const failed = new Set<Hint>()
    const messages = new Map<
      string,
      { readonly to: EndpointId; readonly as: HintDestination['as']; readonly hints: Hint[]; readonly sent: Hint[] }
    >()
    for (const hint of hints) {
      const destinations = this.#destinationsOf(hint)
      if (destinations === null) failed.add(hint)
      for (const { to, as, hint: sent } of destinations ?? []) {
        const message = messages.getOrInsertComputed(`${as} ${to}`, () => ({ to, as, hints: [], sent: [] }))
        message.hints.push(hint)
        message.sent.push(sent)
      }
    }
    // Delete each hint as soon as its recipients acknowledge it. While waiting for the whole batch, an acknowledgement could go stale
    // through a disk loss.
    const missingAcks = new Map(hints.map((hint) => [hint, 0]))
    for (const { hints: originals } of messages.values())
      for (const hint of originals) missingAcks.set(hint, (missingAcks.get(hint) ?? 0) + 1)
    let unanswered = messages.size
    for (const { to, as, hints: originals, sent } of messages.values()) {
      this.#send(to, as, sent, (refused) => {
        for (const [i, hint] of originals.entries()) {
          const left = (missingAcks.get(hint) ?? 0) - 1
          missingAcks.set(hint, left)
          if (refused?.has(i) !== false) failed.add(hint)
          else if (left === 0 && !failed.has(hint)) this.#store.markDelivered(hint)
        }
        unanswered--
        if (unanswered === 0) done(failed)
      })
    }
    if (messages.size === 0) this.#ctx.after('hints-sent', 0, () => done(failed))
  }

  /** Sends a batch of hints to one node. Calls `done` with the indexes of the refused hints, or with undefined on timeout. */
  #send(to: EndpointId, as: HintDestination['as'], hints: readonly Hint[], done: (refused: ReadonlySet<number> | undefined) => void): void {
    const ctx = this.#ctx
    if (to === ctx.id) {
      this.#storeLocally(hints, () => done(new Set()))
      return
    }
    reached(situations.handoffStarted)
    ctx.count('handoffs')
    const body: MessageBody =
      as === 'copy'
        ? { type: 'handoff', items: hints.map(itemOf) }
        : { type: 'adopt-hint', hints: hints.map(({ home, key, copy, sinceMs }) => ({ home, sinceMs, item: [key, copy] })) }
    ctx.call(to, body, TIMEOUT_US, (reply) => done(reply === null ? undefined : parseRefusedIndexes(reply.refused)))
  }

  #storeLocally(hints: readonly Hint[], done: () => void): void {
    const positions = hints.map(({ key, copy }) => this.#ctx.copies.merge(key, copy, 'hint', true) ?? 0)
    this.#ctx.whenDurable(Math.max(0, ...positions), done)
  }

  #onHandoff(body: MessageBody, reply: Respond): void {
    const parsed = parseCopyItems(body.items)
    if (parsed === undefined) {
      this.#ctx.drop('bad-handoff')
      return
    }
    if (parsed.bad.length > 0) this.#ctx.drop('bad-copy')
    const positions = parsed.items.map(([key, copy]) => this.#ctx.copies.merge(key, copy, 'hint', true) ?? 0)
    reply({ type: 'handed', refused: parsed.bad }, Math.max(0, ...positions))
  }

  #onAdoptHint(body: MessageBody, reply: Respond): void {
    const hints = readList(body.hints, (raw) => parseAdoptedHint(raw) ?? null, MAX_BATCH_SIZE)
    if (hints === undefined) {
      this.#ctx.drop('bad-handoff')
      return
    }
    reached(situations.hintAdopted)
    let last = 0
    const refused = hints.flatMap((hint, i) => {
      if (hint === null) return [i]
      const { kept, position } = this.#store.adopt(hint.home, hint.key, hint.copy, hint.sinceMs)
      last = Math.max(last, position)
      return kept ? [] : [i]
    })
    reply({ type: 'handed', refused }, last, 'bulk')
  }
}

interface HintDestination {
  readonly to: EndpointId
  readonly as: 'copy' | 'hint'
  readonly hint: Hint
}

function itemOf({ key, copy }: Hint): CopyItem {
  return [key, copy]
}

type AdoptedHint = Pick<Hint, 'home' | 'key' | 'copy' | 'sinceMs'>

function parseAdoptedHint(raw: unknown): AdoptedHint | undefined {
  const fields = readFields(raw)
  const replica = readEndpoint(fields?.home)
  const [item] = parseCopyItems([fields?.item])?.items ?? []
  const sinceMs = fields?.sinceMs
  if (replica === undefined || item === undefined || typeof sinceMs !== 'number' || !Number.isFinite(sinceMs)) return undefined
  return { home: replica, key: item[0], copy: item[1], sinceMs }
}
