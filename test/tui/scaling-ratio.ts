/**
 * How much longer one piece of work takes than sixteen of a sixteenth of its size: about 1 where time grows as the size does, 16 where it grows as
 * its square. The best of several tries, each beside the other, since a busy machine only ever makes work longer.
 */
export function slowdown(work: (size: number) => void, size: number): number {
  const parts = 16
  const tries = Array.from({ length: 7 }, () => ({
    whole: timeOf(() => work(size)),
    parts: timeOf(() => {
      for (let at = 0; at < parts; at++) work(size / parts)
    }),
  }))
  return Math.min(...tries.map(({ whole }) => whole)) / Math.min(...tries.map((one) => one.parts))
}

function timeOf(work: () => void): number {
  const startedMs = performance.now()
  work()
  return performance.now() - startedMs
}
