/** Names the setting of primary mode that let a read miss a write. */
import type { Settings } from '../../protocol/mode.ts'
import { blame, type MissedWrite, type Responsible } from '../../protocol/responsible-setting.ts'

export function findResponsible(missed: MissedWrite): Responsible | null {
  const { write, read, isLost, hasLeaderChanged } = missed
  if (write.role === 'replaced' && write.settings.lease === 'off' && write.settings.fencing === 'off')
    return {
      name: 'lease: off, fencing: off',
      effect: `${write.node} acknowledged ${write.text} after it had been replaced as primary. Leases and fencing were off, so nothing stopped the write.`,
    }
  if (hasLeaderChanged && (isLost || (read.role === 'leader' && read.node !== write.node))) return blameReplication(missed)
  if (isLost || read.role === 'leader' || read.node === write.node) return null
  if (read.settings.reads !== 'primary')
    return blame(read, 'reads', `${read.node} answered the read from its own copy, which did not have ${write.text} yet.`)
  if (read.role !== 'replaced') return null
  const stale = `${read.node} answered ${read.text} after it had been replaced as primary`
  if (read.settings.lease === 'off')
    return blame(read, 'lease', `${stale}. Without a lease, an old primary does not know when to stop serving.`)
  if (
    read.settings['lease-check'] === 'both' ||
    !missed.faults.some(({ kind, nodes }) => kind === 'sleep' && nodes.includes(read.node ?? ''))
  )
    return null
  return blame(read, 'lease-check', `${stale}. It had been paused, and did not check its lease before it answered.`)
}

function blameReplication({ write }: MissedWrite): Responsible | null {
  const effect = describeReplicationLoss(write.settings, `${write.node} acknowledged ${write.text}`)
  return effect === null ? null : blame(write, 'replication', effect)
}

/** Says how the setting `replication` let a failover lose a write; null if its value allows no loss. */
export function describeReplicationLoss({ replication }: Settings, acknowledged: string): string | null {
  if (replication === 'async') return `${acknowledged} without waiting for a backup, and the next primary did not have it.`
  if (replication === 'semi') return `${acknowledged} after waiting for at most one backup, and the next primary did not have it.`
  return null
}
