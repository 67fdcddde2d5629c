/** Calls between object roles: one request, at most one execution, and one reply. Nothing is sent again. */
import { AssertionFailed } from '../../protocol/assert.ts'
import type { CallOptions, Data, Id, Message } from '../../protocol/public/types.ts'
import { copyPlain, isScalar } from '../plain-data.ts'
import { ProtocolMistake } from '../protocol-errors.ts'
import { checkOptions, type Endpoint, ordinalOf } from './endpoint.ts'
import type { CallReply, CallRequest } from './messages.ts'

const DEFAULT_TIMEOUT_MS = 5000
/** How many of a caller's requests are remembered. One that is older than all of them is dropped, as if it had been lost. */
const MAX_REMEMBERED = 20_000

/** The requests of one caller that must not be served again: those up to `floor`, and those in `above`. */
interface Served {
  floor: number
  readonly above: Set<number>
}

export class Calls {
  readonly #endpoint: Endpoint
  /** By the peer and the id of the call. */
  readonly #pending = new Map<string, (reply: CallReply) => void>()
  readonly #served = new Map<Id, Served>()

  constructor(endpoint: Endpoint) {
    this.#endpoint = endpoint
  }

  call<Reply>(to: Id, message: Message, options: CallOptions = {}): Promise<Reply> {
    const endpoint = this.#endpoint
    const { global, adopt } = endpoint.realm
    const request = copyPlain(message, 'the message')
    if (typeof request?.type !== 'string' || request.type === '$request' || typeof to !== 'string')
      throw new ProtocolMistake(`a call needs one receiver and a message with a type: me.call('n1', { type: 'ping' })`)
    endpoint.checkHandler(to, 'serve', 'object, message, from, me')
    const { timeoutMs = DEFAULT_TIMEOUT_MS, signal } = checkOptions('me.call', options, ['timeoutMs', 'signal'])
    if (signal?.aborted) return global.Promise.reject(signal.reason)
    const id = endpoint.nextId(to)
    endpoint.post(to, { ...request, $call: id })
    // The error is made now, so that its stack has the line of the call.
    const failure = new global.Error()
    return new global.Promise((resolve, reject) => {
      const end = <T>(settle: (outcome: T) => void, outcome: T): void => {
        this.#pending.delete(`${to} ${id}`)
        timer?.close()
        signal?.removeEventListener('abort', abort)
        settle(outcome)
      }
      const abort = (): void => end(reject, signal?.reason)
      const timer = endpoint.after('callTimeout', to, timeoutMs, () => {
        const why = `the call "${request.type}" to ${to} got no reply in ${timeoutMs} ms`
        end(reject, Object.assign(failure, { message: why, code: 'ETIMEDOUT' }))
      })
      signal?.addEventListener('abort', abort)
      this.#pending.set(`${to} ${id}`, ({ value, error }) =>
        error === undefined ? end(resolve, adopt(value) as Reply) : end(reject, Object.assign(failure, error, { remote: true })),
      )
    })
  }

  /** A reply is ignored if it is a duplicate, is late, or answers an earlier incarnation. */
  onReply(reply: CallReply, from: Id): void {
    this.#pending.get(`${from} ${reply.$replyTo}`)?.(reply)
  }

  onRequest({ $call: id, ...message }: CallRequest, from: Id, serve: (message: Message) => unknown): void {
    if (!this.#admit(from, id)) return
    const endpoint = this.#endpoint
    const reply = (outcome: Pick<CallReply, 'value' | 'error'>): void =>
      endpoint.post(from, { type: `${message.type}-reply`, ...outcome, $replyTo: id })
    new endpoint.realm.global.Promise((resolve) => resolve(serve(endpoint.realm.adopt(message)))).then(
      (value) => reply(value === undefined ? {} : { value: copyPlain(value as Data, 'the result of serve') }),
      (error) => {
        if (error instanceof ProtocolMistake || error instanceof AssertionFailed) throw error
        reply({ error: fieldsOf(error) })
      },
    )
  }

  /**
   * Returns whether a request is new. The caller's newest id is stored together with the effects of the step, so that a duplicate is also
   * recognised after a restart. Older requests then count as lost in the crash.
   */
  #admit(from: Id, id: string): boolean {
    const { sessions } = this.#endpoint.step.state.durable
    const newest = sessions[from]?.seq ?? 0
    const served = this.#served.getOrInsertComputed(from, () => ({ floor: newest, above: new Set() }))
    const seq = ordinalOf(id)
    if (seq <= served.floor || served.above.has(seq)) return false
    served.above.add(seq)
    for (const oldest of served.above) {
      if (served.above.size <= MAX_REMEMBERED) break
      served.above.delete(oldest)
      served.floor = Math.max(served.floor, oldest)
    }
    if (seq > newest) sessions[from] = { id, seq, attempt: 0, answer: null }
    return true
  }
}

/** The stack is left out, since its paths depend on the machine. */
function fieldsOf(error: unknown): Record<string, Data> {
  if (typeof error !== 'object' || error === null) return { message: String(error) }
  const { name, message, code } = error as NodeJS.ErrnoException
  const fields = Object.entries({ name, message, code, ...error })
  return Object.fromEntries(fields.filter(([field, value]) => field !== 'stack' && isScalar(value))) as Record<string, Data>
}
