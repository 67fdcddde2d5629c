/** Measures several systems in interleaved time slices, so that noise on a shared machine affects all of them alike. */

/** How many time slices each system is measured for in one round. The number is odd, so that the median is an actual sample. */
export const SLICES = 5
const MAX_TRIES = 20

/** Measures two systems and returns their results and the ratio of first to second, per round. */
export async function compareInterleaved<T>(
  rounds: number,
  first: () => Promise<T>,
  second: () => Promise<T>,
  read: (result: T) => number,
  slices = SLICES,
) {
  const sides = [first, second].map((measure) => async () => read(await measure()))
  const [firsts = [], seconds = []] = await measureInterleaved(rounds, sides, slices)
  return { first: firsts, second: seconds, ratios: ratios(firsts, seconds) }
}

/**
 * Measures the systems in alternating time slices and returns each system's median per round, so a burst of outside load that spoils one
 * slice does not change the result.
 */
export async function measureInterleaved(rounds: number, sides: readonly (() => Promise<number>)[], slices = SLICES): Promise<number[][]> {
  const results = sides.map((): number[] => [])
  for (let round = 0; round < rounds; round++) {
    const measured = sides.map((): number[] => [])
    for (let slice = 0; slice < slices; slice++) {
      const order = [...sides.entries()]
      for (const [i, side] of slice % 2 === 0 ? order : order.reverse()) measured[i]?.push(await measureWithRetry(side))
    }
    for (const [i, values] of measured.entries()) results[i]?.push(median(values))
  }
  return results
}

export function ratios(first: readonly number[], second: readonly number[]): number[] {
  return first.map((value, i) => value / (second[i] ?? Number.NaN))
}

/** Measures one time slice, and repeats it if it carried no traffic, which happens on a very busy machine. */
async function measureWithRetry(measure: () => Promise<number>): Promise<number> {
  for (let tries = 1; ; tries++) {
    const value = await measure()
    if (Number.isFinite(value) && value > 0) return value
    if (tries === MAX_TRIES)
      throw new Error(`${MAX_TRIES} measurement intervals in a row had no traffic: the machine is too busy to measure`)
  }
}

export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b)
  const middle = sorted.length >> 1
  const [low, high] = [sorted[sorted.length % 2 === 0 ? middle - 1 : middle], sorted[middle]]
  return ((low ?? Number.NaN) + (high ?? Number.NaN)) / 2
}
