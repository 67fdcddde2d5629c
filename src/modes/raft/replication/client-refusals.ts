/** Sends refusals to clients, with a leader hint and the current members. */
import type { RefusalCode } from '../../shared/client/messages.ts'
import type { ClientAttempt } from '../../shared/replication/refused-clients.ts'
import type { RaftState } from '../node-state.ts'

/** Refuses a client's request. `definite` guarantees that this attempt will never take effect. */
export function refuseClient(raft: RaftState, { client, request, attempt }: ClientAttempt, code: RefusalCode, definite: boolean): void {
  const { term, leader, incarnation, membership, nowUs } = raft
  if (code === 'no-leader') raft.refusedClients.add({ asked: { client, request, attempt }, definite, leaderHint: leader, atUs: nowUs })
  raft.send(client, { type: 'refusal', request, attempt, code, definite, term, leader, life: incarnation, nodes: membership.ids })
}

export function notifyRefusedClients(raft: RaftState): void {
  if (raft.leader === null || raft.refusedClients.isEmpty) return
  const sinceUs = raft.nowUs - 2 * raft.options.electionMaxUs
  for (const { asked, definite } of raft.refusedClients.takeOutdated(raft.leader, sinceUs, raft.nowUs))
    refuseClient(raft, asked, 'no-leader', definite)
}
