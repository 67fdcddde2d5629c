/** Runs the searches of `splitbrain explore`, and prints their bounds and the verdict. */

import { BRACKETS_LEGEND, formatSteps, hang } from '../events/step-text.ts'
import type { Step } from '../events/step-types.ts'
import { nodeIds } from '../protocol/endpoint-ids.ts'
import type { LabWarning } from '../report/warning.ts'
import { outsideVariable } from '../user-protocol/protocol-errors.ts'
import { hasObjectRole, type Program, roleOf } from '../user-protocol/resolved-definition.ts'
import { exit } from '../util/exit-code-table.ts'
import { plural } from '../util/plural.ts'
import { type BoundFlags, MAX_BUDGET, MAX_CLIENTS, MAX_OPERATIONS } from './bound-flags.ts'
import { type Bounds, describeBounds, isReliable, planSearches } from './bounds.ts'
import { incompleteWarning, leavesUntested, unansweredOperations, unexploredRules, warningsOf } from './output/explore-warnings.ts'
import { drawDiagram } from './output/space-time-diagram.ts'
import { describeSteps, numberTrace, wordsForSteps } from './output/trace-steps.ts'
import { type Limits, runSearch, type SearchResult } from './run-search.ts'
import type { SavedStart } from './saved-start.ts'
import type { Counterexample, Cut } from './search.ts'
import { findHiddenState } from './space/hidden-state.ts'
import type { Processes } from './space/process-transitions.ts'

export { programOf as programToExplore } from '../user-protocol/mode.ts'

export interface ExploreRequest {
  readonly program: Program
  /** The deliberate bug to search, or `none`. */
  readonly bug: string
  readonly flags: BoundFlags
  readonly limits: Limits
  /** The state to search from, and the file that it comes from. Default: a new cluster. */
  readonly start?: (SavedStart & { readonly file: string }) | undefined
  print(line: string): void
}

export interface FailingTrace extends Counterexample, Pick<Processes, 'ids' | 'nodes' | 'sharesClock'> {
  readonly steps: readonly Step[]
  /** The state at which `trace` begins, if it is no new cluster. */
  readonly start?: SavedStart | undefined
}

export interface ExploreOutcome {
  readonly code: number
  readonly failure: FailingTrace | null
  /** Set if no violation was found, but a limit ended a search before it had covered its bounds. */
  readonly incomplete?: IncompleteSearch
  /** Set if the search ended without a violation, but tested too little. `code` does not include them. */
  readonly warnings?: readonly LabWarning[]
  /** Whether the search has left rules, operations or traces untested, which seeds of the simulator must then test. */
  readonly needsSeeds?: boolean
}

export interface IncompleteSearch {
  /** `states` is the default number of states or steps, which applies if the user gives no bound. `handler` is a limit within one step. */
  readonly limit: 'states' | 'handler' | NonNullable<SearchResult['stoppedBy']>
  /** The number of steps up to which every search that ran has covered all traces. */
  readonly depth: number
}

/** Of the steps before a saved state, only the last are printed. */
const MAX_EARLIER_STEPS = 100

export const formatCount = (count: number): string => count.toLocaleString('en-US')

/** Returns why the request cannot be searched, or null. */
export function findUsageProblem({ program, bug, flags }: Pick<ExploreRequest, 'program' | 'bug' | 'flags'>): string | null {
  if (hasObjectRole(program.definition))
    return `${program.name} has an object role, whose state "explore" cannot copy or compare. Test it with "sim --for 1m" instead`
  const bugs = Object.keys(program.bugs)
  if (bug !== 'none' && !bugs.includes(bug)) return `${program.name} has no bug named ${bug}. Available bugs: ${bugs.join(', ') || 'none'}`
  for (const { nodes, scripts, crashes, timers } of planSearches(program, flags)) {
    const roleless = nodeIds(nodes).find((id) => roleOf(program, id) === undefined)
    if (roleless !== undefined)
      return `${roleless} has no role in ${program.name}. Use fewer nodes, or add the key "n" to "roles" to give every node a role`
    if (scripts.length > MAX_CLIENTS || scripts.some(({ length }) => length > MAX_OPERATIONS) || Math.max(crashes, timers) > MAX_BUDGET)
      return `explore takes at most ${MAX_CLIENTS} clients with ${MAX_OPERATIONS} operations each, and ${MAX_BUDGET} crashes and timers`
    const names = scripts.flat().flatMap((planned) => (typeof planned === 'string' ? planned : (planned?.f ?? [])))
    const unknown = names.find((name) => !Object.hasOwn(program.operations, name))
    if (unknown !== undefined)
      return `${program.name} has no operation named ${unknown}. Available operations: ${Object.keys(program.operations).join(', ')}`
  }
  return null
}

