import { quantileOfSorted } from '../../util/percentile.ts'

/** Returns the `q` quantile (0 to 1) of unsorted samples. NaN if there are none. */
export function quantile(samples: readonly number[], q: number): number {
  const sorted = [...samples].sort((a, b) => a - b)
  return quantileOfSorted(sorted, q) ?? Number.NaN
}

export function formatQuantiles(samples: readonly number[]): string {
  const ms = (q: number): string => quantile(samples, q).toFixed(0)
  return `n=${samples.length} p50 ${ms(0.5)} p90 ${ms(0.9)} max ${Math.max(...samples).toFixed(0)} ms`
}
