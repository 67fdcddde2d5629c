/** A store of one key, with the faults of a real server. */
import type { HistoryEvent } from '../../../../src/history/event-types.ts'
import type { Random } from '../../../../src/protocol/random.ts'
import type { Answer, Store } from '../generated-histories.ts'
import { faultsOf } from './keyspace.ts'
import { expectedBy, isNumber, READS, textOf, UPDATES, type Value, valueAfter } from './values.ts'

export const REGISTER_FAULTS = ['lost write', 'lost update', 'rollback', 'stale read', 'garbage', 'refused write applied', 'replay']

export interface RegisterOptions {
  /** The operations, with the read first. */
  readonly kinds: readonly [string, ...string[]]
  readonly initial?: Value
  /** The arguments to choose from, by operation. Any other write has a small or a unique number. */
  readonly operands?: Readonly<Record<string, readonly string[]>>
  /** What `add`, `mul` and `append` answer. Each store picks one. Default: the result. */
  readonly answers?: readonly ('result' | 'argument' | 'null')[]
  /** Whether numbers are recorded as such, and not as text. */
  readonly hasNumbers?: boolean
  /** Returns the fields of a cas that found another value. */
  readonly refuse?: (held: Value) => Answer
}

const reportValue = (held: Value): Answer => ({ error: 'differs', was: held })

/** Unique values and repeated ones are both frequent, since a checker may have a fast path for either. */
export function registerStore(options: RegisterOptions, random: Random, fault: string | null): Store {
  const { kinds, initial = null, operands, hasNumbers, refuse = reportValue } = options
  const strikes = faultsOf(random, fault)
  const answers = random.pick(options.answers ?? ['result'])
  const isUnique = random.chance(0.7)
  const past = [initial]
  const writes: HistoryEvent[] = []
  let held = initial
  let serial = 0

  const recorded = (value: Value): unknown => (hasNumbers && value !== null && isNumber(value) ? Number(value) : value)
  const earlier = (): Value => random.pick(past.slice(-3))

  /** A number stays one, without leading zeros, since the manual does not say whether `07` equals `7`. */
  function garbage(): Value {
    const damaged = random.pick([`${held ?? ''}7`, held?.slice(1) || '99', hasNumbers ? '13' : 'ERR'])
    return isNumber(damaged) ? String(BigInt(damaged)) : damaged
  }

  function keep(value: Value | undefined): void {
    if (value === undefined || value === held) return
    held = value
    past.push(value)
  }

  function read(): Answer {
    if (strikes('garbage')) return { value: recorded(garbage()) }
    return { value: recorded(strikes('stale read') ? earlier() : held) }
  }

  function write(invoke: HistoryEvent): Answer {
    const { f, value } = invoke
    const before = strikes('lost update') ? earlier() : held
    if (f === 'cas' && expectedBy(value) !== before) return { type: 'fail', ...refuse(before) }
    const after = valueAfter(before, f, value)
    if (after === undefined) return { type: 'fail', error: 'not-a-number' }
    if (!strikes('lost write')) keep(after)
    writes.push(invoke)
    if (strikes('refused write applied')) return { type: 'fail', error: 'no-leader' }
    if (!UPDATES.includes(f) || answers === 'argument') return {}
    return { value: answers === 'result' ? recorded(after) : null }
  }

  return {
    ask() {
      const f = random.pick(kinds)
      if (f === 'del' || READS.includes(f)) return { f }
      const value = recorded(random.pick(operands?.[f] ?? (isUnique ? [String(++serial)] : ['1', '2'])))
      return { f, value: f === 'cas' ? [recorded(random.chance(0.75) ? held : random.pick(past)), value] : value }
    },
    apply(invoke) {
      if (strikes('rollback')) keep(earlier())
      if (writes.length > 0 && strikes('replay')) {
        const { f, value } = random.pick(writes)
        keep(valueAfter(held, f, value))
      }
      return READS.includes(invoke.f) ? read() : write(invoke)
    },
    spoil({ f, type, value }) {
      const other = random.pick(past.filter((known) => known !== textOf(value)).concat(garbage()))
      if (f === 'cas') return type === 'ok' ? { type: 'fail', ...refuse(earlier()) } : { type: 'ok' }
      if (type !== 'ok') return undefined
      const showsValue = READS.includes(f) || (UPDATES.includes(f) && answers === 'result' && other !== null)
      return showsValue ? { value: recorded(other) } : undefined
    },
  }
}
