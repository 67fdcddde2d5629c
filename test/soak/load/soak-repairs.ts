/** Routine maintenance procedures for a Raft cluster, as lab commands. Each ends with the same five servers that it started with. */

export interface Repair {
  readonly name: string
  readonly lines: readonly string[]
  /** Matches the message of a server that is expected to halt during this procedure. */
  readonly halts?: RegExp
}

const VOTES_AGAIN = ['expect voters = 5 within 60s', 'expect healthy within 60s']
const HALTED = 'expect failed = 1 within 30s'

export const REPAIRS: readonly Repair[] = [
  { name: 'a follower loses its disk', lines: ['wipe follower', 'restart last', ...VOTES_AGAIN] },
  { name: 'a server joins and leaves', lines: ['join n6', 'expect voters = 6 within 60s', 'leave n6'] },
  { name: 'the leader is removed', lines: ['let old = leader', 'leave $old', 'join $old', ...VOTES_AGAIN] },
  { name: 'the lead is handed over', lines: ['transfer follower'] },
  { name: 'the leader loses its disk', lines: ['wipe leader', 'restart last', ...VOTES_AGAIN] },
  { name: 'a disk is full', lines: ['disk leader full', HALTED], halts: /halted: .*ENOSPC/ },
  { name: 'a disk fails', lines: ['disk follower fail', HALTED], halts: /halted: .*EIO/ },
]
