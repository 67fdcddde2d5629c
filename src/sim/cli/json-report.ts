/** The report that `sim --json` writes for a range of seeds, and the table that combines the reports of a split CI run. */

import { alignColumns } from '../../util/aligned-columns.ts'
import { findSliceGaps, type SliceGaps } from '../../util/missing-ci-slices.ts'
import { plural } from '../../util/plural.ts'
import { boolean, fields, list, number, oneOf, optional, text } from '../../util/schema.ts'
import { formatRefusals, type SeedRefusal, type SeedRemarks, type UndecidedSeed } from '../runner/seed-remarks.ts'
import { formatScope, mergeScopes, SEED_SCOPE_FIELDS } from '../runner/seed-scope.ts'
import type { SeedRangeSummary } from '../runner/seed-worker-pool.ts'
import type { SearchCounts } from '../search/search-types.ts'
import type { SituationCount } from './situation-coverage.ts'

/** The output of `sim --json`. */
export interface SimReport extends SeedRemarks {
  /** The command that wrote this result. */
  readonly kind: 'sim'
  /** The name of the mode. */
  readonly mode: string
  /** The deliberate bug, or `none`. */
  readonly bug: string
  /** The seeds that ran, as an inclusive range `A..B`; `none` if this part of a split CI run got no seeds. */
  readonly seeds: string
  /** Which part of a split CI run this is, such as `2/5`. Absent without `--shard`. */
  readonly shard?: string
  /** The seed range of the whole split CI run. */
  readonly allSeeds?: string
  /** The number of seeds that ran. */
  readonly done: number
  /** The number of seeds that passed. */
  readonly valid: number
  /** The seeds that failed. */
  readonly invalid: readonly number[]
  /** The seeds with too few successful operations. */
  readonly thin: readonly number[]
  /** The seeds without a verdict. */
  readonly unknown: readonly number[]
  /** How long the command ran, in seconds. */
  readonly seconds: number
  /** With `--coverage`: each situation that the mode declares, and the number of seeds in which it occurred. */
  readonly coverage?: readonly SituationCount[]
  /** With `--for`. `seeds` is then the seed of the search, `done` counts all its runs, and `invalid` holds the seed that repeats its finding. */
  readonly search?: SearchReport
  /** The warnings. Absent if a seed failed. */
  readonly warnings?: readonly SimWarning[]
  /** Set if a warning leaves the run without a verdict. */
  readonly strict?: true
}

export interface SimWarning {
  /** The kind of warning. */
  readonly code: 'nothing-judged' | 'rule-never-judged' | 'operation-never-succeeded' | 'timer-not-outlasted'
  /** The warning as text. */
  readonly message: string
}

/** The counts that reports of earlier versions lack. */
type NewerCount = 'refused' | 'skipped' | 'replayed' | 'diverged' | 'operations' | 'succeeded' | `${'seed' | 'guided' | 'replay'}Work`

interface SearchReport extends Omit<SearchCounts, 'undecided' | 'remarks' | NewerCount>, Partial<Pick<SearchCounts, NewerCount>> {
  /** The rule that the finding breaks. */
  readonly rule?: string
}

type ReportHeader = Pick<SimReport, 'mode' | 'bug' | 'seeds' | 'shard' | 'allSeeds' | 'coverage'>

/** Builds an empty report for a part of a split CI run that got no seeds, so that the `join` command does not count it as missing. */
export function emptySimReport(header: Omit<ReportHeader, 'seeds'>): SimReport {
  return { kind: 'sim', ...header, seeds: 'none', done: 0, valid: 0, invalid: [], thin: [], unknown: [], seconds: 0 }
}

export function simReportOf(header: ReportHeader, summary: SeedRangeSummary): SimReport {
  const { done, valid, invalid, thin, unknown, seconds, remarks } = summary
  return { kind: 'sim', ...header, done, valid, invalid: invalid.map(({ seed }) => seed), thin, unknown, seconds, ...remarks }
}

