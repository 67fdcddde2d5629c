/** Merges the results of a CI run that was split across several machines with `--shard`. */
import { parseJsonObject } from '../util/io/json-lines.ts'
import { boolean, fields, list, number, optional, text } from '../util/schema.ts'
import { hasStrictWarning } from './exit-codes.ts'
import { joinOmitted, type OmittedRounds } from './omitted-rounds.ts'
import { isChaosCoverage, isSavedResult, isWarning, upgradeSuite } from './recording/saved-result-schema.ts'
import type { RunResult, SuiteResult } from './result.ts'
import { distinctWarnings } from './run-warnings.ts'
import type { ShortLabCoverage } from './short-lab-coverage.ts'
import type { Caveat } from './warning.ts'

type StoredRun = RunResult & { readonly searches?: readonly SuiteResult[] }

const isRunResult = fields<StoredRun>({
  version: text,
  node: text,
  platform: text,
  startedAt: text,
  patience: number,
  suites: list(isSavedResult),
  searches: optional(list(isSavedResult)),
  warnings: optional(list(isWarning)),
  strict: optional(boolean),
  unwritten: optional(list(text)),
  shards: optional(list(text)),
  missing: optional(list(text)),
  omitted: optional(
    fields<OmittedRounds>({
      passed: number,
      chaos: optional(isChaosCoverage),
      caveats: optional(list(fields<Caveat>({ name: text, notRuledOut: text }))),
    }),
  ),
  shortLabs: optional(
    list(
      fields<ShortLabCoverage>({
        name: text,
        actions: list(text),
        steps: list(text),
        combinations: number,
        covered: number,
        missed: number,
        undecided: number,
      }),
    ),
  ),
  ms: number,
})

export function parseRunResult(source: string): RunResult | null {
  const run = parseJsonObject(source)
  if (!isRunResult(run)) return null
  const { searches = [], ...result } = run as unknown as StoredRun
  return { ...result, suites: [...searches, ...result.suites.map(upgradeSuite)] }
}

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
