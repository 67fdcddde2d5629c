/** Words the replies in a recording. A reply names only the id of its operation, so its words depend on the request. */
import type { Op } from '../protocol/public/types.ts'
import type { Json } from '../util/exact-json.ts'
import { type NamedMessage, savedWords, toRuntimeMessage, withWords } from './step-text.ts'

export class ReplyWords {
  readonly #ops = new Map<string, Op>()
  readonly #words = savedWords((id) => this.#ops.get(id))

  noteRequest(message: NamedMessage): void {
    const runtime = toRuntimeMessage(message)
    if (runtime?.type === '$request') this.#ops.set(runtime.op.id, runtime.op)
  }

  /** Returns any other message than a reply as it is. `answer` is the history's text, if the reply is known to have ended its operation. */
  word<M extends NamedMessage>(message: M, answer?: string): M {
    const runtime = toRuntimeMessage(message)
    if (runtime?.type !== '$reply') return message
    return { ...message, body: withWords(message.body as Json, answer ?? this.#words.message(runtime)) }
  }
}
