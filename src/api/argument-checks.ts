/** Checks the arguments of the TypeScript API at run time, because JavaScript callers and Node's type stripping check no types. */

import { inspect } from 'node:util'
import { nearestWord } from '../util/nearest-word.ts'

export const PRINTABLE_TYPES: readonly string[] = ['string', 'number', 'bigint', 'boolean']

/** Throws a TypeError for a key or value that would be stored as a text such as `[object Object]` or `undefined`. */
export function checkOperands(command: string, operands: readonly unknown[]): void {
  for (const operand of operands) {
    if (PRINTABLE_TYPES.includes(typeof operand)) continue
    const given = operand === null || operand === undefined ? String(operand) : `a value of type ${typeof operand}`
    const advice = operand !== null && typeof operand === 'object' ? '; convert it with JSON.stringify' : ''
    throw new TypeError(`${command} takes strings and numbers, not ${given}${advice}`)
  }
}

export function usageError(message: string): TypeError {
  return Object.assign(new TypeError(message), { code: 'usage' })
}

/** Throws a TypeError unless `options` is an object whose properties are all among `known`. */
export function checkOptionNames(method: string, options: unknown, known: readonly string[]): void {
  if (typeof options !== 'object' || options === null || Array.isArray(options))
    throw usageError(`the options of ${method} must be an object, not ${inspect(options)}`)
  for (const name of Object.keys(options)) checkName(`${method} has no option`, name, known)
}

export function checkName(problem: string, name: string, known: readonly string[]): void {
  if (known.includes(name)) return
  const near = nearestWord(name, known)
  throw usageError(`${problem} "${name}". ${near === undefined ? `Available: ${known.join(', ')}` : `Did you mean "${near}"?`}`)
}

/** Throws a TypeError for a second argument of a function that takes one. A number is accepted, because `map` and `forEach` pass an index. */
export function checkNoMoreArguments(method: string, [extra]: readonly unknown[]): void {
  if (extra !== undefined && typeof extra !== 'number')
    throw usageError(`${method} takes only one argument, but also got ${inspect(extra)}`)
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
