/** The glossary of sharded mode, in learning order. */
import type { GlossaryEntry } from '../../protocol/mode.ts'
import { glossary as raftGlossary } from '../raft/glossary.ts'

/** Each group runs Raft, so a server's status row has Raft's roles and columns. */
const RAFT_ROW = ['leader', 'follower', 'candidate', 'pre-candidate', 'learner', 'outsider', 'term', 'last', 'commit', 'applied', 'lag']

export const glossary: readonly GlossaryEntry[] = [
  { word: 'shard', means: 'a part of the keys that one group of servers has' },
  { word: 'group', means: 'servers that keep the same parts, on a Raft log of their own: g1 is n1 n2 n3' },
  { word: 'part', means: 'a stretch of places, p0 to p63 with slots; a key has its place by its hash or by its name' },
  { word: 'placement', means: 'how keys are cut into parts, and how many move when a group is added' },
  { word: 'controller', means: 'the process v0 that keeps the map of parts and groups, and moves parts' },
  { word: 'map', means: 'which group has which part; clients keep a copy, and ask for a newer one when a group says that a key has moved' },
  { word: 'detour', means: 'a client asked a group that did not have the key any more' },
  { word: 'resharding', means: 'parts move because a group came, went, or had too much' },
  { word: 'fragment', means: 'some of the rows of a table, or some of its columns; each is in one part, and so in one group' },
  { word: 'hot key', means: 'a key that is asked so often that its group cannot keep up; moving it only moves the load' },
  { word: 'standby', means: 'a controller that does not decide now, and can take over from the one that does' },
  ...raftGlossary.filter(({ word }) => RAFT_ROW.includes(word)),
]
