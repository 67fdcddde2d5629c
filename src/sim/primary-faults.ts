/** Scripted faults of primary mode, for states that take several faults in the right order. */
import type { EndpointId } from '../machine/contract.ts'
import { MS, SECOND } from '../machine/time.ts'
import type { Settings } from '../modes/mode.ts'
import type { ServerStatus } from '../modes/primary/inspect.ts'
import { readOptions } from '../modes/primary/settings.ts'
import { situations } from '../modes/primary/situations.ts'
import { readMonitor, readStatus } from '../modes/primary/view.ts'
import type { Arena } from './arena.ts'
import type { Endpoint } from './endpoint.ts'
import { ADMIN, type FaultScript, type ScriptedFault } from './scripted-fault.ts'

type Play = (script: FaultScript, settings: Settings) => string | null

/** They talk to a primary that is cut off, so that its log grows. */
const STRAY_CLIENTS = ['c70', 'c71', 'c72', 'c73', 'c74', 'c75']
/** Only the stray clients write it. */
const STRAY_KEY = 'r9'
const POLL_US = 20 * MS

/** The primary is cut off but still asked. Meanwhile the lease is shortened or turned off for all others, and the deciding monitor restarts. */
export const leaseShortened: Play = (script, settings) => {
  const { arena, random, after } = script
  const old = servingPrimary(arena)
  if (old === null) return null
  const { silenceUs, pingUs } = readOptions(settings)
  const longUs = 2 * silenceUs + SECOND
  const short = random.pick(['off', `${(4 * pingUs) / MS}ms`])
  set(arena, 'lease', `${longUs / MS}ms`)
  after(3 * pingUs, () => {
    const rest = everyone(arena).filter((one) => one !== old)
    setLinks(arena, old, rest, 'cut')
    for (const one of rest) if (one.state === 'up') arena.set(one, 'lease', short)
    after(random.between(1, 2 * pingUs), () => bounce(script, decider(arena), random.chance(0.5)))
    after(longUs + silenceUs, () => {
      setLinks(arena, old, rest, 'join')
      set(arena, 'lease', settings.lease ?? 'off')
    })
  })
  return `${old.id} is cut off with a lease of ${longUs / MS} ms, then lease=${short}, and the monitor restarts`
}

/** The primary is cut off and appends entries that nobody else has, while another one takes over. Then `meanwhile` acts, and later all is healed. */
function deposeUnnoticed(script: FaultScript, settings: Settings, meanwhile: (old: Endpoint) => void): Endpoint | null {
  const { arena, after, ask } = script
  const old = servingPrimary(arena)
  if (old === null) return null
  const rest = everyone(arena).filter((one) => one !== old)
  const epoch = statusOf(old)?.epoch ?? 0
  setLinks(arena, old, rest, 'cut')
  for (const client of STRAY_CLIENTS)
    ask(client, { f: 'put', key: STRAY_KEY, value: `${client}.${arena.now()}`, via: old.id }, failoverUs(settings))
  const hasSuccessorAnswered = (): boolean =>
    arena.nodes.map(statusOf).some((now) => now?.serves === true && now.lastEpoch > epoch && now.answered === now.last)
  when(script, hasSuccessorAnswered, failoverUs(settings) + SECOND, () => {
    meanwhile(old)
    after(readOptions(settings).silenceUs, () => setLinks(arena, old, rest, 'join'))
  })
  return old
}

/** The monitors lose their disks while a deposed primary has the longest log, of an older epoch. */
export const monitorWipedAfterFailover: Play = (script, settings) => {
  const { arena } = script
  const old = deposeUnnoticed(script, settings, (old) => {
    for (const monitor of arena.helpers) {
      if (monitor.state !== 'down') arena.crash(monitor, false)
      arena.wipe(monitor)
    }
    for (const monitor of arena.helpers) arena.restart(monitor)
    setLinks(arena, old, arena.helpers, 'join')
  })
  return old === null ? null : `${old.id} is cut off and replaced, then the monitors lose their disks`
}

/** A deposed primary is asked for reads, and then reaches the other servers before it reaches a monitor. */
export const deposedPrimaryIsAsked: Play = (script, settings) => {
  const { arena, random, ask, after } = script
  const old = deposeUnnoticed(script, settings, (old) => {
    for (const [i, key] of ['r1', 'r2', 'n1'].entries()) ask(`c${76 + i}`, { f: 'get', key, value: null, via: old.id }, 300 * MS)
    after(random.between(10, 100) * MS, () => setLinks(arena, old, arena.nodes, 'join'))
  })
  return old === null ? null : `${old.id} is cut off and replaced, and is asked all the same`
}

/** Under failover=manual the primary dies or loses its disk, and an operator promotes any server, then a backup. */
export const manualFailover: Play = (script, settings) => {
  const { arena, random, after, ask, mayWipe } = script
  const old = servingPrimary(arena)
  if (old === null) return null
  const backup = random.pick(statusOf(old)?.map.backups ?? [])
  const promote = (key: EndpointId, done: () => void): void => {
    ask(ADMIN, { f: 'promote', key, value: null }, failoverUs(settings) + SECOND, done)
  }
  const wipes = mayWipe(old)
  set(arena, 'failover', 'manual')
  arena.crash(old, random.chance(0.5))
  if (wipes) arena.wipe(old)
  if (wipes) after(50 * MS, () => arena.restart(old))
  promote(random.pick([old.id, old.id, backup]), () => promote(backup, () => undefined))
  after(failoverUs(settings) + 1_200 * MS, () => {
    arena.restart(old)
    set(arena, 'failover', 'auto')
  })
  return `failover=manual, and ${old.id} ${wipes ? 'loses its disk' : 'dies'}`
}

