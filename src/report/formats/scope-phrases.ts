/** Text about the scope of a result, shared by the reporters: its warnings, and what it exercised. */

import { FAULT_KINDS } from '../../protocol/mode-chaos.ts'
import { plural } from '../../util/plural.ts'
import { type ChaosCoverage, type Exercised, joinCoverage } from '../exercised.ts'
import type { RunResult } from '../result.ts'
import type { Caveat, LabNote, LabWarning } from '../warning.ts'

/** Chaos strikes with dozens of different commands. The JSON result lists them all. */
const MAX_NAMED_FAULTS = 3
const NO_FAILOVER = 'none; no fault ended with a new leader, or with service that had returned'

export const NO_VERDICT_WHEN_STRICT = 'a run with a warning has no verdict'

/** Formats as `file:line: message`, which editors and terminals turn into a link. */
export function locatedMessage({ file, line, message }: Omit<LabWarning, 'code'>): string {
  if (file === undefined) return message
  return `${file}${line === undefined ? '' : `:${line}`}: ${message}`
}

export function warningLine(warning: LabWarning): string {
  return `warning: ${locatedMessage(warning)} [${warning.code}]`
}

export function noteLine(note: LabNote): string {
  return `note: ${locatedMessage(note)} [${note.code}]`
}

export function caveatLine({ name, notRuledOut }: Caveat): string {
  return `${name}: valid, but ${notRuledOut}`
}

/** Formats as `kill n2, sleep n1 (2 times); 12 operations succeeded during the faults, 30 after`. */
export function describeExercised({ faults, chaos, succeeded: { before, during, after } }: Exercised): string {
  if (faults.length === 0) return `no fault struck; ${plural(before + during + after, 'operation')} succeeded`
  const own = faults.filter(({ byChaos }) => byChaos !== true)
  const named = own.slice(0, MAX_NAMED_FAULTS).map(({ command, count }) => (count === 1 ? command : `${command} (${count} times)`))
  const others = own.slice(MAX_NAMED_FAULTS).reduce((sum, { count }) => sum + count, 0)
  const kinds = chaos === undefined ? '' : Object.keys(chaos.struck).join(', ')
  const listed = `${named.join(', ')}${others === 0 ? '' : ` and ${plural(others, 'more fault')}`}`
  const struck = [listed, kinds && `chaos with ${kinds}`].filter((part) => part !== '').join(', and ')
  return `${struck || 'chaos, whose faults had no effect of their own'}; ${plural(during, 'operation')} succeeded during faults, ${after} after`
}

/** Says which kinds of fault `faults=auto` tried in all these labs together, and which it did not. */
export function chaosCoverageLines({ suites, omitted }: Pick<RunResult, 'suites' | 'omitted'>): readonly string[] {
  const all = [...suites.map(({ exercised }) => exercised?.chaos), omitted?.chaos].filter((one) => one !== undefined)
  if (all.length === 0) return []
  const { struck, idle = {}, excluded, onRequest = [], longestMs = {}, failovers = 0, turns = 0, actions = {} } = all.reduce(joinCoverage)
  const counted = (counts: ChaosCoverage['struck']): string[] =>
    FAULT_KINDS.flatMap((kind) => (kind in counts ? `${kind} ${counts[kind]}` : []))
  const longest = FAULT_KINDS.flatMap((kind) => (kind in longestMs ? `${kind} ${((longestMs[kind] ?? 0) / 1000).toFixed(1)} s` : []))
  const untried = FAULT_KINDS.filter((kind) => !(kind in struck || kind in idle))
  const unasked = untried.filter((kind) => onRequest.includes(kind))
  const rows = {
    'faults that struck': counted(struck),
    'the longest of each kind': longest,
    // Failovers are counted together with the durations, so without those their number is not known.
    'failovers seen': longest.length === 0 ? [] : [failovers === 0 ? NO_FAILOVER : String(failovers)],
    'actions that succeeded': Object.entries(actions).map(([name, { runs, successes }]) => `${name} ${successes} of ${runs}`),
    'turns in which one node after another was the victim': turns === 0 ? [] : [String(turns)],
    'faults that found no unsynced data to drop, as is usual if each write is synced': counted(idle),
    'not tried, but possible with other seeds or flags': untried.filter((kind) => !(kind in excluded)),
    'not tried, since the lab or the system rules them out': untried.filter((kind) => kind in excluded && !unasked.includes(kind)),
    ...Object.fromEntries(Map.groupBy(unasked, (kind) => `not tried, since ${excluded[kind]}`)),
  }
  const lines = Object.entries(rows).flatMap(([label, kinds]) => (kinds.length === 0 ? [] : `${label}: ${kinds.join(', ')}`))
  return unasked.length === 0 ? lines : [...lines, `  to try that too, give "chaos" the flag --survives ${unasked.join(',')}`]
}
