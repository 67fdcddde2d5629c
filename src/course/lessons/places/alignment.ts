/** Finds a student's place in another version of the lesson. */
import { isSameStop, type Outline, type Stop } from './outline.ts'
import type { Place } from './place.ts'

/** A command may occur in several blocks, so it says less about a place than a heading or a question does. */
const WEIGHTS: Readonly<Record<Stop['kind'], number>> = { question: 4, exercise: 4, heading: 3, task: 2, block: 1, unknown: 0 }

/** The indexes of one stop in the earlier outline and in today's. */
type Pair = readonly [earlier: number, today: number]

const isStep = ({ kind }: Stop): boolean => kind !== 'heading' && kind !== 'question'

/**
 * Returns the index of today's stop at which the student continues, or the outline's length. It lies after each question that she has
 * answered. If she had a step left, she has one left today.
 */
export function alignPlace({ outline, reached, answers }: Place, today: Outline): number {
  if (reached === outline.length) return today.length
  const afterAnswers = today.findLastIndex(({ kind, id }) => kind === 'question' && answers.has(id)) + 1
  const lastStep = outline.slice(reached).some(isStep) ? today.findLastIndex(isStep) : today.length
  return Math.min(Math.max(indexBetweenPairs(outline, reached, today), afterAnswers), Math.max(0, lastStep))
}

/** Between two stops that both versions have, the student has done the same share of the steps, rounded down. */
function indexBetweenPairs(earlier: Outline, reached: number, today: Outline): number {
  const pairs = commonStops(earlier, today)
  const [from, todayFrom] = pairs.findLast(([at]) => at < reached) ?? [0, 0]
  const [to, todayTo] = pairs.find(([at]) => at >= reached) ?? [earlier.length, today.length]
  if (to === reached) return todayTo
  const all = earlier.slice(from, to).filter(isStep).length
  const done = earlier.slice(from, reached).filter(isStep).length
  const steps = today.flatMap((stop, at) => (at >= todayFrom && at < todayTo && isStep(stop) ? at : []))
  const lastDone = steps[Math.floor((steps.length * done) / Math.max(1, all)) - 1] ?? -1
  return Math.max(lastDone + 1, pairs.some(([at]) => at < reached) ? todayFrom + 1 : 0)
}

/** Returns the common subsequence with the greatest weight. */
function commonStops(earlier: Outline, today: Outline): readonly Pair[] {
  // `best[i][j]` is the greatest weight of the stops from i and from j on.
  const best = earlier.map((): number[] => [])
  const weightFrom = (i: number, j: number): number => best[i]?.[j] ?? 0
  const weightOfPair = (i: number, j: number): number => {
    const stop = earlier[i]
    return stop !== undefined && isSameStop(stop, today[j]) ? WEIGHTS[stop.kind] + weightFrom(i + 1, j + 1) : -1
  }
  for (const [i, row] of [...best.entries()].reverse())
    for (let j = today.length - 1; j >= 0; j--) row[j] = Math.max(weightOfPair(i, j), weightFrom(i + 1, j), weightFrom(i, j + 1))
  const pairs: Pair[] = []
  for (let [i, j] = [0, 0]; i < earlier.length && j < today.length;) {
    if (weightFrom(i, j) === weightOfPair(i, j)) pairs.push([i++, j++])
    else if (weightFrom(i, j) === weightFrom(i, j + 1)) j++
    else i++
  }
  return pairs
}
