/** Syntax and help of `partition`, `isolate`, `cut`, `disconnect`, `heal`, `hold`, `release` and `link`. */

import type { Mode } from '../../protocol/mode.ts'
import type { LinkImpairmentChange, PartitionShape, SetExpr, SetItem, Topology } from '../command-ast.ts'
import { clearsLinks } from '../command-classification.ts'
import type { ArgumentCursor } from '../parser/argument-cursor.ts'
import { listNodes } from '../parser/node-set-parser.ts'
import { reject } from '../parser/parse-errors.ts'
import { type CommandDefinition, inGroup, plainCommand } from './command-definition.ts'
import { type OptionSpec, TIME_LIMIT_OPTION } from './command-spec.ts'
import { withTimeLimitOption } from './time-limit-syntax.ts'

const TOPOLOGIES: readonly Topology[] = ['halves', 'bridge', 'ring']

const IMPAIRMENT_OPTIONS: readonly OptionSpec[] = [
  { name: 'delay', kind: 'duration', max: 60_000, help: 'every message takes this much longer' },
  { name: 'jitter', kind: 'duration', max: 60_000, help: 'random variation of the delay' },
  {
    name: 'shape',
    kind: 'choice',
    choices: ['uniform', 'exp'],
    help: 'uniform: delays vary evenly by jitter=; exp: delays are exponentially distributed, with mean delay=',
  },
  { name: 'loss', kind: 'percent', help: 'share of messages lost' },
  { name: 'dup', kind: 'percent', help: 'share of messages duplicated' },
  { name: 'reorder', kind: 'percent', help: 'share of messages that are delivered after the following message' },
  { name: 'corrupt', kind: 'percent', help: 'share of messages with a changed byte' },
  { name: 'rate', kind: 'bit-rate', help: 'maximum bandwidth; 0 means no limit' },
]

export const networkCommands: readonly CommandDefinition[] = inGroup('network', [
  withTimeLimitOption({
    name: 'partition',
    effect: 'fault',
    endedBy: ['heal'],
    usage: ['partition A B | C D', 'partition halves|bridge|ring'],
    help: 'makes a network partition: messages pass only within each group. Replaces the previous partition',
    terms: {
      'A B | C D': 'the groups of nodes, with "|" between the groups',
      halves: 'splits the nodes into two halves',
      bridge: 'makes two separate groups, and one node that reaches both',
      ring: 'each node reaches only its neighbours, so each sees a different majority',
    },
    examples: ['partition n1 n2 | rest', 'partition leader c0 | rest c1', 'partition halves'],
    args: [{ kind: 'groups', choices: TOPOLOGIES }],
    parse: (cursor) => ({ name: 'partition', shape: parsePartition(cursor) }),
  }),
  withTimeLimitOption({
    name: 'isolate',
    effect: 'fault',
    endedBy: ['heal'],
    usage: ['isolate S'],
    help: 'cuts all network links of each of these nodes',
    examples: ['isolate leader'],
    args: [{ kind: 'nodes' }],
    parse: (cursor) => ({ name: 'isolate', nodes: cursor.nodesAndServices() }),
  }),
  withTimeLimitOption({
    name: 'cut',
    effect: 'fault',
    endedBy: ['heal'],
    usage: ['cut A | B', 'cut A -> B'],
    help: 'cuts links, both ways or one way. Earlier cuts stay',
    examples: ['cut n1 | n2 n3', 'cut leader -> rest'],
    args: [{ kind: 'groups' }],
    parse: (cursor) => ({ name: 'cut', link: parseLink(cursor) }),
  }),
  {
    name: 'heal',
    effect: 'repair',
    usage: ['heal', 'heal A | B', 'heal A -> B'],
    help: 'repairs all links that were cut by "partition", "isolate" or "cut", or only those between A and B',
    examples: ['heal', 'heal n1 | n2'],
    args: [{ kind: 'groups', optional: true }],
    parse: (cursor) => (cursor.atEnd ? { name: 'heal' } : { name: 'heal', link: parseLink(cursor) }),
  },
  withTimeLimitOption({
    name: 'hold',
    effect: 'fault',
    endedBy: ['release'],
    usage: ['hold A -> B', 'hold A | B'],
    help: 'holds messages back until you type "release", so they arrive late',
    examples: ['hold leader -> n3'],
    args: [{ kind: 'groups' }],
    parse: (cursor) => ({ name: 'hold', link: parseLink(cursor) }),
  }),
  plainCommand('release', { effect: 'repair' }, 'delivers the messages that the command "hold" has held back'),
  withTimeLimitOption({
    name: 'link',
    effect: 'fault',
    endedBy: ['link'],
    usage: ['link A | B delay=50ms jitter=10ms shape=exp loss=5% dup=1% reorder=2% corrupt=1% rate=1mbit', 'link A -> B …', 'link clear'],
    help: 'makes links slow or lossy; "link clear" makes all of them normal again',
    examples: ['link n1 | rest delay=50ms jitter=10ms', 'link leader -> n2 loss=5%', 'link clear'],
    args: [{ kind: 'groups', choices: ['clear'] }],
    options: IMPAIRMENT_OPTIONS,
    parse(cursor) {
      const change = cursor.takeWord('clear') ? ({ kind: 'clear' } as const) : parseImpairment(cursor)
      return { name: 'link', change, effect: clearsLinks(change) ? 'repair' : 'fault' }
    },
  }),
])

