/** The sequential specification of one key. */

export type Value = string | null

export const READS = ['get', 'read']
export const UPDATES = ['add', 'mul', 'append']
export const WRITES = ['put', 'write', 'del', 'cas', ...UPDATES]

/** No store here mixes `5` and `"5"` where they differ, so the models compare text. */
export const textOf = (value: unknown): Value => (value === null || value === undefined ? null : String(value))

export const expectedBy = (cas: unknown): Value => textOf((cas as unknown[])[0])

/** A missing value counts as 0. */
export const isNumber = (value: Value): boolean => value === null || /^-?\d+$/.test(value)

/** Returns the value after an operation, whatever a cas expected, or undefined for arithmetic on text. */
export function valueAfter(held: Value, f: string, argument: unknown): Value | undefined {
  if (READS.includes(f)) return held
  if (f === 'cas') return textOf((argument as unknown[])[1])
  if (f === 'append') return `${held ?? ''}${argument}`
  if (f !== 'add' && f !== 'mul') return textOf(argument)
  if (!isNumber(held)) return undefined
  const [left, right] = [BigInt(held ?? 0), BigInt(String(argument))]
  return String(f === 'add' ? left + right : left * right)
}
