/** Turns calls to the protocol's random source (`me.random`) into search branches: a handler runs once per combination of outcomes. */
import type { Random } from '../../protocol/public/types.ts'
import { seededRandom } from '../../protocol/random.ts'

/**
 * Limit on the combinations of random outcomes per handler call. Later draws come from a seeded generator, so that retry loops still end.
 */
const MAX_COMBINATIONS = 64
/** A random range of up to this many integers is tried in full. For a wider range, only the lowest and highest are tried. */
const MAX_FULL_RANGE = 5
const ALMOST_ONE = 1 - 2 ** -32

/** Calls `run` once per combination of random outcomes, and returns the results. Calls `onSample` if any outcome is skipped. */
export function forEachChoice<T>(run: (random: Random) => T, onSample: () => void): T[] {
  const results: T[] = []
  const path: { taken: number; readonly options: number }[] = []
  do {
    let draws = 0
    let combinations = 1
    let seeded: Random | undefined
    const choose = (options: number): number => {
      if (options <= 1) return 0
      if (combinations >= MAX_COMBINATIONS) {
        onSample()
        seeded ??= seededRandom('explore')
        return seeded.between(0, options - 1)
      }
      combinations *= options
      if (draws === path.length) path.push({ taken: 0, options })
      return path[draws++]?.taken ?? 0
    }
    const either = (low: number, high: number): number => {
      onSample()
      if (combinations < MAX_COMBINATIONS) return choose(2) === 0 ? low : high
      seeded ??= seededRandom('explore')
      return high === ALMOST_ONE ? seeded.next() : seeded.between(low, high)
    }
    results.push(
      run({
        next: () => either(0, ALMOST_ONE),
        between: (low, high) => (high - low < MAX_FULL_RANGE ? low + choose(high - low + 1) : either(low, high)),
        chance: (probability) => probability >= 1 || (probability > 0 && choose(2) === 1),
        pick: <I>(items: readonly I[]) => (items.length === 0 ? seededRandom(0).pick(items) : (items[choose(items.length)] as I)),
        shuffle: (items) => {
          const rest = [...items]
          return items.flatMap(() => rest.splice(choose(rest.length), 1))
        },
      }),
    )
    for (let last = path.at(-1); last !== undefined && ++last.taken === last.options; last = path.at(-1)) path.pop()
  } while (path.length > 0)
  return results
}

/** Returns a generator with the same outcomes, which appends to `draws` the floats from which `randomFrom` makes these outcomes. */
export function recordingDraws(random: Random, draws: number[]): Random {
  const record = (index: number, options: number): number => {
    draws.push((index + 0.5) / options)
    return index
  }
  return {
    next: () => draws[draws.push(random.next()) - 1] as number,
    between: (low, high) => low + record(random.between(low, high) - low, high - low + 1),
    chance: (probability) => draws[draws.push(random.chance(probability) ? 0 : ALMOST_ONE) - 1] === 0,
    pick: <I>(items: readonly I[]) => items[record(random.pick([...items.keys()]), items.length)] as I,
    shuffle: <I>(items: readonly I[]) => {
      const order = random.shuffle([...items.keys()])
      // Find the swaps of the Fisher-Yates shuffle that give this order.
      const places = [...items.keys()]
      for (let last = order.length - 1; last > 0; last--)
        places[record(places.indexOf(order[last] as number), last + 1)] = places[last] as number
      return order.map((index) => items[index] as I)
    },
  }
}

export interface Generators {
  readonly random: Random
  sampleRandom(): number
}

/**
 * Returns a generator that does not branch, and appends its floats to `draws`. Packages and `crypto` mostly draw ids, which would collide
 * if only the lowest and highest values were tried. `seed` is called at the first draw.
 */
export function sampledDraws(draws: number[], seed: () => string): () => number {
  let random: Random | undefined
  return () => {
    random ??= recordingDraws(seededRandom(seed()), draws)
    return random.next()
  }
}
