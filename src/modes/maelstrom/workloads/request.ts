/** Sends a workload's request and validates the reply, by the rules that all of Maelstrom's workloads share. */

import { isInteger, isObject, type Json, type JsonObject, stringifyExact } from '../../../util/exact-json.ts'
import { quotation } from '../../../util/quotation.ts'
import { errorKindOf } from './error-codes.ts'
import type { Completion, Rpc } from './types.ts'

/** Returns what is wrong with a value in a reply, such as `must be an integer, but is "7"`, or null if it is well-formed. */
export type Shape = (value: Json) => string | null

const MAX_SHOWN_CHARS = 60
/** The history keeps this much of an error's text, since a node may put its whole state there. */
const MAX_ERROR_TEXT_CHARS = 4_096

function show(value: Json | undefined): string {
  const text = stringifyExact(value ?? null)
  return text.length > MAX_SHOWN_CHARS ? `${text.slice(0, MAX_SHOWN_CHARS)}…` : text
}

/** Builds a shape from a test. `expected` completes the words "must be". */
export function shapeOf(expected: string, test: (value: Json) => boolean): Shape {
  return (value) => (test(value) ? null : `must be ${expected}, but is ${show(value)}`)
}

export const anyValue: Shape = () => null

/** An integer of any size. `1.0` is not one. */
export const integer: Shape = shapeOf('an integer', isInteger)

/** A list. Null passes too, because Go encodes an empty slice as null. */
export function listOf(element: Shape): Shape {
  return (value) => {
    if (value === null) return null
    if (!Array.isArray(value)) return `must be a list, but is ${show(value)}`
    for (const item of value) {
      const problem = element(item)
      if (problem !== null) return `has an element that ${problem}`
    }
    return null
  }
}

/** A list with exactly one element for each shape. */
export function tupleOf(...elements: readonly Shape[]): Shape {
  return (value) => {
    if (!Array.isArray(value) || value.length !== elements.length)
      return `must be a list of length ${elements.length}, but is ${show(value)}`
    for (const [index, element] of elements.entries()) {
      const problem = element(value[index])
      if (problem !== null) return `has an element that ${problem}`
    }
    return null
  }
}

/** An object with any keys. Null does not pass. */
export function objectOf(entry: Shape): Shape {
  return (value) => {
    if (!isObject(value)) return `must be an object, but is ${show(value)}`
    for (const [key, item] of Object.entries(value)) {
      const problem = entry(item)
      if (problem !== null) return `has an entry ${show(key)} that ${problem}`
    }
    return null
  }
}

/**
 * How errors and timeouts end an operation.
 * - `by-code`: a definite error is `fail`; any other error and a timeout are `info`.
 * - `always-fail`: for a request without effects.
 * - `always-info`: Maelstrom's g-set and counter clients do not look at the code.
 */
export type ErrorPolicy = 'by-code' | 'always-fail' | 'always-info'

/** The body of a successful reply, or else the completion that ends the operation. */
export type Answer =
  { readonly reply: JsonObject; readonly failure?: undefined } | { readonly reply?: undefined; readonly failure: Completion }

/**
 * Sends `body`, whose keys the caller puts in Maelstrom's order. A successful reply has the type `TYPE_ok` and exactly the keys of `fields`,
 * besides `in_reply_to` and perhaps `msg_id`. An error's text is recorded as the fact `errorText`.
 */
export async function request(
  rpc: Rpc,
  body: JsonObject & { readonly type: string },
  fields: Readonly<Record<string, Shape>>,
  errors: ErrorPolicy = 'by-code',
): Promise<Answer> {
  const reply = await rpc(body)
  const outcome = (isDefinite: boolean): Completion['type'] =>
    errors === 'always-fail' || (errors === 'by-code' && isDefinite) ? 'fail' : 'info'
  if (reply === null) return { failure: { type: outcome(false), error: 'net-timeout', why: `no reply to ${body.type} came in time` } }
  if (reply.type === 'error') {
    const { name, isDefinite } = errorKindOf(reply.code)
    const code = reply.code === undefined ? 'an error without a code' : `error ${show(reply.code)} (${name})`
    const errorText = errorTextOf(reply)
    const why = `the node answered ${code}${errorText ? `: ${quotation(errorText)}` : ''}`
    return { failure: { type: outcome(isDefinite), error: name, why, ...(errorText !== null && { facts: { errorText } }) } }
  }
  const problem = findReplyProblem(reply, `${body.type}_ok`, fields)
  if (problem === null) return { reply }
  return { failure: { type: 'info', error: 'malformed-rpc-response', why: `the reply to ${body.type} ${problem}`, isMalformed: true } }
}

function errorTextOf({ text = null }: JsonObject): string | null {
  if (text === null) return null
  const whole = typeof text === 'string' ? text : stringifyExact(text)
  return whole.length > MAX_ERROR_TEXT_CHARS ? `${whole.slice(0, MAX_ERROR_TEXT_CHARS)}…` : whole
}

/** Returns what is wrong with a successful reply, such as `lacks the key "id"`, or null if it is well-formed. */
export function findReplyProblem(reply: JsonObject, type: string, fields: Readonly<Record<string, Shape>>): string | null {
  if (reply.type !== type) return `must have the type "${type}", but has ${reply.type === undefined ? 'none' : show(reply.type)}`
  const shapes = { in_reply_to: integer, ...(reply.msg_id === undefined ? {} : { msg_id: integer }), ...fields }
  for (const [key, shape] of Object.entries(shapes)) {
    const value = reply[key]
    if (value === undefined) return `lacks the key "${key}"`
    const problem = shape(value)
    if (problem !== null) return `is malformed: "${key}" ${problem}`
  }
  const extra = Object.keys(reply).find((key) => key !== 'type' && !Object.hasOwn(shapes, key))
  return extra === undefined ? null : `has the extra key ${show(extra)}; remove it`
}
