/**
 * The lock state machine. A lock has one holder at a time, until its lease ends, and each grant increments its fencing token. A holder that
 * is paused beyond its lease does not know that it lost the lock, but its writes are rejected for their stale token (fencing-token.ts).
 */
import { AssertionFailed } from '../protocol/assert.ts'
import type { EndpointId, ResultFacts } from '../protocol/machine.ts'
import { SortedMap } from '../util/sorted-map.ts'
import { formatDuration } from '../util/units.ts'
import { durationMsOf } from './operations.ts'
import type { SnapshotRow, StateMachine, StoreCommand, StoreResponse } from './state-machine.ts'

interface Lock {
  /** The newest fencing token issued; 0 if none. Kept after release, because the next token must be greater. */
  readonly token: number
  /** The last holder, or null if the lock was released. */
  readonly holder: EndpointId | null
  /** The holder's session number when the lock was granted. An unlock with a lower number is a delayed request for an earlier lease. */
  readonly session: number
  /** When the lease ends, on the replicated log's clock. */
  readonly untilMs: number
}

const NEVER_GRANTED: Lock = { token: 0, holder: null, session: 0, untilMs: 0 }

export class LockStore implements StateMachine {
  readonly #locks = new SortedMap<Lock>()
  readonly #bug: string

  constructor(bug: string) {
    this.#bug = bug
  }

  apply(command: StoreCommand): StoreResponse {
    const { f, key, atMs } = command
    const lock = this.#locks.get(key) ?? NEVER_GRANTED
    const held = isHeld(lock, atMs)
    const isOwner = held && lock.holder === command.client && lock.session <= command.session
    switch (f) {
      case 'lock':
        // The current holder may lock again, in case it missed the first reply. It gets a new token, so writes with its old token are
        // rejected.
        return held && !isOwner ? refusal('held', lock, atMs) : this.#grant(command, lock.token + 1)
      case 'renew':
        return isOwner ? this.#grant(command, lock.token) : refusal('not-held', lock, atMs)
      case 'unlock':
        if (!isOwner) return refusal('not-held', lock, atMs)
        if (this.#bug === 'token-goes-back') this.#locks.delete(key)
        else this.#locks.set(key, { ...lock, holder: null })
        return { status: 'ok', value: null, facts: factsOf(lock, atMs) }
      case 'holder':
        return this.read(key, atMs)
      default:
        throw new AssertionFailed(`locks have no operation ${f}`)
    }
  }

  /** Returns the lock's newest fencing token, or 0 if it has never issued one. */
  newestToken(key: string): number {
    return this.#locks.get(key)?.token ?? 0
  }

  read(key: string, atMs: number): StoreResponse {
    const lock = this.#locks.get(key) ?? NEVER_GRANTED
    return { status: 'ok', value: isHeld(lock, atMs) ? describeHolder(lock, atMs) : 'none', facts: factsOf(lock, atMs) }
  }

  snapshot(): Iterable<SnapshotRow> {
    return this.#locks.snapshot((key, { token, holder, session, untilMs }) => [key, token, holder, session, untilMs])
  }

  restore(rows: Iterable<SnapshotRow>): void {
    this.#locks.clear()
    for (const [key, token, holder, session, untilMs] of rows) {
      const holderId = holder === null ? null : String(holder)
      this.#locks.set(String(key), { token: Number(token), holder: holderId, session: Number(session), untilMs: Number(untilMs) })
    }
  }

  #grant({ client, session, key, value, atMs }: StoreCommand, token: number): StoreResponse {
    const lock = { token, holder: client, session, untilMs: atMs + durationMsOf(value) }
    this.#locks.set(key, lock)
    return { status: 'ok', value: `token ${token}`, facts: factsOf(lock, atMs) }
  }
}

function isHeld({ holder, untilMs }: Lock, atMs: number): boolean {
  return holder !== null && atMs < untilMs
}

function factsOf({ token, holder, untilMs }: Lock, atMs: number): ResultFacts {
  return { atMs, token, ...(holder === null ? {} : { holder, untilMs }) }
}

function describeHolder({ holder, token, untilMs }: Lock, atMs: number): string {
  return `${holder}, token ${token}, for ${formatDuration(untilMs - atMs)} more`
}

function refusal(status: 'held' | 'not-held', lock: Lock, atMs: number): StoreResponse {
  return { status, value: null, why: describeRefusal(lock, atMs), facts: factsOf(lock, atMs) }
}

function describeRefusal(lock: Lock, atMs: number): string {
  if (lock.holder === null) return 'nobody holds the lock'
  if (atMs < lock.untilMs) return `${lock.holder} holds the lock with token ${lock.token}, for ${formatDuration(lock.untilMs - atMs)} more`
  return `the lease of ${lock.holder} ended ${formatDuration(atMs - lock.untilMs)} ago`
}
