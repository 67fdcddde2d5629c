/** Tells what became of writes whose client may never hear it: they were deleted, or committed late. */
import { isPerson } from '../../machine/ids.ts'
import { writeWords } from './command-words.ts'
import type { Command } from './entry.ts'
import type { RaftState } from './state.ts'

/** Follower, before its entries from this one on are deleted. */
export function tellDeleted(raft: RaftState, from: number, byTerm: number): void {
  const { log, leader } = raft
  const count = log.last - from + 1
  raft.emit('entries-overwritten', { from, count, byTerm, leader, ...named(raft, from, log.last, () => true) })
}

/**
 * Leader, before it commits up to this entry. Late is a write of an earlier term, and one that waited for as long as an election takes. Clients
 * of a load are left out: after a fault hundreds of their writes are late.
 */
export function tellLate(raft: RaftState, upTo: number): void {
  const { log, leadership, nowUs, options } = raft
  const isLate = (index: number, { client, session }: Write): boolean => {
    if (!isPerson(client)) return false
    const sinceUs = leadership?.underWay.get(session)?.sinceUs ?? nowUs
    return log.termAt(index) !== raft.term || nowUs - sinceUs > options.electionMaxUs
  }
  // What it read from its disk at its start may have been committed long ago.
  const late = named(raft, Math.max(log.commit, raft.recoveredLast) + 1, upTo, isLate)
  if (late !== null) raft.emit('committed-late', late)
}

type Write = Extract<Command, { kind: 'write' }>

/** The first of the wanted writes among these entries, and how many there are. Null for none. */
function named(
  { log }: RaftState,
  from: number,
  to: number,
  wanted: (index: number, write: Write) => boolean,
): { readonly write: string; readonly writes: number } | null {
  let first: Write | null = null
  let writes = 0
  for (let index = from; index <= to; index++) {
    const command = log.commandAt(index)
    if (command.kind !== 'write' || !wanted(index, command)) continue
    first ??= command
    writes++
  }
  return first === null ? null : { write: writeWords(first), writes }
}
