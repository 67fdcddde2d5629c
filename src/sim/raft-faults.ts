/** Scripted faults of Raft mode: each strikes at one moment of a transfer, a change of members, an election or a snapshot. */
import type { EndpointId } from '../machine/contract.ts'
import { MS } from '../machine/time.ts'
import type { Settings } from '../modes/mode.ts'
import { readOptions } from '../modes/raft/settings.ts'
import { situations } from '../modes/raft/situations.ts'
import type { Arena } from './arena.ts'
import type { Endpoint } from './endpoint.ts'
import type { RaftMonitor } from './raft-invariants.ts'
import type { FaultScript, ScriptedFault } from './scripted-fault.ts'

/** A cut of this length loses the datagrams that are under way, unless they are among the late ones. */
const IN_FLIGHT_US = 40 * MS

/** The offer of a transfer is held back until the leader has given up. Then the leader stops hearing the others, and the offer arrives. */
export function offerComesLate(settings: Settings, monitor: RaftMonitor): ScriptedFault {
  const { electionMaxUs } = readOptions(settings)
  const play = ({ arena, random, after, trigger }: FaultScript): string | null => {
    const target = trigger === null ? null : monitor.transferTarget(trigger)
    if (trigger === null || target === null) return null
    // The first offer has left already and is lost. The leader repeats it with each heartbeat.
    arena.network.cut(trigger, target)
    arena.network.hold(trigger, target)
    after(IN_FLIGHT_US, () => arena.network.join(trigger, target))
    after(electionMaxUs + random.between(10, 300) * MS, () => {
      const others = othersThan(arena, trigger)
      for (const { id } of others) arena.network.cut(id, trigger)
      arena.releaseHeld()
      after(random.between(50, 400) * MS, () => {
        for (const { id } of others) arena.network.join(id, trigger)
      })
    })
    return `the offer of ${trigger} to ${target} comes late`
  }
  return { on: situations.transferOffered, chance: 0.8, play }
}

/** A leader's new configuration reaches nobody, or one follower, before the others elect another leader. */
export function configurationIsStranded(settings: Settings): ScriptedFault {
  const { electionMaxUs } = readOptions(settings)
  const play = ({ arena, random, after, trigger }: FaultScript): string | null => {
    if (trigger === null) return null
    const others = random.shuffle(othersThan(arena, trigger))
    const mates = others.splice(0, others.length >= 4 ? random.between(0, 1) : 0)
    if (others.length < 2) return null
    const few = [trigger, ...mates.map(({ id }) => id)]
    const links = few.flatMap((from) => others.map(({ id }) => [from, id] as const))
    for (const [from, to] of links) arena.network.cut(from, to)
    after(random.between(electionMaxUs, 2 * electionMaxUs), () => {
      for (const [from, to] of links) arena.network.join(from, to)
    })
    return `the new configuration stays with ${few.join(' ')}`
  }
  return { on: situations.configurationAppended, chance: 0.25, play }
}

/** A new leader's followers answer heartbeats at once, but their disks take long over its first entry. */
export function firstCommitIsSlow(): ScriptedFault {
  const play = ({ arena, random, after, trigger }: FaultScript): string | null => {
    if (trigger === null) return null
    const followers = othersThan(arena, trigger)
    const slowUs = random.between(150, 400) * MS
    for (const { id } of followers) arena.slowDisk(id, slowUs)
    after(IN_FLIGHT_US, () => {
      for (const { id } of followers) arena.slowDisk(id, 0)
    })
    return `the followers of ${trigger} sync its first entry ${slowUs / MS} ms late`
  }
  return { on: situations.leaderElected, chance: 0.4, play }
}

/** A follower dies between two chunks of a snapshot, or between the last chunk and the installation. */
export function receiverRestarts(): readonly ScriptedFault[] {
  const play = (script: FaultScript): string | null => {
    const receiver = script.arena.nodes.find(({ id, state }) => id === script.trigger && state === 'up')
    if (receiver === undefined) return null
    restartSoon(script, receiver)
    return `${receiver.id} dies while it receives a snapshot`
  }
  return [
    { on: situations.snapshotChunkReceived, chance: 0.1, play },
    { on: situations.snapshotReceived, chance: 0.4, play },
  ]
}

/** Some chunks of a snapshot are lost, and later ones arrive. */
export function chunksAreLost(): ScriptedFault {
  const play = ({ arena, random, after, trigger }: FaultScript): string | null => {
    const leader = arena.leader()
    if (trigger === null || leader === null) return null
    arena.network.cut(leader.id, trigger)
    after(random.between(1, 30) * MS, () => arena.network.join(leader.id, trigger))
    return `chunks of a snapshot for ${trigger} are lost`
  }
  return { on: situations.snapshotChunkReceived, chance: 0.2, play }
}

/** A follower compacts its log further than its leader, which misses its acknowledgements and so sends again what the snapshot covers. */
export function followerCompactsAhead(settings: Settings): ScriptedFault {
  const play = (script: FaultScript): string | null => {
    const { arena, random, after } = script
    const leader = arena.leader()
    const followers = arena.nodes.filter((node) => node !== leader && node.state === 'up')
    if (leader?.state !== 'up' || followers.length < 2) return null
    const follower = random.pick(followers)
    arena.set(leader, 'keep-tail', '5000')
    arena.set(follower, 'keep-tail', '0')
    arena.set(follower, 'snapshot-after', '1')
    arena.network.cut(follower.id, leader.id)
    after(random.between(100, 300) * MS, () => {
      arena.network.join(follower.id, leader.id)
      // The restart also restores the follower's settings.
      if (follower.state === 'up') restartSoon(script, follower)
      after(300 * MS, () => {
        if (leader.state === 'up') arena.set(leader, 'keep-tail', String(readOptions(settings).keepTail))
      })
    })
    return `${follower.id} compacts its log while ${leader.id} does not hear it`
  }
  return { weight: 2, play }
}

function restartSoon({ arena, random, after }: FaultScript, node: Endpoint): void {
  arena.crash(node, random.chance(0.3))
  after(random.between(1, 100) * MS, () => arena.restart(node))
}

/** Among the nodes that were ever started. */
function othersThan({ nodes }: Arena, id: EndpointId): readonly Endpoint[] {
  return nodes.filter((node) => node.id !== id && node.incarnation > 0)
}
