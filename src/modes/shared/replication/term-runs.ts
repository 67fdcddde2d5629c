/** Summarises the terms (or epochs) of a range of log entries, for a node's status. */

export type TermRun = readonly [term: number, count: number]

/** Returns the terms of the entries `first` to `last` as runs, oldest first. Terms must never decrease along the log. */
export function termRuns(first: number, last: number, termAt: (index: number) => number | null): readonly TermRun[] {
  const runs: TermRun[] = []
  if (first > last) return runs
  const lastTerm = termAt(last) ?? 0
  for (let start = first; start <= last;) {
    const term = termAt(start) ?? 0
    // Binary search for the last entry of this term. The newest term, which is usually the only one, needs no search.
    let end = term === lastTerm ? last : start
    for (let high = last; end < high;) {
      const middle = Math.ceil((end + high) / 2)
      if ((termAt(middle) ?? 0) === term) end = middle
      else high = middle - 1
    }
    runs.push([term, end - start + 1])
    start = end + 1
  }
  return runs
}
