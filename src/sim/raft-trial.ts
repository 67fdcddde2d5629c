/** The trial of Raft mode: the atomic trial under Raft's invariants, with a per-seed subset of Raft's own limits, requests and scripted faults. */
import type { EndpointId } from '../machine/contract.ts'
import { type Random, seeded } from '../machine/random.ts'
import { SECOND } from '../machine/time.ts'
import type { Settings } from '../modes/mode.ts'
import type { Arena } from './arena.ts'
import { type AtomicScenario, drawAtomicScenario, leased } from './atomic-scenario.ts'
import { drawAtomicTrial } from './atomic-trial.ts'
import {
  chunksAreLost,
  configurationIsStranded,
  firstCommitIsSlow,
  followerCompactsAhead,
  offerComesLate,
  receiverRestarts,
} from './raft-faults.ts'
import { RaftMonitor } from './raft-invariants.ts'
import { readRaftStatus } from './raft-status.ts'
import type { ScriptedFault } from './scripted-fault.ts'
import type { Ask, DrawTrial } from './trial.ts'

/** The share of seeds that have each scripted fault, and the share in which transfers and changes of the members are drawn from the cluster's state. */
const SCRIPT_SHARE = 0.5
const ORDER_SHARE = 0.55
/** The share of seeds that have each tight limit. */
const LIMIT_SHARE = 0.12
/** Limits that a handful of clients never reach at their default values. */
const TIGHT_LIMITS: Settings = { 'uncommitted-limit': '60', inflight: '1', 'inflight-size': '60', 'snapshot-size': '300' }
/** Chunks that leave together share a datagram, so only the snapshot of a large store can arrive in part or out of order. */
const LARGE_STORE = { long: 0.6, settings: { 'snapshot-after': '10', 'keep-tail': '0', 'batch-size': '1kb' } } as const
const LARGE_STORE_SHARE = 0.15
/** Faults go on for up to this much longer in a seed whose clients have hardly had an answer. */
const EXTRA_CHAOS_US = 4 * SECOND
/** A register that is never deleted, or never compared, keeps a wrong value for longer. */
const OPTIONAL_OPERATIONS = ['cas', 'del'] as const

export const drawRaftTrial: DrawTrial = (mode, seed, changes) => {
  const random = seeded(`${seed}/raft`)
  const scenario = { ...varied(drawAtomicScenario(mode, seed), random), ...changes }
  const monitor = new RaftMonitor(scenario.nodes, scenario.spares)
  const trial = drawAtomicTrial(() => monitor, { copiesAreWhole: true, servesAsPredicted: true })(mode, seed, scenario)
  return Object.assign(trial, { order: drawOrder, aimedFaults: drawScripts(scenario.settings, monitor, random) })
}

function varied(drawn: AtomicScenario, random: Random): AtomicScenario {
  const order = random.chance(ORDER_SHARE) ? random.between(2, 6) : 0
  // A transfer is at its most dangerous under a lease.
  const scenario = order > 0 && drawn.settings.reads !== 'lease' && random.chance(0.5) ? leased(drawn) : drawn
  const limits = Object.entries(TIGHT_LIMITS).filter(() => random.chance(LIMIT_SHARE))
  const store = random.chance(LARGE_STORE_SHARE) ? LARGE_STORE : { long: scenario.long, settings: {} }
  return {
    ...scenario,
    settings: { ...scenario.settings, ...Object.fromEntries(limits), ...store.settings },
    long: store.long,
    faults: { ...scenario.faults, order },
    mostChaosUs: scenario.chaosUs + EXTRA_CHAOS_US,
    omitted: OPTIONAL_OPERATIONS.filter(() => random.chance(0.25)),
  }
}

function drawScripts(settings: Settings, monitor: RaftMonitor, random: Random): readonly ScriptedFault[] {
  const scripts = [
    configurationIsStranded(settings),
    firstCommitIsSlow(),
    ...receiverRestarts(),
    followerCompactsAhead(settings),
    chunksAreLost(),
  ]
  // Transfers are drawn per seed already.
  return [offerComesLate(settings, monitor), ...scripts.filter(() => random.chance(SCRIPT_SHARE))]
}

/** A request that the leader can grant. The shared mix names arbitrary nodes, so most of its transfers and promotions are refused. */
function drawOrder(random: Random, cluster: Pick<Arena, 'nodes' | 'leader'>): Ask | null {
  const leader = cluster.leader()
  if (leader?.state !== 'up') return null
  const { voters, learners, standbys } = readRaftStatus(leader.inspect({ what: 'status' }))
  const followers = voters.filter((id) => id !== leader.id)
  const outsiders = cluster.nodes.flatMap(({ id, state }) => (state === 'up' && !voters.includes(id) && !learners.includes(id) ? [id] : []))
  const choices: readonly (readonly [f: string, candidates: readonly EndpointId[]])[] = [
    ['transfer', followers],
    ['transfer', followers],
    ['promote', standbys],
    ['join', outsiders],
    ['leave', followers.length >= 2 ? [leader.id] : []],
  ]
  const possible = choices.filter(([, candidates]) => candidates.length > 0)
  if (possible.length === 0) return null
  const [f, candidates] = random.pick(possible)
  return { f, key: random.pick(candidates), value: null }
}
