/** Syntax and help of `kill`, `restart`, `sleep`, `wake`, `powercut` and `wipe`. */

import { type CommandDefinition, inGroup, nodeSetCommand } from './command-definition.ts'
import type { ArgSpec } from './command-spec.ts'
import { KILL_OPTIONS, parseKill, parseRestart, RESTART_OPTIONS } from './graceful-syntax.ts'
import { withTimeLimitOption } from './time-limit-syntax.ts'

const NODES: ArgSpec = { kind: 'nodes' }
const POWER_CUT_LOSSES = ['torn', 'lose-all'] as const
const RESTARTS = 'restarts the nodes after this time'

export const processCommands: readonly CommandDefinition[] = inGroup('processes', [
  withTimeLimitOption(
    {
      name: 'kill',
      effect: 'fault',
      endedBy: ['restart'],
      takesTime: true,
      usage: ['kill S'],
      help: 'kills node processes (SIGKILL), but keeps their data on disk',
      examples: ['kill leader', 'kill n1 n2', 'kill random(2)'],
      args: [NODES],
      options: KILL_OPTIONS,
      parse: parseKill,
    },
    RESTARTS,
  ),
  {
    name: 'restart',
    effect: 'repair',
    takesTime: true,
    isHostWork: true,
    usage: ['restart S'],
    help: 'starts nodes again with their disks; live ones are killed first',
    examples: ['restart last', 'restart dead'],
    args: [NODES],
    options: RESTART_OPTIONS,
    parse: parseRestart,
  },
  withTimeLimitOption(
    {
      name: 'sleep',
      effect: 'fault',
      endedBy: ['wake', 'restart'],
      takesTime: true,
      usage: ['sleep S [for=T]'],
      help: 'freezes nodes (SIGSTOP) until you type "wake", or for a given time',
      examples: ['sleep leader', 'sleep n1 n2 for=6s'],
      args: [NODES],
      parse: (cursor) => ({ name: 'sleep', nodes: cursor.nodes() }),
    },
    'wakes the nodes after this time',
  ),
  nodeSetCommand('wake', { effect: 'repair', takesTime: true }, 'resumes sleeping nodes (SIGCONT)', 'wake asleep', 'wake n1'),
  withTimeLimitOption(
    {
      name: 'powercut',
      effect: 'fault',
      endedBy: ['restart'],
      takesTime: true,
      usage: ['powercut S [torn|lose-all]'],
      help: 'kills nodes and discards a random part of their unsynced data, or all of it with "lose-all" and on real servers; with "torn", only part of the last write is stored',
      examples: ['powercut all', 'powercut n1 torn', 'powercut all lose-all'],
      args: [NODES, { kind: 'word', choices: POWER_CUT_LOSSES, optional: true }],
      parse(cursor) {
        const nodes = cursor.nodes(POWER_CUT_LOSSES)
        return { name: 'powercut', nodes, loss: POWER_CUT_LOSSES.find((word) => cursor.takeWord(word)) ?? 'random' }
      },
    },
    RESTARTS,
  ),
  {
    name: 'wipe',
    effect: 'fault',
    endedBy: ['restart'],
    takesTime: true,
    isHostWork: true,
    usage: ['wipe S'],
    help: 'kills nodes and empties their disks; with as=amnesiac they forget their votes and may vote twice, which is unsafe',
    examples: ['wipe n2', 'wipe n2 as=amnesiac'],
    args: [NODES],
    options: [
      { name: 'as', kind: 'choice', choices: ['amnesiac'], help: 'the node restarts as if it had never voted. This is a deliberate bug' },
    ],
    parse: (cursor) => ({ name: 'wipe', nodes: cursor.nodes(), amnesiac: cursor.text('as') === 'amnesiac' }),
  },
])
