/** What a range of seeds came to, as `sim --json` writes it: the reports of several machines make one table. */
import { alignedLines } from '../machine/aligned.ts'
import { type Gaps, gapsOf } from '../machine/shard-gaps.ts'
import { fields, list, number, oneOf, optional, text } from '../stream/shapes.ts'
import type { SituationCount } from './coverage.ts'
import type { Summary } from './runner.ts'

export interface SimReport {
  readonly kind: 'sim'
  readonly mode: string
  /** `none` or a known-bad variant. */
  readonly bug: string
  /** `A..B`, both included; `none` for a part that no seed was left for. */
  readonly seeds: string
  /** Which part this is, as in `2/5`, and of which seeds; left out without `--shard`. */
  readonly shard?: string
  readonly allSeeds?: string
  readonly done: number
  readonly valid: number
  /** Seeds, as those below. */
  readonly invalid: readonly number[]
  readonly thin: readonly number[]
  readonly unknown: readonly number[]
  readonly seconds: number
  /** With `--coverage`: each situation that the mode declares, and the number of seeds in which it occurred. */
  readonly coverage?: readonly SituationCount[]
}

type About = Pick<SimReport, 'mode' | 'bug' | 'seeds' | 'shard' | 'allSeeds' | 'coverage'>

/** Of a part without a seed: `join` has to hear of it, or it counts as lost. */
export function emptyReport(about: Omit<About, 'seeds'>): SimReport {
  return { kind: 'sim', ...about, seeds: 'none', done: 0, valid: 0, invalid: [], thin: [], unknown: [], seconds: 0 }
}

export function reportOf(about: About, summary: Summary): SimReport {
  const { done, valid, invalid, thin, unknown, seconds } = summary
  return { kind: 'sim', ...about, done, valid, invalid: invalid.map(({ seed }) => seed), thin, unknown, seconds }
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
  coverage: optional(list(fields<SituationCount>({ name: text, about: text, seeds: number }))),
})

/** Each mode, variant and range of seeds is work of its own: a part of one does not stand in for a part of another. */
export function simGaps(given: readonly { readonly file: string; readonly report: SimReport }[]): readonly Gaps[] {
  const parts = given.flatMap(({ file, report: { mode, bug, shard, allSeeds } }) =>
    shard === undefined ? [] : [{ file, shards: [shard], work: `the seeds ${allSeeds} (${bug === 'none' ? mode : `${mode}, ${bug}`})` }],
  )
  return [...new Set(parts.map(({ work }) => work))].map((work) =>
    gapsOf(
      work,
      parts.filter((one) => one.work === work),
    ),
  )
}

/** A row for each machine's part, and one for all. */
export function simTable(reports: readonly SimReport[]): readonly string[] {
  const sum = (pick: (report: SimReport) => number): number => reports.reduce((all, report) => all + pick(report), 0)
  const named = (seeds: readonly number[]): string => (seeds.length === 0 ? '0' : `${seeds.length} (${seeds.join(' ')})`)
  const rows = reports.map((one) => [
    one.bug === 'none' ? one.mode : `${one.mode}, ${one.bug}`,
    one.seeds,
    String(one.done),
    String(one.valid),
    named(one.invalid),
    named(one.unknown),
    String(one.thin.length),
  ])
  const counts = [sum(({ done }) => done), sum(({ valid }) => valid), ...sums(reports)].map(String)
  return alignedLines([['mode', 'seeds', 'run', 'valid', 'invalid', 'undecided', 'thin'], ...rows, ['all', '', ...counts]])
}

function sums(reports: readonly SimReport[]): readonly number[] {
  const lists = [(one: SimReport) => one.invalid, (one: SimReport) => one.unknown, (one: SimReport) => one.thin]
  return lists.map((pick) => reports.reduce((all, one) => all + pick(one).length, 0))
}
