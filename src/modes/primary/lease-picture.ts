/**
 * The picture for `panel=lease`: each lease as a bar, and at its server. The time left is the monitor's, since a paused primary counts
 * nothing, and only the monitor's count decides when another server may take over.
 */

import type { EndpointId } from '../../protocol/machine.ts'
import type { PicturedProcess, PictureSource } from '../../protocol/mode-picture.ts'
import type { Picture, PictureArrow, PictureNode, PictureRow } from '../../protocol/public/picture-types.ts'
import { parseDuration } from '../../util/units.ts'
import { picturedViews } from '../shared/pictured-views.ts'
import type { MonitorStatus } from './failover/monitor-status.ts'
import { activeMonitor, nodesWithFreshStatus } from './view.ts'

const RAN_OUT = 'lease ran out'

interface Lease {
  readonly id: EndpointId
  readonly leftMs: number
}

export function leasePicture(source: PictureSource): Picture {
  const fullMs = parseDuration(source.settings.lease ?? '')
  if (fullMs === null) return {}
  const monitor = activeMonitor(picturedViews(source))
  const leases = monitor === undefined ? leasesOfPrimaries(source) : leasesOfMonitor(monitor)
  // A lease that was granted before the setting was shortened can be longer than the setting.
  const scaleMs = Math.max(fullMs, ...leases.map(({ leftMs }) => leftMs))
  const title = `Lease of ${scaleMs / 1_000} s, on the ${monitor === undefined ? 'primary' : 'monitor'}'s clock`
  const monitorId = source.processes.find(({ status }) => status === monitor)?.id
  const caption = captionOf(leases, source)
  return {
    ...(caption !== null && { caption }),
    arrows: monitorId === undefined ? [] : arrowsOf(leases, monitorId, source),
    nodes: Object.fromEntries(leases.map((lease) => [lease.id, nodeOf(lease, source)])),
    panels: [{ title, rows: leases.map((lease) => barOf(lease, scaleMs)) }],
  }
}

function leasesOfMonitor({ expiredLeases = [], leaseHolder = null, leaseMs = 0 }: MonitorStatus): readonly Lease[] {
  const running = leaseHolder === null ? [] : [{ id: leaseHolder, leftMs: leaseMs }]
  return [...expiredLeases.map((id) => ({ id, leftMs: 0 })), ...running]
}

function leasesOfPrimaries(source: PictureSource): readonly Lease[] {
  return nodesWithFreshStatus(picturedViews(source)).flatMap(({ id, status: { leaseMs } }) =>
    leaseMs === null ? [] : { id, leftMs: leaseMs },
  )
}

/** The time stands in the label, because a short bar has no room for it. */
function barOf({ id, leftMs }: Lease, scaleMs: number): PictureRow {
  const parts = [
    { text: ' ', colour: 0, size: leftMs },
    { text: ' ', tentative: true, size: scaleMs - leftMs },
  ]
  return { label: `${id}: ${leftMs === 0 ? 'ran out' : `${seconds(leftMs)} left`}`, items: parts.filter(({ size }) => size > 0) }
}

/** Items would hide the value of a running server, and a server that does not run shows no label. */
function nodeOf({ id, leftMs }: Lease, source: PictureSource): PictureNode {
  const isLive = stateOf(id, source) === 'live'
  if (leftMs > 0) return isLive ? {} : { holds: [{ text: `${seconds(leftMs)} of lease`, colour: 0 }] }
  return isLive ? { label: RAN_OUT, style: 'bad' } : { holds: [{ text: RAN_OUT, style: 'bad' }] }
}

function arrowsOf(leases: readonly Lease[], monitor: EndpointId, source: PictureSource): readonly PictureArrow[] {
  const held = leases.filter(({ id, leftMs }) => leftMs > 0 && stateOf(id, source) === 'live')
  return held.map(({ id, leftMs }) => ({ from: monitor, to: id, label: `${seconds(leftMs)} lease`, style: 'strong' }))
}

function stateOf(id: EndpointId, { processes }: PictureSource): PicturedProcess['state'] | undefined {
  return processes.find((process) => process.id === id)?.state
}

/** Returns null unless the server with the latest lease is paused, or an earlier lease has run out. */
function captionOf(leases: readonly Lease[], source: PictureSource): string | null {
  const [latest, earlier] = leases.toReversed()
  if (latest === undefined) return null
  if (earlier !== undefined && latest.leftMs > 0) return `The lease of ${earlier.id} has run out. Now ${latest.id} holds the lease.`
  if (stateOf(latest.id, source) !== 'asleep') return null
  if (latest.leftMs === 0) return `The lease of ${latest.id} has run out. ${latest.id} is paused, and does not know.`
  return `${latest.id} is paused, and does not renew its lease.`
}

/** Rounds upwards, so that only a lease that has run out shows 0.0 s. */
function seconds(ms: number): string {
  return `${(Math.ceil(ms / 100) / 10).toFixed(1)} s`
}
