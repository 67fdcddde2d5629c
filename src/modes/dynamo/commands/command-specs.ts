/** The prompt commands of Dynamo mode. All of them are read-only. */

import type { ModeCommandSpec } from '../../../protocol/mode.ts'
import { plainView } from '../../../protocol/mode-commands.ts'
import { showHints } from './hints-command.ts'
import { keyFor } from './keyfor-command.ts'
import { compareMerkleTrees } from './merkle-command.ts'
import { showRepairs, showRepairsOf } from './repairs-command.ts'
import { showRing } from './ring-command.ts'
import { showKeyPlacement } from './ring-key-command.ts'
import { showStrategies } from './strategies-command.ts'

export const dynamoCommands: readonly ModeCommandSpec[] = [
  {
    name: 'ring',
    usage: ['ring', 'ring K'],
    help: "shows the ring: owners, balance, and nodes that disagree; with a key: its position and each node's copy",
    examples: ['ring', 'ring city'],
    kind: 'view',
    args: { 'K?': 'key' },
    run: (port, { K }) => (typeof K === 'string' ? showKeyPlacement(port, K) : showRing(port)),
  },
  {
    name: 'keyfor',
    usage: ['keyfor S'],
    help: 'finds a key whose first replicas are these nodes, in this order if possible',
    examples: ['keyfor n1 n2 n3', 'keyfor n4'],
    kind: 'view',
    args: { S: 'nodes' },
    run: (port, { S }) => keyFor(port, nodesIn(S)),
  },
  plainView('hints', 'copies that fallback nodes keep for replicas that were unreachable', showHints),
  {
    name: 'merkle',
    usage: ['merkle S S'],
    help: 'compares the hash trees of two nodes: which key ranges and keys differ, and how many hashes were compared',
    examples: ['merkle n1 n2'],
    kind: 'view',
    args: { A: 'nodes', B: 'nodes' },
    run: (port, { A, B }) => compareMerkleTrees(port, nodesIn(A), nodesIn(B)),
  },
  {
    name: 'repairs',
    usage: ['repairs', 'repairs K'],
    help: 'lists repairs by hinted handoff, read repair, Merkle trees and transfers; with a key: its repairs on each node',
    examples: ['repairs', 'repairs city'],
    kind: 'view',
    args: { 'K?': 'key' },
    run: (port, { K }) => (typeof K === 'string' ? showRepairsOf(port, K) : showRepairs(port)),
  },
  plainView(
    'strategies',
    "compares the three partitioning strategies with the paper's Figure 8, and shows how much data a join would move",
    showStrategies,
  ),
]

function nodesIn(given: unknown): readonly string[] {
  return Array.isArray(given) ? given : []
}
