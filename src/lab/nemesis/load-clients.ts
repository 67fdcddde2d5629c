/** Decides how many clients a load has, and in which zones they run. */
import { whyNoZone } from '../../language/parser/node-set-parser.ts'
import { MAX_LOAD_CLIENTS, MAX_LOAD_ENDPOINTS } from '../../protocol/load-limits.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { longestRoundTripMs, zoneInLayout, zoneInTurn } from '../../protocol/zones.ts'
import type { LoadPlan } from '../../workload/types.ts'
import { Refusal } from '../run/command-outcome.ts'
import type { Run } from '../run/run.ts'

const DEFAULT_CLIENTS = 3
/** A request crosses the distances twice: to its leader or coordinator, and from there to a quorum. */
const ROUND_TRIPS_PER_REQUEST = 2
/**
 * A client of most of these operations holds something from one request to its next, so further clients would only wait for it. The
 * products of `mul` repeat, so no checker could order many of them.
 */
const FOR_FEW_CLIENTS = ['lock', 'renew', 'unlock', 'take', 'done', 'watch', 'mul']

export type LoadClients = Pick<LoadPlan, 'clients' | 'maxClients' | 'isOpen' | 'zones' | 'roundTripMs'>

export interface WantedClients extends Pick<LoadPlan, 'mix' | 'transactions'> {
  readonly clients: number | null
  readonly zones?: readonly string[]
  readonly isSteady?: true
}

/** Throws Refusal if the mode's load cannot have so many clients. */
export function requireClientCount({ mode, settings }: Run, count: number, endpoints = MAX_LOAD_ENDPOINTS): void {
  const most = mode.load?.hasFixedClients === true ? endpoints : Math.max(endpoints, mode.load?.maxClients?.(settings) ?? MAX_LOAD_CLIENTS)
  if (count > most) throw new Refusal(`this load can have at most ${most} clients. Lower clients=`)
}

/** Throws Refusal for an unknown zone, or too many clients. */
export function planLoadClients(run: Run, wanted: WantedClients, rate: number): LoadClients {
  const { mode, settings, plan } = run
  const layout = plan.zones?.layout
  const names = layout?.names ?? []
  const unknown = wanted.zones?.find((name) => !names.includes(name))
  if (unknown !== undefined) throw new Refusal(whyNoZone(unknown, names))
  if (wanted.clients !== null) requireClientCount(run, wanted.clients)

  const isOpen = wanted.isSteady ?? (wanted.clients === null && !needsFewClients(run, wanted))
  const zoneCount = Math.max(1, (wanted.zones ?? names).length)
  const roundTripMs = layout === undefined ? 0 : longestRoundTripMs(layout)
  // By Little's law, this many requests are under way at once, and a fixed pool needs a client for each.
  const underWay = isOpen ? 0 : (rate * ROUND_TRIPS_PER_REQUEST * roundTripMs) / 1000
  const neededPerZone = Math.min(Math.ceil(underWay / zoneCount), Math.floor(MAX_LOAD_ENDPOINTS / zoneCount))
  const usual = zoneCount * Math.max(Math.ceil((mode.load?.clients ?? DEFAULT_CLIENTS) / zoneCount), neededPerZone)
  const count = wanted.clients === null || wanted.clients > MAX_LOAD_ENDPOINTS ? usual : wanted.clients
  const clients = Array.from({ length: count }, (_, at): EndpointId => `l${at + 1}`)
  const maxClients = isOpen ? (mode.load?.maxClients?.(settings) ?? MAX_LOAD_CLIENTS) : (wanted.clients ?? count)
  const pool = { clients, isOpen, ...(maxClients > count && { maxClients }) }
  if (layout === undefined) return pool
  const zones = clients.map((id, at) => [id, wanted.zones === undefined ? zoneInLayout(layout, id) : zoneInTurn(wanted.zones, at)])
  return { ...pool, zones: Object.fromEntries(zones), roundTripMs }
}

function needsFewClients({ mode }: Run, { mix, transactions }: WantedClients): boolean {
  if (mode.load?.hasFixedClients === true || transactions !== undefined || (mode.data?.mayWait ?? []).length > 0) return true
  return FOR_FEW_CLIENTS.some((f) => (mix[f] ?? 0) > 0)
}
