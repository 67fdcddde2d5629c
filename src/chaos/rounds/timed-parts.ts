/** The parts of a round whose faults follow the failover time or a protocol's timers. The others follow the mode's timeouts, or a guess. */
import { BACK_OFFS, DRAWN_KINDS, type FaultKind, HELD_KINDS } from '../../protocol/mode-chaos.ts'
import { formatDuration } from '../../util/units.ts'
import { allows, chaosStart, hasLoad, knowsLeaders, type Round } from './round.ts'
import { faultsFor } from './round-faults.ts'
import { LATE_LOADS, lateLoad, longFaultLoad, timeoutFaultLoad } from './round-load.ts'
import { changeOfLoad, changeToPatientLoad, SECOND_PART_SHARE, turnCommands, untilServed, writeBack } from './round-parts.ts'
import { labSubject, RECOVERY_SECONDS, recoveryCommands } from './round-recovery.ts'

/** Where the lab cannot aim at a leader, further nodes get a long fault as long as all these faults together take no more than this. */
export const LONG_TURNS_MS = 180_000
/** No timeout of the system has a part in these kinds, so a round of them needs no long fault. */
const UNTIMED_KINDS: readonly FaultKind[] = ['damage', 'maintenance', 'promote', 'graceful-stop', 'rolling-restart']
const USUAL_LONG_KINDS: readonly FaultKind[] = ['partition', 'sleep', 'kill']
/** The faults of the other parts often outlast a failover that takes up to this multiple of their guess. */
const COVERED_SLOWNESS = 2
/** A round keeps its history in memory. */
const MAX_SLOW_SECONDS = 1800
/** The longest that `timeoutFaultPart` can take, in lengths of its fault: the gap, the fault, three waits for clients, and the checks. */
const MAX_TIMEOUT_PART_FAULTS = 2 + 6 * BACK_OFFS

interface LongFault {
  readonly kind: FaultKind
  readonly turns: number
}

export function longFaultParts(round: Round): string[] {
  const { holdMs, choices } = round
  if (holdMs === undefined) return []
  return longFaults(round).flatMap((fault, at) => [
    `# The failover time is ${formatDuration(choices.failoverMs ?? 0)}, and this fault lasts longer.`,
    ...changeOfLoad(round, () => longFaultLoad(round, holdMs, at)),
    ...heldFault(round, fault, holdMs),
  ])
}

export function extraFaultPart(round: Round): string[] {
  const { extraFaultMs } = round.choices
  const faults = longFaults(round)
  if (extraFaultMs === undefined || faults.length === 0 || round.limits.profile.isUserProtocol === true) return []
  return [
    '# This fault is for a timeout that is much longer than a failover.',
    ...changeOfLoad(round, () => lateLoad(round, LATE_LOADS.extraFault, extraFaultMs)),
    ...heldFault(round, { ...round.random.pick(faults), turns: 1 }, extraFaultMs),
  ]
}

/**
 * The extra fault of a user's protocol comes last, so that a seed keeps its other parts. It demands no service before it strikes, since a
 * protocol need not promise any.
 */
export function timeoutFaultPart(round: Round): string[] {
  const { choices, limits, mode, seed } = round
  const ms = choices.extraFaultMs
  const kinds = heldKinds(round)
  if (ms === undefined || kinds.length === 0 || limits.profile.isUserProtocol !== true) return []
  // Only a partition lets the victim go on serving, so every second round has one.
  const inTurn = kinds.length > 1 && kinds[0] === 'partition' ? kinds.slice(1).flatMap((kind) => ['partition', kind]) : kinds
  const { longestFaultMs = Number.POSITIVE_INFINITY, mustAnswer } = limits.profile
  // Together with a fault just before it, this one would act as a fault that the protocol does not allow.
  const needsGap = ms + round.seconds * 1000 > longestFaultMs
  const recoveryMs = Math.max(RECOVERY_SECONDS * 1000, mustAnswer?.withinMs ?? 0) + BACK_OFFS * ms
  return [
    "# This fault is for the protocol's timeouts.",
    ...(hasLoad(mode) ? changeOfLoad(round, () => timeoutFaultLoad(round, ms)) : []),
    ...(needsGap ? [`wait ${formatDuration(ms)}`] : []),
    ...turnCommands(round, `kinds=${inTurn[Math.abs(seed) % inTurn.length]} hold=${formatDuration(ms)}`, 1, ms),
    ...(hasLoad(mode) ? recoveryCommands(round, Math.ceil(recoveryMs / 1000)) : []),
  ]
}