/** The primary ships entries that its slow disk does not have yet, loses power, and is back before the monitor misses it. */
export const primaryLosesTail: Play = (script) => {
  const { arena, after } = script
  const old = servingPrimary(arena)
  if (old === null) return null
  arena.slowDisk(old.id, SECOND)
  after(200 * MS, () => {
    arena.slowDisk(old.id, 0)
    bounce(script, old, true)
  })
  return `the disk of ${old.id} stalls, then it loses power`
}

/** A backup falls behind and is removed. It may lose its disk, and is promoted as soon as it is back. */
export const backupFallsBehind: Play = (script, settings) => {
  const { arena, random, after, ask, mayWipe } = script
  const primary = servingPrimary(arena)
  if (primary === null) return null
  const id = random.pick(statusOf(primary)?.map.backups ?? [])
  const backup = arena.nodes.find((node) => node.id === id && node.state === 'up')
  if (backup === undefined) return null
  const apart = random.chance(0.5) ? [primary] : everyone(arena)
  setLinks(arena, backup, apart, 'cut')
  if (random.chance(0.5) && mayWipe(backup)) {
    arena.crash(backup, false)
    arena.wipe(backup)
    arena.restart(backup)
  }
  after(readOptions(settings).silenceUs + random.between(100, 500) * MS, () => {
    setLinks(arena, backup, apart, 'join')
    ask(ADMIN, { f: 'promote', key: id, value: null }, 2 * SECOND)
    if (random.chance(0.5)) after(random.between(1, 300) * MS, () => bounce(script, backup, true))
  })
  return `${id} falls behind, and is promoted when it is back`
}

/** The deciding monitor of three and the primary are cut off together, so the old monitor is asked for leases while the others elect a new one. */
export const monitorSplitsOff: Play = ({ arena, after }, settings) => {
  const [monitor, primary] = [decider(arena), servingPrimary(arena)]
  if (monitor === undefined || primary === null) return null
  const rest = everyone(arena).filter((one) => one !== monitor && one !== primary)
  for (const one of [monitor, primary]) setLinks(arena, one, rest, 'cut')
  after(failoverUs(settings) + 700 * MS, () => {
    for (const one of [monitor, primary]) setLinks(arena, one, rest, 'join')
  })
  return `${monitor.id} and ${primary.id} are cut off together`
}

/** The server that was just appointed is cut off before the monitor can confirm it. */
export function successorVanishes(settings: Settings): ScriptedFault {
  const play = ({ arena, after }: FaultScript): string | null => {
    const chosen = readMonitor(decider(arena)?.inspect({ what: 'status' }))?.map.primary
    const node = arena.nodes.find(({ id }) => id === chosen)
    if (node === undefined) return null
    for (const { id } of arena.helpers) arena.network.cut(node.id, id)
    after(readOptions(settings).silenceUs + 200 * MS, () => setLinks(arena, node, arena.helpers, 'join'))
    return `the monitor does not hear ${node.id}, which it has just appointed`
  }
  return { on: situations.primaryAppointed, chance: 0.4, play }
}

/** From the primary's last ping until a successor can be appointed. */
function failoverUs(settings: Settings): number {
  const { silenceUs, leaseUs } = readOptions(settings)
  return Math.max(silenceUs, Number.isFinite(leaseUs) ? leaseUs : 0)
}

function statusOf(node: Endpoint): ServerStatus | null {
  return node.state === 'up' ? readStatus(node.inspect({ what: 'status' })) : null
}

/** The primary, if it serves and has a backup that could replace it. */
function servingPrimary(arena: Arena): Endpoint | null {
  const primary = arena.leader()
  const status = primary === null ? null : statusOf(primary)
  return status?.serves === true && status.map.backups.length > 0 ? primary : null
}

function decider({ helpers }: Arena): Endpoint | undefined {
  return helpers.find((one) => one.state === 'up' && readMonitor(one.inspect({ what: 'status' }))?.role === 'monitor')
}

function everyone({ nodes, helpers }: Arena): readonly Endpoint[] {
  return [...nodes, ...helpers]
}

/** A process that is down or asleep misses the change, so processes may disagree. */
function set(arena: Arena, name: string, value: string): void {
  for (const one of everyone(arena)) if (one.state === 'up') arena.set(one, name, value)
}

function setLinks({ network }: Arena, one: Endpoint, others: readonly Endpoint[], change: 'cut' | 'join'): void {
  for (const { id } of others.filter((other) => other !== one)) {
    network[change](one.id, id)
    network[change](id, one.id)
  }
}

/** A crash, and a restart within 50 ms. */
function bounce({ arena, random, after }: FaultScript, process: Endpoint | undefined, powerCut: boolean): void {
  if (process?.state !== 'up') return
  arena.crash(process, powerCut)
  after(random.between(1, 50) * MS, () => arena.restart(process))
}

/** Runs `then` once the condition holds, or after `withinUs` at the latest. */
function when(script: FaultScript, holds: () => boolean, withinUs: number, then: () => void): void {
  script.after(POLL_US, () => (withinUs <= POLL_US || holds() ? then() : when(script, holds, withinUs - POLL_US, then)))
}
