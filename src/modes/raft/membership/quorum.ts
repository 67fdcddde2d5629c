/** Quorum sizes. N voters tolerate f = ⌊(N−1)/2⌋ failures, and a quorum is N − f: for N = 1, 2, 3, 4, 5 it is 1, 2, 2, 3, 3. */

export function quorumSize(voters: number): number {
  return voters - Math.floor((voters - 1) / 2)
}

export function highestReachedBy(values: readonly number[], needed: number): number {
  const sorted = [...values].sort((a, b) => b - a)
  return sorted[needed - 1] ?? 0
}