function heldFault(round: Round, { kind, turns }: LongFault, holdMs: number): string[] {
  return [
    ...(kind === 'powercut' ? writeBack(round) : []),
    ...untilServed(round, 'before a long fault'),
    ...turnCommands(round, `kinds=${kind} hold=${formatDuration(holdMs)}`, turns, holdMs),
    ...changeToPatientLoad(round, 'inTurn'),
    ...recoveryCommands(round),
  ]
}

/** Plays whole episodes at the pace of a slow system, so that a second fault can meet its failover. */
export function slowEpisodesPart(round: Round): string[] {
  const seconds = slowEpisodesSeconds(round)
  if (seconds === 0) return []
  const drawn = round.random.shuffle(DRAWN_KINDS).filter((kind) => allows(round, kind))
  // The time suffices for only a few episodes, so the kinds that cause a failover come first.
  const kinds = new Set([...drawn.filter((kind) => HELD_KINDS.includes(kind)), ...drawn])
  const start = chaosStart(round, `kinds=${[...kinds].join(',')}`, `failover=${formatDuration(round.choices.failoverMs ?? 0)}`)
  return [
    '# These faults follow the failover time.',
    ...changeOfLoad(round, () => lateLoad(round, LATE_LOADS.slowEpisodes, seconds * 1000)),
    ...writeBack(round),
    ...faultsFor(round, start, seconds * 1000),
    ...changeToPatientLoad(round, 'inTurn'),
    ...recoveryCommands(round),
  ]
}

/** The part has room for as many failovers as the second part would have if the guess were right. */
function slowEpisodesSeconds(round: Round): number {
  const slowness = (round.choices.failoverMs ?? 0) / round.limits.failoverMs
  if (slowness <= COVERED_SLOWNESS || longFaults(round).length === 0) return 0
  return Math.min(MAX_SLOW_SECONDS, Math.ceil(SECOND_PART_SHARE * round.seconds * slowness))
}

/** Returns the time that a round's limit must allow for these parts. */
export function timedSeconds(round: Round): number {
  const turns = longFaults(round).reduce((sum, fault) => sum + fault.turns, 0)
  const extraMs = (round.choices.extraFaultMs ?? 0) * (round.limits.profile.isUserProtocol === true ? MAX_TIMEOUT_PART_FAULTS : 1)
  return Math.ceil((turns * (round.holdMs ?? 0) + extraMs) / 1000) + slowEpisodesSeconds(round)
}

/** Returns a partition, a pause and a crash, or else one other kind that the round allows. */
export function heldKinds(round: Round): FaultKind[] {
  const allowed = HELD_KINDS.filter((kind) => allows(round, kind))
  const usual = allowed.filter((kind) => USUAL_LONG_KINDS.includes(kind))
  return usual.length > 0 ? usual : allowed.slice(0, 1)
}

/** A single node has no failover. */
export function longFaults(round: Round): LongFault[] {
  const { mode, nodes, limits, choices, holdMs = 0 } = round
  // The faults of `inTurnPart` outlast a failover that is no slower than the guess.
  const needsTurns = !knowsLeaders(mode) && (choices.failoverMs ?? 0) > limits.failoverMs
  const turns = needsTurns ? Math.max(1, Math.min(nodes, Math.floor(LONG_TURNS_MS / holdMs))) : 1
  return (nodes === 1 ? [] : heldKinds(round)).map((kind) => ({ kind, turns: kind === 'sleep' ? 1 : turns }))
}

/** Comes last, so that the other parts can still find a violation. No fault follows the mark, so the claim fails. */
export function missingLongFaultPart(round: Round): string[] {
  if (!lacksLongFaults(round)) return []
  return [
    'mark',
    `# no verdict if this fails: no fault outlasted the failover time. Add one of ${HELD_KINDS.join(', ')} to the chosen faults`,
    `expect ${labSubject(round.mode, 'faults')} >= 1 within 1s`,
  ]
}

/** Whether the round must outlast a failover time, but has no kind of fault that can. */
export function lacksLongFaults(round: Round): boolean {
  const { holdMs, limits, nodes } = round
  const needsThem = (holdMs !== undefined || limits.profile.needsFailoverTime === true) && nodes > 1
  return needsThem && longFaults(round).length === 0 && !UNTIMED_KINDS.some((kind) => allows(round, kind))
}
