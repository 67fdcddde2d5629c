/**
 * Combines the points from all seeds into one row per block. If runs disagree, that is reported instead of averaged. A block without
 * reliable runs, or with an undecided one, is left unmarked.
 */
import { type MarkRow, sanitiseLine } from '../mark-row.ts'
import type { SeedSample } from '../runs/repeat-until-stable.ts'

export interface SampleRows {
  readonly sample: SeedSample
  readonly rows: readonly MarkRow[]
}

/** Combines the runs of all seeds into one row per block. With fewer than `minReliableRuns` reliable runs, a block is "not marked". */
export function combineSeedMarks(runs: readonly SampleRows[], minReliableRuns: number): readonly MarkRow[] {
  const [first] = runs
  if (first === undefined) return []
  return first.rows.map((row, at) => {
    // Nothing ran for this block: it was rejected, or the answer key does not have it.
    if (first.sample.attempt.suites.length === 0 || row.of === 0) return row
    const all = runs.flatMap(({ sample, rows }) => (rows[at] === undefined ? [] : [{ sample, row: rows[at] }]))
    return combineBlockMarks(row, all, minReliableRuns)
  })
}

interface SeedMark {
  readonly sample: SeedSample
  readonly row: MarkRow
}

function combineBlockMarks(first: MarkRow, all: readonly SeedMark[], minReliableRuns: number): MarkRow {
  const reliable = all.filter(({ sample }) => !sample.doubtful)
  const maxPoints = Math.max(0, ...reliable.map(({ row }) => row.points ?? 0))
  const worst = reliable.reduce<MarkRow | null>((low, { row }) => (low === null || (row.points ?? 0) < (low.points ?? 0) ? row : low), null)
  const seeds = all
    .map(({ sample, row }) => `${sample.attempt.seed}: ${sample.attempt.spoiled === null ? (row.points ?? 'undecided') : 'spoiled'}`)
    .join(', ')
  const shared = { ...first, runs: seeds }
  // Look for a run that scored below the others, possibly because of host load.
  const suspect = all.find(({ sample, row }) => sample.doubtful && sample.attempt.spoiled === null && (row.points ?? 0) < maxPoints)
  if (worst === null || reliable.length < minReliableRuns || suspect !== undefined)
    return { ...shared, points: null, result: 'not marked', failed: sanitiseLine(`not marked: ${notMarkedReason(suspect, all)}`) }
  const undecided = reliable.find(({ row }) => row.points === null)
  if (undecided !== undefined) return { ...shared, points: null, result: 'not marked', failed: undecided.row.failed }
  if (worst.points === maxPoints) return { ...shared, points: maxPoints, result: 'same', failed: worst.failed }
  return { ...shared, points: null, result: 'differs', failed: sanitiseLine(`the runs differ: ${worst.failed ?? ''}`) }
}

function notMarkedReason(suspect: SeedMark | undefined, all: readonly SeedMark[]): string {
  if (suspect !== undefined) return `the machine was busy, and one run had this failure: ${suspect.row.failed ?? ''}`
  const spoiled = all.find(({ sample }) => sample.attempt.spoiled !== null)?.sample.attempt.spoiled
  const lost = all.find(({ sample, row }) => sample.doubtful && row.failed !== null)?.row.failed
  return (
    spoiled ?? (lost == null ? 'too few runs finished to give a mark' : `the machine was busy, and every run had this failure: ${lost}`)
  )
}
