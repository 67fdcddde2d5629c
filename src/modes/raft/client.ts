/** The Raft client: the shared leader-based client with Raft's timeouts and wording. */
import type { ClientMachineOptions, Settings } from '../../protocol/mode.ts'
import { LeaderClient } from '../shared/client/leader-client.ts'
import type { ClientProfile } from '../shared/client/mode-parameters.ts'
import { MEMBERSHIP_OPERATIONS } from './messages.ts'
import { parseRaftOptions } from './settings.ts'

const PHRASES: ClientProfile['phrases'] = {
  code: 'no-leader',
  knowsOne: 'knows a leader',
  knowsNone: 'knows no leader',
  leads: (node) => `${node} leads`,
  otherLeads: (node, leader) => `${node} does not lead; ${leader} does`,
}

export function raftClientProfile(settings: Settings): ClientProfile {
  const { electionMinUs, electionMaxUs } = parseRaftOptions(settings)
  return { mode: 'raft', failoverUs: [electionMinUs, electionMaxUs], membershipOperations: MEMBERSHIP_OPERATIONS, phrases: PHRASES }
}

export class RaftClient extends LeaderClient {
  constructor(options: ClientMachineOptions) {
    super(options, raftClientProfile(options.settings))
  }
}
