/** Rejects combinations of Raft settings that are valid one by one but cannot work together. Each message says what to change. */
import type { Settings } from '../../protocol/mode.ts'
import { formatDuration } from '../../util/units.ts'
import { parseRaftOptions, type RaftOptions } from './settings.ts'

export function findSettingsConflict(given: Settings): string | null {
  const options = parseRaftOptions(given)
  return heartbeatConflict(options) ?? (options.reads === 'lease' ? leaseConflict(options) : null)
}

/** Returns an error message unless the heartbeat interval is below the election timeout, as it must be to prevent needless elections. */
function heartbeatConflict({ electionMinUs, heartbeatUs }: RaftOptions): string | null {
  if (heartbeatUs < electionMinUs) return null
  const suggestedMs = Math.floor(electionMinUs / 3_000)
  const suggestion = suggestedMs > 0 ? `; try heartbeat=${suggestedMs}ms` : ''
  return (
    `heartbeat=${formatUs(heartbeatUs)} must be shorter than the shortest election timeout, ${formatUs(electionMinUs)}: ` +
    `followers would ask for votes between two heartbeats${suggestion}`
  )
}

function leaseConflict({ checkQuorum, leaseRefusal, electionMinUs, heartbeatUs, leasePercent }: RaftOptions): string | null {
  if (!leaseRefusal) {
    return 'reads=lease needs lease-refusal=on: without it followers may vote at any time, so no leader gets a lease'
  }
  if (!checkQuorum) {
    return 'reads=lease needs check-quorum=on: without it a leader that cannot reach a majority loses its lease, but stays leader'
  }
  const leaseUs = (electionMinUs * leasePercent) / 100
  if (leaseUs > heartbeatUs) return null
  return (
    `a lease would last ${formatUs(leaseUs)} (lease-percent=${leasePercent} of the shortest election timeout, ${formatUs(electionMinUs)}), and end before ` +
    `the next heartbeat renews it: heartbeat=${formatUs(heartbeatUs)} must be shorter`
  )
}

function formatUs(us: number): string {
  return formatDuration(us / 1_000)
}