export const isSimReport = fields<SimReport>({
  kind: oneOf('sim'),
  mode: text,
  bug: text,
  seeds: text,
  shard: optional(text),
  allSeeds: optional(text),
  done: number,
  valid: number,
  invalid: list(number),
  thin: list(number),
  unknown: list(number),
  seconds: number,
  repeated: optional(number),
  refusals: optional(list(fields<SeedRefusal>({ seed: number, why: text, caught: boolean }))),
  whyUnknown: optional(list(fields<UndecidedSeed>({ seed: number, why: text, isRefusal: boolean }))),
  notes: optional(list(text)),
  ...SEED_SCOPE_FIELDS,
  warnings: optional(
    list(
      fields<SimWarning>({
        code: oneOf('nothing-judged', 'rule-never-judged', 'operation-never-succeeded', 'timer-not-outlasted'),
        message: text,
      }),
    ),
  ),
  strict: optional(boolean),
  coverage: optional(list(fields<SituationCount>({ name: text, about: text, seeds: number }))),
  search: optional(
    fields<SearchReport>({
      runs: number,
      recoveries: number,
      seeds: number,
      steps: number,
      features: number,
      seedWork: optional(number),
      guidedWork: optional(number),
      replayWork: optional(number),
      refused: optional(number),
      skipped: optional(number),
      replayed: optional(number),
      diverged: optional(number),
      operations: optional(number),
      succeeded: optional(number),
      mistake: optional(text),
      rule: optional(text),
    }),
  ),
})

/** Returns why a search without a finding has no verdict, or null if it has one. */
export function whyNoVerdict({ search, refusals }: Pick<SimReport, 'search' | 'refusals'>): string | null {
  if (search === undefined || search.rule !== undefined) return null
  if (refusals !== undefined) return 'the simulator could not run the code in some seeds'
  const { mistake, succeeded, operations = 0 } = search
  if (mistake !== undefined) return `guided runs stopped at a mistake in the protocol. Correct it and search again:\n${mistake}`
  if (succeeded !== 0 || operations === 0) return null
  return `none of ${plural(operations, 'operation')} succeeded. Check the workload with sim --seeds 1 --trace`
}

/** Finds the parts of a split CI run that have no report, separately for each combination of mode, injected bug and seed range. */
export function findSimSliceGaps(given: readonly { readonly file: string; readonly report: SimReport }[]): readonly SliceGaps[] {
  const parts = given.flatMap(({ file, report: { mode, bug, shard, allSeeds, search } }) => {
    const work = `${search === undefined ? `the seeds ${allSeeds}` : 'the search'} (${bug === 'none' ? mode : `${mode}, ${bug}`})`
    return shard === undefined ? [] : [{ file, shards: [shard], work }]
  })
  return [...new Set(parts.map(({ work }) => work))].map((work) =>
    findSliceGaps(
      work,
      parts.filter((entry) => entry.work === work),
    ),
  )
}

export function simTable(reports: readonly SimReport[]): readonly string[] {
  const sum = (pick: (report: SimReport) => number): number => reports.reduce((all, report) => all + pick(report), 0)
  const formatSeeds = (seeds: readonly number[]): string => (seeds.length === 0 ? '0' : `${seeds.length} (${seeds.join(' ')})`)
  const rows = reports.map((entry) => [
    entry.bug === 'none' ? entry.mode : `${entry.mode}, ${entry.bug}`,
    entry.search === undefined ? entry.seeds : `search, ${Math.round(entry.seconds)} s`,
    String(entry.done),
    String(entry.valid),
    formatSeeds(entry.invalid),
    formatSeeds(entry.unknown),
    String(entry.thin.length),
  ])
  const counts = [sum(({ done }) => done), sum(({ valid }) => valid), ...sums(reports)].map(String)
  const findings = reports.flatMap(({ mode, invalid, search }) =>
    search?.rule === undefined
      ? []
      : [
          `the search of ${mode} found a violation of "${search.rule}". To reproduce it, run the same search with --seeds ${invalid[0]} --jobs 1, without --shard`,
        ],
  )
  return [
    ...alignColumns([['mode', 'seeds', 'run', 'valid', 'invalid', 'undecided', 'thin'], ...rows, ['all', '', ...counts]]),
    ...findings,
    ...reports.flatMap(formatRefusals),
    ...[...Map.groupBy(reports, ({ mode }) => mode)].flatMap(([mode, parts]) =>
      formatScope(mergeScopes(parts)).map((line) => `${mode}: ${line}`),
    ),
    ...reports.flatMap((report) => {
      const why = whyNoVerdict(report)
      return why === null ? [] : [`the search of ${report.mode} has no verdict, because ${why}`]
    }),
  ]
}

function sums(reports: readonly SimReport[]): readonly number[] {
  const lists = [(entry: SimReport) => entry.invalid, (entry: SimReport) => entry.unknown, (entry: SimReport) => entry.thin]
  return lists.map((pick) => reports.reduce((all, entry) => all + pick(entry).length, 0))
}
