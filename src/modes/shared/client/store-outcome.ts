/** Converts a store's response to the result of a client's operation, in the same words for every mode. */
import type { Operation, OperationResult } from '../../../protocol/machine.ts'

type Request = Pick<Operation, 'f' | 'value'>

export function outcomeOfStore(
  request: Request,
  { status, value, why }: { readonly status: string; readonly value: string | null; readonly why?: string | undefined },
): Omit<OperationResult, 'id' | 'attempts'> {
  switch (status) {
    case 'ok':
      return request.f === 'get' || value !== null ? { outcome: 'ok', value } : { outcome: 'ok' }
    case 'conflict':
      return { outcome: 'fail', code: status, why: describeConflict(request, value), was: value }
    case 'not-a-number':
      return { outcome: 'fail', code: status, why: 'the stored value or the amount to add is not a decimal number' }
    case 'too-large':
      return { outcome: 'fail', code: status, why: 'the value cannot be updated, because the result would exceed the size limit' }
    default:
      return { outcome: 'fail', code: status, why: why ?? status }
  }
}

/** Explains a failed cas, and points out values that look equal but differ in Unicode normalization. */
function describeConflict({ value }: Request, was: string | null): string {
  const expected: unknown = Array.isArray(value) ? value[0] : null
  const looksSame = typeof expected === 'string' && expected.normalize() === was?.normalize()
  return `the value was ${was ?? 'none'}${looksSame ? '; it looks the same, but its accents are stored in another way' : ''}`
}
