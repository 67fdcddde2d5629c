/** A test of an untrusted value's type. The combinators below build schemas from such tests. */
export type TypePredicate = (value: unknown) => boolean

export const text: TypePredicate = (value) => typeof value === 'string'
export const number: TypePredicate = (value) => typeof value === 'number' && Number.isFinite(value)
export const boolean: TypePredicate = (value) => typeof value === 'boolean'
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

export function list(predicate: TypePredicate): TypePredicate {
  return (value) => Array.isArray(value) && value.every(predicate)
}

export function tuple(...predicates: readonly TypePredicate[]): TypePredicate {
  return (value) => Array.isArray(value) && predicates.every((predicate, at) => predicate(value[at]))
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** Tests an object field by field. The type parameter forces a predicate for every field of `T`. */
export function fields<T = Readonly<Record<string, unknown>>>(predicates: { readonly [field in keyof T]-?: TypePredicate }): TypePredicate {
  const entries = Object.entries<TypePredicate>(predicates)
  return (value) => isObject(value) && entries.every(([name, predicate]) => predicate(Object.hasOwn(value, name) ? value[name] : undefined))
}

export function recordOf(predicate: TypePredicate): TypePredicate {
  return (value) => isObject(value) && Object.values(value).every(predicate)
}
