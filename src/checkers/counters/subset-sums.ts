/** The sums that some amounts can make, if each may be left out. */
import Big from 'big.js'

/** Both ends are included. */
export type Range = [low: bigint, high: bigint]

/** Returns each sum of a number in `start` and a subset of `amounts`, as sorted ranges. Null if that takes more than `maxRanges`. */
export function withAnyOf(start: readonly Range[], amounts: readonly bigint[], maxRanges: number): readonly Range[] | null {
  const counted = [...Map.groupBy(amounts, (amount) => amount)].map(([amount, { length }]) => ({ amount, count: BigInt(length) }))
  return withCopiesOf(start, counted, maxRanges)
}

/** Like `withAnyOf`, with up to `count` copies of each amount. */
export function withCopiesOf(
  start: readonly Range[],
  amounts: readonly { readonly amount: bigint; readonly count: bigint }[],
  maxRanges: number,
): readonly Range[] | null {
  let ranges = start
  // Small amounts come first, because they fill the gaps that keep ranges apart.
  for (const { amount, count } of amounts.toSorted((a, b) => Number(a.amount ** 2n - b.amount ** 2n))) {
    // Batches of 1, 2, 4… equal amounts reach every multiple in a logarithmic number of steps.
    for (let left = count, batch = 1n; left > 0n; left -= batch, batch *= 2n) {
      ranges = withOptional(ranges, amount * (batch < left ? batch : left))
      if (ranges.length > maxRanges) return null
    }
  }
  return ranges
}

function withOptional(ranges: readonly Range[], delta: bigint): Range[] {
  const all = [...ranges, ...ranges.map(([low, high]): Range => [low + delta, high + delta])].sort(([a], [b]) => Number(a - b))
  const joined: Range[] = []
  for (const [low, high] of all) {
    const last = joined.at(-1)
    if (last === undefined || low > last[1] + 1n) joined.push([low, high])
    else if (high > last[1]) last[1] = high
  }
  return joined
}

export function includesSum(ranges: readonly Range[], sum: bigint): boolean {
  return ranges.some(([low, high]) => low <= sum && sum <= high)
}

/** Returns a function that counts a number in the greatest common divisor of `amounts`. It returns null if that leaves a remainder. */
export function inUnitsOf(amounts: Iterable<Big>): (value: Big) => bigint | null {
  let unit = new Big(0)
  for (const amount of amounts) for (let rest = amount.abs(); !rest.eq(0);) [unit, rest] = [rest, unit.mod(rest)]
  if (unit.eq(0) || unit.eq(1)) return (value) => (value.round().eq(value) ? BigInt(value.toFixed()) : null)
  return (value) => (value.mod(unit).eq(0) ? BigInt(value.div(unit).toFixed()) : null)
}
