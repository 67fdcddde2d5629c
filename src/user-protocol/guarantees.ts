/** Evaluates one part of a protocol's guarantee, and interprets the `Verdict` that it returns; for live labs and `sim`. */
import type { Guarantee, Run } from '../protocol/public/types.ts'
import { callExplained, describeReturned, ProtocolMistake } from './protocol-errors.ts'

export const GUARANTEE_PARTS = ['safety', 'liveness'] as const
export type GuaranteePart = (typeof GUARANTEE_PARTS)[number]

export interface Judgement {
  readonly verdict: 'valid' | 'invalid' | 'unknown'
  readonly why: string
}

/** Returns null if the guarantee has no such part. Throws ProtocolMistake if the part throws, or returns something that is no verdict. */
export function evaluateGuarantee(name: string, guarantee: Guarantee, part: GuaranteePart, run: Run): Judgement | null {
  const evaluate = guarantee[part]
  if (evaluate === undefined) return null
  const result: unknown = callExplained(`in the guarantee "${name}"`, evaluate, run)
  if (result === true) return { verdict: 'valid', why: guarantee.help }
  if (result === false || result === '') return { verdict: 'invalid', why: `this does not hold: ${guarantee.help}` }
  if (typeof result === 'string') return { verdict: 'invalid', why: result }
  const { valid, unknown } = (result ?? {}) as { readonly valid?: unknown; readonly unknown?: unknown }
  if (typeof unknown === 'string') return { verdict: 'unknown', why: unknown }
  if (typeof valid === 'string') return { verdict: 'valid', why: valid }
  const given = describeReturned(result)
  throw new ProtocolMistake(`the guarantee "${name}" returned ${given}. Return true, a sentence, { valid: '…' } or { unknown: '…' }`)
}
