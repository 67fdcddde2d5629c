/** Models the messages in flight during a search, as one inbox per process. Equal inboxes share one object and id. */
import type { Id, Message } from '../../protocol/public/types.ts'
import { parseData, stringifyData } from '../../user-protocol/data-text.ts'
import { Interner } from './interner.ts'

export interface Envelope {
  readonly id: number
  readonly from: Id
  readonly to: Id
  /** The receiver's position among the processes. */
  readonly receiver: number
  readonly message: Message
  /** For a reply or redirect to a client, the sequence number of the operation that it answers; otherwise Infinity. */
  readonly answersSeq: number
}

export interface Inbox {
  readonly id: number
  /** Messages that are delivered at most once each, sorted by id. The same message may be listed several times. */
  readonly once: readonly Envelope[]
  /** Messages that may be delivered any number of times, which models loss and duplication. Sorted by id, without repeats. */
  readonly repeatable: readonly Envelope[]
  /** The replies and redirects to a client in this inbox. They are the only messages that can be dropped as obsolete. */
  readonly answers: readonly Envelope[]
  readonly edits: Map<number, Inbox>
}

const ADD = 0
const DELIVER = 1
const DROP = 2
const NONE: readonly Envelope[] = []

export class Network {
  readonly #envelopes = new Interner<Envelope>()
  readonly #inboxes = new Interner<Inbox>()
  readonly #duplicates: boolean
  /**
   * Whether each copy of a message is tracked until its delivery. That is needed if the network is reliable or never duplicates messages.
   */
  readonly #counts: boolean

  constructor(duplicates: boolean, isReliable: boolean) {
    this.#duplicates = duplicates
    this.#counts = isReliable || !duplicates
    this.#intern(NONE, NONE)
  }

  envelope(from: Id, to: Id, receiver: number, message: Message): Envelope {
    const text = stringifyData(message)
    return this.#envelopes.intern(`${from} ${to} ${text}`, (id) => {
      const copy = parseData<Message & { readonly id: string }>(text)
      const isAnswer = copy.type === '$reply' || copy.type === '$redirect'
      return { id, from, to, receiver, message: copy, answersSeq: isAnswer ? Number(copy.id.split('.')[1]) : Number.POSITIVE_INFINITY }
    })
  }

  /** Returns the inbox with this id. Id 0 is the empty inbox. */
  inbox(id: number | undefined): Inbox {
    return this.#inboxes.get(id)
  }

  add(inbox: Inbox, envelope: Envelope): Inbox {
    return this.#edit(inbox, envelope, ADD)
  }

  /** Returns the inbox after one copy of the message has been delivered, and so removed from the list `once`. */
  deliver(inbox: Inbox, envelope: Envelope): Inbox {
    return this.#edit(inbox, envelope, DELIVER)
  }

  drop(inbox: Inbox, envelope: Envelope): Inbox {
    return this.#edit(inbox, envelope, DROP)
  }

  #edit(inbox: Inbox, envelope: Envelope, edit: number): Inbox {
    const key = envelope.id * 3 + edit
    const known = inbox.edits.get(key)
    if (known !== undefined) return known
    const plus = (list: readonly Envelope[]): Envelope[] => [...list, envelope].sort((a, b) => a.id - b.id)
    const minus = (list: readonly Envelope[]): Envelope[] => list.filter((other) => other !== envelope)
    let { once, repeatable } = inbox
    if (edit === DROP) [once, repeatable] = [minus(once), minus(repeatable)]
    else if (edit === ADD && this.#counts) once = plus(once)
    else {
      if (edit === DELIVER) once = once.toSpliced(once.indexOf(envelope), 1)
      if (this.#duplicates) repeatable = plus(minus(repeatable))
    }
    const edited = this.#intern(once, repeatable)
    inbox.edits.set(key, edited)
    return edited
  }

  #intern(once: readonly Envelope[], repeatable: readonly Envelope[]): Inbox {
    const key = [once, repeatable].map((list) => list.map(({ id }) => id).join()).join('/')
    return this.#inboxes.intern(key, (id) => {
      const answers = [...once, ...repeatable].filter(({ answersSeq }) => Number.isFinite(answersSeq))
      return { id, once, repeatable, answers: answers.length === 0 ? NONE : answers, edits: new Map() }
    })
  }
}
