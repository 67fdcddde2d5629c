/** Chooses the loads of a round of `splitbrain chaos`. */

import { drawSwarm } from '../../lab/nemesis/auto/swarm.ts'
import type { SystemLimits } from '../../lab/nemesis/auto/system-limits.ts'
import { ROUND_LIMITS } from '../../protocol/mode-chaos.ts'
import { formatOpsRate } from '../../util/units.ts'
import type { Round } from './round.ts'
import { requestTimeoutMs, USUAL_CLIENTS } from './round-distance.ts'
import { firstMix, laterMix, MIXES, secondMix } from './round-mixes.ts'
import { hasOwnRequests, mustRecover } from './round-recovery.ts'

/** Where the lab cannot aim at a leader, each node needs clients of its own that read, and others that write. */
const CLIENTS_PER_NODE = 4
/** Each is a process, and more would starve the servers of a small computer. */
const MAX_CLIENT_PROGRAMS = 12
/** Operations per second. */
export const USUAL_RATE = 60
/** A wiped node is empty only briefly, and must get writes in that time. Elsewhere this rate overwrites too much. */
const RATE_FOR_WIPE = 120
const HIGHEST_RATE = 0
/** The second part of one round in this many runs at the highest rate. A default run of real servers has that many rounds. */
const PERIOD_OF_HIGHEST_RATE = 3

/** On one `contended` key, requests overlap. On many `quiet` keys, a lost write or delete is not overwritten before the final reads. */
export type LoadShape = 'contended' | 'quiet'

const KEYS = { first: 3, contended: 1, quiet: 60, inTurn: 3, moved: 6 }
/** No message overwrites another, so all parts share these queues. A client then declares none while a fault is under way. */
const QUEUES = 3
/** The positions of the later loads in a round. There are three crashes. */
const IN_TURN = 2
const FIRST_CRASH = 3
const DAMAGE = 6
const LONG_FAULTS = 7
/** A long fault gets the keys of one position for each such time, in which the usual load writes about as many. */
const MS_PER_QUIET_KEYS = 4_000
const MAX_LONG_POSITIONS = 10
/** A client of a node that does not answer gives up at most this often during a long fault, which bounds the writes of unknown outcome. */
const MAX_TIMEOUTS_PER_FAULT = 20
/** As many as the first part sends. */
const TIMEOUT_FAULT_REQUESTS = 1200

const SHORT_LAB_TIMEOUT_MS = 2_500

/** The clients' timeouts, in failovers. */
const TIMEOUTS = {
  /** A client with a short timeout gives up during a fault and sends more. One with a long timeout retries across the failover. */
  first: [0.4, 1.5, 2.5],
  /** With a shorter one, one key would collect more writes of unknown outcome than a checker can order. */
  usual: 2.5,
  /** A client of a node that is cut off must give up its write while the fault lasts, or it never reads there. */
  impatient: 1 / 3,
  /** A client program that misses its timeout is started again, which makes the others miss theirs. */
  impatientProgram: 2 / 3,
}

interface PartLoad {
  readonly keys: number
  /** The load's position in the round, from 0. */
  readonly position: number
  readonly mix: string | undefined
  readonly rate?: number
  readonly clients?: number
  /** In failovers. */
  readonly timeout?: number
}

export function firstLoad(round: Round): string {
  const timeout = round.random.pick(TIMEOUTS.first)
  return loadCommand(round, { keys: KEYS.first, position: 0, mix: firstMix(round), timeout })
}

export function secondLoad(round: Round): string {
  const { limits, seed } = round
  const shape = loadShapeOf(seed)
  const isFastest = limits.profile.usesHighestRate === true && seed % PERIOD_OF_HIGHEST_RATE === 0
  const usualRate = wipesQuietKeys(limits, seed) && round.mode.load?.hasOwnWorkload !== true ? RATE_FOR_WIPE : USUAL_RATE
  return loadCommand(round, { keys: KEYS[shape], position: 1, mix: secondMix(round, shape), rate: isFastest ? HIGHEST_RATE : usualRate })
}