/** The commands that exist only in a mode whose nodes talk over TCP. Elsewhere a user's protocol may use their names. */
export const tcpCommands: readonly CommandDefinition[] = inGroup('network', [
  withTimeLimitOption({
    name: 'disconnect',
    effect: 'fault',
    endedBy: ['heal'],
    usage: ['disconnect A | B'],
    help: 'resets the connections between the two sides, including new ones, until you type "heal". In contrast, "cut" makes connections hang',
    examples: ['disconnect n1 | rest', 'disconnect c1 | n2', 'disconnect c1 | n2 as=close'],
    args: [{ kind: 'groups' }],
    options: [
      {
        name: 'as',
        kind: 'choice',
        choices: ['close'],
        help: 'closes the open connections in order (FIN), as a proxy does, and drops what they still carry. New connections work at once',
      },
    ],
    parse: (cursor) => {
      const link = parseLink(cursor)
      if (link.oneWay)
        reject(
          '"disconnect" cannot be one-way, because it closes a connection in both directions',
          link.to.column,
          `disconnect ${link.from.text} | ${link.to.text}`,
        )
      return { name: 'disconnect', link, ...(cursor.text('as') === 'close' && { closes: true }) }
    },
  }),
])

function parsePartition(cursor: ArgumentCursor): PartitionShape {
  const topology = TOPOLOGIES.find((candidate) => cursor.takeWord(candidate))
  if (topology !== undefined) return { kind: 'named', topology }
  const first = cursor.group()
  const groups = [first]
  while (!cursor.atEnd) {
    const bar = cursor.next('|')
    if (bar.kind !== 'operator' || bar.text !== '|') reject('expected | between the groups of nodes', bar.start + 1)
    groups.push(cursor.group())
  }
  if (groups.length < 2) reject('a partition needs two groups or more', cursor.column, partitionMeantBy(first, cursor))
  rejectOverlap(groups, cursor)
  rejectUncoveredNodes(groups, cursor)
  return { kind: 'groups', groups }
}

