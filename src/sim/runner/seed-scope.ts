/** What valid seeds did not test: timers that no fault outlasted, and operations that were not served or not checked. */

import { plural } from '../../util/plural.ts'
import { boolean, fields, list, number, optional, text } from '../../util/schema.ts'
import type { Extent, ProtocolEvidence } from '../../verdict/protocol-evidence.ts'

const MAX_TIMERS = 10
const MAX_PRINTED_TIMERS = 3

export interface TimerLength {
  /** The name that the protocol gave the timer. */
  readonly name: string
  /** The timer's delay. */
  readonly ms: number
  /** A process that set it. */
  readonly node: string
  /** Set if a fault must outlast it: the protocol sets no bound on its faults, and the timer is not one that a long fault has caused. */
  readonly isRequired?: true | undefined
}

export interface UnknownEvent {
  /** The name of a rule or guarantee. */
  readonly rule: string
  /** The type of event that it reads. */
  readonly type: string
}

export interface UnservedOperation {
  /** The name of the operation. */
  readonly f: string
  /** In how many seeds no client got an answer after the faults. */
  readonly seeds: number
  /** The first of those seeds. */
  readonly firstSeed: number
  /** The code with which its last request ended there, unless that timed out. */
  readonly code?: string | undefined
  /** The key that was not served there, if other requests of the operation were. */
  readonly key?: string | undefined
}

/** Only the seeds of a protocol of the public API have a scope. An empty list is absent, unless noted. */
export interface SeedScope {
  /** Whether a check, rule or assertion had anything to judge in some seed. Absent if no seed ran to its end. */
  readonly hasJudged?: boolean
  /** The rules and guarantees that had nothing to judge in any seed. Present, even if empty, once a seed has run to its end. */
  readonly rulesNotJudged?: readonly string[]
  /** The operations that succeeded in no seed. Present, even if empty, once a seed has run to its end. */
  readonly neverSucceeded?: readonly string[]
  /** The events that a rule reads, although the protocol's code emits none of that type. */
  readonly unknownEvents?: readonly UnknownEvent[]
  /** The longest time for which a fault kept a process or a link out of service. */
  readonly longestFaultMs?: number
  /** The timers that are at least that long, the longest first. */
  readonly timersNotOutlasted?: readonly TimerLength[]
  /** The operations that were sent, and whose results no check, history rule or guarantee judges. */
  readonly notChecked?: readonly string[]
  /** The operations that got no response after the faults. */
  readonly notServed?: readonly UnservedOperation[]
  /** The operations in a list `recovers.mustAnswer` that the workload never sent. Present, even if empty, once a seed has checked that list. */
  readonly notSent?: readonly string[]
}

export interface WarningRule {
  /** Prints the warnings about runs without a violation, whose checks gave this exit code. Returns the command's exit code. */
  applyWarnings(code: number, scope: ProtocolEvidence, extent: Extent): number
}

export const SEED_SCOPE_FIELDS = {
  hasJudged: optional(boolean),
  rulesNotJudged: optional(list(text)),
  neverSucceeded: optional(list(text)),
  unknownEvents: optional(list(fields<UnknownEvent>({ rule: text, type: text }))),
  longestFaultMs: optional(number),
  timersNotOutlasted: optional(list(fields<TimerLength>({ name: text, ms: number, node: text, isRequired: optional(boolean) }))),
  notServed: optional(
    list(fields<UnservedOperation>({ f: text, seeds: number, firstSeed: number, code: optional(text), key: optional(text) })),
  ),
  notChecked: optional(list(text)),
  notSent: optional(list(text)),
}

