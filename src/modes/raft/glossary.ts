/** Definitions of the Raft terms that appear on screen, for beginners. */
import type { GlossaryEntry } from '../../protocol/mode.ts'

export const glossary: readonly GlossaryEntry[] = [
  { word: 'leader', means: 'the one server that takes writes and tells the others; elected by a majority' },
  { word: 'follower', means: 'a server that copies what the leader sends, and votes' },
  { word: 'candidate', means: 'a server that heard no leader for a while and asks the others for their votes' },
  { word: 'pre-candidate', means: 'a server that heard no leader for a while and first asks whether it would win: the pre-vote' },
  {
    word: 'learner',
    means: 'a server that gets the log and does not vote yet: it has just joined, or has lost its disk',
  },
  { word: 'term', means: 'a number that grows with each election. Each term has one leader at most. A higher term ends the old one' },
  { word: 'log', means: "the list of all writes in their order; every server has a copy, and the leader's decides" },
  { word: 'entry', means: 'one row of the log: a write, or something that the servers note for themselves, such as noop and open' },
  {
    word: 'noop',
    means: 'the empty entry with which a new leader begins: older entries are committed together with one of its own term',
  },
  { word: 'open', means: "the entry with which a client's session begins: from then on a request that it sends twice counts once" },
  {
    word: 'commit',
    means: 'an entry is committed once a majority has it on disk: it cannot be lost any more',
  },
  { word: 'applied', means: 'how far a server has carried out its log; it follows the commit index' },
  {
    word: 'snapshot',
    means: 'the whole store as it was at some entry: the log before it may go, and who is far behind gets it instead',
  },
  { word: 'lag', means: 'how many entries a server is behind the leader' },
  { word: 'heartbeat', means: 'what a leader sends all the time, so that nobody starts an election' },
  {
    word: 'pre-vote',
    means: '"Would you vote for me?", asked before a real election. So a server that comes back does not disturb the leader',
  },
  {
    word: 'lease',
    means: 'a right that ends after some time: to a lock, to a job, or to answer reads without asking (reads=lease)',
  },
  {
    word: 'token',
    means: 'a number that comes with a lock, one more each time. A write that names an old one (fence=printer:1) does not happen',
  },
  { word: 'receipt', means: 'what a worker gets with a job, and says when it is done: 3.2 for the second time that job 3 was given out' },
  { word: 'read-index', means: 'how a read is made safe without writing: the leader asks a majority whether it still leads' },
  { word: 'last', means: 'the column with the number of the newest entry in the log of a server' },
  { word: 'outsider', means: 'a server that is not a member by its own log: it was removed, or is not added yet' },
]
