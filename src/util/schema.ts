/**
 * Validates untrusted input: messages, stored records and events. Predicates test a value, and can be combined into schemas. Readers return
 * the typed value, or undefined if it is invalid. They do not use null for that, because null can be a valid value, such as a deletion
 * marker.
 */

export type TypePredicate = (value: unknown) => boolean

export const text: TypePredicate = (value) => typeof value === 'string'
export const number: TypePredicate = (value) => typeof value === 'number' && Number.isFinite(value)
export const boolean: TypePredicate = (value) => typeof value === 'boolean'
export const bytesField: TypePredicate = (value) => value instanceof Uint8Array
export const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0
export const anything: TypePredicate = () => true

export function upTo(max: number): TypePredicate {
  return (value) => typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= max
}

export function oneOf(...allowed: readonly string[]): TypePredicate {
  return (value) => typeof value === 'string' && allowed.includes(value)
}

export function nullable(predicate: TypePredicate): TypePredicate {
  return (value) => value === null || predicate(value)
}

export function optional(predicate: TypePredicate): TypePredicate {
  return (value) => value === undefined || predicate(value)
}

export function list(predicate: TypePredicate, maxLength = Number.POSITIVE_INFINITY): TypePredicate {
  return (value) => Array.isArray(value) && value.length <= maxLength && value.every(predicate)
}

export function tuple(...predicates: readonly TypePredicate[]): TypePredicate {
  return (value) => Array.isArray(value) && predicates.every((predicate, at) => predicate(value[at]))
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** Builds a predicate that tests an object field by field. The type parameter forces a predicate for every field of `T`. */
export function fields<T = Readonly<Record<string, unknown>>>(predicates: { readonly [field in keyof T]-?: TypePredicate }): TypePredicate {
  const entries = Object.entries<TypePredicate>(predicates)
  return (value) => isObject(value) && entries.every(([name, predicate]) => predicate(Object.hasOwn(value, name) ? value[name] : undefined))
}

export function recordOf(predicate: TypePredicate): TypePredicate {
  return (value) => isObject(value) && Object.values(value).every(predicate)
}

export type MessageSchema = Readonly<Record<string, TypePredicate>>

/** Builds a parser that checks a message against the schema for its `type` field, and returns the message, or null if it is invalid. */
export function messageParser<M>(schemas: Readonly<Record<string, MessageSchema>>): (value: unknown) => M | null {
  const fields = new Map(
    Object.entries(schemas).map(([type, schema]) => [type, Object.entries(schema).map(([name, isValid]) => ({ name, isValid }))] as const),
  )
  return (value) => {
    if (typeof value !== 'object' || value === null) return null
    const message = value as Readonly<Record<string, unknown>>
    const validators = typeof message.type === 'string' ? fields.get(message.type) : undefined
    if (validators === undefined) return null
    for (const { name, isValid } of validators) if (!isValid(message[name])) return null
    return value as M
  }
}

export type SchemaReader<T> = (raw: unknown) => T | undefined

/** One immutable empty list, reused for every empty result. */
const EMPTY_LIST: readonly never[] = []

/** Returns the input as a record of fields that are still unvalidated, or undefined if it is not a plain object. */
export function readFields(raw: unknown): Readonly<Record<string, unknown>> | undefined {
  return isObject(raw) ? raw : undefined
}

export function readText(raw: unknown, maxLength = 1_000): string | undefined {
  return typeof raw === 'string' && raw.length <= maxLength ? raw : undefined
}

export function readCount(raw: unknown): number | undefined {
  return isCount(raw) ? raw : undefined
}

export function readFlag(raw: unknown): boolean | undefined {
  return typeof raw === 'boolean' ? raw : undefined
}

export function readOneOf<const T extends string>(raw: unknown, choices: readonly T[]): T | undefined {
  return choices.find((choice) => choice === raw)
}

export function readNullable<T>(raw: unknown, read: SchemaReader<T>): T | null | undefined {
  return raw === null ? null : read(raw)
}

/** Validates a list by applying `read` to each element. Returns undefined if the list is too long or any element is invalid. */
export function readList<T>(raw: unknown, read: SchemaReader<T>, maxLength: number): readonly T[] | undefined {
  if (!Array.isArray(raw) || raw.length > maxLength) return undefined
  if (raw.length === 0) return EMPTY_LIST
  const items: T[] = []
  for (const element of raw) {
    const item = read(element)
    if (item === undefined) return undefined
    items.push(item)
  }
  return items
}

export function readPair<A, B>(raw: unknown, first: SchemaReader<A>, second: SchemaReader<B>): readonly [A, B] | undefined {
  if (!Array.isArray(raw) || raw.length !== 2) return undefined
  const [a, b] = [first(raw[0]), second(raw[1])]
  return a === undefined || b === undefined ? undefined : [a, b]
}
