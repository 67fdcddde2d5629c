/** Syntax and help of `join`, `leave`, `remove`, `promote` and `transfer`. */

import type { Mode } from '../../protocol/mode.ts'
import { parseCount } from '../../util/units.ts'
import type { ArgumentCursor } from '../parser/argument-cursor.ts'
import { reject } from '../parser/parse-errors.ts'
import { type CommandDefinition, type CommandEntry, inGroup, nodeSetCommand } from './command-definition.ts'
import { MAX_TIMEOUT_MS, parseDataOptions } from './data-syntax.ts'

/** The highest number in a node name (`n999`). A sanity limit, far above what one host can run. */
const MAX_NODE_NUMBER = 999

export const membershipCommands: readonly CommandDefinition[] = inGroup('members', [
  {
    name: 'join',
    effect: 'membership',
    endedBy: ['leave'],
    usage: ['join N [seed=S]'],
    help: 'starts a node and brings it into the cluster; seed= names the node that it contacts first',
    examples: ['join n6', 'join n6 seed=n1'],
    args: [{ kind: 'word' }],
    options: [{ name: 'seed', kind: 'node', help: 'the node that the new node contacts first; by default the first live node' }],
    parse: (cursor) => ({ name: 'join', node: parseJoiningNode(cursor), seed: cursor.nodeOption('seed') ?? null, standby: false }),
  },
  {
    name: 'leave',
    effect: 'membership',
    endedBy: ['join'],
    usage: ['leave S [via=S]'],
    help: 'moves the data of a node to others, then removes and stops the node. Waits for an unreachable node, but removes a dead one at once',
    examples: ['leave n2', 'leave n2 via=n3'],
    args: [{ kind: 'nodes' }],
    options: [
      {
        name: 'via',
        kind: 'node',
        help: 'the node that handles the request; by default the leaving node, or another node if that is down',
      },
    ],
    parse: (cursor) => ({ name: 'leave', nodes: cursor.nodes(), via: cursor.nodeOption('via') ?? null }),
  },
  {
    name: 'remove',
    effect: 'membership',
    usage: ['remove S [via=S]'],
    help: 'removes a live or dead node at once, without copying its data, so data that only this node has is lost',
    examples: ['remove n2', 'remove n2 via=n3'],
    args: [{ kind: 'nodes' }],
    options: [{ name: 'via', kind: 'node', help: 'the node that is told about the removal; by default the first live node' }],
    parse: (cursor) => ({ name: 'remove', nodes: cursor.nodes(), via: cursor.nodeOption('via') ?? null }),
  },
  nodeSetCommand(
    'promote',
    { effect: 'membership' },
    'turns a learner (a node without a vote) into a voter, once its log is up to date',
    'promote n5',
  ),
  nodeSetCommand(
    'transfer',
    { effect: 'membership' },
    'transfers leadership to this node, after its log has caught up',
    'transfer n3',
    'transfer follower',
  ),
])

function logBasedDeparture(name: 'leave' | 'remove', help: string, examples: readonly string[]): CommandEntry {
  const keepsRunning = 'the process keeps running, unaware that the node was removed'
  return {
    name,
    effect: 'membership',
    usage: [`${name} S [process=runs]`],
    help,
    examples,
    args: [{ kind: 'nodes' }],
    options: [{ name: 'process', kind: 'choice', choices: ['runs'], help: keepsRunning }],
    parse: (cursor) => ({ name, nodes: cursor.nodes(), via: null, stays: cursor.text('process') === 'runs' }),
  }
}

/** The membership commands for modes that log membership changes. The leader handles them, so there is no `seed=` or `via=`. */
const LOG_BASED_COMMANDS: readonly CommandDefinition[] = inGroup('members', [
  {
    name: 'join',
    effect: 'membership',
    usage: ['join N [as=learner]'],
    help: 'starts a node and brings it into the cluster: it gets the log, and votes once it has caught up',
    examples: ['join n6', 'join n6 as=learner'],
    args: [{ kind: 'word' }],
    options: [
      {
        name: 'as',
        kind: 'choice',
        choices: ['learner'],
        help: 'learner: the node receives the log, but does not vote until you promote it',
      },
    ],
    parse: (cursor) => ({ name: 'join', node: parseJoiningNode(cursor), seed: null, standby: cursor.text('as') === 'learner' }),
  },
  logBasedDeparture('leave', 'takes a node out of the cluster, dead or alive, then stops it; refused if no majority would remain', [
    'leave n2',
    'leave leader',
    'leave n2 process=runs',
  ]),
  logBasedDeparture('remove', 'takes a node out of the cluster, just like "leave", since the other nodes have the committed data', [
    'remove n2',
  ]),
])