export function impatientLoad(round: Round): string {
  const hasPrograms = round.limits.profile.offered !== undefined
  const perNode = CLIENTS_PER_NODE * round.nodes
  const clients = Math.max(USUAL_CLIENTS, Math.min(hasPrograms ? MAX_CLIENT_PROGRAMS : ROUND_LIMITS.maxClients, perNode))
  const timeout = hasPrograms ? TIMEOUTS.impatientProgram : TIMEOUTS.impatient
  return loadCommand(round, { keys: KEYS.inTurn, position: IN_TURN, mix: laterMix(round, MIXES.first), clients, timeout })
}

/** Returns a load on the keys of the first part or of the turns, with the usual timeout. */
export function patientLoad(round: Round, after: 'first' | 'inTurn'): string {
  const part = after === 'first' ? { position: 0, mix: firstMix(round) } : { position: IN_TURN, mix: laterMix(round, MIXES.first) }
  return loadCommand(round, { keys: KEYS[after], ...part })
}

/** Returns the load before the crash with this number, from 0. The more is written just before a crash, the more can be lost. */
export function burstLoad(round: Round, turn: number): string {
  return loadCommand(round, { keys: KEYS.quiet, position: FIRST_CRASH + turn, mix: laterMix(round, MIXES.burst), rate: HIGHEST_RATE })
}

/** Returns the load around the crash with this number. It has the keys of that crash's burst. */
export function quietLoad(round: Round, turn: number): string {
  return loadCommand(round, { keys: KEYS.quiet, position: FIRST_CRASH + turn, mix: laterMix(round, MIXES.reading) })
}

export function damageLoad(round: Round): string {
  return loadCommand(round, { keys: KEYS.quiet, position: DAMAGE, mix: laterMix(round, MIXES.first) })
}

/**
 * Returns the load during the long fault with this number, from 0. It has so many keys that most writes which a failover discards are not
 * overwritten before the final reads. A client with the usual timeout would send little to a deposed leader.
 */
export function longFaultLoad(round: Round, holdMs: number, turn: number, spacedForMs = holdMs): string {
  const timeout = Math.max(1, holdMs / MAX_TIMEOUTS_PER_FAULT / round.limits.failoverMs)
  const positionsFor = (ms: number): number =>
    round.choices.keys === undefined ? Math.min(MAX_LONG_POSITIONS, Math.ceil(ms / MS_PER_QUIET_KEYS)) : 1
  const position = LONG_FAULTS + turn * positionsFor(spacedForMs)
  return loadCommand(round, { keys: positionsFor(holdMs) * KEYS.quiet, position, mix: laterMix(round, MIXES.first), timeout })
}

/** The numbers of the loads whose keys follow those of the three long faults. */
export const LATE_LOADS = { slowEpisodes: 3, extraFault: 4, actions: 5, members: 6, restarts: 7 } as const

/** Returns such a load for faults of `ms`. The parts differ in length, so each has room for the most keys. */
export function lateLoad(round: Round, turn: number, ms: number): string {
  return longFaultLoad(round, ms, turn, Number.POSITIVE_INFINITY)
}

/** Returns the load during the extra fault of a user's protocol. A longer fault gets a lower rate, since such code may copy all its data in each step. */
export function timeoutFaultLoad(round: Round, ms: number): string {
  const rate = Math.max(ROUND_LIMITS.minRate, Math.min(USUAL_RATE, Math.ceil((TIMEOUT_FAULT_REQUESTS * 1000) / ms)))
  const timeout = Math.max(1, ms / MAX_TIMEOUTS_PER_FAULT / round.limits.failoverMs)
  const position = LONG_FAULTS + LATE_LOADS.extraFault * (round.choices.keys === undefined ? MAX_LONG_POSITIONS : 1)
  return loadCommand(round, { keys: KEYS.quiet, position, mix: laterMix(round, MIXES.first), rate, timeout })
}

