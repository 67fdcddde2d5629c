/** The search of `splitbrain chaos`: all kinds of seed and the guided searches that the mode has, interleaved by their counted work. */
import { availableParallelism } from 'node:os'
import type { SearchCounts } from '../../sim/search/search-types.ts'
import { sumOfCounts } from '../../sim/search/search-workers.ts'
import type { SimResult } from '../../sim/simulate.ts'
import { plural } from '../../util/plural.ts'
import { type GuidedFinding, GuidedLane, guidedLanes } from './guided-lane.ts'
import { endingLane, type Lane, openLanes, runLanes } from './lanes.ts'
import { type LaneSubject, type SeedLane, seedLanes } from './seed-lane.ts'

export interface WholeSearchOptions extends LaneSubject {
  /** The number of threads. Default: one per core. */
  readonly jobs?: number | undefined
  onProgress(text: string): void
}

export interface GuidedShare {
  readonly counts: SearchCounts
  /** The plain seeds that these searches ran between their guided runs. */
  readonly seeds: readonly SimResult[]
  readonly found: GuidedFinding | null
}

export interface SearchOutcome {
  /** At most one of the seeds and guided runs is a violation. */
  readonly results: readonly SimResult[]
  /** Null if the mode has no guided search. */
  readonly guided: GuidedShare | null
  readonly end: NonNullable<SeedLane['end']> | 'aborted'
}

export async function searchSeedsAndGuided(options: WholeSearchOptions): Promise<SearchOutcome> {
  const { jobs = availableParallelism(), signal } = options
  const ofSeeds = seedLanes(options)
  const ofGuided = guidedLanes(options)
  const onProgress = (): void => options.onProgress(describeProgress(outcomeSoFar(ofSeeds, ofGuided)))
  await runLanes([...ofSeeds, ...ofGuided], { jobs, signal, onProgress })
  return outcomeSoFar(ofSeeds, ofGuided)
}

function outcomeSoFar(ofSeeds: readonly SeedLane[], ofGuided: readonly GuidedLane[]): SearchOutcome {
  const lanes = [...ofSeeds, ...ofGuided]
  const ending = endingLane(lanes)
  const limitFor = (lane: Lane): number => (ending === undefined || lane === ending ? Number.POSITIVE_INFINITY : ending.position)
  const results = ofSeeds.flatMap((lane) => lane.resultsBefore(limitFor(lane)))
  const counts = sumOfCounts(ofGuided.map((lane) => lane.countsBefore(limitFor(lane))))
  const seeds = ofGuided.flatMap((lane) => lane.resultsBefore(limitFor(lane)))
  const found = ending instanceof GuidedLane ? ending.found : null
  const guided = ofGuided.length === 0 ? null : { counts, seeds, found }
  // A violation counts even if the search was cut short before it could rule out an earlier one.
  if (ending instanceof GuidedLane || ending?.end === 'violation') return { results, guided, end: 'violation' }
  if (openLanes(lanes).length > 0) return { results, guided, end: 'aborted' }
  if (ending !== undefined) return { results, guided, end: 'all-refused' }
  return { results, guided, end: ofSeeds.some(({ end }) => end === 'no-fit-seeds') ? 'no-fit-seeds' : 'work-done' }
}

function describeProgress({ results, guided }: SearchOutcome): string {
  if (guided === null) return plural(results.length, 'seed')
  return `${plural(results.length + guided.seeds.length, 'seed')}, ${plural(guided.counts.runs, 'guided run')}`
}