const OTHER_OPTION = { name: 'other', kind: 'node', help: 'the member that the command asks; by default each running one in turn' } as const

/** The membership commands of a service file. */
const SERVICE_COMMANDS: readonly CommandDefinition[] = inGroup('members', [
  {
    name: 'join',
    effect: 'membership',
    usage: ['join N [other=S]'],
    help: 'brings a node that has left back into the cluster, without its data',
    examples: ['join n2'],
    args: [{ kind: 'word' }],
    options: [OTHER_OPTION],
    parse: (cursor) => ({ name: 'join', node: parseJoiningNode(cursor), seed: cursor.nodeOption('other') ?? null, standby: false }),
  },
  {
    name: 'leave',
    effect: 'membership',
    usage: ['leave S [other=S]'],
    help: 'takes a node out of the cluster, stops it, and deletes its data',
    examples: ['leave n2', 'leave n2 other=n3'],
    args: [{ kind: 'nodes' }],
    options: [OTHER_OPTION],
    parse: (cursor) => ({ name: 'leave', nodes: cursor.nodes(), via: cursor.nodeOption('other') ?? null }),
  },
])

function variantsOf({ driver, membership }: Mode): readonly CommandDefinition[] {
  if (driver !== undefined) return SERVICE_COMMANDS
  return membership?.isInLog === true ? LOG_BASED_COMMANDS : []
}

const TIMEOUT_OPTION: CommandDefinition['options'][number] = {
  name: 'timeout',
  kind: 'duration',
  min: 1,
  max: MAX_TIMEOUT_MS,
  help: 'how long to wait for the answer; the change may still happen after that',
}

export function withModeMembership(command: CommandDefinition, mode: Mode): CommandDefinition {
  if (!membershipCommands.includes(command)) return command
  const variant = variantsOf(mode).find(({ name }) => name === command.name) ?? command
  return {
    ...variant,
    options: [...variant.options, TIMEOUT_OPTION],
    parse: (cursor, inner) => {
      const timeoutMs = cursor.number('timeout')
      return { ...variant.parse(cursor, inner), ...(timeoutMs !== undefined && { timeoutMs }) }
    },
  }
}

/**
 * Makes `add g3` an alias for the mode's command that adds a group. It applies if the argument looks like a group's name and no amount
 * follows.
 */
export function withAlias(command: CommandDefinition, { commands = [] }: Mode): CommandDefinition {
  const spec = commands.filter((own) => own.kind === 'administration').find(({ alias }) => alias?.command === command.name)
  const like = spec?.alias?.pattern
  if (command.name !== 'add' || spec === undefined || like === undefined) return command
  const forms = spec.usage.map((form) => form.replace(spec.name, command.name))
  return {
    ...command,
    usage: [...command.usage, ...forms],
    also: `${forms.join(', ')}: ${spec.help}`,
    args: command.args.map((arg, i) => (i === 0 ? arg : { ...arg, optional: true })),
    parse: (cursor) => {
      const key = cursor.key()
      if (cursor.atEnd && like.test(key))
        return {
          name: 'mode-command',
          effect: 'membership',
          word: spec.name,
          kind: spec.kind,
          typed: { values: { key }, nodes: {} },
          options: parseDataOptions(cursor),
        }
      return { name: 'add', key, amount: cursor.decimal(), options: parseDataOptions(cursor) }
    },
  }
}

function parseJoiningNode(cursor: ArgumentCursor): string | { readonly variable: string } {
  const { column } = cursor
  const variable = cursor.variable()
  if (variable !== null) return { variable }
  const word = cursor.word('a node')
  const number = parseCount(word.replace(/^n/, ''))
  if (number === null || number < 1 || number > MAX_NODE_NUMBER)
    reject(`expected a name such as n6 or 6 for the new node, not "${word}"`, column)
  return `n${number}`
}
