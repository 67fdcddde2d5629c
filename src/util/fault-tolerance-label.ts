/** Formats fault tolerance: `can lose 2` for a healthy cluster, and `can lose 1 more` or `can lose no more` for a degraded one. */
export function formatFaultTolerance(spare: number, from: 'whole' | 'broken'): string {
  if (from === 'whole') return `can lose ${spare === 0 ? 'none' : spare}`
  return `can lose ${spare === 0 ? 'no' : spare} more`
}
