/** `splitbrain sim --for`: searches for a violation, and prints its shrunk run. */

import { randomInt } from 'node:crypto'
import { formatCiSlice } from '../../util/ci-slice.ts'
import { exit } from '../../util/exit-code-table.ts'
import { commandHint } from '../../util/io/command-hint.ts'
import { plural } from '../../util/plural.ts'
import { parseSeed } from '../../util/seed-range.ts'
import { explainRule } from '../invariants/rule-meanings.ts'
import { formatRefusals, formatRepeated } from '../runner/seed-remarks.ts'
import { formatScope, type WarningRule } from '../runner/seed-scope.ts'
import { type SearchCounts, totalWork } from '../search/search-types.ts'
import { runSearch, type SearchOptions, type SearchSummary } from '../search/search-workers.ts'
import { shrinkSchedule } from '../shrinking/schedule-shrinker.ts'
import { type SimReport, whyNoVerdict } from './json-report.ts'
import { type MinimiseLimits, printShrunk, runMinimiseCommand } from './minimise-command.ts'
import { replayCommandLine } from './replay-command-line.ts'
import { keepFinding, type SaveArgs, saveScheduleRun } from './save-run.ts'

export interface SearchLimits {
  readonly limitMs: number
  /** Shows a line that is redrawn. Returns false if the terminal cannot do that. */
  showProgress?(text: string): boolean
}

export interface SearchCommandArgs extends SaveArgs, WarningRule, Pick<SearchOptions, 'shard' | 'repeatAll' | 'workerFile'> {
  /** The seed of the search. By default it is random. */
  readonly seeds?: string | undefined
  readonly jobs?: number | undefined
  readonly minimiseLimits?: MinimiseLimits
  readonly onReport?: ((report: SimReport) => void) | undefined
}

/** The interval of progress lines that cannot be redrawn. */
const LINE_SECONDS = 10

