/** Formats a number with at most two decimals and no trailing zeros. */
export function formatShortDecimal(value: number): string {
  return String(Number(value.toFixed(2)))
}
