/** Checks the arguments of the TypeScript API at run time, because JavaScript callers and Node's type stripping check no types. */
import { inspect } from 'node:util'
import { DEFAULT_TIMING, isTiming, MAX_TIMING } from '../protocol/timing-seed.ts'

const PRINTABLE_TYPES: readonly string[] = ['string', 'number', 'bigint', 'boolean']

/** Throws a TypeError for a key or value that would be stored as a text such as `[object Object]` or `undefined`. */
export function checkOperands(command: string, operands: readonly unknown[]): void {
  for (const operand of operands) {
    if (PRINTABLE_TYPES.includes(typeof operand)) continue
    const given = operand === null || operand === undefined ? String(operand) : `a value of type ${typeof operand}`
    const advice = operand !== null && typeof operand === 'object' ? '; convert it with JSON.stringify' : ''
    throw new TypeError(`${command} takes strings and numbers, not ${given}${advice}`)
  }
}

/** Throws a TypeError unless `options` is an object whose properties are all among `known`. */
export function checkOptionNames(method: string, options: unknown, known: readonly string[]): void {
  if (typeof options !== 'object' || options === null)
    throw new TypeError(`the options of ${method} must be an object, not ${String(options)}`)
  const unknown = Object.keys(options).find((name) => !known.includes(name))
  if (unknown !== undefined) throw new TypeError(`${method} has no option "${unknown}". Available options: ${known.join(', ')}`)
}

/** Throws a TypeError unless `options` is an object whose values can be written as text. Undefined stands for an option that is left out. */
export function checkOptionValues(method: string, options: unknown): void {
  if (typeof options !== 'object' || options === null)
    throw new TypeError(`the options of ${method} must be an object, not ${String(options)}`)
  for (const [name, value] of Object.entries(options)) if (value !== undefined) checkOperands(`${name} of ${method}`, [value])
}

export function checkText(method: string, text: unknown): void {
  if (typeof text !== 'string') throw new TypeError(`${method} takes a string, not a value of type ${text === null ? 'null' : typeof text}`)
}

/** Returns the timing of a simulated lab, or undefined for a real one. As on the command line, a timing implies `simulated`. */
export function timingOf({ simulated, timing }: { readonly simulated?: unknown; readonly timing?: unknown }): number | undefined {
  if (simulated !== undefined && typeof simulated !== 'boolean')
    throw usageError(`the option simulated must be true or false, not ${inspect(simulated)}`)
  if (timing === undefined) return simulated === true ? DEFAULT_TIMING : undefined
  if (!isTiming(timing)) throw usageError(`the option timing must be a whole number from 0 to ${MAX_TIMING}, not ${inspect(timing)}`)
  if (simulated === false) throw usageError('only a simulated lab has a timing. Remove either timing or simulated: false')
  return timing
}

function usageError(message: string): Error {
  return Object.assign(new TypeError(message), { code: 'usage' })
}