/** Suggests a partition for a single group. It ends in `| rest` only if nodes are left, because an empty group is refused. */
function partitionMeantBy({ text, items }: SetExpr, { context: { nodes } }: ArgumentCursor): string | undefined {
  if (nodes?.length === 1) return undefined
  const kinds = items.map(({ kind }) => kind)
  const ids = items.flatMap((item) => ('id' in item ? [item.id] : []))
  if (kinds.includes('all') || new Set(ids).size < ids.length) return 'partition halves'
  const namesAllRoles = kinds.includes('lead') && items.some((item) => item.kind === 'followAll' && item.count === null)
  const namesAllNodes = namesAllRoles || kinds.includes('rest') || nodes?.every((id) => ids.includes(id)) === true
  // Blanks separate the lists, except after a comma or inside brackets.
  const lists = text.split(/(?<![,\s])\s+(?![^(]{0,300}\))/)
  const areListsGroups = lists.length > 1 && (lists.length < items.length || (namesAllNodes && lists.length === 2))
  if (areListsGroups) return `partition ${lists.join(' | ')}${namesAllNodes || nodes === undefined ? '' : ' | rest'}`
  if (lists.length > 1 && lists.at(-1) === 'rest') return `partition ${lists.slice(0, -1).join(' ')} | rest`
  return namesAllNodes ? 'partition halves' : `partition ${text} | rest`
}

/** Rejects a node that is named in two groups. Random choices and variables are checked when the command runs. */
function rejectOverlap(groups: readonly SetExpr[], { context }: ArgumentCursor): void {
  const owner = new Map<string, number>()
  for (const [index, group] of groups.entries()) {
    for (const item of group.items) {
      const name = staticNameOf(item, context.mode)
      if (name === null) continue
      const other = owner.get(name)
      if (other !== undefined && other !== index) reject(`${name} is in two groups`, group.column)
      owner.set(name, index)
    }
  }
}

/** Returns the name of one element of a node set if it is known at parse time, or null if it depends on the running cluster. */
function staticNameOf(item: SetItem, { topology: { leaderLabels } = {} }: Mode): string | null {
  if (item.kind === 'node' || item.kind === 'client' || item.kind === 'service') return item.id
  if (item.kind === 'lead') return leaderLabels?.lead ?? null
  return item.kind === 'rest' ? item.kind : null
}

function rejectUncoveredNodes(groups: readonly SetExpr[], cursor: ArgumentCursor): void {
  const { nodes } = cursor.context
  const items = groups.flatMap((group) => group.items)
  if (nodes === undefined || items.some((item) => item.kind !== 'node' && item.kind !== 'client' && item.kind !== 'service')) return
  const named = new Set(items.map((item) => ('id' in item ? item.id : '')))
  const left = nodes.filter((id) => !named.has(id))
  if (left.length === 0) return
  const text = `partition ${groups.map((group) => group.text).join(' | ')} | rest`
  reject(`${listNodes(left)} ${left.length === 1 ? 'is' : 'are'} in no group`, cursor.column, text.length > 60 ? '| rest' : text)
}

function parseLink(cursor: ArgumentCursor): ReturnType<ArgumentCursor['link']> {
  const link = cursor.link()
  rejectOverlap([link.from, link.to], cursor)
  return link
}

function parseImpairment(cursor: ArgumentCursor): { kind: 'bend'; link: ReturnType<ArgumentCursor['link']>; bend: LinkImpairmentChange } {
  const link = parseLink(cursor)
  const optionByField = {
    delayMs: 'delay',
    jitterMs: 'jitter',
    loss: 'loss',
    duplicate: 'dup',
    reorder: 'reorder',
    corrupt: 'corrupt',
    rate: 'rate',
  }
  const bend: Record<string, number | string> = {}
  for (const [field, option] of Object.entries(optionByField)) {
    const value = cursor.number(option)
    if (value !== undefined) bend[field] = value
  }
  const shape = cursor.text('shape')
  if (shape !== undefined) bend.shape = shape
  if (Object.keys(bend).length === 0) {
    const operator = link.oneWay ? '->' : '|'
    const options = cursor.spec.options.flatMap(({ name }) => (name === TIME_LIMIT_OPTION ? [] : `${name}=`)).join(', ')
    reject(
      `missing link fault; give one or more of ${options}`,
      cursor.column,
      `link ${link.from.text} ${operator} ${link.to.text} delay=50ms`,
    )
  }
  return { kind: 'bend', link, bend }
}
