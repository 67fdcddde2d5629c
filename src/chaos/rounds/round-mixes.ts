/** Chooses the operations that the loads of a round of `splitbrain chaos` send, as values of `load start mix=`. */
import type { Round } from './round.ts'
import { hasOwnRequests } from './round-recovery.ts'

type Mix = Readonly<Record<string, number>>

export const MIXES = {
  /** An append shows a lost or repeated write for good, whereas the next put hides one. */
  first: { get: 45, put: 20, append: 20, cas: 5, del: 2 },
  contended: { get: 45, put: 25, append: 10, cas: 15, del: 5 },
  quiet: { get: 30, put: 35, append: 10, cas: 5, del: 25 },
  burst: { put: 60, append: 30 },
  /** Its reads find a lost put before the next one hides it. */
  reading: { get: 60, put: 15, append: 10 },
} satisfies Record<string, Mix>

const COORDINATION: Mix = { lock: 20, renew: 3, unlock: 5, push: 10, take: 10, done: 8, watch: 10 }
/** A message can be lost only while it waits in its queue, so a broker gets more than it gives. The final drain takes the rest. */
const MESSAGES: Mix = { push: 20, take: 15 }
const COUNTER: Mix = { add: 40 }
const TRANSACTIONS = 'txn:90'

/** Consecutive seeds take the mode's mixes in turn. Returns undefined for the mode's default mix. */
export function firstMix(round: Round): string | undefined {
  const { mode, limits, seed } = round
  const { mixes, offered } = limits.profile
  if (mixes !== undefined || (offered === undefined && hasOwnRequests(mode))) return mixInTurn(mixes ?? [], seed)
  const keys = keyWeights(round, MIXES.first)
  const all = [...keys, ...coordinationWeights(round), ...transactionWeights(round)].join(',')
  if (offered !== undefined) return all
  return mixInTurn([...new Set([keys.join(','), all])].filter(Boolean), seed)
}

/** Locks and queues gain from contention too. Transactions are left out, since they choose their own keys. */
export function secondMix(round: Round, shape: 'contended' | 'quiet'): string | undefined {
  if (hasOwnRequests(round.mode)) return ownMix(round)
  const keys = keyWeights(round, MIXES[shape])
  const others = shape === 'contended' || keys.length === 0 ? coordinationWeights(round) : []
  return [...keys, ...others].join(',') || undefined
}

/** Returns the mix of one of the later parts. A client program gets all its operations there, since each may keep its data differently. */
export function laterMix(round: Round, mix: Mix): string | undefined {
  if (hasOwnRequests(round.mode)) return ownMix(round)
  const others = round.limits.profile.offered === undefined ? [] : coordinationWeights(round)
  const weights = [...keyWeights(round, mix), ...others, ...transactionWeights(round)]
  // A store may write only with `cas`.
  return weights.join(',') || firstMix(round)
}

/** Only the mode knows its own operations. */
function ownMix({ limits, seed }: Round): string | undefined {
  return mixInTurn(limits.profile.mixes ?? [], seed)
}

function mixInTurn(mixes: readonly string[], seed: number): string | undefined {
  return mixes[Math.abs(seed) % mixes.length]
}

/** A store that has none of the mix's writes may be a counter. */
function keyWeights(round: Round, mix: Mix): string[] {
  const hasWrites = Object.keys(mix).some((f) => f !== 'get' && isOffered(round, f))
  const isCounter = !hasWrites || round.limits.profile.checks?.includes('counter') === true
  return offeredWeights(round, isCounter ? { ...mix, ...COUNTER } : mix)
}

function coordinationWeights(round: Round): string[] {
  const isBroker = round.limits.profile.checks?.includes('at-least-once') === true
  return offeredWeights(round, isBroker ? { ...COORDINATION, ...MESSAGES } : COORDINATION)
}

function offeredWeights(round: Round, mix: Mix): string[] {
  return Object.entries(mix).flatMap(([f, weight]) => (isOffered(round, f) ? `${f}:${weight}` : []))
}

function isOffered({ mode, limits }: Round, f: string): boolean {
  return (limits.profile.offered ?? mode.operations).includes(f)
}

function transactionWeights({ mode }: Round): string[] {
  return mode.data?.transactions === undefined ? [] : [TRANSACTIONS]
}
