/** Scripted faults for Dynamo: procedures that the random mix and its few busy keys hardly ever reach. */
import type { EndpointId } from '../machine/contract.ts'
import { seeded } from '../machine/random.ts'
import { MS, SECOND } from '../machine/time.ts'
import { situations } from '../modes/dynamo/situations.ts'
import { statusOf } from '../modes/dynamo/status.ts'
import type { DynamoScenario } from './dynamo-scenario.ts'
import { ADMIN, type FaultScript, type ScriptedFault } from './scripted-fault.ts'

const DELETER: EndpointId = 'c70'
/** Each costs reads and writes at the end of the run. */
const MAX_COLD_KEYS = 3

export interface DynamoFaults {
  readonly scripts: readonly ScriptedFault[]
  /** Whether one of them changes the ring's members. */
  readonly changesMembers: boolean
}

export function drawDynamoFaults({ seed, aimedShare, nodes, spares, settings, fewestMembers, wipes }: DynamoScenario): DynamoFaults {
  if (aimedShare === 0) return { scripts: [], changesMembers: false }
  const random = seeded(`${seed}/dynamo-faults`)
  // The random mix counts the members itself, so a script changes them only where the mix does not.
  const mayLeave = spares.length === 0 && nodes.length > Math.max(2, Number(settings.n), fewestMembers) && settings.founders === 'together'
  const changesMembers = mayLeave && random.chance(0.5)
  const mayLoseAll = wipes !== 0 && spares.length === 0 && !changesMembers && Number(settings.n) > 1 && settings.founders === 'together'
  const scripts = [
    changesMembers && standInLeaves(),
    random.chance(0.6) && coldDelete(),
    random.chance(0.4) && syncPeerRestarts,
    mayLoseAll && random.chance(0.4) && allDisksLost(),
  ]
  return { scripts: scripts.filter((script) => script !== false), changesMembers }
}

function isolate({ arena, after }: FaultScript, node: EndpointId, forUs: number): void {
  const links = arena.nodes.flatMap(({ id }) => (id === node ? [] : [[id, node] as const, [node, id] as const]))
  for (const [from, to] of links) arena.network.cut(from, to)
  after(forUs, () => {
    for (const [from, to] of links) arena.network.join(from, to)
  })
}

/** A stand-in leaves the ring while the home of its hint stays away, so another node has to adopt the hint. Once a run. */
function standInLeaves(): ScriptedFault {
  let isPlayed = false
  return {
    on: situations.hintStored,
    play: (script) => {
      const standIn = script.arena.nodes.find(({ id }) => id === script.trigger)
      const [home] = Object.keys(statusOf(standIn?.inspect({ what: 'status' }))?.hints ?? {})
      if (isPlayed || standIn === undefined || home === undefined) return null
      isPlayed = script.ask(ADMIN, { f: 'leave', key: standIn.id, value: null }, 3 * SECOND)
      if (!isPlayed) return null
      isolate(script, home, script.random.between(1_500, 3_000) * MS)
      return `${standIn.id} leaves with a hint for ${home}, which is cut off`
    },
  }
}

/** A new key is written, deleted while a node is away, and then left alone: its tombstone gets old enough to be reaped. */
function coldDelete(): ScriptedFault {
  let keys = 0
  return {
    weight: 4,
    play: (script) => {
      const { arena, random, ask, after } = script
      const key = `cold${keys + 1}`
      if (keys >= MAX_COLD_KEYS || !ask(DELETER, { f: 'put', key, value: `${key} before its delete` }, 300 * MS)) return null
      keys++
      const { id } = random.pick(arena.nodes)
      after(350 * MS, () => {
        isolate(script, id, random.between(100, 1_000) * MS)
        ask(DELETER, { f: 'del', key, value: null }, SECOND)
      })
      return `${key} is written, and deleted while ${id} is cut off`
    },
  }
}

/** All nodes lose their disks, so that no source of a partition is whole. Once a run. */
function allDisksLost(): ScriptedFault {
  let isPlayed = false
  return {
    weight: 2,
    play: ({ arena, random, after }) => {
      if (isPlayed) return null
      isPlayed = true
      for (const node of arena.nodes) {
        if (node.state !== 'down') arena.crash(node, false)
        arena.wipe(node)
        after(random.between(1, 300) * MS, () => arena.restart(node))
      }
      return 'all nodes lose their disks'
    },
  }
}

/** All other nodes restart in the middle of a sync session, so quickly that the session does not time out. */
const syncPeerRestarts: ScriptedFault = {
  on: situations.syncExchange,
  chance: 0.1,
  play: ({ arena, trigger }) => {
    const others = arena.nodes.filter(({ id, state }) => id !== trigger && state === 'up')
    for (const node of others) {
      arena.crash(node, true)
      arena.restart(node)
    }
    return others.length === 0 ? null : `the peers of ${trigger} lose power for a moment`
  },
}