export async function explore(request: ExploreRequest): Promise<ExploreOutcome> {
  const { program, bug, flags, limits, start } = request
  const earlier = start?.prefix.choices.length ?? 0
  const say = (label: string, text: string): void => hang(label.padEnd(9), text, 9).forEach((line) => void request.print(line))
  say('explore', `${program.name}${bug === 'none' ? '' : ` with the bug ${bug}`}`)
  if (start !== undefined) say('from', `${start.file}, after ${plural(earlier, 'step')}. Only later steps count towards the bounds`)
  for (const note of start?.notes ?? []) say('note', note)
  say('network', describeNetwork(program))
  const results: SearchResult[] = []
  let failed: SearchResult | undefined
  const restoreBuiltIns = program.file?.watchBuiltIns()
  for (const planned of planSearches(program, flags, start)) {
    // After a violation, the remaining searches only look for a shorter trace.
    const depth = failed === undefined ? planned.depth : lengthOf(failed) - 1
    if (failed !== undefined && (depth < 1 || failed.search.counterexample?.violation.kind !== 'rule')) break
    const bounds: Bounds = { ...planned, depth }
    say('bounds', `${describeBounds(bounds)}${failed === undefined ? '' : ', for a shorter trace'}`)
    const startMs = performance.now()
    const result = await runSearch({ program, bug, bounds, start }, limits)
    const seconds = ((performance.now() - startMs) / 1000).toFixed(1)
    say('', `${formatCount(result.search.table.size)} states in ${seconds} s; ${describeEnd(result, bounds)}`)
    // State outside the node makes a pass and a failing trace equally meaningless. A mistake in the trace is more precise, though.
    const builtIn = restoreBuiltIns?.() ?? null
    const kind = result.search.counterexample?.violation.kind
    const isMistaken = kind === 'mistake' || kind === 'limit' || result.stoppedBy !== null
    const hidden =
      builtIn !== null ? outsideVariable(builtIn) : isMistaken ? null : findHiddenState(program, result.search.space.processes.calls)
    if (hidden !== null) {
      say('mistake', hidden.message)
      return { code: exit.failed, failure: null }
    }
    results.push(result)
    if (kind === 'limit' && failed !== undefined) break
    if (kind !== undefined) failed = result
    if (result.stoppedBy !== null) break
  }
  for (const note of notesOf(program, results)) say('note', note)
  const counterexample = failed?.search.counterexample
  if (failed !== undefined && counterexample) {
    const { ids, nodes, sharesClock } = failed.search.space.processes
    const { violation, trace } = counterexample
    const steps = numberTrace(trace, ids, { count: earlier, sends: failed.search.space.savedSends })
    const prefix = start?.describe().slice(-MAX_EARLIER_STEPS) ?? []
    const omitted = earlier - prefix.filter(({ number }) => number > 0).length
    const words = wordsForSteps(program, steps)
    const described = describeSteps(steps, 'kind' in (program.definition.client ?? {}), words)
    const lines = [
      '',
      `The shortest trace has ${plural(lengthOf(failed), 'step')}${earlier === 0 ? '' : `, after the ${earlier} from the saved run`}.`,
      BRACKETS_LEGEND,
      '',
      ...(omitted > 0 ? [`(${plural(omitted, 'earlier step')} left out)`] : []),
      ...formatSteps([...prefix, ...described]),
      '',
      ...drawDiagram(steps, ids, words),
      '',
    ]
    for (const line of lines) request.print(line)
    if (violation.kind === 'limit') {
      say('unknown', `the search cannot go on: ${violation.why}`)
      return { code: exit.unknown, failure: null, incomplete: { limit: 'handler', depth: failed.search.depth } }
    }
    if (violation.kind === 'rule') say('broken', `${violation.name}: ${violation.why}`)
    else say('mistake', violation.why)
    return { code: exit.failed, failure: { ...counterexample, ids, nodes, sharesClock, steps: described, start } }
  }
  for (const name of Object.keys(program.definition.sometimes ?? {}))
    say(results.every(({ search }) => search.unreached.has(name)) ? 'never' : 'reached', name)
  const stoppedBy = results.at(-1)?.stoppedBy ?? null
  const searches = results.map(({ search }) => search)
  const { explore: given = {} } = program.definition
  const isDefaultCut = (cut: Cut): boolean => cut === 'states' || (cut === 'depth' && (flags.depth ?? given.depth) === undefined)
  const depths = searches.flatMap(({ cuts, depth }) => (cuts.some(isDefaultCut) ? [depth] : []))
  if (stoppedBy !== null) {
    const advice = `Lower a bound${stoppedBy === 'signal' ? '' : `, or raise --${stoppedBy}`}`
    say('unknown', `no violation so far, but the search is incomplete. ${advice}`)
    const depth = Math.min(...depths, searches.at(-1)?.depth ?? 0)
    return { code: stoppedBy === 'signal' ? exit.interrupted : exit.unknown, failure: null, incomplete: { limit: stoppedBy, depth } }
  }
  const incomplete = depths.length > 0 ? ({ limit: 'states', depth: Math.min(...depths) } as const) : undefined
  const warnings = [...warningsOf(searches), ...(incomplete ? [incompleteWarning(incomplete.depth)] : [])]
  const hasChosenOperations = (flags.operations ?? flags.clients ?? given.operations) !== undefined
  const needsSeeds = start === undefined && (incomplete !== undefined || leavesUntested(program, searches, hasChosenOperations))
  const searched = incomplete === undefined ? 'within these bounds' : 'in the part that was searched'
  const label = needsSeeds || warnings.length > 0 ? 'ended' : 'passed'
  say(label, `no violation ${searched}${warnings.length > 0 ? '' : `. Checked: ${checkedRules(program).join(', ')}`}`)
  return { code: exit.passed, failure: null, needsSeeds, ...(incomplete && { incomplete }), ...(warnings.length > 0 && { warnings }) }
}

