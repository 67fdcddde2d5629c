/** V8's settings for running many seeds, or labs on a simulated computer. They change only speed and memory. */
import { setFlagsFromString } from 'node:v8'

/** The heap limits of a seed worker. A large young generation means fewer garbage collections. */
export const SEED_WORKER_HEAP = { maxYoungGenerationSizeMb: 96 }

/**
 * A seed spreads its time over more than a thousand functions. With less inlining V8 compiles them much sooner, and they run no slower. Few
 * objects survive a collection, so helper threads for it cost more than they save.
 *
 * The limit for one function, `--max-inlined-bytecode-size`, must stay: V8 aborts if it shrinks during a background compilation.
 */
const FLAGS = ['--max-inlined-bytecode-size-cumulative=150', '--no-parallel-scavenge']

/** Sets the flags for the whole process. Call it once the code is loaded, since V8 rejects its code cache after a flag has changed. */
export function tuneV8ForSeeds(): void {
  for (const flag of FLAGS) setFlagsFromString(flag)
}

/** V8 lets a heap grow to four times its live data, which would take a guided search beyond the memory that it states. */
export function limitHeapGrowth(): void {
  setFlagsFromString('--heap-growing-percent=60')
}
