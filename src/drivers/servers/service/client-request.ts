/** Builds the fields of a request to a user's client program that depend on the operation. docs/guides/service-file.md#the-client-of-a-service-file lists them. */
import { parseFence } from '../../../models/fencing-token.ts'
import { durationMsOf } from '../../../models/operations.ts'
import type { Operation } from '../../../protocol/machine.ts'

/** The operations that change nothing, so that one without an answer has failed. */
export const READ_OPERATIONS: readonly string[] = ['get', 'holder', 'queue']

export function requestFields({ f, key, value, data, options }: Operation): object {
  if (f === 'txn') return { key: null, value: data, ...(options?.isolation !== undefined && { isolation: options.isolation }) }
  if (f === 'lock' || f === 'renew' || f === 'take') return { key, value: null, duration_ms: durationMsOf(value) }
  const fence = parseFence(options?.fence)
  return { key, value, ...(fence !== null && { fence }) }
}
