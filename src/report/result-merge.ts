/** Merges the results of a CI run that was split across several machines with `--shard`. */
import { hasStrictWarning } from './exit-codes.ts'
import { joinOmitted } from './omitted-rounds.ts'
import type { RunResult } from './result.ts'
import { distinctWarnings } from './run-warnings.ts'

/** Merges the results of a split CI run. Suites are ordered as in an unsplit run, and the duration is that of the longest part. */
export function joinRuns(runs: readonly [RunResult, ...RunResult[]], missing: readonly string[] = []): RunResult {
  const [first] = runs
  const distinctValues = (pick: (run: RunResult) => string): string => [...new Set(runs.map(pick))].join(', ')
  const all = runs.flatMap((run) => run.suites)
  const labs = all
    .filter(({ search }) => search === undefined)
    .sort(
      (a, b) =>
        a.round - b.round || (a.file < b.file ? -1 : a.file > b.file ? 1 : 0) || (a.configurationIndex ?? 0) - (b.configurationIndex ?? 0),
    )
  const unwritten = runs.flatMap((run) => run.unwritten ?? [])
  const warnings = distinctWarnings(runs.flatMap((run) => run.warnings ?? []))
  const omitted = runs.flatMap((run) => run.omitted ?? [])
  const shortLabs = runs.flatMap((run) => run.shortLabs ?? [])
  // If only some parts were strict, the whole has no verdict exactly if one of those had none.
  const isStrict = runs.every(({ strict }) => strict) || runs.some(hasStrictWarning)
  return {
    version: distinctValues(({ version }) => version),
    node: distinctValues(({ node }) => node),
    platform: distinctValues(({ platform }) => platform),
    startedAt: runs.map(({ startedAt }) => startedAt).sort()[0] ?? first.startedAt,
    patience: Math.max(...runs.map(({ patience }) => patience)),
    suites: [...all.filter(({ search }) => search !== undefined), ...labs],
    ...(warnings.length > 0 && { warnings }),
    ...(isStrict && { strict: true }),
    ...(unwritten.length === 0 ? {} : { unwritten }),
    // If parts of the split run are missing, record which are present, so that a later merge detects the gap too.
    ...(missing.length === 0 ? {} : { shards: [...new Set(runs.flatMap((run) => run.shards ?? []))], missing }),
    ...(omitted.length > 0 && { omitted: omitted.reduce(joinOmitted) }),
    ...(shortLabs.length > 0 && { shortLabs }),
    ms: Math.max(...runs.map(({ ms }) => ms)),
  }
}
