/** One run from those of several machines, each of which did a part of the labs (`--shard`). */
import { fields, list, number, optional, text } from '../stream/shapes.ts'
import { parseFields } from './recording/json-lines.ts'
import { isKept } from './recording/kept-result.ts'
import type { RunResult } from './result.ts'

const isRun = fields<RunResult>({
  version: text,
  node: text,
  platform: text,
  startedAt: text,
  patience: number,
  suites: list(isKept),
  unwritten: optional(list(text)),
  shards: optional(list(text)),
  missing: optional(list(text)),
  ms: number,
})

/** Null for what is no `result.json` of a run. */
export function readRun(source: string): RunResult | null {
  const run = parseFields(source)
  return isRun(run) ? (run as unknown as RunResult) : null
}

/** By file, as one machine would have run them. They ran at the same time, so the longest counts. `missing`: as in `RunResult`. */
export function joinRuns(runs: readonly [RunResult, ...RunResult[]], missing: readonly string[] = []): RunResult {
  const [first] = runs
  const all = (pick: (run: RunResult) => string): string => [...new Set(runs.map(pick))].join(', ')
  const suites = runs.flatMap((run) => run.suites).sort((a, b) => a.round - b.round || (a.file < b.file ? -1 : a.file > b.file ? 1 : 0))
  const unwritten = runs.flatMap((run) => run.unwritten ?? [])
  return {
    version: all(({ version }) => version),
    node: all(({ node }) => node),
    platform: all(({ platform }) => platform),
    startedAt: runs.map(({ startedAt }) => startedAt).sort()[0] ?? first.startedAt,
    patience: Math.max(...runs.map(({ patience }) => patience)),
    suites,
    ...(unwritten.length === 0 ? {} : { unwritten }),
    // A result that lacks a part says so to the next join too.
    ...(missing.length === 0 ? {} : { shards: [...new Set(runs.flatMap((run) => run.shards ?? []))], missing }),
    ms: Math.max(...runs.map(({ ms }) => ms)),
  }
}
