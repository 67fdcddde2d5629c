/** Run-time checks inserted into a user's code: they stop long loops, and changes to variables outside the node. */
import { types } from 'node:util'
import { KEEP_STATE_INSIDE, outsideVariable, ProtocolMistake } from '../user-protocol/protocol-errors.ts'
import { IS_INSPECTOR_OPEN } from '../util/io/inspector-state.ts'
import { conclude, ENDLESS_PROOFS, placeAt, reachedLimit, reachLimit, swapFindings } from './endless-proof.ts'
import { refusingPromises } from './promise-watch.ts'

/**
 * Maximum loop iterations in one call of a user's handler, rule or history rule. Unlike a timeout, a count is the same on every machine.
 */
export const MAX_ITERATIONS = { handler: 2_000_000, rule: 20_000_000, history: 500_000_000 } as const
/** CPU time limit of one call, for loops with slow iterations. Unlike wall time, it does not advance while a process is paused. */
const MAX_CPU_MS = 5_000
const MAX_GROWTH_BYTES = 512 * 1024 * 1024
/** Reading CPU time and memory use costs a system call, so they are measured only after a call has looped for this long. */
const MEASURE_AFTER_MS = 50
/** Loops in the user's code call `check` once in this many iterations. */
export const CHECK_EVERY = 1024

/** Matches V8's error messages for an attempt to change a frozen object. */
const FROZEN = /^Cannot (?:assign to read only property|delete property|redefine property)|object is not extensible$/

// Keep the real functions, because the simulator replaces the process's clocks while it runs.
const { uptime, cpuUsage, memoryUsage } = process

function usage(): { readonly cpuMs: number; readonly bytes: number } {
  const { user, system } = cpuUsage()
  return { cpuMs: (user + system) / 1000, bytes: memoryUsage.rss() }
}

let callDepth = 0

/** Whether a function of any protocol is running, after its files have loaded or while they do. */
export function isInUserCall(): boolean {
  return callDepth > 0
}

export class Guard {
  /** The number of loop iterations that the current call of a user's function may still run. */
  fuel = 0
  isLoading = true
  readonly proofs = ENDLESS_PROOFS
  /** Getters for the variables created while the user's files loaded. Their values are frozen after loading. */
  readonly shared: (() => unknown)[] = []
  /** For each class with private fields, a function that returns their values in an object. */
  readonly privateFields: ((owner: object) => readonly unknown[])[] = []
  /** The objects that were frozen after loading. */
  readonly frozen = new Set<object>()
  /** Whether the code may use promises, so that calls must be watched for them. */
  watchesPromises = false
  /** Wraps each call, if the instance has packages. */
  packageScope: ((call: () => unknown) => unknown) | null = null
  #budget = 0
  #isInCall = false
  #loopingSinceMs: number | null = null
  #usageBefore: ReturnType<typeof usage> | null = null
  #overrun: { readonly fuel: number; isBlamed: boolean } | null = null

  /** Calls a user's function with a fresh budget of loop iterations. A nested call shares it, unless `sharesBudget` is false. */
  call(target: CallableFunction, self: unknown, args: readonly unknown[], maxIterations: number, sharesBudget = true): unknown {
    if (this.#isInCall) return Reflect.apply(target, self, args)
    this.#budget = Math.ceil(maxIterations / CHECK_EVERY) * CHECK_EVERY
    this.fuel = this.#budget
    this.#loopingSinceMs = null
    this.#usageBefore = null
    this.#overrun = null
    this.#isInCall = sharesBudget
    callDepth++
    const outer = swapFindings(null)
    try {
      const result = this.packageScope === null ? this.#apply(target, self, args) : this.packageScope(() => this.#apply(target, self, args))
      const limit = reachedLimit()
      if (limit === null) return result
      // The code has caught the error, so its result is not what it would be without the limit.
      ENDLESS_PROOFS.catches()
      throw limit
    } catch (error) {
      const limit = reachedLimit()
      if (limit === null) throw this.isLoading ? error : explainFrozen(error)
      // The packages of a plain role are not instrumented, so a `catch` in one goes unnoticed.
      if (error !== limit || (this.packageScope !== null && limit.isBelowPackage)) ENDLESS_PROOFS.catches()
      throw conclude(limit)
    } finally {
      swapFindings(outer)
      callDepth--
      this.#isInCall = false
      this.#overrun = null
    }
  }

  #apply(target: CallableFunction, self: unknown, args: readonly unknown[]): unknown {
    return this.watchesPromises ? refusingPromises(() => Reflect.apply(target, self, args)) : Reflect.apply(target, self, args)
  }

  check(): void {
    if (this.#overrun === null && this.fuel > 0 && !this.#isOverdue()) return
    this.#overrun ??= { fuel: this.fuel, isBlamed: false }
    const limit = reachLimit(`${(this.#budget - this.#overrun.fuel).toLocaleString('en-US')} iterations`)
    // Make the next iteration of any loop throw again, in case the user's code catches this error.
    this.fuel = 1
    throw limit
  }

  /**
   * Called by each loop that an error passes through. Gives the error of a limit the line of the innermost loop that ran over half the
   * iterations.
   */
  blame(error: unknown, fuelAtEntry: number, file: string, line: number): unknown {
    const overrun = this.#overrun
    if (overrun === null || error !== reachedLimit() || overrun.isBlamed) return error
    overrun.isBlamed = fuelAtEntry - overrun.fuel > (this.#budget - overrun.fuel) / 2
    if (overrun.isBlamed) placeAt(error as Error, file, line)
    return error
  }

  share(...variables: (() => unknown)[]): true {
    this.shared.push(...variables)
    return true
  }

  /** Called before an assignment to a variable of an outer scope, so that a refused one has no effect. Returns the identity function. */
  assigning(isShared: boolean, name: string): typeof identity {
    if (isShared && !this.isLoading) throw outsideVariable(name)
    return identity
  }

  /** Called before an assignment to a private field of `owner`. */
  owner<T extends object>(owner: T, field: string): T {
    if (this.frozen.has(owner)) throw outsideVariable(field)
    return owner
  }

  #isOverdue(): boolean {
    const nowMs = uptime() * 1000
    this.#loopingSinceMs ??= nowMs
    const elapsedMs = nowMs - this.#loopingSinceMs
    // While a debugger pauses this thread, the debugger and other threads still use time and memory. Only the count applies then.
    if (elapsedMs < MEASURE_AFTER_MS || IS_INSPECTOR_OPEN) return false
    const now = usage()
    this.#usageBefore ??= now
    // The process's CPU time includes other threads, so the limit counts as exceeded only if the elapsed time exceeds it too.
    return Math.min(elapsedMs, now.cpuMs - this.#usageBefore.cpuMs) > MAX_CPU_MS || now.bytes - this.#usageBefore.bytes > MAX_GROWTH_BYTES
  }
}

function identity<T>(value: T): T {
  return value
}

function explainFrozen(error: unknown): unknown {
  if (!types.isNativeError(error) || error.name !== 'TypeError' || !FROZEN.test(error.message)) return error
  const mistake = new ProtocolMistake(
    `this code changes a read-only value, such as an object or array outside the node, or the state that a rule is shown. ${KEEP_STATE_INSIDE}, or change a copy, as toSorted() does`,
  )
  mistake.stack = String(error.stack).replace(String(error), () => String(mistake))
  return mistake
}
