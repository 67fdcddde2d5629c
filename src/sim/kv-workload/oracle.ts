/**
 * Checks key-value results during the run, using the true order of events, which the simulator knows. Written values are unique, so there
 * are no false alarms. Each key is checked as a register, list or counter, depending on the writes that it receives and not on its name. A
 * key with mixed kinds of write is left to the linearizability check after the run.
 */
import type { OperationResult } from '../../protocol/machine.ts'
import { Violation } from '../invariants/invariant-checker.ts'

export interface KvInvocation {
  readonly f: string
  readonly key: string
  readonly value: string | readonly [string | null, string | null] | null
  /** The invocation's unique sequence number, in time order. */
  readonly order: number
}

interface Write {
  readonly value: string | null
  readonly invoked: number
  /** Sequence number of the write's acknowledgement. Infinity while the write is unacknowledged and may still take effect. */
  acked: number
  failed: boolean
}

/** The value that a successful read or update returned, and the sequence number of its response. */
interface Observation {
  readonly observed: string
  readonly returned: number
}

const TOKEN_END = ';'

type KeyType = 'register' | 'list' | 'counter' | 'other'

export class KvOracle {
  readonly #writes = new Map<string, Write[]>()
  /** The appends to each list, by their token. */
  readonly #appends = new Map<string, Map<string, Write>>()
  readonly #types = new Map<string, KeyType>()
  readonly #observations = new Map<string, Observation[]>()
  /** The results that `add` operations have returned so far, each as `key=number`. */
  readonly #addResults = new Set<string>()
  readonly #inFlight = new Map<KvInvocation, Write>()
  #clock = 0

  nextSequence(): number {
    return ++this.#clock
  }

  /** Every key that was ever written, in order of first use. */
  keys(): string[] {
    return [...this.#writes.keys()]
  }

  invoked(invocation: KvInvocation): void {
    if (invocation.f === 'get') return
    const type = keyTypeOf(invocation)
    this.#types.set(invocation.key, (this.#types.get(invocation.key) ?? type) === type ? type : 'other')
    const write: Write = { value: writtenValue(invocation), invoked: invocation.order, acked: Number.POSITIVE_INFINITY, failed: false }
    this.#writesOf(invocation.key).push(write)
    this.#inFlight.set(invocation, write)
    if (type !== 'list') return
    const byToken = this.#appends.get(invocation.key) ?? new Map<string, Write>()
    this.#appends.set(invocation.key, byToken.set((write.value ?? '').slice(0, -1), write))
  }

  ended(invocation: KvInvocation, result: OperationResult): void {
    const now = this.nextSequence()
    const write = this.#inFlight.get(invocation)
    if (write !== undefined) {
      this.#inFlight.delete(invocation)
      if (result.outcome === 'ok') write.acked = now
      if (result.outcome === 'fail') write.failed = true
    }
    const observed = observedValue(invocation, result)
    if (observed === undefined) return
    const type = this.#types.get(invocation.key) ?? 'register'
    if (type === 'register') this.#checkRegister(invocation, observed)
    if (type === 'list') this.#checkList(invocation, observed ?? '', now)
    if (type === 'counter') this.#checkCounter(invocation, Number(observed ?? '0'), now)
  }

  /** Checks a node's local copy of a key after the cluster has settled: it must contain every acknowledged write exactly once. */
  checkFinalCopy(node: string, key: string, value: string | null): void {
    const invocation: KvInvocation = { f: 'get', key, value: null, order: this.nextSequence() }
    try {
      this.ended(invocation, { id: 0, outcome: 'ok', value, attempts: 1 })
    } catch (error) {
      if (error instanceof Violation) throw new Violation(error.invariant, `in the data stored on ${node}: ${error.message}`)
      throw error
    }
  }

  #writesOf(key: string): Write[] {
    return this.#writes.getOrInsert(key, [])
  }

