/**
 * The simulator's transactions: list-append, transfers with totals, and interactive transactions, mixed with plain operations on the same
 * keys. The remaining requests come from the mode's workload without transactions, which has keys of its own.
 */
import { TransactionNumbering } from '../../../../history/transaction-numbering.ts'
import {
  COMMIT_STOPS,
  formatListElement,
  type IsolationLevel,
  type ListStep,
  listKey,
  parseList,
  WHOLE_TRANSACTIONS,
} from '../../../../models/transactions.ts'
import type { EndpointId, OperationResult } from '../../../../protocol/machine.ts'
import type { Random } from '../../../../protocol/random.ts'
import { Violation } from '../../../../sim/invariants/invariant-checker.ts'
import type { ClientRequest, Workload } from '../../../../sim/sim-test.ts'

/** The first letters differ, so that range placement spreads these keys over the groups. */
export const ACCOUNTS = ['alice', 'bob', 'tom', 'zoe'] as const
export const REGISTERS = ['city', 'food', 'town', 'wine'] as const
const OPENING_BALANCE = 100
const ACTIVE_LISTS = 4
/** The workload retires its oldest list after this many appends, which bounds the length of a list. */
const APPENDS_PER_LIST = 15

const KEY_KINDS = ['lists', 'accounts', 'registers'] as const
type KeyKind = (typeof KEY_KINDS)[number]

export function isTransactionKey(key: string): boolean {
  return /^list\d+$/.test(key) || [...ACCOUNTS, ...REGISTERS].some((name) => name === key)
}

/** Returns a request that has no key, such as `begin`. */
export function keyless(f: string, more: Pick<ClientRequest, 'data' | 'options'> = {}): ClientRequest {
  return { f, key: '', value: null, ...more }
}

interface PendingRequest {
  readonly request: ClientRequest
  readonly mark: { readonly txn?: number }
  readonly isPlain: boolean
}

export class TransactionWorkload implements Workload {
  readonly #plain: Workload
  readonly #level: IsolationLevel
  readonly #kinds: readonly KeyKind[]
  readonly #interactiveShare: number
  /** Whether lists with odd numbers also get `append` operations. The history checker judges only lists that nothing but `txn` writes. */
  readonly #sharesOddLists: boolean
  readonly #transactions = new TransactionNumbering()
  readonly #pending = new Map<EndpointId, PendingRequest>()
  /** For each client, what its interactive transaction uses. It reads only if `isReadOnly`, and ends when `stepsLeft` is 0. */
  readonly #plans = new Map<EndpointId, { readonly kind: KeyKind; readonly isReadOnly: boolean; stepsLeft: number }>()
  readonly #unopenedAccounts = new Set<string>(ACCOUNTS)
  readonly #commitTimestamps: string[] = []
  /** A schedule's requests were not drawn here, so `#lastElement` alone does not keep elements unique. */
  readonly #sentElements = new Set<number>()
  #lastElement = 0
  #lastValue = 0

  constructor(plain: Workload, level: IsolationLevel, random: Random) {
    this.#plain = plain
    this.#level = level
    this.#kinds = random.shuffle([...KEY_KINDS]).slice(0, random.pick([1, 2, 2, 3]))
    this.#interactiveShare = random.pick([0.1, 0.25, 0.4])
    this.#sharesOddLists = random.chance(0.5)
  }

