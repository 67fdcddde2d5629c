/** Tracks the clients' operation history, in real-time order, as part of a search state. Each distinct history is checked once. */
import { checkLinearizable, judgeLinearizable } from '../../checkers/linearizability/checker.ts'
import { BUILT_IN_KV } from '../../checkers/linearizability/register-model.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import { completionEvent, invokeEvent } from '../../history/operation-events.ts'
import type { Op, Result } from '../../protocol/public/types.ts'
import { toHistoryEntry, toOperationResult } from '../../user-protocol/operations.ts'
import { isKeyValue, type Program } from '../../user-protocol/resolved-definition.ts'
import { judgesHistory } from '../../user-protocol/rule-evidence.ts'
import { evaluateHistoryRule } from '../../user-protocol/rules-and-workload.ts'
import { Interner } from './interner.ts'
import { type Transition, type Violation, violationOf } from './transition-types.ts'

/** A history entry: an operation's invocation or, if `result` is set, its completion. An abandoned operation has no completion. */
export interface Mark {
  readonly op: Op
  readonly result?: Result
}

export interface History {
  readonly id: number
  readonly marks: readonly Mark[]
  readonly violation: Violation | null
  readonly next: Map<string, History>
}

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: Number.POSITIVE_INFINITY }
const NS_PER_MS = 1e6

export class Histories {
  /** Whether a check had anything to judge in some history. */
  hasJudged = false
  readonly judgedRules = new Set<string>()
  readonly #program: Program
  readonly #histories = new Interner<History>()
  readonly #keys = new WeakMap<Transition, string>()
  readonly #isChecked: boolean

  constructor(program: Program) {
    this.#program = program
    this.#isChecked = program.checks.includes('linearizable') || Object.keys(program.definition.history ?? {}).length > 0
    this.#histories.intern('[]', (id) => ({ id, marks: [], violation: null, next: new Map() }))
  }

  get(id: number | undefined): History {
    return this.#histories.get(id)
  }

  /** Returns the history of a saved run, which the simulator has already checked. */
  of(given: readonly Mark[]): History {
    const marks = this.#isChecked ? given.reduce(append, []) : []
    return this.#histories.intern(JSON.stringify(marks), (id) => ({ id, marks, violation: null, next: new Map() }))
  }

  after(history: History, transition: Transition): History {
    if (!this.#isChecked) return history
    const key = this.#keys.get(transition) ?? JSON.stringify(marksOf(transition))
    this.#keys.set(transition, key)
    let next = history.next.get(key)
    if (next === undefined) {
      const marks = marksOf(transition).reduce(append, history.marks)
      next = this.#histories.intern(JSON.stringify(marks), (id) => {
        const violation = transition.ended === null ? null : this.#check(marks)
        return { id, marks, violation, next: new Map() }
      })
      history.next.set(key, next)
    }
    return next
  }

  #check(marks: readonly Mark[]): Violation | null {
    const program = this.#program
    const { checks, definition } = program
    const positionOf = (op: Op, isEnd: boolean): number => marks.findIndex((mark) => mark.op.id === op.id && 'result' in mark === isEnd)
    try {
      if (checks.includes('linearizable')) {
        const events = marks.flatMap((mark, at) =>
          isKeyValue(program, mark.op.f) ? [toHistoryEvent(mark, positionOf(mark.op, false), (at + 1) * NS_PER_MS, program)] : [],
        )
        const { verdict, why } = checkLinearizable(events, LIMITS, BUILT_IN_KV)
        if (verdict === 'invalid') return { kind: 'rule', name: 'linearizable', why }
        this.hasJudged ||= events.some(({ type }) => type === 'ok') && judgeLinearizable(events, LIMITS, BUILT_IN_KV).verdict === 'valid'
      }
      const entries = marks.flatMap(({ op, result }, start) => {
        const end = positionOf(op, true)
        return result === undefined ? [toHistoryEntry(op, marks[end]?.result ?? null, start, end)] : []
      })
      for (const [name, rule] of Object.entries(definition.history ?? {})) {
        if (!this.judgedRules.has(name) && judgesHistory(rule, entries)) this.judgedRules.add(name)
        const why = evaluateHistoryRule(name, rule, entries)
        if (why !== null) return { kind: 'rule', name, why }
      }
      return null
    } catch (error) {
      return violationOf(error)
    }
  }
}

export function marksOf({ action, ended }: Transition): Mark[] {
  return [...(action.kind === 'invoke' ? [{ op: action.op }] : []), ...(ended === null ? [] : [ended])]
}

/**
 * Appends a history entry. A run of consecutive invocations (or completions) is sorted, because swapping them does not change the real-time
 * order of the operations.
 */
function append(marks: readonly Mark[], mark: Mark): readonly Mark[] {
  const at = marks.findLastIndex(({ op, result }) => (result === undefined) !== (mark.result === undefined) || op.id < mark.op.id)
  return marks.toSpliced(at + 1, 0, mark)
}

export function toHistoryEvent({ op, result }: Mark, process: number, timeNs: number, program: Program): HistoryEvent {
  const plain = isKeyValue(program, op.f) ? op.value : JSON.stringify(op.args)
  const request = {
    f: op.f,
    key: op.key,
    value: op.f === 'cas' && isKeyValue(program, op.f) ? ([op.expected ?? null, op.value] as const) : plain,
    timeoutMs: 0,
  }
  if (result === undefined) return { ...invokeEvent(op.client, request, timeNs), process }
  return {
    ...completionEvent(op.client, request, toOperationResult({ ...request, id: op.seq, timeoutUs: 0 }, result, program), timeNs),
    process,
  }
}
