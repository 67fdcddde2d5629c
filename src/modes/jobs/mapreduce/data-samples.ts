/** Bounded samples of the data of a job with inline input. Statuses carry them for the picture, and no message does. */
import { truncate } from '../../shared/value-truncation.ts'
import type { TaskTable } from './coordinator/task-table.ts'
import { type KeyGroup, parsePairs } from './map-reduce-functions.ts'

/** Only the first tasks of each kind are sampled. */
export const SAMPLED_TASKS = 4
/** The most keys of a task, and the most values of a key. */
const MAX_LENGTH = 6
const MAX_CHARACTERS = 12

export interface Sample<T> {
  readonly first: readonly T[]
  readonly count: number
}

export type RoutedGroup = readonly [...KeyGroup, reducer: number]

export interface SampledGroup {
  readonly key: string
  readonly values: Sample<string>
  /** The number of the reduce task that gets the key. */
  readonly reducer: number
}

/** What a worker has seen: the output of each map attempt, and the grouped input of each reduce attempt. */
export interface WorkerSamples {
  readonly execution: string
  readonly byAttempt: Readonly<Record<number, Sample<SampledGroup>>>
}

/** What the coordinator knows: the input of each map task, and the output of each reduce task. */
export interface JobSamples {
  readonly inputs: readonly string[]
  readonly outputs: readonly Sample<readonly [key: string, value: string]>[]
}

const shortText = (value: unknown): string => truncate(String(value), MAX_CHARACTERS)

function sampleOf<T, U>(all: readonly T[], shorten: (one: T) => U): Sample<U> {
  return { first: all.slice(0, MAX_LENGTH).map(shorten), count: all.length }
}

export function sampleGroups(groups: readonly RoutedGroup[]): Sample<SampledGroup> {
  return sampleOf(groups, ([key, values, reducer]) => ({ key: shortText(key), values: sampleOf(values, shortText), reducer }))
}

/** Returns null unless the job's input is inline. */
export function sampleJob(table: TaskTable): JobSamples | null {
  const { lines } = table.spec
  if (lines === null) return null
  const reduces = table.tasksOfKind('reduce').slice(0, SAMPLED_TASKS)
  return {
    inputs: lines.slice(0, SAMPLED_TASKS).map((text) => shortText(text.replaceAll('\n', ' '))),
    outputs: reduces.map(({ output }) => sampleOf(parsePairs(output ?? ''), ([key, value]) => [shortText(key), shortText(value)])),
  }
}
