/** Chooses the faults of the second part of a round of `splitbrain chaos`. */
import { FAULT_KINDS, type FaultKind } from '../../protocol/mode-chaos.ts'
import type { Random } from '../../protocol/random.ts'
import { drawSwarm, isBackground } from '../commands/chaos/auto/swarm.ts'
import type { SystemLimits } from '../commands/chaos/auto/system-limits.ts'
import type { LoadShape } from './round-load.ts'

/** The second part has time for about four episodes. */
const MIN_MAIN_KINDS = 4
/** The first part always has partitions, and they can keep another fault from showing its effect. */
const PARTITION_CHANCE = 0.5

/** Returns the command that starts the faults. */
export function secondChaosCommand(limits: SystemLimits, seed: number, shape: LoadShape, random: Random): string {
  const kinds = secondKinds(limits, seed, shape, random)
  // The list needs a main kind, and a protocol may rule out all of them.
  const listed = kinds.every(isBackground) ? '' : ` kinds=${kinds.join(',')}`
  const delayed = shape === 'contended' && limits.excluded.delay === undefined ? ' with=delay' : ''
  return `chaos start faults=auto${listed}${delayed}`
}

/**
 * Takes the kinds that the first parts of this seed and the next both lack, so that any two consecutive rounds draw every kind. Those come
 * early in the list, since its end may not be reached.
 */
function secondKinds(limits: SystemLimits, seed: number, shape: LoadShape, random: Random): FaultKind[] {
  const allowed = random.shuffle(FAULT_KINDS).filter((kind) => limits.excluded[kind] === undefined)
  const first = drawSwarm(limits, Math.abs(seed))
  const next = drawSwarm(limits, Math.abs(seed + 1))
  const unused = allowed.filter((kind) => !first.includes(kind))
  const main: FaultKind[] = []
  const background: FaultKind[] = []
  const add = (kind: FaultKind): void => {
    const list = isBackground(kind) ? background : main
    if (allowed.includes(kind) && !list.includes(kind)) list.push(kind)
  }

  // A lost disk shows best on keys that are seldom overwritten. A cluster loses only one.
  if (shape === 'quiet' && unused.includes('wipe')) {
    add('wipe')
    // Slow links keep the node empty for longer, while it already serves.
    add('delay')
  }
  for (const kind of unused) if (!next.includes(kind)) add(kind)
  if (random.chance(PARTITION_CHANCE)) add('partition')
  const spare = [...unused, ...first].filter((kind) => !isBackground(kind) && kind !== 'partition' && kind !== 'wipe')
  for (const kind of spare) if (main.length < MIN_MAIN_KINDS) add(kind)
  // A power cut loses little unless the disks are slow.
  if (main.includes('powercut')) add('disk')
  add('lie')
  return [...main, ...background]
}
