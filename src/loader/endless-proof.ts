/**
 * Decides whether code that reached a limit is endless, which is the user's mistake, or may end, which leaves the run without a verdict.
 * The code that `endless-syntax.ts` inserts reports here while the limit's error passes through it.
 */
import { types } from 'node:util'
import { isTracked } from '../user-protocol/change-tracker.ts'
import { StepMe } from '../user-protocol/handler-context.ts'
import { LimitReached, ProtocolMistake } from '../user-protocol/protocol-errors.ts'
import { attempt } from '../util/attempt.ts'

/** What the syntax shows about a loop without an exit. The functions are evaluated in the loop's scope. */
interface LoopClaim {
  holds(): unknown
  /** Whether the condition reads only variables that no other function assigns. */
  readonly isPrivate: boolean
  /** Whether a later iteration might throw, even if the loop calls nothing. */
  readonly canThrow: boolean
  /** The values that the loop converts to primitives. */
  operands(): readonly unknown[]
  /** The properties that the loop reads or writes; null if it calls a function. */
  readonly members: (() => readonly (readonly [owner: unknown, key: PropertyKey])[]) | null
}

interface EndlessCode {
  /** Null in a package, where the error's own stack gives the line. */
  readonly file: string | null
  readonly line: number
  /** Whether an exception could end it. If so, it is endless only as long as nothing would catch that exception. */
  readonly canThrow: boolean
}

/** What is known about the running call of a user's function. */
export interface Findings {
  limit: LimitReached | null
  endless: EndlessCode | null
}

let findings: Findings | null = null

/** Starts the findings of a call, or with those of an outer call returns to it. Returns the previous ones. */
export function swapFindings(next: Findings | null): Findings | null {
  const previous = findings
  findings = next
  return previous
}

function known(): Findings {
  findings ??= { limit: null, endless: null }
  return findings
}

/** The limit that the running call has reached, or null. */
export function reachedLimit(): LimitReached | null {
  return findings?.limit ?? null
}

/** Records that the running call has reached a limit, and returns the error to throw. Only the first limit counts. */
export function reachLimit(amount: string): LimitReached {
  const advice = 'To wait, return, and continue in a timer or in the handler of a message'
  const call = known()
  // A limit that is thrown again cuts short the code that might have caught the first error.
  if (call.limit !== null) ENDLESS_PROOFS.catches()
  call.limit ??= new LimitReached(
    `this loop was stopped after ${amount} in one step, which is Splitbrain's limit. Divide long work into steps with a timer. ` +
      'If the loop does not end, check its condition, and note that no time passes within a step',
    `this loop does not end: it was stopped after ${amount}. Check its condition. ${advice}`,
  )
  return call.limit
}

/** Gives an error the line of a loop. */
export function placeAt(error: Error, file: string, line: number): void {
  error.stack = `${error}\n    at ${file}:${line}:1`
}

const isPrimitive = (value: unknown): boolean => Object(value) !== value

/** Whether using the property runs none of the user's code. */
function isPlainProperty(owner: unknown, key: PropertyKey): boolean {
  if (!isPrimitive(key)) return false
  if (isPrimitive(owner) || owner instanceof StepMe) return true
  if (types.isProxy(owner)) return isTracked(owner as object)
  const found = Object.getOwnPropertyDescriptor(owner, key)
  if (found === undefined) return isPlainProperty(Object.getPrototypeOf(owner), key)
  // V8's own getters, such as `size`, have their name in their text. A bound function or a proxy has none.
  return 'value' in found || /^function (?:get )?\w+\(\) \{ \[native code\] \}$/.test(String(found.get))
}

export const ENDLESS_PROOFS = Object.freeze({
  isRunning: (): boolean => reachedLimit() === null,

  /** Called when an error leaves a loop that has no exit. */
  leaves(error: unknown, file: string | null, line: number, claim: LoopClaim): void {
    if (!(error instanceof LimitReached)) return
    const call = known()
    call.limit ??= error
    const isQuiet = attempt(() => claim.members?.().every(([owner, key]) => isPlainProperty(owner, key))) === true
    if (!isQuiet && !claim.isPrivate) return
    if (attempt(() => claim.operands().every(isPrimitive) && Boolean(claim.holds())) !== true) return
    const canThrow = claim.canThrow || !isQuiet
    if (call.endless === null || (call.endless.canThrow && !canThrow)) call.endless = { file, line, canThrow }
  },

  /** Called where an exception is handled. */
  catches(): void {
    if (findings?.endless?.canThrow === true) findings.endless = null
  },

  /** Called by a function that always queues itself again within the step. Returns the identity function. */
  spins(file: string | null, line: number): <T>(value: T) => T {
    if (reachedLimit() === null) known().endless ??= { file, line, canThrow: false }
    return (value) => value
  },
})

/** Returns the error with which a call that has reached a limit ends. */
export function conclude(limit: LimitReached): ProtocolMistake {
  const endless = findings?.endless ?? null
  if (endless === null) return limit
  const mistake = new ProtocolMistake(limit.ifEndless)
  if (endless.file === null) mistake.stack = String(limit.stack).replace(String(limit), () => String(mistake))
  else placeAt(mistake, endless.file, endless.line)
  return mistake
}
