/** Words that a course on distributed systems uses, whatever mode runs: a plain sentence, an example, and the lesson that shows it. */
import type { Term } from '../../modes/mode.ts'

export interface CourseWord extends Term {
  readonly example: string
  /** As `play` takes it. */
  readonly lesson: string
}

export const COURSE_WORDS: readonly CourseWord[] = [
  {
    word: 'consensus',
    means: 'several servers agree on one value, and never change it afterwards',
    example: 'five servers agree who got the last seat',
    lesson: 'log/four-properties',
  },
  {
    word: 'election',
    means: 'the servers choose a new leader by votes, because they do not hear the old one',
    example: 'the leader is killed; half a second later another server leads',
    lesson: 'election/first-leader',
  },
  {
    word: 'quorum',
    means: 'as many servers as must answer before a read or a write counts',
    example: 'three of five in Raft mode',
    lesson: 'failures/how-many-failures',
  },
  {
    word: 'partition',
    means: 'the network is cut: servers on one side do not hear those on the other side',
    example: 'partition n1 n2 | n3 n4 n5',
    lesson: 'dynamo/cap',
  },
  {
    word: 'cap',
    means: 'while the network is cut, a store can refuse requests, or answer with values that may be old. It cannot avoid both',
    example: 'Raft mode refuses, Dynamo mode answers',
    lesson: 'dynamo/cap',
  },
  {
    word: 'split-brain',
    means: 'two servers both lead, one on each side of a cut, and both take writes',
    example: 'the same seat is sold on both sides',
    lesson: 'primary/two-primaries',
  },
  {
    word: 'stale-read',
    means: 'a read shows an old value, though a newer one was confirmed before',
    example: 'Ada has the seat, and Grace still sees it as free',
    lesson: 'primary/free-seat',
  },
  {
    word: 'lost-write',
    means: 'a write was confirmed, and later it is not there',
    example: 'the only server that had it dies',
    lesson: 'primary/async-forgets',
  },
  {
    word: 'linearizable',
    means: 'the store looks as if there were one copy: once a write is confirmed, every later read shows it or a newer one',
    example: 'after "put city Oslo" answers ok, nobody reads an older city',
    lesson: 'election/minority-reads',
  },
  {
    word: 'eventual-consistency',
    means: 'copies may differ for a while, and become equal when no more writes come',
    example: 'two halves of the servers take writes apart, and meet again',
    lesson: 'dynamo/two-halves',
  },
  {
    word: 'sibling',
    means: 'one of two or more values of the same key. Their clients did not see each other’s write',
    example: 'a cart with eggs and a cart with milk',
    lesson: 'dynamo/siblings',
  },
  {
    word: 'vector-clock',
    means: 'a counter for each server, kept with a value. Two of them tell whether one write had seen the other',
    example: 'n1:2 n2:1 has seen n1:1; n1:2 and n2:1 have not seen each other',
    lesson: 'dynamo/siblings',
  },
  {
    word: 'last-writer-wins',
    means: 'of two values the one with the later time stamp stays, and the other one is gone',
    example: 'a clock that is an hour ahead wins for an hour',
    lesson: 'dynamo/lww-loses',
  },
  {
    word: 'failover',
    means: 'another server takes over, because the first one is silent',
    example: 'a backup becomes the primary',
    lesson: 'primary/old-primary-returns',
  },
  {
    word: 'replica',
    means: 'one of several copies of the same data, each on another server',
    example: 'each key of Dynamo mode is on three servers',
    lesson: 'dynamo/first-ring',
  },
  {
    word: 'shard',
    means: 'a part of the data that has its own servers',
    example: 'keys a to m on three servers, n to z on three others',
    lesson: 'sharded/one-group-more',
  },
  {
    word: 'at-least-once',
    means: 'a request that gets no answer is sent again, and may count again',
    example: 'add visits 1 is sent three times, and visits grows by two or three',
    lesson: 'clients/ask-again',
  },
  {
    word: 'at-most-once',
    means: 'a request that is sent again counts only one time',
    example: 'add visits 1 is sent three times, and visits grows by one',
    lesson: 'clients/retries-once',
  },
  {
    word: 'fencing-token',
    means: 'a number that comes with a lock and only grows. The store refuses a write with an old number',
    example: 'a client that slept too long with the lock cannot overwrite the next holder',
    lesson: 'coordination/lock-and-fencing',
  },
  {
    word: 'state-machine',
    means: 'a store that does the same commands in the same order has the same result on every server',
    example: 'first + 100, then × 1.1 makes 1,210 of 1,000 on each of them',
    lesson: 'clients/bank',
  },
  {
    word: 'durable',
    means: 'written to the disk so that it is there after the power was gone',
    example: 'a write that was confirmed survives a power cut',
    lesson: 'storage/power-cut',
  },
  {
    word: 'gossip',
    means: 'each server tells a random other one what it knows, until all know it',
    example: 'who belongs to the ring',
    lesson: 'dynamo/map-on-every-node',
  },
  {
    word: 'replication',
    means: 'keeping the same data on several servers, so that one of them may fail',
    example: 'the leader sends each write to its followers',
    lesson: 'log/life-of-an-entry',
  },
  {
    word: 'happened-before',
    means: 'one event can have caused another one: a chain of messages leads from the first to the second',
    example: 'a message is sent before it is received',
    lesson: 'clocks/later-is-not-after',
  },
  {
    word: 'lamport-clock',
    means: 'a counter on each server that grows with each event, and jumps above the number on each message that comes',
    example: 'a server at 3 gets a message with 7, and is at 8',
    lesson: 'clocks/a-smaller-number',
  },
  {
    word: 'consistent-hashing',
    means: 'keys and servers have places on a ring, and a key belongs to the next servers on it',
    example: 'a sixth server joins, and only a sixth of the copies move',
    lesson: 'dynamo/first-ring',
  },
  {
    word: 'load-balancing',
    means: 'one process gets all requests, and gives each to one of several servers',
    example: 'four servers take jobs in turn',
    lesson: 'jobs/in-turn',
  },
  {
    word: 'mapreduce',
    means: 'servers each work on a part of the input (map), and then combine the results for each key (reduce)',
    example: 'four servers count the letters of one text',
    lesson: 'mapreduce/count',
  },
  {
    word: 'byzantine',
    means: 'a server does not only stop: it says something wrong, or different things to different servers',
    example: 'one server votes twice in the same term',
    lesson: 'byzantine/votes-twice',
  },
]

/** `stale reads`, `stale-read` and `Stale read` are one. */
export function courseWord(asked: string): CourseWord | undefined {
  const word = asked
    .trim()
    .toLowerCase()
    .replaceAll(/[\s-]+/g, '-')
  return COURSE_WORDS.find((one) => one.word === word || `${one.word}s` === word)
}
