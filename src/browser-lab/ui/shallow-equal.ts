/** Whether two values are the same, or are objects or arrays whose fields are the same. */
export function shallowEqual(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false
  const fields = Object.entries(a)
  return fields.length === Object.keys(b).length && fields.every(([name, value]) => name in b && Object.is(value, Reflect.get(b, name)))
}