export function mergeScopes(scopes: readonly SeedScope[]): SeedScope {
  const faultsMs = scopes.flatMap(({ longestFaultMs }) => longestFaultMs ?? [])
  const longestFaultMs = Math.max(0, ...faultsMs)
  const timers = scopes
    .flatMap(({ timersNotOutlasted = [] }) => timersNotOutlasted)
    .filter(({ ms }) => ms >= longestFaultMs)
    .sort((a, b) => b.ms - a.ms)
  const ofEachName = [...Map.groupBy(timers, ({ name }) => name).values()].flatMap(
    (same) => same.find(({ isRequired }) => isRequired) ?? same.slice(0, 1),
  )
  const timersNotOutlasted = ofEachName.slice(0, MAX_TIMERS)
  const unserved = scopes.flatMap(({ notServed = [] }) => notServed)
  const notServed = [...Map.groupBy(unserved, ({ f }) => f).values()].map((parts) => ({
    ...parts.reduce((first, part) => (part.firstSeed < first.firstSeed ? part : first)),
    seeds: parts.reduce((sum, { seeds }) => sum + seeds, 0),
  }))
  const notChecked = [...new Set(scopes.flatMap((scope) => scope.notChecked ?? []))].sort()
  const notSent = inAll(scopes.map((scope) => scope.notSent))
  const rulesNotJudged = inAll(scopes.map((scope) => scope.rulesNotJudged))
  const neverSucceeded = inAll(scopes.map((scope) => scope.neverSucceeded))
  const events = scopes.flatMap((scope) => scope.unknownEvents ?? [])
  const unknownEvents = [...new Map(events.map((event) => [event.type, event])).values()]
  const judged = scopes.flatMap(({ hasJudged }) => hasJudged ?? [])
  return {
    ...(judged.length > 0 && { hasJudged: judged.includes(true) }),
    ...(rulesNotJudged && { rulesNotJudged }),
    ...(neverSucceeded && { neverSucceeded }),
    ...(unknownEvents.length > 0 && { unknownEvents }),
    ...(faultsMs.length > 0 && { longestFaultMs }),
    ...(timersNotOutlasted.length > 0 && { timersNotOutlasted }),
    ...(notChecked.length > 0 && { notChecked }),
    ...(notServed.length > 0 && { notServed }),
    ...(notSent && { notSent }),
  }
}

/** Returns the names that are in each list, or undefined if there is no list. */
function inAll(lists: readonly (readonly string[] | undefined)[]): readonly string[] | undefined {
  const [first, ...others] = lists.filter((names) => names !== undefined)
  return first?.filter((name) => others.every((names) => names.includes(name)))
}

export function formatScope(scope: SeedScope): string[] {
  const { longestFaultMs = 0, timersNotOutlasted = [], notChecked = [], notServed = [], notSent = [] } = scope
  const lines = notServed.map(({ f, seeds, firstSeed, code, key }) => {
    const everyone = code === undefined ? 'from any client' : 'for every client'
    const fate = `${code === undefined ? 'gets no answer' : `ends with ${code}`}, ${key === undefined ? everyone : `for a key such as ${key}`}`
    const advice = `If it must be answered, set recovers: { mustAnswer: ['${f}'] }`
    return `not served: after the faults of ${plural(seeds, 'seed')} (first: ${firstSeed}), ${f} ${fate}. ${advice}`
  })
  if (notChecked.length > 0)
    lines.push(`not checked: the results of ${notChecked.join(', ')}. The protocol defines no check, history rule or guarantee for them`)
  if (notSent.length > 0) lines.push(`not tested: recovers.mustAnswer names ${notSent.join(', ')}, which the workload never sent`)
  if (timersNotOutlasted.length === 0) return lines
  const names = timersNotOutlasted.slice(0, MAX_PRINTED_TIMERS).map(({ name, ms, node }) => `${name} (${formatMs(ms)}, on ${node})`)
  const more = timersNotOutlasted.length - names.length
  const timers = `${names.length === 1 ? 'timer' : 'timers'} ${names.join(', ')}${more > 0 ? ` and ${more} more` : ''}`
  return [
    ...lines,
    `not tested: no fault outlasted the ${timers}. The longest lasted ${formatMs(longestFaultMs)}. Run more seeds, or allow longer faults with faults.long and faults.longestMs`,
  ]
}

function formatMs(ms: number): string {
  return ms < 1000 ? `${Math.round(ms)} ms` : `${Number((ms / 1000).toFixed(1))} s`
}
