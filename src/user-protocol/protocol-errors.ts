/** Errors in a user's protocol, worded the same for real processes, `sim` and `explore`. */

import { AssertionFailed } from '../protocol/assert.ts'
import { nearestWord } from '../util/nearest-word.ts'
import { runUserCallback } from '../util/user-callbacks.ts'

/** A wrong use of `splitbrain/protocol`. The message says what to write instead. */
export class ProtocolMistake extends Error {
  override readonly name: string = 'ProtocolMistake'
}

/** A library may be many calls deep, and the stack must still reach the user's line. */
const REFUSAL_STACK_FRAMES = 200
/** The refusals of the innermost call of `collectRefusals`; null outside one. */
let collected: Refusal[] | null = null
let loadingPackages = 0

/**
 * A limit of the realm, such as the real network or native code. In an object role it leaves the run without a verdict. Creating one
 * records it, since the code may catch it, so create one only to throw it.
 */
export class Refusal extends ProtocolMistake {
  override readonly name = 'Refusal'
  /** Whether a package caught it and then finished loading, as feature detection does. */
  isFeatureDetection = false
  /** Whether it was not thrown, but only marks a call whose result the seed cannot repeat. */
  isUnseededCall = false

  constructor(message: string) {
    const limit = Error.stackTraceLimit
    Error.stackTraceLimit = REFUSAL_STACK_FRAMES
    super(message)
    Error.stackTraceLimit = limit
    collected?.push(this)
  }
}

/** Records a call whose result the seed cannot repeat. It costs the verdict only if two runs of the seed then differ. */
export function noteUnseededCall(message: string): void {
  new Refusal(message).isUnseededCall = true
}

/** Code was stopped at a limit of Splitbrain, such as that on iterations. It might have ended, so the run has no verdict. */
export class LimitReached extends ProtocolMistake {
  override readonly name = 'LimitReached'
  /** The message of the mistake that takes this error's place if the code proves to be endless. */
  readonly ifEndless: string
  readonly isBelowPackage: boolean

  constructor(message: string, ifEndless = message) {
    const limit = Error.stackTraceLimit
    Error.stackTraceLimit = REFUSAL_STACK_FRAMES
    super(message)
    Error.stackTraceLimit = limit
    this.ifEndless = ifEndless
    this.isBelowPackage = isBelowPackage(this)
  }
}

/** Whether an error is a LimitReached, or was made from one, as by `explainError`. */
export function isLimit(error: unknown): boolean {
  return error instanceof LimitReached || (error instanceof ProtocolMistake && isLimit(error.cause))
}

/** A refusal that a step of an object role met. */
export interface StepRefusal {
  /** One line with the user's file and line, the node, and the reason. */
  readonly why: string
  /** `caught` includes code that throws another error in its place. */
  readonly handling: 'uncaught' | 'caught' | 'feature-detection' | 'unseeded'
}

/** Calls `work`, and adds the refusals that it meets to `refusals`, whether or not it catches them. */
export function collectRefusals<T>(refusals: Refusal[], work: () => T): T {
  const outer = collected
  collected = refusals
  try {
    return work()
  } finally {
    collected = outer
  }
}

/** Runs the top level of a package's file. If that ends normally, the refusals that it caught do not affect the verdict. */
export function whilePackageLoads<T>(load: () => T): T {
  const before = collected?.length
  loadingPackages++
  try {
    const result = load()
    for (const refusal of collected?.slice(before) ?? []) refusal.isFeatureDetection = true
    return result
  } finally {
    loadingPackages--
  }
}

export function isPackageLoading(): boolean {
  return loadingPackages > 0
}

export const KEEP_STATE_INSIDE = 'Keep state in me.memory or me.disk, not in a variable outside the node'

export function outsideVariable(name: string): ProtocolMistake {
  return new ProtocolMistake(`${name} is a variable outside the node. Keep state in me.memory or me.disk`)
}

export function reservedType(type: string): string {
  return `"${type}" cannot be the type of a message. Choose another name`
}

/** Returns where the user wrote a function, or the object key at a path such as `['roles', 'n1']`. The result looks like `mine.ts:12`. */
export type Locate = (what: object | readonly string[]) => string | undefined

/** Matches a V8 stack frame, capturing its file and line. */
const FRAME = /^\s+at (?:async )?(?:.*? \()?(?:file:\/\/)?(.+?):(\d+):\d+\)?$/
/** The folder of Splitbrain's own code: `src/`, or the folder of the bundled build. */
const OWN_FOLDER = framesOf(new Error())[0]?.file.replace(/(?:user-protocol[/\\]|chunks[/\\])?[^/\\]*$/, '') ?? ''

