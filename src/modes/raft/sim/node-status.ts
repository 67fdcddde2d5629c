/** Reads a Raft node's status for the invariants, and formats it for simulator traces. */
import { Violation } from '../../../sim/invariants/invariant-checker.ts'
import type { BriefRaftStatus, RaftStatus } from '../view/node-queries.ts'

export type { BriefRaftStatus, RaftStatus }

export function requireRaftStatus(status: unknown): BriefRaftStatus {
  if (typeof status !== 'object' || status === null || !('role' in status)) throw new Violation('message', 'a node gave no status')
  return status as BriefRaftStatus
}

const ROLE_LETTERS: Readonly<Record<RaftStatus['role'], string>> = { follower: '.', 'pre-candidate': 'p', candidate: 'C', leader: 'L' }

export function formatRaftTraceRow(node: string, status: BriefRaftStatus): string {
  const { role, term, last, commit, applied, vote, leader, durable } = status
  const indent = ' '.repeat(2 * Math.max(0, Number(node.slice(1)) - 1))
  return (
    `${indent}${node} ${ROLE_LETTERS[role]} t${String(term).padEnd(3)} last ${String(last).padEnd(4)} synced ${String(durable).padEnd(4)} ` +
    `commit ${String(commit).padEnd(4)} applied ${String(applied).padEnd(4)} vote ${vote ?? '-'} leader ${leader ?? '-'}`
  )
}
