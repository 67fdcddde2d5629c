/** A store of lists or registers that keeps a log of commits, and may put a transaction before the end of it. */
import type { HistoryEvent } from '../../../../src/history/event-types.ts'
import type { Random } from '../../../../src/protocol/random.ts'
import type { Answer, Ask, Store } from '../generated-histories.ts'
import { type Fault, levelWith } from './faults.ts'
import type { Level } from './levels.ts'
import { isRead, isWrite, KEYS, type Kind, type Step, shownBy, writtenTo } from './transaction.ts'
import { type Entry, read, valuesOf } from './views.ts'

const GARBAGE = 99

export class TransactionStore implements Store {
  readonly maxRequests = 6
  readonly last: readonly Ask[]
  readonly #kind: Kind
  readonly #level: Level
  readonly #random: Random
  readonly #fault: string | null
  readonly #writesInOrder: boolean
  readonly #log: Entry[] = []
  /** The steps of each request that has not run yet, with the log as it was at the request. */
  readonly #pending = new Map<readonly Step[], readonly Entry[]>()
  readonly #aborted: Step[] = []
  /** The values that reads have found. */
  readonly #found = new Set<number>()
  #serial = 0

  constructor(kind: Kind, level: Level, random: Random, fault: string | null, writesInOrder = false) {
    this.#writesInOrder = writesInOrder
    this.#kind = kind
    this.#level = levelWith(fault, level)
    this.#random = random
    this.#fault = fault
    const keys = random.pick([KEYS, KEYS, KEYS, [random.pick(KEYS)], []])
    this.last = keys.length === 0 ? [] : [{ f: 'txn', value: random.shuffle(keys).map((key) => ['r', key, null]) }]
  }

