/** The comparison operators of `expect`. */
import { compareDecimals, normalizeDecimal } from '../util/decimal.ts'
import type { ComparisonOp } from './command-ast.ts'

export interface ComparisonRules {
  /** Whether `=` and `!=` compare the text even of decimals, so that `007` differs from `7`. */
  readonly isLiteral?: boolean
  /** Whether a bare number may stand for a node, as `3` for `n3`. */
  readonly mayNameNode?: boolean
}

/**
 * Applies a comparison; null stands for `none`. Two decimals compare as exact numbers. Anything else compares as text, character by
 * character, and `< <= > >=` are always false for it.
 */
export function compareValues(
  actual: string | number | null,
  op: ComparisonOp,
  expected: string | number | null,
  { isLiteral = false, mayNameNode = false }: ComparisonRules = {},
): boolean {
  if (actual === null || expected === null) {
    if (op === '=') return actual === expected
    return op === '!=' && actual !== expected
  }
  const left = String(actual)
  const right = mayNameNode ? expandNodeNumber(left, String(expected)) : String(expected)
  const order = isLiteral && (op === '=' || op === '!=') ? null : (compareInfinite(actual, expected) ?? compareDecimals(left, right))
  switch (op) {
    case '=':
      return order === null ? left === right : order === 0
    case '!=':
      return order === null ? left !== right : order !== 0
    case '<':
      return order !== null && order < 0
    case '<=':
      return order !== null && order <= 0
    case '>':
      return order !== null && order > 0
    case '>=':
      return order !== null && order >= 0
  }
}

/** Orders a number and an infinite latency. Returns null in any other case. */
function compareInfinite(actual: string | number, expected: string | number): number | null {
  const isDecimal = (value: string | number): boolean => normalizeDecimal(String(value)) !== null
  if (actual === Number.POSITIVE_INFINITY && isDecimal(expected)) return 1
  return expected === Number.POSITIVE_INFINITY && isDecimal(actual) ? -1 : null
}

/** Expands an expected `3` to `n3` if the actual value is a node id, since a node may be written as its bare number. */
function expandNodeNumber(actual: string, expected: string): string {
  return /^n\d+$/.test(actual) && /^\d+$/.test(expected) ? `n${expected}` : expected
}
