/** Generates the history of a correct lock with leases, some of whose requests time out. */
import type { HistoryEvent } from '../../history/event-types.ts'
import type { ResultFacts } from '../../protocol/machine.ts'
import { seededRandom } from '../../protocol/random.ts'

const CLIENTS = 10
const LEASE_MS = 200
const EVENT_GAP_NS = 100_000
const RENEWAL_SHARE = 0.3

type Request = 'lock' | 'renew' | 'unlock'

interface Answer {
  readonly type: 'ok' | 'fail'
  readonly facts: ResultFacts
}

interface Client {
  readonly name: string
  process: number
  holdsLock: boolean
  /** Its answer is set when the request takes effect. */
  pending: { readonly f: Request; answer: Answer | null } | null
}

class Lock {
  #token = 0
  #holder = ''
  #untilMs = 0

  apply(f: Request, client: string, atMs: number): Answer {
    const isFree = atMs >= this.#untilMs
    const isHolder = !isFree && this.#holder === client
    const mayLock = f === 'lock' && isFree
    if (!isHolder && !mayLock) return { type: 'fail', facts: { atMs, token: this.#token } }
    if (f === 'lock') this.#token++
    this.#holder = client
    this.#untilMs = f === 'unlock' ? atMs : atMs + LEASE_MS
    return { type: 'ok', facts: { atMs, token: this.#token, holder: client, untilMs: this.#untilMs } }
  }
}

/** Of the requests that time out, half have taken effect. Their client goes on as a new process. */
export function* lockHistory(operations: number, timeoutShare: number, seed: string): Iterable<HistoryEvent> {
  const random = seededRandom(seed)
  const lock = new Lock()
  const clients = Array.from({ length: CLIENTS }, (_, at): Client => ({ name: `c${at}`, process: at, holdsLock: false, pending: null }))
  for (let begun = 0, ended = 0, time = 0; ended < operations; time += EVENT_GAP_NS) {
    const client = random.pick(clients)
    const { name, process, pending } = client
    const eventOf = (f: Request) => ({ process, client: name, f, key: 'printer', value: f === 'unlock' ? null : `${LEASE_MS}ms`, time })
    if (pending === null) {
      if (begun === operations) continue
      begun++
      const ofHolder = random.chance(RENEWAL_SHARE) ? 'renew' : 'unlock'
      client.pending = { f: client.holdsLock ? ofHolder : 'lock', answer: null }
      yield { ...eventOf(client.pending.f), type: 'invoke' }
      continue
    }
    const timesOut = random.chance(timeoutShare / 2)
    if (pending.answer === null && !timesOut) {
      pending.answer = lock.apply(pending.f, name, Math.floor(time / 1e6))
      continue
    }
    const answer = timesOut ? null : pending.answer
    ended++
    client.pending = null
    client.holdsLock = answer?.type === 'ok' && pending.f !== 'unlock'
    if (answer === null) client.process += CLIENTS
    yield { ...eventOf(pending.f), ...(answer ?? { type: 'info' }) }
  }
}
