/** The scripts of the faults of processes, clocks and disks. */

import { isAppCopy } from '../../../application/app-spec.ts'
import { commandOn } from '../../../language/command-parts.ts'
import { compareIds, isNode } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { quote } from '../../../util/quoted-text.ts'
import { liveProcesses, peersOf } from '../../context/cluster-roles.ts'
import type { FaultScope } from './fault-scope.ts'
import { separate } from './network-faults.ts'
import { AMOUNT, CHANCE, FAILOVERS } from './tuning.ts'

/** Returns the victim, alone or with a minority, a majority or all of its group, or with every process. */
function drawVictims({ run, random, victim, victims, isHeld }: FaultScope, shareAlone: number): readonly EndpointId[] {
  if (victims === 'all') return liveProcesses(run)
  if (victims === 'each' || isHeld || random.chance(shareAlone)) return [victim]
  const group = [victim, ...random.shuffle(peersOf(run, victim))]
  const half = Math.floor(group.length / 2)
  return random.pick([group.slice(0, Math.max(1, half)), group.slice(0, half + 1), group, group, liveProcesses(run)])
}

/** Stops those of the processes that run. `option` follows their names. */
async function stop(scope: FaultScope, command: string, ids: readonly EndpointId[], option = ''): Promise<void> {
  const { run, spared } = scope
  const victims = liveProcesses(run).filter((id) => ids.includes(id) && !spared.has(id))
  if (victims.length === 0) return
  const names = victims.sort(compareIds).join(' ')
  if (!(await scope.inject(`${command} ${names}${option}`, commandOn(command === 'sleep' ? 'wake' : 'restart', victims)))) return
  const takesMajority = victims.length > 1 && 2 * victims.length > peersOf(run, scope.victim).length
  await (takesMajority ? scope.wait(FAILOVERS.withoutMajority) : scope.hold())
}

export function kill(scope: FaultScope): Promise<void> {
  return stop(scope, 'kill', drawVictims(scope, CHANCE.killsOne))
}

/** This fault stops one server only, since some clusters need an operator after all their servers have shut down, as Galera does. */
export function stopGracefully(scope: FaultScope): Promise<void> {
  const { run, random, victim } = scope
  return stop(scope, 'kill', [isAppCopy(victim) ? random.pick(run.cluster.ids) : victim], ' as=graceful')
}

/** If the victim is also cut off, it wakes to its clients' requests, and to no message that says what has changed. */
export async function pause(scope: FaultScope): Promise<void> {
  const { random, limits, victim } = scope
  const isCutOff = random.chance(CHANCE.wakesCutOff) && limits.excluded.partition === undefined
  await stop(isCutOff ? { ...scope, hold: () => separate(scope, [victim]).then(scope.hold) } : scope, 'sleep', [victim])
}

/** Real servers lose their power one at a time, unless `victims=all` is given. A round does that only after it has synced their older data. */
export function cutPower(scope: FaultScope): Promise<void> {
  const shareAlone = scope.run.mode.driver === undefined ? CHANCE.powerCutOfOne : 1
  return stop(scope, 'powercut', drawVictims(scope, shareAlone), tornOption(scope))
}

export function tornOption({ random }: FaultScope): string {
  return random.chance(CHANCE.tornWrite) ? ' torn' : ''
}

/** A cluster loses one disk at most, since the lab cannot tell when every system has copied the lost data again. */
export async function wipe(scope: FaultScope): Promise<void> {
  const { run, victim } = scope
  const isFirst = !run.history.recorder.faults().some(({ kind }) => kind === 'wipe')
  const isWhole = run.views().every(({ state }) => state === 'live')
  if (!isFirst || !isWhole || !isNode(victim)) return
  if (scope.victims === 'majority') await separatePeer(scope)
  await stop(scope, 'wipe', [victim])
}

/**
 * Cuts off one peer of the victim, which then misses writes. The partition ends as the wiped victim restarts, so the two can form a quorum
 * that lacks those writes. With more peers cut off, few writes to a key with three replicas would reach their quorum.
 */
async function separatePeer(scope: FaultScope): Promise<void> {
  const peers = peersOf(scope.run, scope.victim)
  if (peers.length === 0) return
  const inject: FaultScope['inject'] = (command, undo) => scope.inject(command, undo, 'partition')
  if (await separate({ ...scope, inject }, [scope.random.pick(peers)])) await scope.wait(FAILOVERS.whileMinorityIsOut)
}

/** Only one node of a cluster is ever damaged, since the lab cannot tell when its data are repaired. */
export async function damage({ run, random, victim, limits, inject }: FaultScope): Promise<void> {
  const node = run.cluster.ids.find((id) => run.injected.damaged.has(id)) ?? victim
  if (!isNode(node) || !liveProcesses(run).includes(node)) return
  const { damagedFiles } = limits.profile
  const file = damagedFiles === undefined ? '' : ` file=${quote(damagedFiles)}`
  const change = random.chance(CHANCE.damageFlips) ? 'flip' : 'truncate'
  if (await inject(`kill ${node}`, commandOn('restart', [node]), 'kill')) await inject(`disk ${node} ${change}${file}`)
}

export async function slowDisks(scope: FaultScope): Promise<void> {
  const { run, random, limits } = scope
  const names = run.cluster.ids.join(' ')
  const syncMs = Math.ceil((limits.failoverMs * random.between(...AMOUNT.slowDiskPercent)) / 100)
  await scope.inject(`disk ${names} slow=${syncMs}ms`, commandOn('disk', run.cluster.ids, 'ok'))
  await scope.hold()
}

export async function changeClock({ random, victim, limits, inject, hold }: FaultScope): Promise<void> {
  const { driftPercent = 0 } = limits.profile
  const drift = `drift=${random.chance(CHANCE.driftIsSlow) ? -driftPercent : driftPercent}%`
  const jump = `${random.pick(['+', '-'])}${random.between(...AMOUNT.clockJumpSeconds)}s`
  const drifts = driftPercent > 0 && random.chance(CHANCE.clockDrifts)
  await inject(`clock ${victim} ${drifts ? drift : jump}`, commandOn('clock', [victim], 'ok'))
  await hold()
}

/** A node that has lied once counts as faulty for the rest of the run. */
export async function lie({ run, random, victim, limits, inject, hold }: FaultScope): Promise<void> {
  const lies = run.mode.faults?.lies
  if (lies === undefined || !isNode(victim)) return
  const faulty = run.views().filter(({ id }) => lies.settingOf(id) in run.settings)
  const liar = faulty.length < (limits.profile.liars ?? 0) ? victim : random.pick(faulty).id
  if (faulty.some((view) => view.id === liar && view.lie !== undefined)) return
  if (await inject(`lie ${liar} ${random.pick(Object.keys(lies.kinds))}`, commandOn('honest', [liar]))) await hold()
}
