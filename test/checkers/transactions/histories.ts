/** Builds histories of transactions for tests: from a short notation, and at random. */
import { checkTransactions } from '../../../src/checkers/transactions/check-transactions.ts'
import type { TransactionKind, TransactionResult } from '../../../src/checkers/transactions/types.ts'
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import type { Random } from '../../../src/protocol/random.ts'

export type Step = readonly [name: string, key: string, value: number | readonly number[] | null]

export interface Transaction {
  readonly process: number
  readonly outcome: 'ok' | 'fail' | 'info'
  readonly begin: number
  readonly end: number
  readonly steps: readonly Step[]
}

export const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 1 }

export function check(
  kind: TransactionKind,
  transactions: readonly Transaction[],
  model: string,
  assume?: readonly string[],
): TransactionResult {
  return checkTransactions(toEvents(transactions), { kind, models: [model], limits: LIMITS, ...(assume && { assume }) })
}

export function toEvents(transactions: readonly Transaction[]): HistoryEvent[] {
  return transactions
    .flatMap(({ process, outcome, begin, end, steps }): HistoryEvent[] => {
      const asked = steps.map(([name, key, value]) => [name, key, name === 'r' ? null : value])
      return [
        { process, type: 'invoke', f: 'txn', key: null, value: asked, time: begin },
        { process, type: outcome, f: 'txn', key: null, value: outcome === 'ok' ? steps : asked, time: end },
      ]
    })
    .sort((a, b) => a.time - b.time)
}

/** Overlapping transactions, each written as `append x 1; r y [1,2]`, perhaps after `fail: ` or `info: `. */
export function concurrent(...texts: readonly string[]): Transaction[] {
  return texts.map((text, process) => {
    const [, outcome = 'ok', rest = ''] = /^(?:(fail|info): )?(.*)$/.exec(text) ?? []
    const steps = rest.split('; ').map((step): Step => {
      const [name = '', key = '', value = ''] = step.split(' ')
      return [name, key, JSON.parse(value)]
    })
    return { process, outcome: outcome as Transaction['outcome'], begin: process, end: texts.length + process, steps }
  })
}

/** Transactions that run one after another, each in its own process. */
export function sequential(...texts: readonly string[]): Transaction[] {
  return concurrent(...texts).map((one, i) => ({ ...one, begin: 2 * i, end: 2 * i + 1 }))
}

export function inOneProcess(...texts: readonly string[]): Transaction[] {
  return sequential(...texts).map((one) => ({ ...one, process: 0 }))
}

export type State = Readonly<Record<string, readonly number[]>>

/** A small history of a store that sometimes reads old snapshots, commits out of real-time order, or keeps or drops the wrong writes. */
export function randomTransactions(random: Random, kind: TransactionKind): Transaction[] {
  const states: State[] = [{}]
  const freeAt = [0, 0, 0, 0]
  const processes = [0, 1, 2, 3]
  const staleness = random.pick([0, 0.3, 0.8])
  let written = 0
  const spans = Array.from({ length: random.between(2, 6) }, (_, i) => {
    const client = random.between(0, 3)
    const outcome = random.pick(['ok', 'ok', 'ok', 'ok', 'ok', 'ok', 'fail', 'info'] as const)
    const [process = 0, begin] = [processes[client], (freeAt[client] ?? 0) + 0.01 + random.next()]
    const end = begin + 0.01 + random.next()
    freeAt[client] = end
    if (outcome === 'info') processes[client] = 4 + i
    return { process, outcome, begin, end }
  })
  return (random.chance(0.3) ? random.shuffle(spans) : spans.sort((a, b) => a.end - b.end)).map((span) => {
    const next = { ...states.at(-1) }
    let view = { ...(random.chance(staleness) ? random.pick(states) : next) }
    const steps = Array.from({ length: random.between(1, 4) }, (): Step => {
      const key = random.pick(['x', 'y', 'z'])
      if (random.chance(staleness / 8)) view = { ...random.pick(states) }
      if (random.chance(0.55)) return ['r', key, kind === 'list-append' ? (view[key] ?? null) : (view[key]?.at(-1) ?? null)]
      written += 1
      view[key] = [...(view[key] ?? []), written]
      next[key] = random.chance(0.02) ? [written, ...(next[key] ?? [])] : [...(next[key] ?? []), written]
      return [kind === 'list-append' ? 'append' : 'w', key, written]
    })
    if (random.chance({ ok: 0.97, info: 0.5, fail: 0.1 }[span.outcome])) states.push(next)
    return { ...span, steps }
  })
}