/** Returns a late load on so few keys that one which an action moves is written during the move. */
export function busyLateLoad(round: Round, turn: number): string {
  const position = LONG_FAULTS + turn * (round.choices.keys === undefined ? MAX_LONG_POSITIONS : 1)
  return loadCommand(round, { keys: KEYS.moved, position, mix: laterMix(round, MIXES.first) })
}

/** Returns the load of a short lab: two clients for each node, since one may wait for a paused server, on a few keys. A client must give up a request while a brief fault lasts. */
export function shortLabLoad(round: Round): string {
  const clients = Math.min(USUAL_CLIENTS, 2 * round.nodes)
  const timeout = SHORT_LAB_TIMEOUT_MS / round.limits.failoverMs
  return loadCommand(round, { keys: KEYS.first, position: 0, mix: laterMix(round, MIXES.first), clients, timeout })
}

/** Returns the load under which the failover time is measured. Its many keys reach every shard. */
export function measurementLoad(round: Round, timeoutMs: number): string {
  const timeout = timeoutMs / round.limits.failoverMs
  return loadCommand(round, { keys: KEYS.quiet, position: 0, mix: laterMix(round, MIXES.first), timeout })
}

/** Whether one load runs through the whole round. New clients might wait for ever for what the old ones hold, such as a lock. */
export function keepsLoad({ mode, limits }: Round): boolean {
  return mode.driver === undefined && hasOwnRequests(mode) && (limits.profile.answers === 'some' || !mustRecover(mode))
}

export function loadShapeOf(seed: number): LoadShape {
  return seed % 2 === 0 ? 'quiet' : 'contended'
}

/** A lost disk shows best on quiet keys. A cluster loses only one, so the first part must not have drawn it. */
export function wipesQuietKeys(limits: SystemLimits, seed: number): boolean {
  if (loadShapeOf(seed) !== 'quiet' || limits.excluded.wipe !== undefined) return false
  return !drawSwarm(limits, Math.abs(seed)).includes('wipe')
}

function loadCommand(round: Round, part: PartLoad): string {
  const { mode, limits, choices } = round
  const { keys, position, mix, rate = USUAL_RATE, clients = USUAL_CLIENTS, timeout = TIMEOUTS.usual } = part
  const start = `load start clients=${choices.clients ?? clients} rate=${formatOpsRate(choices.rate ?? rate)}`
  // A request over HTTP that times out counts as hung, and the driver chooses the requests.
  if (mode.data?.http !== undefined) return start
  const timed = `${start} timeout=${requestTimeoutMs(round, limits.failoverMs * timeout)}ms`
  if (mode.load?.hasOwnWorkload === true) return timed
  const offersOnly = (...operations: string[]): boolean => limits.profile.offered?.every((f) => operations.includes(f)) === true
  const isBroker = offersOnly('push', 'take')
  // Transactions take new lists in each load by themselves.
  const firstKey = position === 0 || offersOnly('txn') || isBroker ? '' : ` first-key=${firstKeyOf(position, choices.keys)}`
  const offers = (f: string): boolean => mode.operations.includes(f) && limits.profile.offered?.includes(f) !== false
  // A lost append stays lost, so only a system without it needs keys that are written once.
  const once = offers('put') && !offers('append') && choices.keys === undefined ? ' once=on' : ''
  return `${timed} keys=${choices.keys ?? (isBroker ? QUEUES : keys)}${firstKey}${mix === undefined ? '' : ` mix=${mix}`}${once}`
}

/** Each part takes new keys, so as not to overwrite what an earlier one has lost. */
function firstKeyOf(position: number, chosenKeys: number | undefined): number {
  return 1 + (chosenKeys ?? KEYS.first) + (position - 1) * (chosenKeys ?? KEYS.quiet)
}
