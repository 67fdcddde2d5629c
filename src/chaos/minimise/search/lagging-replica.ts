/**
 * Proposes a script for a stale read that the run's own requests do not repeat. Such a read met a replica that lagged for a moment, so the
 * script makes a replica lag for certain.
 */

import { cutsLinks } from '../../../lab/run/fault-pairing.ts'
import { type CommandParts, commandParts } from '../../../language/command-parts.ts'
import { initialNodeIds } from '../../../protocol/endpoint-ids.ts'
import { formatDuration } from '../../../util/units.ts'
import { changedSettings } from '../printing/lab-text.ts'
import { hasRoles } from '../printing/node-names.ts'
import type { Recording } from '../recording/recording.ts'
import { pinnedStep, type Script } from '../script.ts'
import { mayBeLag, type Violation } from '../violation.ts'

/** A server may pass a read on to any replica, as NATS does. If the cut-off replica answers one read in three, all 20 miss it in about one run of 3,000. */
const READS = { times: 20, everyMs: 100, timeoutMs: 300 }
/** With fewer nodes, the others would be no majority. */
const MIN_NODES = 3

/** There is none unless the run has cut links too, since the system may not promise to survive that. */
export function scriptsWithLaggingReplica(recording: Recording, violation: Violation): Script[] {
  const { mode, settings, steps, violations, limitsFaults } = recording
  const nodes = initialNodeIds(mode, Number(settings.nodes), settings)
  const hasCutLinks = steps.some(({ role, command }) => role === 'fault' && cutsLinks(command))
  const isPossible = mode.faults?.transport === 'tcp' && mode.operations.includes('put') && nodes.length >= MIN_NODES && !limitsFaults
  if (!mayBeLag(violation, violations) || !hasCutLinks || !isPossible) return []
  const [leader = '', lagging = '', ...others] = nodes
  const script = {
    settings: changedSettings(recording),
    check: violation.check,
    steps: [
      pinnedStep('request', commandParts('put', { words: ['k1', 'v1'] })),
      pinnedStep('fault', commandParts('cut', { sides: [[lagging], [leader, ...others]] })),
      pinnedStep('request', commandParts('put', { words: ['k1', 'v2'], options: { via: leader } })),
      pinnedStep('action', repeatedRead(lagging)),
    ].map((step) => ({ ...step, leader })),
    tailMs: READS.times * READS.everyMs + READS.timeoutMs,
    usesRoles: hasRoles(mode),
  }
  return [script]
}

function repeatedRead(via: string): CommandParts {
  const options = { via, timeout: formatDuration(READS.timeoutMs), times: String(READS.times) }
  return commandParts('every', { words: [formatDuration(READS.everyMs), 'get', 'k1'], options })
}