function lengthOf({ search }: SearchResult): number {
  return search.counterexample?.trace.filter(({ action }) => action.kind !== 'start').length ?? 0
}

function checkedRules({ definition: { always, history }, checks }: Program): string[] {
  return [...Object.keys({ ...always, ...history }), ...checks.filter((name) => name === 'linearizable'), 'assertions']
}

function describeNetwork(program: Program): string {
  const { faults = {} } = program.definition
  const fate = isReliable(program) ? 'arrive before any timer fires' : 'may be late or lost'
  return `messages ${fate}, in any order, ${faults.duplicate === false ? 'never twice' : 'and may be duplicated'}`
}

function describeEnd({ search, stoppedBy }: SearchResult, bounds: Bounds): string {
  if (search.counterexample !== null) return 'found a failing trace'
  const complete = `complete to depth ${search.depth}`
  if (stoppedBy !== null) return `${stoppedBy === 'signal' ? 'interrupted' : `stopped at the ${stoppedBy} limit`}, ${complete}`
  const texts: Record<Cut, string> = {
    timers: `--timers ${bounds.timers}`,
    prune: 'prune',
    depth: `--depth ${bounds.depth}`,
    states: 'the default number of states',
  }
  const { cuts } = search
  return cuts.length === 0 ? `exhausted at depth ${search.depth}` : `${complete}, cut by ${cuts.map((cut) => texts[cut]).join(' and ')}`
}

function notesOf(program: Program, results: readonly SearchResult[]): string[] {
  const { definition, file } = program
  const skipped = unexploredRules(program)
  const unanswered = unansweredOperations(results.map(({ search }) => search))
  const clock =
    definition.faults?.clock === false
      ? 'the protocol reads the time, but all processes share one clock in this search, so bugs that need clock drift are not found'
      : 'the protocol reads the time, and this search lets clocks drift apart without limit, so code that relies on timing, such as a lease, can fail. For one shared clock, define faults: { clock: false }'
  return [
    ...unanswered.map((f) => `no "${f}" operation succeeded in any run, so its results were not checked`),
    ...(results.some(({ features }) => features.has('clock')) ? [clock] : []),
    ...(results.some(({ search }) => search.space.processes.hasSampled)
      ? ['only the lowest and highest values of a large random range were tried, so bugs that need a value in between are not found']
      : []),
    ...(results.some(({ search }) => search.space.processes.hasUnbranchedDraws)
      ? [
          'only one value was tried for each random number that came from node:crypto or an npm package, so bugs that need another value are not found',
        ]
      : []),
    ...(definition.lies === undefined
      ? []
      : ['Byzantine faults (lies) are not explored, so bugs that need a lying node are not found. Test them with "splitbrain sim"']),
    ...(file?.unproven
      ? [
          `the search assumes that ${file.unproven} keeps no state between handlers, which was tested but not proved. If it does keep state, the result may be wrong`,
        ]
      : []),
    ...(skipped.length > 0 ? [`this search does not check ${skipped.map((name) => `"${name}"`).join(', ')}`] : []),
  ]
}
