/** What somebody who runs a Raft cluster has to do now and then, as the lines that he types. Each leaves the five servers that it found. */

export interface Repair {
  readonly name: string
  readonly lines: readonly string[]
  /** What a server says when it halts on purpose in these lines. */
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
