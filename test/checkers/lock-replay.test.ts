/** A pass of `locks` rests on the plain model: neither a search that gives up nor one that cheats can give it. */
import { afterEach, describe, expect, test, vi } from 'vitest'
import { REPLAY_MISMATCH } from '../../src/checkers/execution/replay.ts'
import { locksChecker } from '../../src/checkers/locks/checker.ts'
import { type LockEffect, lockModel } from '../../src/checkers/locks/lock-model.ts'
import { LockMoves } from '../../src/checkers/locks/lock-moves.ts'
import { type Clock, lockStepsOf, unknownRequestsOf } from '../../src/checkers/locks/lock-steps.ts'
import type { HistoryEvent } from '../../src/history/event-types.ts'
import { pairOperations } from '../../src/history/operation-pairing.ts'
import type { ResultFacts } from '../../src/protocol/machine.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 100_000 }

type Request = Pick<HistoryEvent, 'client' | 'f' | 'type'> & Partial<HistoryEvent>

const ok = (client: string, f: string, facts: ResultFacts): Request => ({ client, f, type: 'ok', facts })
const timedOut = (client: string, f: string): Request => ({ client, f, type: 'info', value: f === 'unlock' ? null : '10ms' })
const grant = (client: string, token: number, atMs: number): Request => ok(client, 'lock', { token, atMs, untilMs: atMs + 100 })
const nobodyHolds = (token: number, atMs: number): Request => ({ ...ok('c3', 'holder', { token, atMs }), value: 'none' })

/** Each request ends before the next begins. */
function historyOf(requests: readonly Request[]): HistoryEvent[] {
  return requests.flatMap(({ facts, ...request }, process): HistoryEvent[] => {
    const event = { process, key: 'door', value: null, time: process * 1e6, ...request }
    return [
      { ...event, type: 'invoke' },
      { ...event, ...(facts !== undefined && { facts }) },
    ]
  })
}

const check = (requests: readonly Request[], moves?: number) => locksChecker.check(historyOf(requests), { ...LIMITS, moves })

describe('the model', () => {
  /** Every request of unknown outcome succeeds, with the token `assumed`. */
  function allows(requests: readonly Request[], assumed = 1, clock: Clock = 'service'): boolean {
    const effects = pairOperations(historyOf(requests)).flatMap((request): LockEffect[] =>
      request.outcome === 'info'
        ? unknownRequestsOf(request).map((operation) => ({ kind: 'assumed', operation, token: assumed, clock }))
        : lockStepsOf(request),
    )
    const model = lockModel(new Set(['service']))
    return effects.reduce((states, effect) => states.flatMap((state) => model.step(state, effect)), [model.initial()]).length > 0
  }

  const first = grant('c1', 1, 0)
  const at = (atMs: number, token = 1): ResultFacts => ({ token, atMs })
  const write = (token: number): Request => ok('c1', 'put', { lock: 'door', token })

  test.each<[string, Request[], Request[]]>([
    ['a grant during a lease', [grant('c2', 2, 99)], [grant('c2', 2, 100)]],
    ['a grant without a new token', [grant('c1', 1, 5)], [grant('c1', 2, 5)]],
    ["another client's renew", [ok('c2', 'renew', at(5))], [ok('c1', 'renew', at(5))]],
    ["another client's unlock", [ok('c2', 'unlock', at(5))], [ok('c1', 'unlock', at(5))]],
    ['a renew after the lease', [ok('c1', 'renew', at(100))], [ok('c1', 'renew', at(99))]],
    ['a renew with another token', [ok('c1', 'renew', at(5, 2))], [ok('c1', 'renew', at(5))]],
    ['a wrong holder', [ok('c3', 'holder', { ...at(5), holder: 'c2' })], [ok('c3', 'holder', { ...at(5), holder: 'c1' })]],
    ['no holder during a lease', [nobodyHolds(1, 99)], [nobodyHolds(1, 100)]],
    ['a refusal with an old token', [{ ...ok('c2', 'lock', at(5, 0)), type: 'fail' }], [{ ...ok('c2', 'lock', at(5)), type: 'fail' }]],
    ['a write with an old token', [grant('c2', 2, 100), write(1)], [grant('c2', 2, 100), write(2)]],
    ["another client's assumed unlock", [timedOut('c2', 'unlock')], [timedOut('c1', 'unlock')]],
    ["another client's assumed renew", [timedOut('c2', 'renew')], [timedOut('c1', 'renew')]],
  ])('rejects %s', (_, wrong, right) => {
    expect([allows([first, ...wrong]), allows([first, ...right])]).toEqual([false, true])
  })

  test('an assumed grant has a new token, and waits for the end of the lease', () => {
    const assumed = [first, timedOut('c2', 'lock')]
    expect([1, 2].map((token) => allows(assumed, token))).toEqual([false, true])
    expect([99, 100].map((atMs) => allows([...assumed, ok('c2', 'unlock', at(atMs, 2))], 2))).toEqual([false, true])
  })

  test('an assumed renew keeps the token, and counts on a clock that the answers use', () => {
    const assumed = [first, timedOut('c1', 'renew')]
    expect([allows(assumed), allows(assumed, 2), allows(assumed, 1, 'history')]).toEqual([true, false, false])
  })
})

test('a renew of unknown outcome that shortened a lease does not make it endless', () => {
  const shortened = [grant('c1', 1, 0), timedOut('c1', 'renew'), nobodyHolds(1, 20)]
  expect(check(shortened).verdict).toBe('valid')
  expect(check([...shortened, ok('c1', 'unlock', { token: 1, atMs: 500 })]).verdict).toBe('invalid')
})

describe('a search that gives up', () => {
  test('does not pass a violation', () => {
    const overlap = [grant('c1', 1, 0), timedOut('c1', 'renew'), grant('c2', 2, 5)]
    expect([undefined, 0, 1].map((moves) => check(overlap, moves).verdict)).toEqual(['invalid', 'unknown', 'unknown'])
  })

  test('does not accuse a history that began during a lease', () => {
    const late = [ok('c1', 'unlock', { token: 4, atMs: 0 }), grant('c2', 5, 5)]
    expect([undefined, 0, 1, 2].map((moves) => check(late, moves).verdict)).toEqual(Array(4).fill('unknown'))
  })
})

describe('a chooser that cheats gives a mismatch', () => {
  const overlap = [grant('c1', 1, 0), grant('c2', 2, 5)]
  const MISMATCH = { verdict: 'unknown', kind: REPLAY_MISMATCH }
  afterEach(() => vi.restoreAllMocks())

  test('if it allows every step', () => {
    vi.spyOn(LockMoves.prototype, 'moves').mockImplementation((state, { pending }) => [{ step: pending[0], state }])
    expect(check(overlap)).toMatchObject(MISMATCH)
  })

  test('if it invents an unlock', () => {
    const operation = { kind: 'unlock', client: 'c1', begin: 1, end: Number.POSITIVE_INFINITY, requestMs: 0, leaseMs: Number.NaN } as const
    const assumed = { kind: 'assumed', operation, token: 1, clock: 'service' } as const
    vi.spyOn(LockMoves.prototype, 'moves').mockImplementation((state, { pending: [step] }) =>
      step.token === 2 && state.lock.holder === null
        ? [{ step: null, assumed, state: { ...state, lock: { ...state.lock, holder: 'c1' } } }]
        : [{ step, state }],
    )
    expect(check(overlap)).toMatchObject(MISMATCH)
  })
})
