/** Derives from a mode which kinds of fault `faults=auto` may use, and how long a failover takes. */

import { whyNoGracefulStop } from '../../../language/commands/graceful-syntax.ts'
import { faultRefusal } from '../../../language/commands/refused-faults.ts'
import type { Mode, Settings } from '../../../protocol/mode.ts'
import { type ChaosProfile, DRAWN_KINDS, FAULT_KINDS, type FaultKind } from '../../../protocol/mode-chaos.ts'
import { longestRoundTripMs, parseZoneLayout } from '../../../protocol/zones.ts'

/** A shorter fault leaves the clients too few requests to show its effect. */
const MIN_FAILOVER_MS = 1000
const ASSUMED_FAILOVER_MS = 1500
/** After its timeouts, a failover needs a pre-vote, a vote and a first commit, and the clients must find the new leader. */
const FAILOVER_ROUND_TRIPS = 4
const MIN_NODES_FOR_MINORITY = 3
const NO_MINORITY = 'one node is no minority of this cluster'

export interface SystemLimits {
  readonly profile: ChaosProfile
  /** The kinds of fault that must not be used, each with the reason. */
  readonly excluded: Readonly<Partial<Record<FaultKind, string>>>
  /** The kinds of fault that are excluded only until the user asks for them. */
  readonly onRequest: readonly FaultKind[]
  /** About how long the system takes to notice a failure and work around it. */
  readonly failoverMs: number
  /** False if the mode states no timeout, so that `failoverMs` is a guess. */
  readonly knowsTimeouts: boolean
  /** The round trip between the furthest zones; 0 without zones. */
  readonly roundTripMs: number
}

/** `requested` are the kinds that the user has named. */
export function systemLimitsOf(mode: Mode, settings: Settings, nodes: number, requested: readonly FaultKind[] = []): SystemLimits {
  const profile = mode.chaos?.(settings, nodes) ?? {}
  const processes = nodes + (mode.topology?.helpers?.(settings).length ?? 0)
  const whyImpossible = (kind: FaultKind): string | undefined => whyExcluded(kind, mode, profile, { nodes, processes })
  const isUnasked = (kind: FaultKind): boolean => profile.onRequest?.[kind] !== undefined && !requested.includes(kind)
  const onRequest = FAULT_KINDS.filter((kind) => whyImpossible(kind) === undefined && isUnasked(kind))
  const reasons = FAULT_KINDS.map((kind) => [kind, onRequest.includes(kind) ? profile.onRequest?.[kind] : whyImpossible(kind)] as const)
  const timeouts = (mode.health.timeouts?.(settings) ?? []).map(({ ms }) => ms).filter(Number.isFinite)
  const statedMs = (mode.health.failureTimeoutMs?.(settings) ?? 0) + Math.max(0, ...timeouts)
  const layout = parseZoneLayout(settings)
  const roundTripMs = layout === null ? 0 : longestRoundTripMs(layout)
  return {
    profile,
    excluded: Object.fromEntries(reasons.filter(([, why]) => why !== undefined)),
    onRequest,
    failoverMs: failoverAcrossZonesMs(statedMs === 0 ? ASSUMED_FAILOVER_MS : Math.max(MIN_FAILOVER_MS, statedMs), roundTripMs),
    knowsTimeouts: statedMs > 0,
    roundTripMs,
  }
}

/** Adds the time that the messages of a failover travel between zones. */
export function failoverAcrossZonesMs(failoverMs: number, roundTripMs: number): number {
  return failoverMs + FAILOVER_ROUND_TRIPS * roundTripMs
}

/** Returns the kinds that `faults=auto` asks for without `kinds=`. Saved labs depend on them, so they lack real servers' power cuts and members. */
export function defaultKindsOf({ driver }: Mode): FaultKind[] {
  return DRAWN_KINDS.filter((kind) => driver === undefined || (kind !== 'powercut' && kind !== 'membership'))
}

/** Also excludes the kinds that are not listed, since the script of one fault may add another. */
export function limitedTo(limits: SystemLimits, listed: readonly FaultKind[]): SystemLimits {
  const unlisted = FAULT_KINDS.filter((kind) => !listed.includes(kind))
  return { ...limits, excluded: { ...Object.fromEntries(unlisted.map((kind) => [kind, 'kinds= leaves it out'])), ...limits.excluded } }
}

function whyExcluded(
  kind: FaultKind,
  mode: Mode,
  profile: ChaosProfile,
  { nodes, processes }: { readonly nodes: number; readonly processes: number },
): string | undefined {
  const unless = (isPossible: boolean, why: string): string | undefined => (isPossible ? undefined : why)
  const words = kind === 'disk' ? ['disk', 'disk slow'] : [kind]
  const stated = words.map((word) => faultRefusal(mode, word)).find((why) => why !== undefined) ?? profile.excluded?.[kind]
  if (stated !== undefined) return stated
  switch (kind) {
    case 'one-way':
      if (mode.faults?.transport === 'tcp') return 'a cut in one direction stalls a TCP connection in both'
      return unless(processes > 1, 'there is only one process')
    case 'partition':
      return unless(processes > 1, 'there is only one process')
    case 'wipe':
      return unless(profile.survivesWipe === true, 'the system does not promise to survive a lost disk')
    case 'membership':
      if (mode.driver !== undefined && mode.membership !== undefined) return unless(nodes >= MIN_NODES_FOR_MINORITY, NO_MINORITY)
      return unless(mode.membership !== undefined && mode.operations.includes('join'), 'the lab cannot add a node to this system')
    case 'maintenance':
      return unless((profile.maintenance?.length ?? 0) > 0, 'the system has no planned change of roles')
    case 'promote':
      return unless(profile.manualFailover !== undefined && processes > 1, 'the system has no manual failover')
    case 'lie':
      return unless(mode.faults?.lies !== undefined && (profile.liars ?? 0) > 0, 'the system does not promise to survive a lying node')
    case 'damage':
      if (mode.faults?.transport !== 'tcp') return 'chaos damages only the files of real servers'
      return unless(nodes >= MIN_NODES_FOR_MINORITY, NO_MINORITY)
    case 'graceful-stop':
    case 'rolling-restart':
      return whyNoGracefulStop(mode)
    default:
      return undefined
  }
}
