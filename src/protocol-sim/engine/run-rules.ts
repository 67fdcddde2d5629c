/** Evaluates the checks that judge a whole run of the fast engine: those of its history, and its guarantees. */
import type { HistoryEvent } from '../../history/event-types.ts'
import type { OperationResult } from '../../protocol/machine.ts'
import type { EmittedEvent, HistoryEntry, Op, Run, TraceEvent } from '../../protocol/public/types.ts'
import { MS } from '../../protocol/time.ts'
import { SimHistoryRecorder } from '../../sim/invariants/history-recorder.ts'
import { Violation } from '../../sim/invariants/invariant-checker.ts'
import { evaluateGuarantee, type GuaranteePart } from '../../user-protocol/guarantees.ts'
import { toHistoryEntry, toOperationResult } from '../../user-protocol/operations.ts'
import { checkHistory } from '../history-rules.ts'
import { dataOf } from './call-cache.ts'
import type { Engine } from './engine.ts'
import { serversWorld } from './state-rules.ts'
import { type HistoryMark, NEVER, toArray } from './types.ts'

const TIMED_OUT: OperationResult = { id: 0, outcome: 'info', code: 'timeout', attempts: 1 }

export class RunRules {
  /** The number of checks that were not in the cache. */
  evaluations = 0
  readonly #engine: Engine
  /** The broken rule of each history, by its hash. */
  readonly #histories = new Map<number, string | null>()

  constructor(engine: Engine) {
    this.#engine = engine
  }

  /** Returns the name of a rule that the run so far violates, as `ScheduleRun.judge` would. */
  judge(): string | null {
    return this.#engine.cluster.violated ?? this.#brokenHistoryRule() ?? this.brokenGuarantee('safety')
  }

  brokenGuarantee(part: GuaranteePart): string | null {
    let run: Run | undefined
    for (const [name, guarantee] of Object.entries(this.#engine.setup.program.definition.guarantees ?? {})) {
      if (guarantee[part] === undefined) continue
      run ??= this.#toRun()
      this.evaluations++
      try {
        if (evaluateGuarantee(name, guarantee, part, run)?.verdict === 'invalid') return name
      } catch {
        return name
      }
    }
    return null
  }

  #brokenHistoryRule(): string | null {
    const { program } = this.#engine.setup
    let last = this.#engine.cluster.lastMark
    // Only a result can make a history wrong.
    while (last !== null && !last.result) last = last.previous
    if (last === null || (program.checks.length === 0 && program.definition.history === undefined)) return null
    if (!this.#histories.has(last.hash)) this.#histories.set(last.hash, this.#checkHistory(toArray(last)))
    return this.#histories.get(last.hash) ?? null
  }

  #checkHistory(marks: readonly HistoryMark[]): string | null {
    const { program } = this.#engine.setup
    this.evaluations++
    try {
      checkHistory(program, this.#toEvents(marks), program.definition.history === undefined ? [] : toEntries(marks))
      return null
    } catch (error) {
      return error instanceof Violation ? error.invariant : 'mistake'
    }
  }

  #toEvents(marks: readonly HistoryMark[]): HistoryEvent[] {
    const { program, ids } = this.#engine.setup
    const recorder = new SimHistoryRecorder()
    for (const { invocation, result, atUs } of marks) {
      const { request, input, timeoutUs } = invocation
      const client = ids[input.to] as string
      if (result === undefined) recorder.invoked(client, request, atUs)
      else if (result === null) recorder.ended(client, request, TIMED_OUT, atUs)
      else recorder.ended(client, request, toOperationResult({ id: 0, timeoutUs, ...request }, result, program), atUs)
    }
    return recorder.history
  }

  #toRun(): Run {
    const { lastEvent, lastMark } = this.#engine.cluster
    const trace = (...types: string[]): TraceEvent[] =>
      toArray(lastEvent)
        .filter(({ event }) => types.includes(event.get('type') as string))
        .map(({ event, incarnation, atUs }) => ({ ...(event.plain as EmittedEvent), incarnation, atMs: atUs / MS }))
    return { history: toEntries(toArray(lastMark)), world: serversWorld(this.#engine), trace }
  }
}

function toEntries(marks: readonly HistoryMark[]): HistoryEntry[] {
  const newest = new Map(marks.map((mark) => [mark.invocation, mark]))
  return marks
    .filter(({ result }) => result === undefined)
    .map(({ invocation, atUs }) => {
      const end = newest.get(invocation)
      return toHistoryEntry(dataOf(invocation.input) as Op, end?.result ?? null, atUs / MS, (end?.atUs ?? NEVER) / MS)
    })
}
