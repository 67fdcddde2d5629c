/** Derives a search's bounds from the command-line flags, the protocol's `explore` and `faults` options, and the defaults. */

import { isNode } from '../protocol/endpoint-ids.ts'
import type { Request } from '../protocol/public/types.ts'
import { type Program, takesRequests } from '../user-protocol/resolved-definition.ts'
import { plural } from '../util/plural.ts'
import type { BoundFlags } from './bound-flags.ts'
import type { StartState } from './space/start-state.ts'

/** One operation of a client: a given request, any request with this name, or (null) any request of the workload. */
export type PlannedOperation = Request | string | null

export interface Bounds {
  readonly nodes: number
  /** For each client, the operations that it performs, in order. */
  readonly scripts: readonly (readonly PlannedOperation[])[]
  /** Upper bounds for one trace: on crashes (this field), timeouts (`timers`) and steps (`depth`). */
  readonly crashes: number
  readonly timers: number
  readonly depth: number
  /** The search goes no deeper once it has stored this many states. Infinity if the user set the depth or any bound flag. */
  readonly states: number
}

const DEFAULT_DEPTH = 100
const DEFAULT_STATES = 300_000

/**
 * Returns the bounds of each search to run, in order. By default there are several small searches, because a single one with both
 * concurrent clients and faults would hit the state limit within a few steps.
 */
export function planSearches(program: Program, flags: BoundFlags, start?: Pick<StartState, 'processes'>): Bounds[] {
  const { explore = {}, faults = {}, workload } = program.definition
  const depth = flags.depth ?? explore.depth
  const crashes = flags.crashes ?? explore.crashes
  const timers = flags.timers ?? explore.timers
  const base = {
    nodes: start === undefined ? (flags.nodes ?? explore.nodes ?? program.nodeCount) : [...start.processes.keys()].filter(isNode).length,
    crashes: crashes ?? (faults.crash === false && faults.wipe !== true ? 0 : 1),
    timers: timers ?? 2,
    depth: depth ?? DEFAULT_DEPTH,
    // Limit the number of states only with the default bounds. With that limit, wider bounds could make the search shallower, so that it
    // passes by mistake. Without it, a search that runs out of time or memory is undecided.
    states: depth === undefined && Object.keys(flags).length === 0 ? DEFAULT_STATES : Number.POSITIVE_INFINITY,
  }
  const clients = flags.clients ?? explore.clients
  const operations = flags.operations ?? explore.operations
  const any = (count: number, each: number): Bounds['scripts'] => Array.from({ length: count }, () => Array(each).fill(null))
  if (typeof operations === 'object') {
    const count = flags.clients ?? (flags.operations === undefined ? clients : undefined) ?? operations.length
    return [{ ...base, scripts: Array.from({ length: count }, (_, at) => operations[at % operations.length] ?? []) }]
  }
  if (!takesRequests(program, base.nodes)) return [{ ...base, scripts: any(clients ?? 0, 0) }]
  if (clients !== undefined || operations !== undefined) return [{ ...base, scripts: any(clients ?? 2, operations ?? 2) }]
  const isRegister = workload === undefined && 'put' in program.operations && 'get' in program.operations
  const concurrent = { ...base, crashes: crashes ?? 0, timers: timers ?? 0, scripts: [['put'], ['get', 'get']] }
  return [...(isRegister ? [concurrent] : []), { ...base, scripts: any(1, 2) }, { ...base, scripts: any(2, 2) }]
}

/** Whether every message arrives before any timer fires. */
export function isReliable({ definition: { faults = {} } }: Program): boolean {
  return faults.loss === false && faults.partition === false && faults.pause === false
}

export function describeBounds({ nodes, scripts, crashes, timers, depth, states }: Bounds): string {
  const nameOf = (planned: PlannedOperation): string => (typeof planned === 'string' ? planned : (planned?.f ?? 'any'))
  const operations = scripts.flat().length === 0 ? '' : ` (${scripts.map((script) => script.map(nameOf).join(',')).join('/')})`
  return [
    plural(nodes, 'node'),
    `${plural(scripts.length, 'client')}${operations}`,
    plural(crashes, 'crash', 'crashes'),
    plural(timers, 'timer'),
    `depth ${depth}${Number.isFinite(states) ? ` or ${states / 1000}k states` : ''}`,
  ].join(', ')
}
