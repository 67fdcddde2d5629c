/**
 * Says how many more node failures (`spare`) the cluster survives: `can lose 2`, or if degraded `can lose 1 more` or `can lose no more`.
 */
export function formatFaultTolerance(spare: number, from: 'whole' | 'broken'): string {
  if (from === 'whole') return `can lose ${spare === 0 ? 'none' : spare}`
  return `can lose ${spare === 0 ? 'no' : spare} more`
}
