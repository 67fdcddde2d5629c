/**
 * Chooses the kinds of fault for a series of episodes. As in swarm testing (Groce et al., 2012), a series uses only a few kinds, so that
 * each kind strikes often and no other kind always hides its effect.
 */
import { BACKGROUND_KINDS, DRAWN_KINDS, type FaultKind } from '../../../protocol/mode-chaos.ts'
import { seededRandom } from '../../../protocol/random.ts'
import type { SystemLimits } from './system-limits.ts'

/** Every swarm has those of these kinds that the system allows, because they test what it is built for. */
const CONSTANT_KINDS: readonly FaultKind[] = ['promote', 'partition', 'lie']
export const SWARM = { mainKinds: 4, backgroundKinds: 2, episodes: 10, perShuffle: 3 }

export const isBackground = (kind: FaultKind): boolean => BACKGROUND_KINDS.includes(kind)

/** Consecutive swarms take consecutive parts of one shuffled list, so that a few rounds together try every kind. */
export function drawSwarm({ excluded }: SystemLimits, number: number): FaultKind[] {
  const isAllowed = (kind: FaultKind): boolean => excluded[kind] === undefined
  const shuffled = seededRandom(`swarm/${Math.floor(number / SWARM.perShuffle)}`).shuffle(DRAWN_KINDS)
  const take = (count: number, ofBackground: boolean): FaultKind[] => {
    const kinds = shuffled.filter((kind) => isAllowed(kind) && !CONSTANT_KINDS.includes(kind) && isBackground(kind) === ofBackground)
    const start = ((number % SWARM.perShuffle) * count) % kinds.length
    return [...kinds.slice(start), ...kinds.slice(0, start)].slice(0, count)
  }
  return [...CONSTANT_KINDS.filter(isAllowed), ...take(SWARM.mainKinds, false), ...take(SWARM.backgroundKinds, true)]
}
