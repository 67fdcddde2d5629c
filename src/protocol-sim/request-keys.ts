/** The keys of a request, by which the recovery phase tells apart the requests of one operation. */
import type { Data, Request } from '../protocol/public/types.ts'
import { UNIQUE_VALUE } from './workload.ts'

/**
 * Returns the request's `key`. A request without one, such as a transfer between two accounts, may name what it locks in any argument. So
 * each argument counts as a key, in the form `from=alice`.
 */
export function keysOf({ key = '', args = {} }: Request): string[] {
  return key === '' ? Object.entries(args).flatMap(([name, value]) => keysIn(name, value)) : [key]
}

/** All `unique` values count as one, since the workload never repeats any of them. */
function keysIn(path: string, value: Data | undefined): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => keysIn(path, item))
  if (typeof value === 'object' && value !== null) return Object.entries(value).flatMap(([name, item]) => keysIn(`${path}.${name}`, item))
  return [`${path}=${value}`.replaceAll(UNIQUE_VALUE, '…')]
}
