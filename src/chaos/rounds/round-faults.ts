/** Chooses the faults of a round of `splitbrain chaos`. */

import { drawSwarm, isBackground } from '../../lab/nemesis/auto/swarm.ts'
import { DRAWN_KINDS, type FaultKind } from '../../protocol/mode-chaos.ts'
import { allows, chaosStart, type Round } from './round.ts'
import { loadShapeOf, wipesQuietKeys } from './round-load.ts'
import { labSubject, RECOVERY_SECONDS } from './round-recovery.ts'

/** The second part has time for about four episodes. */
const MIN_MAIN_KINDS = 4
/** Partitions can keep another fault from showing its effect, so one round in this many has none. */
const PERIOD_WITHOUT_PARTITIONS = 7
/** The second part of another round has partitions. */
const PARTITION_CHANCE = 0.5
/** The usual length of an episode with a partition and a wipe, in failovers. */
const WIPE_FAILOVERS = 5
/** The longest calm period before an episode, in failovers. */
const MAX_CALM_FAILOVERS = 4

export function firstFaultCommand(round: Round): string {
  const kinds = chosenKinds(round) ?? kindsWithoutPartitions(round) ?? (mustListKinds(round) ? firstKinds(round, round.seed) : null)
  return chaosStart(round, kinds === null ? '' : `kinds=${kinds.join(',')}`)
}

/** Whether `faults=auto` without a list could draw a kind that the round must not use. */
function mustListKinds(round: Round): boolean {
  return DRAWN_KINDS.some((kind) => round.unlistedLimits.excluded[kind] === undefined && !allows(round, kind))
}

/** Returns the kinds that the first part of this seed draws. */
function firstKinds(round: Round, seed: number): FaultKind[] {
  return drawSwarm(mustListKinds(round) ? round.limits : round.unlistedLimits, Math.abs(seed))
}

/** Returns the user's kinds in a random order, since the end of a list may not be reached. Null if the user has not chosen them. */
function chosenKinds(round: Round): FaultKind[] | null {
  const kinds = round.choices.faults?.filter((kind) => kind !== 'damage' || hasOnlyDamage(round))
  return kinds === undefined ? null : round.random.shuffle(kinds)
}

/** Whether the user has chosen no other main kind. Otherwise damage has a part of its own. */
export function hasOnlyDamage({ choices: { faults } }: Round): boolean {
  return faults?.every((kind) => kind === 'damage' || isBackground(kind)) === true
}

/** Returns null unless this round leaves out partitions. That needs a system which has them, and another main kind. */
function kindsWithoutPartitions(round: Round): FaultKind[] | null {
  if (round.seed % PERIOD_WITHOUT_PARTITIONS !== 0 || !allows(round, 'partition')) return null
  const kinds = firstKinds(round, round.seed).filter((kind) => kind !== 'partition')
  return kinds.every(isBackground) ? null : kinds
}

/** Returns the commands that run the faults of the second part for this many seconds, and end them. */
export function secondFaultCommands(round: Round, seconds: number): string[] {
  const { limits, seed } = round
  const chosen = chosenKinds(round)
  if (chosen !== null) return faultsFor(round, chaosStart(round, `kinds=${chosen.join(',')}`), seconds * 1000)
  const shape = loadShapeOf(seed)
  const kinds = secondKinds(round)
  const withDelay = limits.excluded.delay === undefined ? 'with=delay' : ''
  const others = kinds.filter((kind) => kind !== 'wipe')
  // The list needs a main kind, and a protocol may rule out all of them.
  const listed = others.every(isBackground) ? '' : `kinds=${others.join(',')}`
  const commands = faultsFor(round, chaosStart(round, listed, shape === 'contended' ? withDelay : ''), seconds * 1000)
  if (!kinds.includes('wipe')) return commands
  // A wipe comes last, when the disk has the new keys and little is overwritten any more. Slow links keep the node empty for longer.
  const wipeMs = Math.ceil(WIPE_FAILOVERS * limits.failoverMs)
  const victims = mayPartitionBeforeWipe(round) ? 'victims=majority' : ''
  return [...commands, ...faultsFor(round, chaosStart(round, 'kinds=wipe', withDelay, victims), wipeMs)]
}

/** A limit on the length of faults could end the episode after its partition, and before its wipe. */
function mayPartitionBeforeWipe(round: Round): boolean {
  return allows(round, 'partition') && kindsWithoutPartitions(round) === null && round.limits.profile.longestFaultMs === undefined
}

/** Returns the commands that run the faults of `start` for this time, and end them. */
export function faultsFor(round: Round, start: string, ms: number): string[] {
  const guard = untilFirstFault(round, ms)
  const time = ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`
  return [...(guard.length === 0 ? [] : ['mark']), start, `wait ${time}`, ...guard, 'chaos stop']
}

/** Chaos begins with a calm period, which a part of this length may not outlast. Returns the lines that then wait for a fault. */
export function untilFirstFault({ mode, limits, choices }: Round, partMs: number): string[] {
  const calmMs = MAX_CALM_FAILOVERS * Math.max(limits.failoverMs, choices.failoverMs ?? 0)
  if (partMs >= calmMs) return []
  const seconds = RECOVERY_SECONDS + Math.ceil(calmMs / 1000)
  return ['# no verdict if this fails: no fault struck', `expect ${labSubject(mode, 'faults')} >= 1 within ${seconds}s`]
}

/**
 * Takes the kinds that the first parts of this seed and the next both lack, so that any two consecutive rounds draw every kind. Those come
 * early in the list, since its end may not be reached.
 */
function secondKinds(round: Round): FaultKind[] {
  const { limits, seed, random } = round
  const allowed: FaultKind[] = random.shuffle(DRAWN_KINDS).filter((kind) => limits.excluded[kind] === undefined)
  const first = firstKinds(round, seed)
  const next = firstKinds(round, seed + 1)
  const unused = allowed.filter((kind) => !first.includes(kind))
  const main: FaultKind[] = []
  const background: FaultKind[] = []
  const add = (kind: FaultKind): void => {
    const list = isBackground(kind) ? background : main
    if (allowed.includes(kind) && !list.includes(kind)) list.push(kind)
  }

  if (wipesQuietKeys(limits, seed)) add('wipe')
  for (const kind of unused) if (!next.includes(kind)) add(kind)
  if (kindsWithoutPartitions(round) === null && random.chance(PARTITION_CHANCE)) add('partition')
  const spare = [...unused, ...first].filter((kind) => !isBackground(kind) && kind !== 'partition' && kind !== 'wipe')
  for (const kind of spare) if (main.length < MIN_MAIN_KINDS) add(kind)
  // A power cut loses little unless the disks are slow.
  if (main.includes('powercut')) add('disk')
  add('lie')
  return [...main, ...background]
}
