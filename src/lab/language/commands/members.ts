import { parseCount } from '../../../machine/units.ts'
import type { CoreCommand } from '../command.ts'
import type { ModeWords } from '../context.ts'
import type { Cursor } from '../cursor.ts'
import { reject } from '../errors.ts'
import { MAX_TIMEOUT_MS, OPTIONS, options } from './data.ts'

/** More nodes than a machine has room for; keeps names sane. */
const MOST = 999

export const memberCommands: readonly CoreCommand[] = [
  {
    name: 'join',
    group: 'members',
    usage: ['join N [seed=S]'],
    help: 'starts a node and brings it into the cluster; seed= tells it of the others',
    examples: ['join n6', 'join n6 seed=n1'],
    args: [{ name: 'N', kind: 'word' }],
    options: [{ name: 'seed', kind: 'node', help: 'the node it asks first; the first live one by default' }],
    parse: (cursor) => ({ name: 'join', node: newcomer(cursor), seed: cursor.nodeOption('seed') ?? null, standby: false }),
  },
  {
    name: 'leave',
    group: 'members',
    usage: ['leave S [via=S]'],
    help: 'takes a node out of the cluster once others have its data, then stops it; waits for one that does not answer, and removes a dead one',
    examples: ['leave n2', 'leave n2 via=n3'],
    args: [{ name: 'S', kind: 'nodes' }],
    options: [
      { name: 'via', kind: 'node', help: 'the node that is asked to see to it; the one that leaves by default, or another if it is down' },
    ],
    parse: (cursor) => ({ name: 'leave', nodes: cursor.nodes(), via: cursor.nodeOption('via') ?? null }),
  },
  {
    name: 'remove',
    group: 'members',
    usage: ['remove S [via=S]'],
    help: 'takes a node out at once, dead or alive, without its data: what no other node has is lost',
    examples: ['remove n2', 'remove n2 via=n3'],
    args: [{ name: 'S', kind: 'nodes' }],
    options: [{ name: 'via', kind: 'node', help: 'the node that is told; the first live one by default' }],
    parse: (cursor) => ({ name: 'remove', nodes: cursor.nodes(), via: cursor.nodeOption('via') ?? null }),
  },
  {
    name: 'promote',
    group: 'members',
    usage: ['promote S'],
    help: 'lets a learner vote, once it has caught up',
    examples: ['promote n5'],
    args: [{ name: 'S', kind: 'nodes' }],
    options: [],
    parse: (cursor) => ({ name: 'promote', nodes: cursor.nodes() }),
  },
  {
    name: 'transfer',
    group: 'members',
    usage: ['transfer S'],
    help: 'the leader hands over to this node, which is brought up to date first',
    examples: ['transfer n3', 'transfer follower'],
    args: [{ name: 'S', kind: 'nodes' }],
    options: [],
    parse: (cursor) => ({ name: 'transfer', nodes: cursor.nodes() }),
  },
]

const STAYS: CoreCommand['options'][number] = {
  name: 'process',
  kind: 'choice',
  choices: ['runs'],
  help: 'it is not stopped, and goes on as one that has not heard that it was removed',
}

/** Where a log says who belongs, its leader sees to it: nobody else can be asked. */
const LOGGED: readonly CoreCommand[] = [
  {
    name: 'join',
    group: 'members',
    usage: ['join N [as=learner]'],
    help: 'starts a node and brings it into the cluster: it gets the log, and votes once it has caught up',
    examples: ['join n6', 'join n6 as=learner'],
    args: [{ name: 'N', kind: 'word' }],
    options: [{ name: 'as', kind: 'choice', choices: ['learner'], help: 'it gets the log and does not vote until promote' }],
    parse: (cursor) => ({ name: 'join', node: newcomer(cursor), seed: null, standby: cursor.text('as') === 'learner' }),
  },
  {
    name: 'leave',
    group: 'members',
    usage: ['leave S [process=runs]'],
    help: 'takes a node out of the cluster, dead or alive, then stops it; refused where too few would be left',
    examples: ['leave n2', 'leave leader', 'leave n2 process=runs'],
    args: [{ name: 'S', kind: 'nodes' }],
    options: [STAYS],
    parse: (cursor) => ({ name: 'leave', nodes: cursor.nodes(), via: null, stays: cursor.text('process') === 'runs' }),
  },
  {
    name: 'remove',
    group: 'members',
    usage: ['remove S [process=runs]'],
    help: 'the same as leave: a majority of the others has what the node has',
    examples: ['remove n2'],
    args: [{ name: 'S', kind: 'nodes' }],
    options: [STAYS],
    parse: (cursor) => ({ name: 'remove', nodes: cursor.nodes(), via: null, stays: cursor.text('process') === 'runs' }),
  },
]

const TIMEOUT: CoreCommand['options'][number] = {
  name: 'timeout',
  kind: 'duration',
  min: 1,
  max: MAX_TIMEOUT_MS,
  help: 'how long to wait for the answer; the change may still happen after that',
}

export function withMembers(command: CoreCommand, { logsMembers }: ModeWords): CoreCommand {
  if (!memberCommands.includes(command)) return command
  const own = (logsMembers === true ? LOGGED.find(({ name }) => name === command.name) : undefined) ?? command
  return {
    ...own,
    options: [...own.options, TIMEOUT],
    parse: (cursor, inner) => {
      const timeoutMs = cursor.number('timeout')
      return { ...own.parse(cursor, inner), ...(timeoutMs !== undefined && { timeoutMs }) }
    },
  }
}

/** The operations on the cluster that only this mode has, as commands: a client asks for them as it asks for data. */
export function modeClusterCommands({ clusterCommands = [] }: ModeWords): CoreCommand[] {
  return clusterCommands.map(({ name, usage, help, examples, words }) => ({
    name,
    group: 'members',
    usage,
    help,
    examples,
    args: words === undefined ? [{ name: 'S', kind: 'nodes' }] : words.map(() => ({ name: 'W', kind: 'word' })),
    options: OPTIONS,
    parse: (cursor) => ({
      name: 'mode-cluster',
      word: name,
      about: words?.map((what) => cursor.word(what)) ?? cursor.nodes(),
      options: options(cursor),
    }),
  }))
}

/** `add g3`: with nothing behind it, a word like this is no key that a number is added to. */
export function withAlias(command: CoreCommand, { clusterCommands = [] }: ModeWords): CoreCommand {
  const spec = clusterCommands.find(({ alias }) => alias?.command === command.name)
  const like = spec?.alias?.like
  if (command.name !== 'add' || spec === undefined || like === undefined) return command
  const forms = spec.usage.map((form) => form.replace(spec.name, command.name))
  return {
    ...command,
    usage: [...command.usage, ...forms],
    also: `${forms.join(', ')}: ${spec.help}`,
    args: command.args.map((arg, i) => (i === 0 ? arg : { ...arg, optional: true })),
    parse: (cursor) => {
      const key = cursor.key()
      if (cursor.atEnd && like.test(key)) return { name: 'mode-cluster', word: spec.name, about: [key], options: options(cursor) }
      return { name: 'add', key, amount: cursor.decimal(), options: options(cursor) }
    },
  }
}

function newcomer(cursor: Cursor): string | { readonly variable: string } {
  const { column } = cursor
  const variable = cursor.variable()
  if (variable !== null) return { variable }
  const word = cursor.word('a node')
  const number = parseCount(word.replace(/^n/, ''))
  if (number === null || number < 1 || number > MOST) reject(`a node that joins is named n6 or 6, not "${word}"`, column)
  return `n${number}`
}