  /** Checks a register read. It is stale if a write that was acknowledged before the read began had certainly overwritten its value. */
  #checkRegister(invocation: KvInvocation, observed: string | null): void {
    const writes = this.#writesOf(invocation.key)
    const sources = writes.filter((write) => write.value === observed && !write.failed)
    const latestStart = observed === null ? 0 : -1
    if (observed !== null && sources.length === 0)
      throw new Violation('phantom', `the operation "${invocation.f} ${invocation.key}" showed ${observed}, which nobody wrote`)
    if (sources.some((write) => write.acked === Number.POSITIVE_INFINITY)) return
    const lastPossible = Math.max(latestStart, ...sources.map((write) => write.acked))
    const overwrite = writes.find((write) => write.value !== observed && write.invoked > lastPossible && write.acked < invocation.order)
    if (overwrite === undefined) return
    const what = overwrite.value === null ? 'the del' : `the write of the value "${overwrite.value}"`
    throw new Violation(
      'read safety',
      `the operation "${invocation.f} ${invocation.key}" showed ${observed ?? 'none'}, but ${what} replaced that value and was acknowledged before this operation began`,
    )
  }

  #checkList(invocation: KvInvocation, observed: string, now: number): void {
    const tokens = observed.split(TOKEN_END).filter((token) => token !== '')
    const seen = new Set<string>()
    const byToken = this.#appends.get(invocation.key) ?? new Map<string, Write>()
    for (const token of tokens) {
      if (seen.has(token))
        throw new Violation(
          'exactly once',
          `the key "${invocation.key}" holds the value "${token}" twice: one append took effect two times`,
        )
      seen.add(token)
      const write = byToken.get(token)
      if (write === undefined || write.failed)
        throw new Violation('phantom', `the key "${invocation.key}" holds the value "${token}", which nobody appended`)
    }
    if (invocation.f === 'append' && typeof invocation.value === 'string' && !seen.has(invocation.value.slice(0, -1))) {
      throw new Violation(
        'nothing lost',
        `append of the value "${invocation.value}" to the key "${invocation.key}" was answered with a list that lacks the appended value`,
      )
    }
    for (const [token, write] of byToken) {
      if (write.acked < invocation.order && !seen.has(token)) {
        throw new Violation(
          'nothing lost',
          `append of the value "${token}" to the key "${invocation.key}" was acknowledged, and a later ${invocation.f} does not show it`,
        )
      }
    }
    this.#checkMonotonic(invocation, observed, now, (before) => observed.startsWith(before))
  }

  #checkCounter(invocation: KvInvocation, observed: number, now: number): void {
    const writes = this.#writesOf(invocation.key).filter((write) => !write.failed)
    const acked = writes.filter((write) => write.acked < invocation.order).length
    if (invocation.f === 'add') {
      const answer = `${invocation.key}=${observed}`
      if (this.#addResults.has(answer))
        throw new Violation('exactly once', `two adds of 1 to the key "${invocation.key}" returned the same number, ${observed}`)
      this.#addResults.add(answer)
    }
    if (observed > writes.length)
      throw new Violation(
        'exactly once',
        `the key "${invocation.key}" shows ${observed}, but all requested adds sum to only ${writes.length}`,
      )
    if (observed < acked)
      throw new Violation(
        'nothing lost',
        `the key "${invocation.key}" shows ${observed}, but the acknowledged adds sum to ${acked}, so an add was lost`,
      )
    this.#checkMonotonic(invocation, String(observed), now, (before) => Number(before) <= observed)
  }

  /** Lists and counters only grow, so a result must include everything returned before this operation began. */
  #checkMonotonic(invocation: KvInvocation, observed: string, now: number, holds: (before: string) => boolean): void {
    const observations = this.#observations.getOrInsert(invocation.key, [])
    const bad = observations.find((observation) => observation.returned < invocation.order && !holds(observation.observed))
    if (bad !== undefined)
      throw new Violation(
        'read safety',
        `the operation "${invocation.f} ${invocation.key}" showed ${observed}, which contradicts an earlier answer that showed ${bad.observed}`,
      )
    observations.push({ observed, returned: now })
  }
}

/**
 * Returns the key type that a write implies: `register` for put, cas or del, `list` for appending one token, `counter` for adding 1, else
 * `other`.
 */
function keyTypeOf({ f, value }: KvInvocation): KeyType {
  if (f === 'put' || f === 'cas' || f === 'del') return 'register'
  if (f === 'append' && typeof value === 'string' && value.length > 1 && value.indexOf(TOKEN_END) === value.length - 1) return 'list'
  return f === 'add' && value === '1' ? 'counter' : 'other'
}

function writtenValue(invocation: KvInvocation): string | null {
  if (invocation.f === 'cas' && Array.isArray(invocation.value)) return (invocation.value as readonly [string | null, string | null])[1]
  return typeof invocation.value === 'string' ? invocation.value : null
}

/** Returns the key's value as the result reveals it, or undefined if it reveals none. */
function observedValue(invocation: KvInvocation, result: OperationResult): string | null | undefined {
  if (result.outcome === 'ok' && (invocation.f === 'get' || invocation.f === 'append' || invocation.f === 'add'))
    return result.value ?? null
  if (result.outcome === 'fail' && invocation.f === 'cas' && result.was !== undefined) return result.was
  return undefined
}