export async function runSearchCommand(args: SearchCommandArgs, { limitMs, showProgress }: SearchLimits): Promise<number> {
  const { mode, bug = 'none', nodes, settings, jobs, shard, repeatAll, workerFile, signal, print } = args
  const seed = args.seeds === undefined ? randomInt(1, 1_000_000_000) : parseSeed(args.seeds)
  if (seed === null) {
    print(`sim: with --for, --seeds must be a single seed, not ${args.seeds}`)
    return exit.usage
  }
  const isGuided = mode.simulation.createGuidedSearch !== undefined
  if (!isGuided) print(`sim: running random seeds. Guided runs must copy the state of a node, which is not plain data in ${mode.name}`)
  let nextLineSeconds = LINE_SECONDS
  const summary = await runSearch({
    ...{ mode, bug, nodes, settings, seed, limitMs, shard, repeatAll, signal },
    ...(jobs !== undefined && { jobs }),
    ...(workerFile !== undefined && { workerFile }),
    onProgress: (counts, seconds) => {
      const text = `sim: ${Math.floor(seconds)} of ${limitMs / 1000} s, ${formatCounts(counts, isGuided)}`
      if (showProgress?.(text) === true || seconds < nextLineSeconds || seconds >= limitMs / 1000) return
      nextLineSeconds = seconds + LINE_SECONDS
      print(text)
    },
  })
  const { counts, seconds, found } = summary
  const isInterrupted = found === null && signal?.aborted === true
  // An interrupted search writes no report, so that `join` counts its shard as missing.
  if (!isInterrupted) args.onReport?.(reportOf(args, seed, summary))
  print(`sim: searched ${seconds.toFixed(1)} s on ${plural(summary.jobs, 'thread')} from seed ${seed}`)
  print(`sim: ${formatCounts(counts, isGuided)}`)
  if (isGuided) for (const line of [describeWork(counts), ...describeReplays(counts)]) print(`sim: ${line}`)
  for (const line of [...formatRepeated(counts.remarks, counts.seeds), ...formatRefusals(counts.remarks)]) print(line)
  if (found === null) {
    const why = whyNoVerdict({ search: counts, ...counts.remarks })
    const recovered = counts.recoveries + counts.seeds - (counts.remarks.refusals === undefined ? 0 : counts.undecided.length)
    print(`sim: ${plural(counts.steps, 'step')}; ${recovered} runs and seeds had a recovery phase`)
    if (counts.undecided.length > 0 && counts.remarks.refusals === undefined)
      print(`sim: the checkers reached no verdict for the seeds ${counts.undecided.slice(0, 10).join(' ')}`)
    for (const line of formatScope(counts.remarks)) print(`sim: ${line}`)
    if (why !== null) print(`sim: no verdict, because ${why}`)
    else print(`sim: no violation found${isInterrupted ? ' so far' : ''}. This is not a proof: a longer search may find one`)
    if (args.out !== undefined || args.save !== undefined) print('sim: nothing was saved')
    if (isInterrupted) return exit.interrupted
    const isDecided = counts.undecided.length === 0 && why === null
    return args.applyWarnings(isDecided ? exit.passed : exit.unknown, counts.remarks, args.shard === undefined ? 'sample' : 'part')
  }
  print(`sim: a run broke "${found.violation.invariant}". Minimising it`)
  if (found.schedule !== undefined) print(`sim: it was a guided run, which takes only its cluster from seed ${found.seed}`)
  const meaning = explainRule(mode, found.violation.invariant)
  if (meaning !== null) print(meaning)
  const { schedule } = found
  if (schedule === undefined) {
    const code = await runMinimiseCommand(args, found.seed, args.minimiseLimits)
    print(`again: ${commandHint(`${replayCommandLine(args, found.seed)} --minimise`)}`)
    return code === exit.interrupted ? code : exit.failed
  }
  // The search ends at its finding, so a generous limit costs nothing and suits a slower machine.
  const again = `${replayCommandLine(args, found.searchSeed)} --for ${Math.min(24 * 60, Math.ceil(seconds / 6))}m --jobs 1`
  const shrunk = await shrinkSchedule({ mode, bug, schedule, signal, ...args.minimiseLimits })
  if (shrunk === null) {
    print(`${found.violation.invariant}: ${found.violation.why}`)
    print(
      'sim: the same steps break no rule when they are replayed. Look for state kept outside me.disk and me.memory, for example in a rule or the workload',
    )
    keepFinding(args, { mode, bug, schedule }, { repeats: false })
  } else {
    await printShrunk(args, shrunk, args.minimiseLimits?.limitMs)
    await saveScheduleRun(args, shrunk.schedule, again, shrunk)
  }
  print(`again: ${commandHint(again)}`)
  return signal?.aborted === true ? exit.interrupted : exit.failed
}

function formatCounts({ runs, seeds, features }: SearchCounts, isGuided: boolean): string {
  if (!isGuided) return plural(seeds, 'seed')
  return `${plural(runs, 'guided run')}, ${plural(seeds, 'seed')}, ${plural(features, 'feature')}`
}

function describeWork(counts: SearchCounts): string {
  const share = (work: number): string => `${Math.round((100 * work) / Math.max(1, totalWork(counts)))} %`
  return `of the work, seeds had ${share(counts.seedWork)}, guided runs ${share(counts.guidedWork)}, and replays ${share(counts.replayWork)}`
}

function describeReplays({ replayed, refused, skipped, diverged }: SearchCounts): string[] {
  const lines = [`the simulator replayed ${plural(replayed, 'guided run')}, and refused ${plural(refused, 'suspected violation')}`]
  if (skipped > 0) lines.push(`${plural(skipped, 'more suspected violation')} not replayed, because similar ones were refused`)
  if (diverged > 0)
    lines.push(`warning: ${plural(diverged, 'replay')} differed from the guided run. Look for state kept outside me.disk and me.memory`)
  return lines
}

function reportOf({ mode, bug = 'none', shard }: SearchCommandArgs, seed: number, { counts, seconds, found }: SearchSummary): SimReport {
  const { undecided, remarks, ...numbers } = counts
  const { runs, seeds } = counts
  const invalid = found === null ? [] : [found.searchSeed]
  return {
    ...{ kind: 'sim', mode: mode.name, bug, seeds: String(seed), ...(shard !== undefined && { shard: formatCiSlice(shard) }) },
    ...{ done: runs + seeds, valid: runs + seeds - invalid.length - undecided.length, invalid, thin: [], unknown: undecided, seconds },
    ...remarks,
    search: { ...numbers, ...(found !== null && { rule: found.violation.invariant }) },
  }
}
