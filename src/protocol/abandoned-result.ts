/** The result with which a user's protocol ends an operation as unknown. It travels and is stored like any other answer. */
import type { Result } from './public/types.ts'

export const ABANDONED = { ok: false, code: 'abandoned', isUnknown: true } as const satisfies Result

/** Whether the operation failed for certain, and so had no effect. */
export function isFailure(result: Result | null | undefined): result is Extract<Result, { ok: false }> {
  return result?.ok === false && result.isUnknown !== true
}