  ask(): Ask {
    const random = this.#random
    const [a = 0, b = 0] = random.shuffle(KEYS)
    const r = (key: number): Step => ['r', key, null]
    const w = (key: number): Step => [this.#kind === 'list-append' ? 'append' : 'w', key, ++this.#serial]
    const anySteps = (): Step[] => Array.from({ length: random.between(1, 4) }, () => random.pick([r, w])(random.pick(KEYS)))
    // Random steps alone rarely give the anomalies that need three or four transactions.
    const shapes = [() => [w(a)], () => [w(a), w(b)], () => [r(a), r(b)], () => [r(a), w(a)], () => [r(a), w(b)]]
    const steps = random.chance(0.5) ? anySteps() : random.pick(shapes)()
    this.#pending.set(steps, [...this.#log])
    return { f: 'txn', value: steps }
  }

  apply({ process, value }: Pick<HistoryEvent, 'process' | 'value'>): Answer {
    const steps = value as readonly Step[]
    const due = this.#dueBefore(steps, process)
    this.#pending.delete(steps)
    const abortsOften = this.#fault === 'aborted read' || this.#fault === 'dirty update'
    if (this.#random.chance(abortsOften && steps.some(isWrite) ? 0.4 : 0.07)) return this.#abort(steps, process)
    const place = this.#placeOf(steps, due)
    const reader = { kind: this.#kind, visibility: this.#level.visibility, steps, due, before: this.#log.slice(0, place) }
    const { found, view } = read(reader, this.#random)
    const answered = steps.map((step, at) => (isRead(step) ? this.#answer(step, this.#distort(found.get(at) ?? [], steps, at)) : step))
    this.#commit({ process, steps, view }, place)
    return { value: answered }
  }

  /** One read returns another prefix of its key's writes. */
  spoil({ value }: HistoryEvent): Answer | undefined {
    const steps = value as readonly Step[]
    if (!steps.some(isRead)) return undefined
    const wrong = this.#random.pick(steps.filter(isRead))
    const values = valuesOf(wrong[1], this.#log)
    const spoiled = this.#answer(wrong, values.slice(0, this.#random.between(0, values.length)))
    return { value: steps.map((step) => (step === wrong ? spoiled : step)) }
  }

  #shows(fault: Fault): boolean {
    return this.#fault === fault && this.#random.chance(0.7)
  }

  #dueBefore(steps: readonly Step[], process: number): readonly Entry[] {
    if (this.#level.order === 'realtime') return this.#pending.get(steps) ?? [...this.#log]
    return this.#log.filter((entry) => this.#level.order === 'process' && entry.process === process)
  }

  /** A reader fits anywhere in the past. A writer fits only before transactions that read nothing, since they cannot contradict it. */
  #placeOf(steps: readonly Step[], due: readonly Entry[]): number {
    if (this.#writesInOrder && steps.some(isWrite)) return this.#log.length
    const isFixed = (entry: Entry): boolean => entry.steps.some(isRead) || this.#wasFound(entry)
    const earliest = this.#log.findLastIndex((entry) => due.includes(entry) || (steps.some(isWrite) && isFixed(entry))) + 1
    return this.#random.chance(0.6) ? this.#log.length : this.#random.between(earliest, this.#log.length)
  }

  #wasFound({ steps }: Entry): boolean {
    return steps.some((step) => isWrite(step) && this.#found.has(Number(step[2])))
  }

  #abort(steps: readonly Step[], process: number): Answer {
    this.#aborted.push(...steps)
    if (this.#shows('dirty update')) this.#log.push({ process, steps, view: new Set() })
    return { type: 'fail' }
  }

  #commit(entry: Entry, place: number): void {
    const { steps } = entry
    const write = steps.find(isWrite)
    // To lose or move a write that its own transaction has read would make lists diverge, which is another fault.
    const isUnread = write !== undefined && !this.#wasFound(entry)
    if (isUnread && this.#shows('lost write')) this.#log.splice(place, 0, { ...entry, steps: steps.filter((step) => step[1] !== write[1]) })
    else if (this.#shows('swapped appends')) this.#log.splice(place, 0, { ...entry, steps: steps.toReversed() })
    else if (isUnread && this.#shows('dirty write')) {
      const belowUnread = this.#log.findLastIndex((other) => this.#wasFound(other)) + 1
      this.#log.splice(belowUnread, 0, { ...entry, steps: [write] })
      this.#log.push({ ...entry, steps: steps.filter((step) => step !== write) })
    } else this.#log.splice(place, 0, entry)
  }

  /** Applies the faults of reads. Under read uncommitted some of them are correct. */
  #distort(values: readonly number[], steps: readonly Step[], at: number): readonly number[] {
    const key = steps[at]?.[1] ?? 0
    const isDirty = (fault: Fault): boolean => this.#shows(fault) || (this.#level.visibility === 'uncommitted' && this.#random.chance(0.2))
    const own = writtenTo(key, steps)
    if (this.#shows('garbage read')) return [...values, GARBAGE]
    if (this.#shows('duplicate elements')) return [...values, ...values.slice(-1)]
    if (this.#shows('diverging lists')) return this.#random.shuffle(values).slice(this.#random.between(0, 1))
    if (this.#shows('missed own write')) return values.filter((value) => !own.includes(value))
    if (this.#shows('circular information flow')) return [...values, ...writtenTo(key, [...this.#pending.keys()].flat())]
    if (isDirty('aborted read'))
      return [...new Set([...values, ...writtenTo(key, this.#aborted).filter((value) => !this.#isLogged(key, value))])]
    if (isDirty('intermediate read')) return values.slice(0, -1)
    if (own.length > 0 && this.#shows('future read')) return [...new Set([...values, ...own])]
    return values
  }

  #isLogged(key: number, value: number): boolean {
    return valuesOf(key, this.#log).includes(value)
  }

  #answer([, key]: Step, values: readonly number[]): Step {
    const empty = this.#random.pick([null, []])
    const answer: Step = ['r', key, this.#kind === 'rw-register' ? (values.at(-1) ?? null) : values.length > 0 ? values : empty]
    for (const value of shownBy(answer)) this.#found.add(value)
    return answer
  }
}
