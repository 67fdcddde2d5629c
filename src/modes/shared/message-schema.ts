/** Validators for the fields of incoming messages, which are never trusted. */
import { isNode } from '../../protocol/endpoint-ids.ts'

export type FieldValidator = (value: unknown) => boolean
/** A validator for each field of a message. */
export type MessageSchema = Readonly<Record<string, FieldValidator>>

export const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0
export const booleanField: FieldValidator = (value) => typeof value === 'boolean'
/** This limit only rejects junk. The node enforces the real size limits and replies with a reason. */
export const textField: FieldValidator = (value) => typeof value === 'string' && value.length <= 1_000_000
export const nameField: FieldValidator = (value) => typeof value === 'string' && value.length > 0 && value.length <= 128
export const nodeIdField: FieldValidator = (value) => typeof value === 'string' && isNode(value)
export const bytesField: FieldValidator = (value) => value instanceof Uint8Array

export function nullable(inner: FieldValidator): FieldValidator {
  return (value) => value === null || inner(value)
}

export function optional(inner: FieldValidator): FieldValidator {
  return (value) => value === undefined || inner(value)
}

export function oneOf(choices: readonly string[]): FieldValidator {
  return (value) => typeof value === 'string' && choices.includes(value)
}

export function listOf(inner: FieldValidator, maxLength: number): FieldValidator {
  return (value) => Array.isArray(value) && value.length <= maxLength && value.every(inner)
}

/** Builds a parser that returns null for any value that matches none of the schemas. */
export function messageParser<M>(schemas: Readonly<Record<string, MessageSchema>>): (value: unknown) => M | null {
  const fields = new Map(Object.entries(schemas).map(([type, schema]) => [type, Object.entries(schema)] as const))
  return (value) => {
    if (typeof value !== 'object' || value === null) return null
    const message = value as Readonly<Record<string, unknown>>
    const validators = typeof message.type === 'string' ? fields.get(message.type) : undefined
    return validators?.every(([field, isValid]) => isValid(message[field])) === true ? (value as M) : null
  }
}
