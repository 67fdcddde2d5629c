/** Chooses the loads of a round of `splitbrain chaos`. */
import type { Mode } from '../../protocol/mode.ts'
import { isOwnOperation } from '../../protocol/mode-commands.ts'
import type { Random } from '../../protocol/random.ts'
import { drawSwarm } from '../commands/chaos/auto/swarm.ts'
import type { SystemLimits } from '../commands/chaos/auto/system-limits.ts'

type Mix = Readonly<Record<string, number>>

/** An append shows a lost or repeated write for good, whereas the next put hides one. */
const KEYS: Mix = { get: 45, put: 20, append: 20, cas: 5, del: 2 }
const LOCKS: Mix = { lock: 20, renew: 3, unlock: 5 }
const QUEUES: Mix = { push: 10, take: 10, done: 8 }
const WATCHES: Mix = { watch: 10 }
const COORDINATION: Mix = { ...LOCKS, ...QUEUES, ...WATCHES }

/** Each side of a partition needs several clients, since a client that waits for a write cannot read. */
const CLIENTS = 8
const RATE = '60/s'
/** A wiped node is empty only briefly, and must get writes in that time. Elsewhere this rate overwrites too much. */
const RATE_FOR_WIPE = '120/s'
const KEY_COUNT = 3

/** On one `contended` key, requests overlap. On many `quiet` keys, a lost write or delete is not overwritten before the final reads. */
export type LoadShape = 'contended' | 'quiet'

const SHAPES: Readonly<Record<LoadShape, { readonly keys: number; readonly mix: Mix }>> = {
  contended: { keys: 1, mix: { get: 45, put: 25, append: 10, cas: 15, del: 5 } },
  quiet: { keys: 60, mix: { get: 30, put: 35, append: 10, cas: 5, del: 25 } },
}
/** In failovers. With a shorter timeout, one key would collect more writes of unknown outcome than a checker can order. */
const SECOND_TIMEOUT = 2.5

/** Returns the command that starts the load of the first part. Consecutive seeds take the mode's mixes in turn. */
export function loadCommand(mode: Mode, { profile, failoverMs }: SystemLimits, seed: number, random: Random): string {
  // A client with a short timeout gives up during a fault and sends more. One with a long timeout retries across the failover.
  const timeout = `timeout=${Math.round(failoverMs * random.pick([0.4, 1.5, 2.5]))}ms`
  // A request over HTTP that times out counts as hung, and the driver chooses the requests.
  if (mode.load?.clients !== undefined) return `load start clients=${CLIENTS} rate=${RATE}`
  const common = `load start clients=${CLIENTS} rate=${RATE} ${timeout}`
  if (mode.load?.hasOwnWorkload === true) return common
  const mix = mixInTurn(profile.mixes ?? mixesOf(mode), seed)
  return `${common} keys=${KEY_COUNT}${mix === undefined ? '' : ` mix=${mix}`}`
}

export function loadShapeOf(seed: number): LoadShape {
  return seed % 2 === 0 ? 'quiet' : 'contended'
}

/** A lost disk shows best on quiet keys. A cluster loses only one, so the first part must not have drawn it. */
export function wipesQuietKeys(limits: SystemLimits, seed: number): boolean {
  if (loadShapeOf(seed) !== 'quiet' || limits.excluded.wipe !== undefined) return false
  return !drawSwarm(limits, Math.abs(seed)).includes('wipe')
}

/** Returns the command that starts the load of the second part. It takes new keys, so as not to overwrite what the first part has lost. */
export function secondLoadCommand(mode: Mode, limits: SystemLimits, seed: number): string {
  const { profile, failoverMs } = limits
  if (mode.load?.clients !== undefined) return `load start clients=${CLIENTS} rate=${RATE}`
  const timeout = `timeout=${Math.round(failoverMs * SECOND_TIMEOUT)}ms`
  if (mode.load?.hasOwnWorkload === true) return `load start clients=${CLIENTS} rate=${RATE} ${timeout}`
  const shape = loadShapeOf(seed)
  const { keys } = SHAPES[shape]
  const rate = wipesQuietKeys(limits, seed) ? RATE_FOR_WIPE : RATE
  const common = `load start clients=${CLIENTS} rate=${rate} ${timeout} keys=${keys} first-key=${KEY_COUNT + 1}`
  const mix = hasOwnRequests(mode) ? mixInTurn(profile.mixes ?? [], seed) : secondMixOf(mode, shape)
  return mix === undefined ? common : `${common} mix=${mix}`
}

/** Locks and queues gain from contention too. Transactions stay in the first part, since they choose their own keys. */
function secondMixOf(mode: Mode, shape: LoadShape): string | undefined {
  const keys = keyWeights(mode, SHAPES[shape].mix)
  const others = shape === 'contended' || keys.length === 0 ? offeredWeights(mode, COORDINATION) : []
  return [...keys, ...others].join(',') || undefined
}

function mixInTurn(mixes: readonly string[], seed: number): string | undefined {
  return mixes[Math.abs(seed) % mixes.length]
}

/** Returns no mix if the mode has operations of its own, which only its default mix knows. */
function mixesOf(mode: Mode): readonly string[] {
  if (hasOwnRequests(mode)) return []
  const keys = keyWeights(mode, KEYS)
  const others = [...offeredWeights(mode, COORDINATION), ...(mode.data?.transactions === undefined ? [] : ['txn:90'])]
  return [...new Set([keys.join(','), [...keys, ...others].join(',')])].filter((mix) => mix !== '')
}

/** A store that has none of the mix's writes may be a counter. */
function keyWeights(mode: Mode, mix: Mix): string[] {
  const offered = offeredWeights(mode, mix)
  return offered.length > 1 ? offered : offeredWeights(mode, { ...mix, add: 40 })
}

function offeredWeights(mode: Mode, mix: Mix): string[] {
  return Object.entries(mix).flatMap(([f, weight]) => (mode.operations.includes(f) ? `${f}:${weight}` : []))
}

/** Whether the load sends operations that the mode defines, whose failures may be answers. */
export function hasOwnRequests(mode: Mode): boolean {
  const used = Object.entries(mode.load?.mix ?? {}).filter(([, weight]) => weight > 0)
  return mode.load?.hasOwnWorkload === true || used.some(([f]) => isOwnOperation(mode, f))
}
