/** `createHistogram` of `node:perf_hooks` with three significant figures. It rounds as HdrHistogram does, so that latencies agree. */

/** Values below this are exact. Each further power of two is split into half as many buckets. */
const EXACT_BITS = 11

const widthOf = (value: number): number => 2 ** Math.max(0, value.toString(2).length - EXACT_BITS)

export class Histogram {
  count = 0
  /** The number of values in each bucket, by the bucket's least value. */
  readonly #buckets = new Map<number, number>()

  record(value: number): void {
    const least = value - (value % widthOf(value))
    this.#buckets.set(least, (this.#buckets.get(least) ?? 0) + 1)
    this.count++
  }

  get mean(): number {
    let total = 0
    for (const [least, count] of this.#buckets) total += count * (least + Math.floor(widthOf(least) / 2))
    return total / this.count
  }

  get max(): number {
    return this.percentile(100)
  }

  percentile(percent: number): number {
    let left = Math.max(1, Math.floor((percent / 100) * this.count + 0.5))
    for (const [least, count] of [...this.#buckets].sort(([a], [b]) => a - b)) {
      left -= count
      if (left <= 0) return least + widthOf(least) - 1
    }
    return 0
  }
}
