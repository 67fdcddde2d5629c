/** The part of `switchover` that all systems share: it checks the request, chooses the new leader, and waits until that one reports. */

import { Mutex } from 'async-mutex'
import type { EndpointId, Operation } from '../../protocol/machine.ts'
import type { MemberStatus, Outcome, ServerHost } from './types.ts'

const REPORT_TIMEOUT_MS = 10_000

export interface SwitchoverSteps {
  /** The nodes that can lead. Default: all. */
  readonly nodes?: readonly EndpointId[]
  /** Reads a node's status now, since the polled one may be older than the last command. */
  status(id: EndpointId): Promise<MemberStatus>
  /** Makes the follower `to` the leader in place of `from`. Both are running. */
  handOver(from: EndpointId, to: EndpointId): Promise<Outcome>
}

/** Returns the entry for `ServerSystem.commands`. `lock` keeps the command apart from the system's other operator commands. */
export function switchover(host: ServerHost, steps: SwitchoverSteps, lock = new Mutex()): (operation: Operation) => Promise<Outcome> {
  return ({ key }) => lock.runExclusive(() => run(host, steps, key === '' ? null : key))
}

export function refuse(why: string): Outcome {
  return { outcome: 'fail', code: 'refused', why }
}

/** Whether `test` becomes true in time. */
export function becomesTrue(host: ServerHost, test: () => boolean | Promise<boolean>, timeoutMs: number): Promise<boolean> {
  return host.waitUntil('a step of the switchover', test, timeoutMs).then(
    () => true,
    () => false,
  )
}

/** Returns the leader of the highest term, leaving out those that are known to be replaced. */
export function newestLeader(nodes: readonly EndpointId[], statusOf: (id: EndpointId) => MemberStatus | null): EndpointId | undefined {
  const termOf = (id: EndpointId): number => statusOf(id)?.term ?? 0
  return nodes.filter((id) => statusOf(id)?.isLeader === true && statusOf(id)?.deposed !== true).sort((a, b) => termOf(b) - termOf(a))[0]
}

async function run(host: ServerHost, steps: SwitchoverSteps, wanted: EndpointId | null): Promise<Outcome> {
  const { lead = 'leader', follow = 'follower' } = host.mode.topology?.leaderLabels ?? {}
  const { nodes = host.nodes } = steps
  const live = nodes.filter((id) => host.isLive(id))
  const statuses = new Map(await Promise.all(live.map(async (id) => [id, await steps.status(id).catch(() => null)] as const)))
  const from = newestLeader(live, (id) => statuses.get(id) ?? null)
  if (from === undefined) return refuse(`no ${lead} is running, and a switchover needs one`)
  if (wanted === from) return refuse(`${wanted} is already the ${lead}`)
  if (wanted !== null && !nodes.includes(wanted)) return refuse(`${wanted} cannot be the ${lead}; choose one of ${nodes.join(' ')}`)
  if (wanted !== null && !live.includes(wanted)) return refuse(`${wanted} is not running; restart or wake it first`)
  const offsetOf = (id: EndpointId): number => statuses.get(id)?.offset ?? 0
  const followers = live.filter((id) => statuses.get(id)?.isLeader === false && (statuses.get(id)?.problem ?? null) === null)
  if (wanted !== null && !followers.includes(wanted))
    return refuse(`${wanted} ${statuses.get(wanted)?.problem ?? `does not follow ${from}`}, so it cannot take over`)
  // A follower behind a new cut reports no problem yet, and may have the same offset as the others.
  const to = wanted ?? followers.filter((id) => host.isLinked(from, id)).sort((a, b) => offsetOf(b) - offsetOf(a))[0]
  if (to === undefined) return refuse(`no ${follow} can take over, because none is connected to ${from}`)
  if (!host.isLinked(from, to)) return refuse(`${to} cannot reach the ${lead} ${from}; heal the network first`)
  const outcome = await steps.handOver(from, to)
  if (outcome.outcome !== 'ok') return outcome
  // The writer address and the set `leader` go by the polled status.
  const hasReported = (): boolean => newestLeader(host.nodes, (id) => host.statusOf(id)) === to
  await host.waitUntil(`${to} to report that it is the ${lead}`, hasReported, REPORT_TIMEOUT_MS)
  return { ...outcome, node: to }
}
