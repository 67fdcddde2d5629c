/** What the tests read lines against: Raft as it is, and a second mode made of data alone. */

import { COURSE_TERMS } from '../../src/course/glossary/course-terms.ts'
import type { ParsedCommand } from '../../src/language/command-ast.ts'
import type { LanguageContext } from '../../src/language/parse-context.ts'
import { parseLine } from '../../src/language/parser/command-parser.ts'
import { describeProblem } from '../../src/language/parser/parse-errors.ts'
import { findMode } from '../../src/modes/core-modes.ts'
import { nodeIds } from '../../src/protocol/endpoint-ids.ts'
import type { Mode, ModeCommandSpec } from '../../src/protocol/mode.ts'
import { clusterSubject, processSubject } from '../../src/protocol/mode-subjects.ts'

const found = findMode('raft')
if (found === null) throw new Error('no raft mode')
export const raft: Mode = found

const VIEW = { kind: 'view', run: async () => ({ ok: true, lines: [] }) as const } as const
const read = (): null => null

const commands: readonly ModeCommandSpec[] = [
  {
    name: 'ring',
    usage: ['ring [K]'],
    help: 'who stores what',
    examples: ['ring', 'ring city'],
    ...VIEW,
    args: { 'K?': 'key' },
  },
  {
    name: 'keyfor',
    usage: ['keyfor S'],
    help: 'a key whose homes are these nodes',
    examples: ['keyfor n1 n2 n3'],
    ...VIEW,
    args: { S: 'nodes' },
  },
  {
    name: 'merkle',
    usage: ['merkle A B'],
    help: 'what two nodes have that differs',
    examples: ['merkle n1 n2'],
    ...VIEW,
    args: { A: 'nodes', B: 'nodes' },
  },
]

const ALL = ['put', 'get', 'del', 'append', 'resolve']

export const dynamo: Mode = {
  name: 'dynamo',
  settings: [
    { name: 'n', kind: 'count', defaultValue: '3', live: false, help: 'homes' },
    { name: 'w', kind: 'count', defaultValue: '2', live: true, help: 'acks' },
    { name: 'gossip', kind: 'duration', defaultValue: '1s', live: true, help: 'how often' },
  ],
  health: raft.health,
  presets: { loose: { w: '1' } },
  bugs: [],
  operations: [...ALL, 'join', 'leave', 'remove'],
  subjects: [processSubject('hints', 'hints that wait', read), { name: 'siblings', help: 'values side by side', args: 'key', read }],
  checks: [{ name: 'converged', help: 'all homes agree', reads: 'states' }, 'nothing-lost'],
  commands: commands,
  validateSettings: ({ n = '3', w = '2' }, nodes) =>
    Number(n) > nodes ? `n=${n} is more than the ${nodes} nodes there are` : Number(w) > Number(n) ? `w=${w} is more than n=${n}` : null,
  topology: {
    replicasOf: () => ({ homes: [], fallbacks: [] }),
    helperKinds: [{ letter: 'b', name: 'load balancer', inRequestPath: true }],
  },
  data: {
    options: [
      { name: 'r', kind: 'count', help: 'answers a read waits for', operations: ['get'] },
      { name: 'w', kind: 'count', help: 'acknowledgements a write waits for', operations: ['put', 'del', 'append', 'resolve'] },
      { name: 'quorum', kind: 'choice', choices: ['sloppy', 'strict'], help: 'who counts', operations: ALL },
      { name: 'context', kind: 'text', help: 'what was read before', operations: ['put', 'del'] },
      { name: 'blind', kind: 'flag', help: 'without context', operations: ['put', 'del'] },
    ],
  },
  display: { banner: { claim: 'keep each key three times', tries: ['put cart eggs', 'kill home(cart,1)', 'get cart'] } },
}

/** One node decides, and people call it primary; a monitor `v0` stands beside the nodes. */
export const primary: Mode = {
  name: 'primary',
  settings: [],
  health: raft.health,
  presets: {},
  bugs: [],
  operations: ['put', 'get', 'promote', 'demote'],
  commands: [
    {
      name: 'promote',
      usage: ['promote S'],
      help: 'this node becomes the primary',
      examples: ['promote n2', 'promote backup'],
      kind: 'administration',
      args: { S: 'nodes' },
      formatSuccess: (node) => `${node} is the primary`,
    },
    {
      name: 'demote',
      usage: ['demote S'],
      help: 'this node is the primary no longer',
      examples: ['demote primary'],
      kind: 'administration',
      args: { S: 'nodes' },
      formatSuccess: (node) => `${node} is a backup`,
    },
  ],
  subjects: [
    clusterSubject('primary', 'the primary of the highest epoch', read),
    clusterSubject('epoch', 'the highest epoch', read),
    processSubject('written', 'how much of the log it has', read),
  ],
  checks: ['nothing-lost'],
  topology: {
    leaderLabels: { lead: 'primary', follow: 'backup', followAll: 'backups', term: 'epoch', event: 'became-primary' },
    helperKinds: [{ letter: 'v', name: 'monitor', hasDisk: true }],
  },
  data: { unsupported: { leave: 'the servers are those it began with' } },
}

export const five: LanguageContext = {
  mode: raft,
  modes: [raft, dynamo],
  nodes: nodeIds(5),
  variables: ['old', 'c'],
  courseTerms: COURSE_TERMS,
}
export const inDynamo: LanguageContext = { ...five, mode: dynamo }
export const inPrimary: LanguageContext = { ...five, mode: primary, modes: [raft, dynamo, primary] }

export function parsed(line: string, context: LanguageContext = five): ParsedCommand {
  const result = parseLine(line, context)
  if (!result.ok) throw new Error(`${line}: ${describeProblem(result.error)}`)
  return result.command
}

/** The error as a person reads it; throws if the line parses. */
export function refused(line: string, context: LanguageContext = five): string {
  const result = parseLine(line, context)
  if (result.ok) throw new Error(`${line} parses`)
  return describeProblem(result.error)
}