  /** The clients that have begun an interactive transaction and not ended it. */
  get clientsInTransaction(): readonly EndpointId[] {
    const beginning = [...this.#pending].flatMap(([client, { request }]) => (request.f === 'begin' ? [client] : []))
    return [...this.#transactions.open.keys(), ...beginning]
  }

  /** Returns a transaction at this level that writes two lists, and then reads of every key that the run has used. */
  finalRequests(isolation: IsolationLevel): readonly ClientRequest[] {
    const lists = Array.from({ length: this.#oldestList + ACTIVE_LISTS }, (_, key) => key)
    return [
      keyless('txn', { data: lists.slice(-2).map((key) => ['append', key, this.#nextElement()]), options: { isolation } }),
      ...[...ACCOUNTS, ...REGISTERS].map((key) => ({ f: 'get', key, value: null })),
      ...lists.map((key) => ({ f: 'get', key: listKey(key), value: null })),
    ]
  }

  next(client: EndpointId, random: Random): ClientRequest {
    const open = this.#transactions.open.get(client)
    if (open === undefined) return this.#drawOutside(client, random)
    if (open.heldAt !== null) return keyless(open.heldAt === 'prepared' && random.chance(0.3) ? 'abort' : 'go')
    const plan = this.#plans.get(client)
    if (plan !== undefined && plan.stepsLeft-- > 0) {
      if (plan.kind === 'accounts') return this.#drawWhole('accounts', plan.isReadOnly, random)
      return this.#drawSingleKey(plan.kind, plan.isReadOnly || random.chance(0.45), random)
    }
    if (random.chance(0.15)) return keyless('abort')
    return keyless('commit', random.chance(0.2) ? { options: { stop: random.pick(COMMIT_STOPS) } } : {})
  }

  /** Returns a write of a value that no other write has. */
  uniquePut(key: string): ClientRequest {
    return { f: 'put', key, value: `v${++this.#lastValue}` }
  }

  #drawOutside(client: EndpointId, random: Random): ClientRequest {
    if (random.chance(0.25)) return this.#plain.next(client, random)
    const kind = random.pick(this.#kinds)
    // A cas opens each account, because it can be repeated safely after an unknown outcome.
    if (kind === 'accounts' && this.#unopenedAccounts.size > 0)
      return { f: 'cas', key: random.pick([...this.#unopenedAccounts]), value: [null, String(OPENING_BALANCE)] }
    if (random.chance(0.2)) return this.#drawSingleKey(kind, random.chance(0.5), random)
    if (this.#commitTimestamps.length > 0 && random.chance(0.1))
      return { ...this.#drawSingleKey(kind, true, random), options: { at: random.pick(this.#commitTimestamps) } }
    const isReadOnly = random.chance(0.25)
    if (kind !== 'registers' && !random.chance(this.#interactiveShare)) return this.#drawWhole(kind, isReadOnly, random)
    this.#plans.set(client, { kind, isReadOnly, stepsLeft: random.between(1, kind === 'accounts' ? 2 : 4) })
    return keyless('begin', isReadOnly ? { options: { 'read-only': 'on' } } : {})
  }

  #drawWhole(kind: 'lists' | 'accounts', isReadOnly: boolean, random: Random): ClientRequest {
    if (kind === 'lists') {
      const drawStep = (): ListStep =>
        isReadOnly || random.chance(0.5) ? ['r', this.#drawList(random), null] : ['append', this.#drawList(random), this.#nextElement()]
      return keyless('txn', { data: Array.from({ length: random.between(2, 4) }, drawStep) })
    }
    if (isReadOnly) return keyless('total', { data: { keys: ACCOUNTS } })
    const [from = '', to = ''] = random.shuffle([...ACCOUNTS])
    return keyless('pay', { data: { from, to, amount: random.between(1, 60) } })
  }

  #drawSingleKey(kind: KeyKind, isRead: boolean, random: Random): ClientRequest {
    if (kind === 'lists') {
      const list = this.#drawList(random)
      const isAppend = !isRead && this.#sharesOddLists && list % 2 === 1
      return { f: isAppend ? 'append' : 'get', key: listKey(list), value: isAppend ? formatListElement(this.#nextElement()) : null }
    }
    const key = random.pick<string>(kind === 'accounts' ? ACCOUNTS : REGISTERS)
    if (isRead) return { f: 'get', key, value: null }
    // Adding nothing keeps the total, but it waits for locks and makes a version like any other write.
    if (kind === 'accounts') return { f: 'add', key, value: '0' }
    return random.chance(0.15) ? { f: 'del', key, value: null } : this.uniquePut(key)
  }

  #nextElement(): number {
    do this.#lastElement++
    while (this.#sentElements.has(this.#lastElement))
    return this.#lastElement
  }

  get #oldestList(): number {
    return Math.floor(this.#lastElement / APPENDS_PER_LIST)
  }

  #drawList(random: Random): number {
    return this.#oldestList + random.between(0, ACTIVE_LISTS - 1)
  }

  whyNotJudged({ f, key, value, data }: ClientRequest, client: EndpointId): string | null {
    const isAccount = (name: unknown): boolean => ACCOUNTS.some((account) => account === name)
    const { from, to, keys = [from, to] } = (data ?? {}) as { readonly from?: string; readonly to?: string; readonly keys?: string[] }
    const usesOtherAccounts = f === 'total' ? keys.toSorted().join() !== ACCOUNTS.join() : f === 'pay' && !keys.every(isAccount)
    const opens = f === 'cas' && JSON.stringify(value) === JSON.stringify([null, String(OPENING_BALANCE)])
    if (usesOtherAccounts || (isAccount(key) && f !== 'get' && !opens))
      return `this run checks the total balance of the accounts ${ACCOUNTS.join(', ')}. Create each account, as in: cas alice none ${OPENING_BALANCE}; then use pay`
    const isForeign = this.#transactions.open.has(client) && key !== '' && !isTransactionKey(key)
    return isForeign ? `this run cannot check a transaction on that key. Use one of the keys ${REGISTERS.join(', ')}` : null
  }

  onRequest(client: EndpointId, request: ClientRequest, nowUs: number): void {
    for (const element of appendedElements(request)) this.#sentElements.add(element)
    const mark = this.#transactions.invoked(client, { ...request, timeoutMs: 0 })
    const isPlain = mark.txn === undefined && request.options?.at === undefined && !WHOLE_TRANSACTIONS.some((f) => f === request.f)
    this.#pending.set(client, { request, mark, isPlain })
    if (isPlain) this.#plain.onRequest?.(client, request, nowUs)
  }

  onResult(client: EndpointId, result: OperationResult): void {
    const pending = this.#pending.get(client)
    if (pending === undefined) return
    const { request, mark, isPlain } = pending
    this.#pending.delete(client)
    this.#transactions.ended(client, { ...request, timeoutMs: 0 }, mark, result)
    if (isPlain) this.#plain.onResult(client, result, request)
    if (request.f === 'cas' && (result.outcome === 'ok' || result.was !== undefined)) this.#unopenedAccounts.delete(request.key)
    const plan = this.#plans.get(client)
    if (plan !== undefined && result.code === 'aborted') plan.stepsLeft = 0
    if (result.outcome !== 'ok') return
    if (result.facts?.timestamp !== undefined) this.#commitTimestamps.push(String(result.facts.timestamp))
    // A total inside an interactive transaction is not checked here, because that transaction may still abort.
    if (request.f === 'total' && mark.txn === undefined && this.#level !== 'read-committed') checkTotal(client, result)
  }
}

function appendedElements({ f, key, value, data }: ClientRequest): number[] {
  if (f === 'append' && isTransactionKey(key) && typeof value === 'string') return parseList(value)
  const steps = f === 'txn' ? (data as readonly ListStep[]) : []
  return steps.flatMap(([action, , element]) => (action === 'append' ? Number(element) : []))
}

function checkTotal(client: EndpointId, { value, data }: OperationResult): void {
  const { balances } = data as { readonly balances: Readonly<Record<string, number | null>> }
  const expected = OPENING_BALANCE * Object.values(balances).filter((balance) => balance !== null).length
  if (value !== String(expected))
    throw new Violation(
      'constant total',
      `${client} read a total balance of ${value} instead of ${expected}. The balances were ${JSON.stringify(balances)}`,
    )
}
