/** Tells a `FaultWatch` whether a fault of links, disks or clocks has met anything. */
import type { NetworkPlan } from '../../network/fault-plan.ts'
import { FAULT_RULES, type FaultRule, isRuleActive, type TouchCounts } from '../../network/types.ts'
import { isUserClient } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { ClockFault, DiskFault } from '../../runtime/process/ipc-messages.ts'
import type { FaultEffect } from '../run/fault-watch.ts'
import { hasInvocation } from '../run/history-queries.ts'
import type { Run } from '../run/run.ts'

export const NETWORK_ADVICE = 'affected no message, or ended at once. While it lasts, send requests over its links or add a "wait"'
export const DISK_ADVICE = 'met no write. While it lasts, send a write that this disk must store'
export const CLOCK_ADVICE = 'changed no clock, or ended at once. While it lasts, send requests or add a "wait"'

type RuleOfLink = readonly [from: string, to: string, rule: FaultRule]

/** `alone` is a plan with only this fault. The effect's first use must follow the fault's arrival at the relay. */
export function networkEffect({ network, plan, history, load }: Run, alone: NetworkPlan): FaultEffect {
  let baseline: TouchCounts | null = null
  const rulesOfFault = (): readonly RuleOfLink[] => {
    const endpoints = [...new Set([...alone.endpoints, ...plan.endpoints])]
    return endpoints.flatMap((from) =>
      endpoints.flatMap((to) => {
        const rules = alone.rules(from, to)
        return FAULT_RULES.filter((rule) => isRuleActive(rules, rule)).map((rule): RuleOfLink => [from, to, rule])
      }),
    )
  }
  const isInForce = (): boolean => rulesOfFault().some(([from, to, rule]) => isRuleActive(plan.rules(from, to), rule))
  return {
    isInForce,
    // The repair of the fault has fetched the relay's counts.
    refresh: () => (isInForce() ? network.apply([]) : undefined),
    hasStruck(hadTime) {
      baseline ??= network.touched()
      const rules = rulesOfFault()
      const countIn = (counts: TouchCounts | null, [from, to, rule]: RuleOfLink): number => counts?.[`${from}>${to}`]?.[rule] ?? 0
      const touching = rules.filter((rule) => countIn(network.touched(), rule) > countIn(baseline, rule))
      if (touching.some(([, , rule]) => rule === 'reset')) return true
      if (!hadTime) return false
      if (touching.length > 0) return true
      // A client avoids the nodes from which it is cut off, so the relay never sees the requests that the cut diverts. An idle client
      // may hold a lock or a session, which the cut keeps it from renewing.
      const cutOff = new Set(rules.flatMap(([from, to, rule]) => (rule === 'cut' ? [from, to] : [])))
      const hasSent = (client: string): boolean => (load.running && !isUserClient(client)) || hasInvocation(history.events(), 0, client)
      return plan.clients.some((client) => cutOff.has(client) && hasSent(client))
    },
  }
}

/** A write that meets a full or failing disk halts its process. One that is killed or restarted may not have reported its delayed syncs. */
export function diskEffect({ cluster, health }: Run, ids: readonly EndpointId[], part: keyof DiskFault): FaultEffect {
  const present = (): readonly EndpointId[] => ids.filter((id) => cluster.stateTokenOf(id) !== null)
  const stateOf = (id: EndpointId): string => `${cluster.stateTokenOf(id)} ${cluster.hostStatus(id)?.delayedSyncs ?? 0}`
  const earlier = new Map(ids.map((id) => [id, stateOf(id)]))
  return {
    isInForce: () => present().some((id) => Boolean(cluster.diskOf(id)[part])),
    isFailure: () => present().some((id) => health.isDiskBlocked(id)),
    refresh: () => Promise.all(present().map((id) => cluster.refresh(id))),
    hasStruck: () => present().length < ids.length || ids.some((id) => stateOf(id) !== earlier.get(id)),
  }
}

/** The lab cannot see whether a protocol reads its clock, so a wrong clock strikes if it lasts. `hasChanged` is false for `clock n1 +0s`. */
export function clockEffect({ cluster }: Run, ids: readonly EndpointId[], part: keyof ClockFault, hasChanged: boolean): FaultEffect {
  return {
    isInForce: () => ids.some((id) => cluster.stateTokenOf(id) !== null && cluster.clockOf(id)[part] !== 0),
    hasStruck: (hadTime) => hasChanged && hadTime,
  }
}