function framesOf(error: unknown): { readonly text: string; readonly file: string; readonly line: string }[] {
  // An error from a realm is no instance of this context's Error.
  const lines = String((error as Partial<Error> | null)?.stack).split('\n')
  return lines.flatMap((text) => {
    const [, file, line] = FRAME.exec(text) ?? []
    return file === undefined || line === undefined ? [] : [{ text, file, line }]
  })
}

/** Whether a package had called the user's code in which the error was made. */
function isBelowPackage(error: unknown): boolean {
  const files = framesOf(error)
    .map(({ file }) => file)
    .filter((file) => !/^node:/.test(file))
  const entry = files.findIndex((file, at) => file.startsWith(OWN_FOLDER) && files[at - 1]?.startsWith(OWN_FOLDER) === false)
  return files.slice(0, entry).some((file) => !file.startsWith(OWN_FOLDER) && /[/\\]node_modules[/\\]/.test(file))
}

/** Returns a text such as ` (at lodash/map.js:12)` if the error was thrown in a package, and otherwise an empty one. */
export function packagePlaceOf(error: unknown): string {
  const frame = framesOf(error).find(({ file }) => !file.startsWith(OWN_FOLDER) && !/^node:/.test(file))
  const [, file] = /.*[/\\]node_modules[/\\](.*)/.exec(frame?.file ?? '') ?? []
  return file === undefined ? '' : ` (at ${file}:${frame?.line})`
}

/**
 * Converts anything that a user's function threw to a one-line error: `mine.ts:12: in n1, handler copy: …`. Its stack keeps only the user's
 * frames; if there are none, `fallback` gives the file and line. An AssertionFailed keeps its class, and anything else becomes a
 * ProtocolMistake.
 */
export function explainError(error: unknown, context: string, fallback?: () => string): Error {
  const frames = framesOf(error).filter(({ file }) => !file.startsWith(OWN_FOLDER) && !/^node:|[/\\]node_modules[/\\]/.test(file))
  const [innermost] = frames
  const place = innermost === undefined ? fallback?.() : `${innermost.file.replace(/^.*[/\\]/, '')}:${innermost.line}`
  const message = `${place === undefined ? '' : `${place}: `}${context}: ${describeError(error).replace(/\s*\n\s*/g, ' ')}${packagePlaceOf(error)}`
  const explained = new (error instanceof AssertionFailed ? AssertionFailed : ProtocolMistake)(message, { cause: error })
  explained.stack = [`${explained.name}: ${message}`, ...frames.map(({ text }) => text)].join('\n')
  return explained
}

/** Calls a user's function other than a handler, such as a rule, and rewords its errors with `explainError`. */
export function callExplained<A, R>(context: string, userFunction: (argument: A) => R, argument: A): R {
  try {
    return runUserCallback(() => userFunction(argument))
  } catch (error) {
    throw explainError(error, context)
  }
}

/** Names a wrong return value. A promise may come from another realm, where `instanceof` would miss it. */
export function describeReturned(result: unknown): string {
  const isPromise = typeof (result as Partial<Promise<unknown>> | null)?.then === 'function'
  return isPromise ? 'a promise' : (JSON.stringify(result)?.slice(0, 40) ?? 'nothing')
}

function describeError(error: unknown): string {
  if (error instanceof ProtocolMistake || error instanceof AssertionFailed) return error.message
  if (typeof error !== 'object' || error === null) return `it threw ${String(error)}`
  const { name, message } = error as Partial<Error>
  if (name === 'DataCloneError') return 'structuredClone cannot copy this value. Write JSON.parse(JSON.stringify(value))'
  // The simulator's own guard catches a package that Node had to load.
  if ((error as { readonly code?: unknown }).code === 'impure') return `${message}. Write me.now, me.random or me.after instead`
  return message === undefined
    ? 'the code threw an object that is not an Error. Write throw new Error(text)'
    : `${name ?? 'Error'}: ${message}`
}

/** Returns a "did you mean" question with the word in `known` that is closest to `word`, or `advice` if none is close. */
export function suggest(word: string, known: readonly string[], advice: string): string {
  const lowered = known.map((name) => name.toLowerCase())
  const nearest = known[lowered.indexOf(nearestWord(word, lowered) ?? '')]
  return nearest === undefined ? advice : `Did you mean ${nearest}?`
}
