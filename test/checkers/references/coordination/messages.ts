/** A broker without leases, which delivers each message at least once. */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import type { Random } from '../../../../src/protocol/random.ts'
import type { Answer, Ask, Store } from '../generated-histories.ts'
import { possible, type Reference, succeeded } from '../reference.ts'

const FINAL_CLIENT = 'c90'

/** The stage of each message, by its text. One that the final drain has overlooked must still be delivered, as by another node. */
type Broker = Readonly<Record<string, 'waiting' | 'overlooked' | 'delivered'>>

const textOf = ({ completion }: HistoryOperation): string | number | undefined => completion?.facts?.text

function step(broker: Broker, operation: HistoryOperation): Broker[] {
  const { f, outcome, invoke } = operation
  const text = textOf(operation)
  if (outcome === 'fail') return [broker]
  if (f === 'push') return [{ ...broker, [String(invoke.value)]: 'waiting' }]
  if (outcome === 'info') return Object.keys(broker).map((taken): Broker => ({ ...broker, [taken]: 'delivered' }))
  if (text !== undefined) return text in broker ? [{ ...broker, [text]: 'delivered' as const }] : []
  if (invoke.client !== FINAL_CLIENT) return [broker]
  return [Object.fromEntries(Object.entries(broker).map(([name, stage]) => [name, stage === 'waiting' ? 'overlooked' : stage]))]
}

function hasExecution(operations: readonly HistoryOperation[]): boolean {
  return possible<Broker>(operations, {}, step, (broker) => !Object.values(broker).includes('overlooked'))
}

function lacksEvidence(operations: readonly HistoryOperation[]): boolean {
  const delivered = succeeded(operations, 'take').flatMap((take) => textOf(take) ?? [])
  const isMissing = succeeded(operations, 'push').some(({ invoke }) => !delivered.includes(String(invoke.value)))
  return (succeeded(operations, 'push').length === 0 || isMissing) && hasExecution(operations)
}

const FAULTS = ['lost message', 'invented message', 'crash that empties the queue', 'overlooked message', 'refusal that pushes'] as const

function store(random: Random, fault: string | null): Store {
  const strikes = (name: (typeof FAULTS)[number]): boolean => fault === name && random.chance(0.4)
  const waiting: number[] = []
  let count = 0
  const take: Ask = { f: 'take', key: 'q', value: '5ms' }
  const delivery = (job: number, atMs: number): Answer => ({ value: `m${job}`, facts: { job, text: `m${job}`, atMs } })
  const empty = (atMs: number): Answer => ({ value: 'none', facts: { atMs } })

  function push(job: number, atMs: number): Answer {
    if (!strikes('lost message')) waiting.push(job)
    return strikes('refusal that pushes') ? { type: 'fail', error: 'refused' } : { value: `job ${job}`, facts: { atMs, job } }
  }

  function deliver(isFinal: boolean, atMs: number): Answer {
    if (strikes('crash that empties the queue')) waiting.length = 0
    if (strikes('invented message')) return delivery(count + 1, atMs)
    if (waiting.length === 0 || strikes('overlooked message') || (!isFinal && random.chance(0.2))) return empty(atMs)
    const job = random.pick(waiting)
    // A consumer's acknowledgement may be lost, and then the message comes again.
    if (random.chance(0.85)) waiting.splice(waiting.indexOf(job), 1)
    return delivery(job, atMs)
  }

  return {
    last: Array.from({ length: random.pick([0, 2, 5, 5, 5]) }, () => ({ ...take, client: FINAL_CLIENT, final: true })),
    ask: () => (random.chance(0.5) ? { f: 'push', key: 'q', value: `m${++count}` } : take),
    apply({ f, value, client }, nowMs) {
      if (random.chance(0.05)) return { type: 'fail', error: 'refused' }
      return f === 'push' ? push(Number(String(value).slice(1)), nowMs) : deliver(client === FINAL_CLIENT, nowMs)
    },
    spoil({ f, facts }) {
      if (f !== 'take' || facts === undefined) return undefined
      return random.chance(0.4) ? empty(Number(facts.atMs)) : delivery(random.between(1, count + 1), Number(facts.atMs))
    },
  }
}

export const MESSAGES: Reference = { name: 'push and take', faults: FAULTS, store, hasExecution, lacksEvidence }
