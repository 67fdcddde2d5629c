/**
 * Validators for untrusted input. Each reader returns the validated value, or undefined if the input is invalid. Null is a valid value,
 * such as a tombstone or an absent context.
 */
import { fitsInBytes, MAX_KEY_BYTES, MAX_VALUE_BYTES } from '../../protocol/size-limits.ts'

export type SchemaReader<T> = (raw: unknown) => T | undefined

/** Shared by all empty results, which are immutable. */
const EMPTY_LIST: readonly never[] = []

/** Returns an object's unchecked fields, or undefined if the input is not a plain object. */
export function readFields(raw: unknown): Readonly<Record<string, unknown>> | undefined {
  return typeof raw === 'object' && raw !== null && !Array.isArray(raw) ? (raw as Readonly<Record<string, unknown>>) : undefined
}

export function readText(raw: unknown, maxLength = 1_000): string | undefined {
  return typeof raw === 'string' && raw.length <= maxLength ? raw : undefined
}

/** Reads a non-negative safe integer. */
export function readCount(raw: unknown): number | undefined {
  return typeof raw === 'number' && Number.isSafeInteger(raw) && raw >= 0 ? raw : undefined
}

export function readFlag(raw: unknown): boolean | undefined {
  return typeof raw === 'boolean' ? raw : undefined
}

export function readOneOf<const T extends string>(raw: unknown, choices: readonly T[]): T | undefined {
  return choices.find((choice) => choice === raw)
}

/** Reads an endpoint id such as `n3` or `c0`. */
export function readEndpoint(raw: unknown): string | undefined {
  return typeof raw === 'string' && /^[a-z]\d{1,9}$/.test(raw) ? raw : undefined
}

export function readKey(raw: unknown): string | undefined {
  return typeof raw === 'string' && fitsInBytes(raw, MAX_KEY_BYTES) ? raw : undefined
}

/** Reads a stored value, or null for a tombstone. */
export function readValue(raw: unknown): string | null | undefined {
  if (raw === null) return null
  return typeof raw === 'string' && fitsInBytes(raw, MAX_VALUE_BYTES) ? raw : undefined
}

export function readNullable<T>(raw: unknown, read: SchemaReader<T>): T | null | undefined {
  return raw === null ? null : read(raw)
}

/** Returns undefined if the list is too long or any element is invalid. */
export function readList<T>(raw: unknown, read: SchemaReader<T>, maxLength: number): readonly T[] | undefined {
  if (!Array.isArray(raw) || raw.length > maxLength) return undefined
  if (raw.length === 0) return EMPTY_LIST
  const list: T[] = []
  for (const element of raw) {
    const item = read(element)
    if (item === undefined) return undefined
    list.push(item)
  }
  return list
}

export function readPair<A, B>(raw: unknown, first: SchemaReader<A>, second: SchemaReader<B>): readonly [A, B] | undefined {
  if (!Array.isArray(raw) || raw.length !== 2) return undefined
  const [a, b] = [first(raw[0]), second(raw[1])]
  return a === undefined || b === undefined ? undefined : [a, b]
}
