/** What the short labs of `splitbrain chaos` have covered. The result lists only one that failed, and counts the others here. */

import { plural } from '../util/plural.ts'
import type { LabWarning } from './warning.ts'

/** The short labs of one action, or of several that overlap. */
export interface ShortLabCoverage {
  /** The actions with their nodes, such as `import n1`. */
  readonly name: string
  /** The names of the actions. */
  readonly actions: readonly string[]
  /** The steps of the first of these actions, in order. */
  readonly steps: readonly string[]
  /** The number of combinations of a step and a fault. */
  readonly combinations: number
  /** The number of combinations that got a verdict. */
  readonly covered: number
  /** The labs in which the step did not come, or the fault had no effect. */
  readonly missed: number
  /** The labs that have no verdict for another reason. */
  readonly undecided: number
}

type Count = 'combinations' | 'covered' | 'missed' | 'undecided'

export function shortLabLines(all: readonly ShortLabCoverage[] = []): string[] {
  const singles = all.filter(({ actions }) => actions.length === 1)
  const overlaps = all.filter(({ actions }) => actions.length > 1)
  const share = (some: readonly ShortLabCoverage[]): string => `${sumOf(some, 'covered')} of ${sumOf(some, 'combinations')}`
  const parts = [
    ...singles.map((one) => `${one.name} (${plural(one.steps.length, 'step')}) ${share([one])}`),
    ...(overlaps.length === 0 ? [] : [`overlapping actions ${share(overlaps)}`]),
  ]
  const missed = sumOf(all, 'missed')
  return [
    ...(parts.length === 0 ? [] : [`combinations of step and fault that short labs covered: ${parts.join(', ')}`]),
    ...(missed === 0
      ? []
      : [`  not counted: ${plural(missed, 'short lab')} in which the action did not reach its step, or the fault had no effect`]),
  ]
}

export function shortLabWarnings(all: readonly ShortLabCoverage[]): LabWarning[] {
  const undecided = sumOf(all, 'undecided')
  const unreached = all.filter(({ actions, covered, missed }) => actions.length === 1 && covered === 0 && missed > 0)
  const messages = [
    ...(undecided === 0 ? [] : [`${plural(undecided, 'short lab')} had no verdict. The lines with "?" above name each, with its reason`]),
    ...unreached.map(
      ({ name }) =>
        `no short lab of "${name}" reached its step. The action may do other work on each new cluster, or its steps were lines of something else`,
    ),
  ]
  return messages.map((message) => ({ code: 'undecided-short-labs', message }))
}

function sumOf(all: readonly ShortLabCoverage[], count: Count): number {
  return all.reduce((sum, one) => sum + one[count], 0)
}
