/** Chooses the load of a round of `splitbrain chaos`. */
import type { Mode } from '../../protocol/mode.ts'
import { isOwnOperation } from '../../protocol/mode-commands.ts'
import type { Random } from '../../protocol/random.ts'
import type { SystemLimits } from '../commands/chaos/auto/system-limits.ts'

type Mix = Readonly<Record<string, number>>

/** An append shows a lost or repeated write for good, whereas the next put hides one. */
const KEYS: Mix = { get: 45, put: 20, append: 20, cas: 5, del: 2 }
const LOCKS: Mix = { lock: 20, renew: 3, unlock: 5 }
const QUEUES: Mix = { push: 10, take: 10, done: 8 }
const WATCHES: Mix = { watch: 10 }

/** Each side of a partition needs several clients, since a client that waits for a write cannot read. */
const CLIENTS = 8
const RATE = '60/s'
const KEY_COUNT = 3

/** Returns the command that starts the load. Consecutive seeds take the mode's mixes in turn. */
export function loadCommand(mode: Mode, { profile, failoverMs }: SystemLimits, seed: number, random: Random): string {
  // A client with a short timeout gives up during a fault and sends more. One with a long timeout retries across the failover.
  const timeout = `timeout=${Math.round(failoverMs * random.pick([0.4, 1.5, 2.5]))}ms`
  // A request over HTTP that times out counts as hung, and the driver chooses the requests.
  if (mode.load?.clients !== undefined) return `load start clients=${CLIENTS} rate=${RATE}`
  const common = `load start clients=${CLIENTS} rate=${RATE} ${timeout}`
  if (mode.load?.hasOwnWorkload === true) return common
  const mixes = profile.mixes ?? mixesOf(mode)
  const mix = mixes[Math.abs(seed) % mixes.length]
  return `${common} keys=${KEY_COUNT}${mix === undefined ? '' : ` mix=${mix}`}`
}

/** Returns no mix if the mode has operations of its own, which only its default mix knows. */
function mixesOf(mode: Mode): readonly string[] {
  if (hasOwnRequests(mode)) return []
  const offered = (mix: Mix): string[] =>
    Object.entries(mix).flatMap(([f, weight]) => (mode.operations.includes(f) ? `${f}:${weight}` : []))
  const { transactions } = mode.data ?? {}
  const keys = offered(KEYS).length > 1 ? offered(KEYS) : offered({ ...KEYS, add: 40 })
  const others = [...offered({ ...LOCKS, ...QUEUES, ...WATCHES }), ...(transactions === undefined ? [] : ['txn:90'])]
  return [...new Set([keys.join(','), [...keys, ...others].join(',')])].filter((mix) => mix !== '')
}

/** Whether the load sends operations that the mode defines, whose failures may be answers. */
export function hasOwnRequests(mode: Mode): boolean {
  const used = Object.entries(mode.load?.mix ?? {}).filter(([, weight]) => weight > 0)
  return mode.load?.hasOwnWorkload === true || used.some(([f]) => isOwnOperation(mode, f))
}
