/** Records a run that the seed drives as the choices that repeat it. */
import { isDeepStrictEqual } from 'node:util'
import type { EndpointId } from '../../protocol/machine.ts'
import { readEnvelopeKind } from '../../runtime/node/wire/envelope.ts'
import { Reassembler } from '../../runtime/node/wire/fragments.ts'
import { addFragment } from '../world/datagram-decoder.ts'
import { MAX_WAKE_US, type ReceivedDatagram, type SimEndpoint } from '../world/endpoint.ts'
import type { Recovery, World, WorldInput, WorldObserver } from '../world/world.ts'
import { MessageLog, type SentMessage } from './message-log.ts'
import { type Choice, type InputChoice, nameOf, processOf } from './schedule.ts'

export class ChoiceRecorder implements WorldObserver {
  readonly choices: Choice[] = []
  /** The number of choices before the recovery phase; null if the run ended earlier. */
  recoveryAt: number | null = null
  /** The choice that stands for the recovery phase. */
  recovery: Recovery = { does: 'recover' }
  readonly #messages = new MessageLog()
  readonly #carried = new WeakMap<Uint8Array, readonly SentMessage[]>()
  /** Reassembles what each process receives as its inbox does, which discards fragments after a time and at a crash. */
  readonly #reassemblers = new Map<EndpointId, Reassembler>()
  /** The inputs that each process will handle in its next turn. They are recorded at that turn, since no other process can see them. */
  readonly #queued = new Map<EndpointId, InputChoice[]>()
  /** The processes that have taken a turn. The first start of a spare node is recorded at once, because the clients are told of it. */
  readonly #started = new Set<EndpointId>()

  /** The newest turn: the index of its first choice, and whether a timer was due. */
  #turn = { start: 0, isDue: false, atUs: 0 }
  /** The process that takes a turn in the current event. */
  #running: EndpointId | null = null
  /** The messages that a directed scenario's filters kept from their receivers, and may still release. */
  readonly #withheld: SentMessage[] = []

  onSend(from: EndpointId, to: EndpointId, bytes: Uint8Array, atUs: number): void {
    const messages = this.#messages.add(from, to, bytes, this.choices.length, atUs)
    this.#carried.set(bytes, messages)
    for (const fragment of messages[0]?.datagrams ?? []) this.#carried.set(fragment, messages)
  }

  onInput(input: WorldInput, atUs: number): void {
    if (input.does === 'restart') this.#reassemblers.delete(input.node)
    if (input.does === 'recover') [this.recoveryAt, this.recovery] = [this.choices.length, input]
    else if (input.does === 'restart' && !this.#started.has(input.node)) this.choices.push({ ...input, atUs, batched: true })
    else if (input.does === 'invoke') this.#queue(input.client, input)
    else if (input.does === 'sync' || input.does === 'restart' || input.does === 'set' || input.does === 'act' || input.does === 'give-up')
      this.#queue(input.node, input)
    else {
      if (input.does === 'kill' || input.does === 'power-cut') this.#flush(input.node, atUs, false)
      this.choices.push({ ...input, atUs })
    }
  }

  onTurn({ id, isDue, hasInput, clock }: SimEndpoint, datagrams: readonly ReceivedDatagram[], atUs: number): void {
    for (const datagram of datagrams)
      for (const message of this.#completedBy(datagram, id, clock.localUs(atUs))) this.#queue(id, { does: 'deliver', ...nameOf(message) })
    this.#started.add(id)
    if ((isDue || (hasInput && atUs > MAX_WAKE_US)) && !this.#queued.has(id)) this.#queue(id, { does: 'timer', node: id })
    this.#turn = { start: this.choices.length, isDue, atUs }
    this.#flush(id, atUs, true)
    this.#running = id
  }

  /** A process that wakes from a pause may have more inputs than one turn handles. Its next turn is a choice of its own. */
  afterEvent(world: World): void {
    const id = this.#running
    this.#running = null
    if (id === null || this.choices.length === this.#turn.start || this.#queued.has(id) || world.process(id)?.hasInput !== true) return
    const at = this.choices.findLastIndex((choice) => processOf(choice) === id)
    this.choices[at] = { ...(this.choices[at] as Choice & InputChoice), once: true }
  }

  /** Rewrites the choices of the turn in progress, so that they deliver these messages. A filter knows a message only by its content. */
  onFiltered(id: EndpointId, messages: readonly { readonly from: EndpointId; readonly message: unknown }[]): void {
    const recorded = this.choices.splice(this.#turn.start) as (Choice & InputChoice)[]
    for (const { atUs: _, batched: __, unsynced: ___, ...input } of recorded) {
      if (input.does === 'deliver') this.#withheld.push(this.#messages.find(input) as SentMessage)
      else if (input.does !== 'timer') this.#queue(id, input)
    }
    for (const { from, message } of messages) {
      const at = this.#withheld.findLastIndex((sent) => sent.to === id && sent.from === from && isDeepStrictEqual(sent.message, message))
      for (const sent of at < 0 ? [] : this.#withheld.splice(at, 1)) this.#queue(id, { does: 'deliver', ...nameOf(sent) })
    }
    if (this.#turn.isDue && !this.#queued.has(id)) this.#queue(id, { does: 'timer', node: id })
    this.#flush(id, this.#turn.atUs, true)
  }

  /** A corrupted datagram is a copy, and carries nothing. So is one of a single message, which a schedule leaves in flight at `recover`. */
  #messagesIn(bytes: Uint8Array): readonly SentMessage[] {
    const carried = this.#carried.get(bytes)
    if (carried !== undefined || this.recoveryAt === null) return carried ?? []
    const message = this.#messages.all.findLast(({ datagrams }) => isDeepStrictEqual(datagrams[0], bytes))
    return message === undefined ? [] : [message]
  }

  /** Returns the messages that a datagram completes at its receiver. A fragment may arrive before the sender has sent the last one. */
  #completedBy({ from, bytes }: ReceivedDatagram, to: EndpointId, localUs: number): readonly SentMessage[] {
    if (readEnvelopeKind(bytes)?.kind !== 'fragment') return this.#messagesIn(bytes)
    // A corrupted fragment is a copy, which the receiver drops before reassembly.
    if (!this.#carried.has(bytes)) return []
    const reassembler = this.#reassemblers.getOrInsertComputed(to, () => new Reassembler())
    reassembler.expire(localUs)
    return addFragment(reassembler, from, bytes, localUs) === null ? [] : this.#messagesIn(bytes)
  }

  #queue(id: EndpointId, choice: InputChoice): void {
    this.#queued.set(id, [...(this.#queued.get(id) ?? []), choice])
  }

  #flush(id: EndpointId, atUs: number, takesTurn: boolean): void {
    const inputs = this.#queued.get(id) ?? []
    this.#queued.delete(id)
    for (const [at, input] of inputs.entries())
      this.choices.push({ ...input, atUs, ...(takesTurn && at === inputs.length - 1 ? { unsynced: true } : { batched: true }) })
  }
}
