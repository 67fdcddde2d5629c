/** What clients, the coordinator and workers say to each other about a job of many tasks. */
import type { EndpointId } from '../../machine/contract.ts'
import { isNode } from '../../machine/ids.ts'
import { bytes, flag, type Holds, isCount, listOf, maybe, messageParser, name, oneOf, type Shape, text } from '../led/shapes.ts'
import { type JobSpec, KINDS, type Kind } from './task-table.ts'

/** More tasks would not fit in the coordinator's table. */
export const MOST_MAPS = 200
export const MOST_REDUCERS = 32

/** Of what a map task made: which attempt has it, and where. */
export type Source = readonly [attempt: number, worker: EndpointId]

export interface Order {
  readonly attempt: number
  readonly kind: Kind
  readonly number: number
  /** How many attempts at it came before. */
  readonly before: number
  /** Of a map task. Null: its lines are in files. */
  readonly lines: string | null
  /** Of a reduce task: by map task. Null: that one runs again. */
  readonly sources: readonly (Source | null)[]
}

/** The job as its workers have to know it. Here `request` is the name of the execution, so that two executions never share a file. */
export type Terms = Omit<JobSpec, 'lines'>

export type ToCoordinator =
  /** A client asks for a job, and asks again until it hears how that ended. Called as every change that a council is asked for. */
  | { readonly type: 'change'; readonly request: string; readonly attempt: number; readonly f: string; readonly spec: JobSpec }
  | { readonly type: 'drop-job'; readonly request: string }
  /** A worker says how it is. `missing`: what a map task made, and it could not be fetched. */
  | {
      readonly type: 'report'
      readonly life: number
      readonly execution: string | null
      readonly ended: readonly Ended[]
      readonly missing: readonly number[]
    }

export interface Ended {
  readonly attempt: number
  readonly output: string | null
  /** Why the functions cannot do it; null: it is done. */
  readonly failure: string | null
}

export type Orders = {
  readonly type: 'orders'
  readonly terms: Terms | null
  readonly tasks: readonly Order[]
  readonly over: readonly number[]
}

export type ToWorker =
  /**
   * Answered by a report. `over`: attempts that nobody waits for any more. Without `terms` there is no job. `retired` names an execution that is over
   * for good: a worker leaves its execution for no other reason, since orders may be late or come from a deposed coordinator.
   */
  | (Orders & { readonly retired: string | null })
  /** One worker asks another one for a piece of what a map task made, from this byte on. */
  | { readonly type: 'fetch'; readonly execution: string; readonly attempt: number; readonly piece: number; readonly at: number }
  /** `size`: of the whole piece; null: this worker does not have it. */
  | {
      readonly type: 'piece'
      readonly execution: string
      readonly attempt: number
      readonly piece: number
      readonly at: number
      readonly bytes: Uint8Array
      readonly size: number | null
    }

export type JobState = 'waiting' | 'done' | 'failed'

export interface ToClient {
  readonly type: 'job-told'
  readonly request: string
  /** Null while the job waits for another one. */
  readonly execution: string | null
  readonly state: JobState
  readonly why: string
  readonly value: string
  readonly counts: Readonly<Record<string, number>>
}

function object(shape: Shape): Holds {
  return (value) =>
    typeof value === 'object' &&
    value !== null &&
    Object.entries(shape).every(([field, holds]) => holds((value as Readonly<Record<string, unknown>>)[field]))
}

const node: Holds = (value) => typeof value === 'string' && isNode(value)
const source: Holds = (value) => Array.isArray(value) && value.length === 2 && isCount(value[0]) && node(value[1])
const isReducers: Holds = (value) => isCount(value) && value >= 1 && value <= MOST_REDUCERS
const TERMS: Shape = { request: name, functions: text, reducers: isReducers, combine: flag, files: maybe(text), out: maybe(text) }
const ORDER: Shape = {
  attempt: isCount,
  kind: oneOf(KINDS),
  number: isCount,
  before: isCount,
  lines: maybe(text),
  sources: listOf(maybe(source), MOST_MAPS),
}

export const parseForCoordinator = messageParser<ToCoordinator>({
  change: { request: name, attempt: isCount, f: name, spec: object({ ...TERMS, lines: maybe(listOf(text, MOST_MAPS)) }) },
  'drop-job': { request: name },
  report: {
    life: isCount,
    execution: maybe(name),
    ended: listOf(object({ attempt: isCount, output: maybe(text), failure: maybe(text) }), 64),
    missing: listOf(isCount, MOST_MAPS),
  },
})

export const parseForWorker = messageParser<ToWorker>({
  orders: { terms: maybe(object(TERMS)), tasks: listOf(object(ORDER), 64), over: listOf(isCount, 1_000), retired: maybe(name) },
  fetch: { execution: name, attempt: isCount, piece: isCount, at: isCount },
  piece: { execution: name, attempt: isCount, piece: isCount, at: isCount, bytes, size: maybe(isCount) },
})

export const parseForClient = messageParser<ToClient>({
  'job-told': {
    request: name,
    execution: maybe(name),
    state: oneOf(['waiting', 'done', 'failed']),
    why: text,
    value: text,
    counts: object({}),
  },
})
