/** JavaScript expressions over the processes' states, for `until`, `changed`, `watch` and `print`. */
import { type Context, compileFunction, createContext, Script } from 'node:vm'
import { toPlainData } from '../events/state-changes.ts'
import { isNode } from '../protocol/endpoint-ids.ts'
import type { EndpointId } from '../protocol/machine.ts'
import { MS } from '../protocol/time.ts'
import type { Json } from '../util/exact-json.ts'
import { UsageError } from '../util/usage-error.ts'
import { type Branch, type Frame, type ProcessView, yieldAt } from './branch.ts'

/** The time that an expression gets for one batch of steps. Starting a time limit costs a thread, so there is none for each step. */
const TIME_LIMIT_MS = 2_000
const BATCH_STEPS = 100
const RUN_WORK = new Script('work()')

/** An expression's value at one step, or the error that it threw there. */
export type Outcome = { readonly value: Json | undefined } | { readonly error: string }

export class Expression {
  readonly text: string
  readonly #context: Context = createContext({ console: undefined }, { microtaskMode: 'afterEvaluate' })
  readonly #evaluate: () => unknown
  /** Whether it once ran out of time. It is then not run again, since a watched expression runs for every frame. */
  #isEndless = false

  constructor(text: string) {
    this.text = text
    if (text === '') throw new UsageError('an expression is missing, such as n1.term > 1. Type "help expressions" for details')
    try {
      this.#evaluate = compileFunction(`'use strict'; return (${text}\n)`, [], { parsingContext: this.#context }) as () => unknown
    } catch (error) {
      throw new UsageError(`${text} is not a JavaScript expression: ${errorText(error)}`)
    }
  }

  /** Returns the outcome at one step. */
  at(branch: Branch, position: number): Outcome {
    const views = new Map<EndpointId, ProcessView>()
    for (const { processes } of branch.frames.slice(0, position + 1)) for (const view of processes) views.set(view.id, view)
    return this.#timed(() => this.#outcome(views, branch.frames[position] as Frame)) ?? { error: this.#endlessText }
  }

  /** Returns the outcome at each step up to `upTo`. Throws UsageError if the expression does not end. */
  async along(branch: Branch, upTo: number, signal: AbortSignal): Promise<Outcome[]> {
    const views = new Map<EndpointId, ProcessView>()
    const outcomeAt = (frame: Frame): Outcome => {
      for (const view of frame.processes) views.set(view.id, view)
      return this.#outcome(views, frame)
    }
    const outcomes: Outcome[] = []
    for (const id of Object.keys(this.#context)) this.#context[id] = undefined
    for (let from = 0; from <= upTo; from += BATCH_STEPS) {
      const batch = this.#timed(() => branch.frames.slice(from, Math.min(upTo + 1, from + BATCH_STEPS)).map(outcomeAt))
      if (batch === null) throw new UsageError(this.#endlessText)
      outcomes.push(...batch)
      await yieldAt(0, signal)
    }
    return outcomes
  }

  get #endlessText(): string {
    return `the expression did not end within ${TIME_LIMIT_MS / 1000} s`
  }

  /** Returns null if the time ran out. */
  #timed<T>(work: () => T): T | null {
    if (this.#isEndless) return null
    this.#context.work = work
    try {
      return RUN_WORK.runInContext(this.#context, { timeout: TIME_LIMIT_MS })
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error
      this.#isEndless = true
      return null
    }
  }

  #outcome(views: ReadonlyMap<EndpointId, ProcessView>, { steps: [step] }: Frame): Outcome {
    const all = [...views.values()]
    Object.assign(this.#context, Object.fromEntries(all.map(({ id, state }) => [id, frozen(state)])), {
      nodes: all.filter(({ id, isDown }) => isNode(id) && !isDown).map(({ state }) => state),
      down: all.filter(({ isDown }) => isDown).map(({ id }) => id),
      step: step && { ...frozen(step), ms: step.atUs / MS },
    })
    try {
      const value = this.#evaluate()
      return { value: value === undefined || typeof value === 'function' ? undefined : toPlainData(value) }
    } catch (error) {
      return { error: errorText(error) }
    }
  }
}

/** Freezes a value in depth, since the steps share their states and an expression such as `n1.log.sort()` would change them. */
function frozen<T>(value: T): T {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return value
  for (const item of Object.values(value)) frozen(item)
  return Object.freeze(value)
}

/** An error from another context is no instance of this context's `Error`. */
function errorText(error: unknown): string {
  const { message = 'it threw a value that is not an Error' } = (error ?? {}) as { readonly message?: unknown }
  return /read only|not extensible/.test(String(message)) ? 'an expression cannot change a state; to compare, write ==' : String(message)
}
