/** Definitions of the Dynamo terms that appear on screen. */
import type { GlossaryEntry } from '../../protocol/mode.ts'

export const glossary: readonly GlossaryEntry[] = [
  { word: 'ring', means: 'a circle of key hashes, split into key ranges; each key range is stored on several nodes' },
  {
    word: 'key-range',
    means: 'a part of the ring. The paper, the setting partitions and the command ring call it a partition',
  },
  { word: 'worst', means: 'in "status", the key range with the fewest replicas that some node can reach' },
  { word: 'replica', means: 'one of the N nodes that keep a key: the first N on its preference list' },
  { word: 'home', means: 'another word for a replica of a key' },
  {
    word: 'preference-list',
    means: 'the nodes in the order in which they are asked about a key: its replicas first, then the fallback nodes',
  },
  { word: 'coordinator', means: 'the node that carries out one request: it asks the others and answers the client' },
  { word: 'quorum', means: 'how many of the N replicas of a key must answer: R for a read, W for a write' },
  { word: 'fallback-node', means: 'a node that accepts a write for an unreachable replica; with quorum=strict there are none' },
  { word: 'fallback', means: 'short for fallback node; fallback(K) gives the fallback nodes of the key K' },
  { word: 'stand-in', means: 'another word for a fallback node' },
  { word: 'hint', means: 'a write that a fallback node keeps for a replica. Sending it when the replica is back is hinted handoff' },
  {
    word: 'sibling',
    means: 'one of two or more values of a key, from clients that did not see each other’s write. The next reader chooses or merges',
  },
  {
    word: 'context',
    means: 'what a client gets with a read and gives back with its next write, to name the values that the write replaces',
  },
  { word: 'tombstone', means: 'the marker of a deleted key, so an old copy cannot bring the value back' },
  { word: 'read-repair', means: 'a read sends the newest value to each outdated replica' },
  { word: 'merkle-tree', means: 'a tree of hashes that lets two nodes find differing keys without sending all their data' },
  { word: 'gossip', means: 'each node sends its list of members to a random other node, until all lists are equal' },
  { word: 'diverging', means: 'both sides of a network partition accept writes to the same key' },
  { word: 'keys', means: 'the column that shows how many keys a node stores, tombstones included' },
  { word: 'siblings', means: 'the column that shows the highest number of siblings of any key on a node' },
  { word: 'down', means: 'the column with the nodes that the failure detector of this node believes to be down' },
  { word: 'moving', means: 'the column that says how many key ranges are being copied to a node (in) and from it (out)' },
  { word: 'member', means: 'a node that belongs to the ring' },
  { word: 'joining', means: 'the newest member of the ring, while its key ranges are still being copied to it' },
  { word: 'fetching', means: 'a member that is getting key ranges, because another node joined or left, or its own disk was lost' },
  { word: 'leaving', means: 'a node that is no longer a member, and still hands its keys over' },
  { word: 'left', means: 'a node that is no longer a member, and has handed everything over' },
  { word: 'outside', means: 'a node that is running, but has not joined a ring yet' },
  { word: 'balancer', means: 'the process b0 that passes each request of a client on to a node, with coordination=server' },
  { word: 'grace', means: 'how long a tombstone is kept before it may be removed' },
]
