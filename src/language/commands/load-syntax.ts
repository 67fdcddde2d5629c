/** Syntax and help of `load`. */

import { MAX_TRANSACTION_KEYS, WHOLE_TRANSACTIONS } from '../../models/transactions.ts'
import { DEFAULT_DEADLINE_MS, MAX_LOAD_CLIENTS } from '../../protocol/load-limits.ts'
import type { Mode } from '../../protocol/mode.ts'
import { parseSize } from '../../util/units.ts'
import type { ArgumentCursor } from '../parser/argument-cursor.ts'
import { requireKnownZone } from '../parser/node-set-parser.ts'
import { reject } from '../parser/parse-errors.ts'
import type { CommandDefinition, CommandEntry, CommandForm } from './command-definition.ts'
import { type OptionSpec, TIME_LIMIT_OPTION } from './command-spec.ts'
import { parseSubcommand } from './subcommands.ts'
import { withTimeLimitOption } from './time-limit-syntax.ts'
import { isolationOption } from './transaction-syntax.ts'

/** Below the stores' limit of 64kb, since a retry may give a value a longer name. */
const MAX_SIZE = 60 * 1024
const LOAD_OPERATIONS = ['put', 'get', 'del', 'cas', 'add', 'mul', 'append']
/** The default operation weights of `load`, filtered by what the mode supports. */
const DEFAULT_MIX: readonly (readonly [string, number])[] = [
  ['put', 40],
  ['get', 50],
  ['cas', 10],
]

function defaultMix(mode: Mode): readonly (readonly [string, number])[] {
  return [
    ...DEFAULT_MIX.filter(([name]) => mode.operations.includes(name) && mode.load?.mix?.[name] !== 0),
    ...Object.entries(mode.load?.mix ?? {}).filter(([, weight]) => weight > 0),
  ]
}

const ARRIVALS: OptionSpec = {
  name: 'arrivals',
  kind: 'choice',
  choices: ['steady'],
  help: 'the load takes further clients while those of clients= are waiting',
}

/** Adapts the help of `load` to a mode whose driver chooses the operations and keys. */
function withDriverLoad(command: CommandDefinition, { load = {} }: Mode): CommandDefinition {
  const { clients, hasFixedClients } = load
  const offered = ['clients', 'rate', 'deadline', 'timeout', TIME_LIMIT_OPTION, ...(hasFixedClients ? [] : ['retries', 'retry-budget'])]
  return {
    ...command,
    usage: [`load start [clients=${clients}] [rate=200/s] [timeout=3s]`, 'load set rate=50/s', 'load stop'],
    help: `runs the workload's operations continuously, until you type "load stop"`,
    examples: ['load start', 'load start clients=10 rate=20/s', 'load set rate=50/s', 'load stop'],
    options: command.options
      .filter(({ name }) => offered.includes(name))
      .map((option) =>
        option.name === 'clients' && hasFixedClients ? { ...option, help: `number of clients; ${clients} by default` } : option,
      ),
  }
}

export function withModeLoadMix(command: CommandDefinition, mode: Mode): CommandDefinition {
  if (mode.load?.clients !== undefined) {
    const load = withDriverLoad(command, mode)
    return mode.data?.http?.isApplication === true ? { ...load, options: [...load.options, ARRIVALS] } : load
  }
  const names = [...new Set([...LOAD_OPERATIONS.filter((name) => mode.operations.includes(name)), ...Object.keys(mode.load?.mix ?? {})])]
  const shown = defaultMix(mode)
    .map(([name, weight]) => `${name}:${weight}`)
    .join(',')
  const withModeMix = (text: string): string => text.replace('mix=put:40,get:50,cas:10', `mix=${shown}`)
  const adapted = {
    ...command,
    usage: command.usage.map(withModeMix),
    examples: command.examples.map(withModeMix),
    options: command.options.map((option) => (option.name === 'mix' ? { ...option, choices: names } : option)),
  }
  return mode.data?.transactions === undefined ? adapted : withTransactionLoads(adapted, mode)
}

function withTransactionLoads(command: CommandDefinition, mode: Mode): CommandDefinition {
  const hasOnlyTxn = mode.data?.transactions?.hasOnlyTxn === true
  const offered = hasOnlyTxn ? ['txn'] : WHOLE_TRANSACTIONS
  const options = command.options.map((option) =>
    option.name === 'mix' ? { ...option, choices: [...new Set([...(option.choices ?? []), ...offered])], unweighted: offered } : option,
  )
  return {
    ...command,
    also: `${hasOnlyTxn ? '' : 'mix=pay moves money between accounts (one per key) and reads their total; '}mix=txn reads and appends to lists`,
    examples: [...command.examples, ...(hasOnlyTxn ? [] : ['load start mix=pay']), 'load start mix=txn isolation=snapshot'],
    options: [...options, isolationOption(mode)],
  }
}

/** Returns the load's options for transactions, or undefined if its mix has none. */
function parseLoadTransactions(
  cursor: ArgumentCursor,
  mix: Readonly<Record<string, number>>,
  keys: number,
): { readonly isolation?: string } | undefined {
  if (cursor.context.mode.data?.transactions === undefined) return undefined
  const isolation = cursor.text('isolation')
  const used = WHOLE_TRANSACTIONS.filter((f) => (mix[f] ?? 0) > 0)
  if (used.length === 0) return isolation === undefined ? undefined : reject('isolation= needs transactions: add mix=pay or mix=txn', 1)
  if ('first-key' in cursor.options() && used.some((f) => f !== 'txn'))
    reject('first-key= cannot be used with transfers, which number their own accounts', 1)
  if (used.some((f) => f !== 'txn') && (keys < 2 || keys > MAX_TRANSACTION_KEYS))
    reject(`keys= must be 2 to ${MAX_TRANSACTION_KEYS} in a load of transfers, because one transaction reads all accounts`, 1)
  const unused = ['first-key', 'hot', 'spread'].find((name) => name in cursor.options() && Object.keys(mix).every((f) => f === 'txn'))
  if (unused !== undefined) reject(`${unused}= cannot be used with mix=txn, which chooses its own keys. Remove the option`, 1)
  return isolation === undefined ? {} : { isolation }
}

export const loadCommand: CommandEntry = withTimeLimitOption(
  {
    name: 'load',
    effect: 'load',
    usage: [
      'load start [rate=200/s] [mix=put:40,get:50,cas:10] [keys=10] [clients=N] [deadline=1s] [timeout=3s]',
      'load set [rate=50/s] [clients=N]',
      'load stop',
    ],
    help: 'sends requests continuously, with unique values, until you type "load stop"',
    examples: [
      'load start',
      'load start rate=100/s mix=put:40,get:50,cas:10',
      'load start retries=2 retry-budget=10%',
      'load set rate=50/s',
      'load stop',
    ],
    terms: { set: 'changes the rate of the running load, or its number of clients' },
    args: [{ kind: 'word', choices: ['start', 'set', 'stop'] }],
    subcommandOptions: new Map([
      ['set', ['rate', 'clients']],
      ['stop', []],
    ]),
    options: [
      {
        name: 'clients',
        kind: 'count',
        min: 1,
        max: MAX_LOAD_CLIENTS,
        help: 'a fixed number of clients, each of which waits for its answer; by default as many as the rate needs',
      },
      { name: 'zone', kind: 'text', help: 'the zones in which the clients run, as in eu or eu,us; all zones by default' },
      { name: 'keys', kind: 'count', min: 1, max: 100_000, help: 'number of keys; 10 by default' },
      { name: 'first-key', kind: 'count', min: 1, max: 1_000_000, help: 'number of the first key, as in k1; 1 by default' },
      { name: 'rate', kind: 'ops-rate', help: 'total operations per second, or max; 200/s by default' },
      { name: 'mix', kind: 'weights', choices: LOAD_OPERATIONS, help: 'how often each operation is sent, relative to the others' },
      { name: 'hot', kind: 'percent', help: 'share of operations that use the first key, such as k1 or sum1' },
      {
        name: 'spread',
        kind: 'choice',
        choices: ['even', 'zipf'],
        help: 'even: all keys are used equally often; zipf: key N is used 1/N as often as the first',
      },
      {
        name: 'once',
        kind: 'choice',
        choices: ['on', 'off'],
        help: 'some puts go to keys that are written only once, so that their loss shows; on unless keys= is given',
      },
      { name: 'size', kind: 'text', help: 'length of the values that put, cas and push write, such as 10kb' },
      {
        name: 'retries',
        kind: 'count',
        min: 0,
        max: 10,
        help: 'how often a request is sent again after a failure or a timeout; 0 by default',
      },
      { name: 'retry-budget', kind: 'percent', help: 'the most retries, as a share of the requests; no limit by default' },
      {
        name: 'deadline',
        kind: 'duration',
        min: 1,
        max: 600_000,
        help: 'a request is served if its answer comes within this time; 1s by default',
      },
      { name: 'timeout', kind: 'duration', min: 1, max: 600_000, help: 'how long a client waits for an answer; 3s by default' },
    ],
    parse: parseLoad,
  },
  'stops the load after this time',
)

function parseLoad(cursor: ArgumentCursor): CommandForm {
  const kind = parseSubcommand(cursor, ['start', 'set', 'stop'])
  if (kind === 'stop') return { name: 'load', change: { kind: 'stop' } }
  const { mode } = cursor.context
  if (mode.data?.unsupported?.load !== undefined) reject(mode.data?.unsupported.load, 1)
  if (kind === 'set') {
    const [ratePerSecond, clients] = [cursor.number('rate'), cursor.number('clients')]
    if ((ratePerSecond ?? clients) === undefined) reject('load set needs rate= or clients=, as in "load set rate=50/s"', cursor.column)
    const change = { kind, ...(ratePerSecond !== undefined && { ratePerSecond }), ...(clients !== undefined && { clients }) }
    return { name: 'load', change, effect: 'setting' }
  }
  const unused = ['mix', 'keys', 'first-key', 'hot', 'spread', 'once'].find(
    (name) => mode.load?.hasOwnWorkload === true && name in cursor.options(),
  )
  if (unused !== undefined) reject(`${unused}= does not apply: the workload of ${mode.name} chooses the requests`, 1)
  const keys = cursor.number('keys') ?? 10
  const firstKey = cursor.number('first-key')
  const mix = cursor.weights('mix') ?? Object.fromEntries(defaultMix(mode))
  const transactions = parseLoadTransactions(cursor, mix, keys)
  const zones = cursor
    .text('zone')
    ?.split(',')
    .map((name) => requireKnownZone(name, 1, cursor.context))
  return {
    name: 'load',
    change: {
      kind: 'start',
      clients: cursor.number('clients') ?? null,
      ...(zones !== undefined && { zones }),
      keys,
      ...(firstKey !== undefined && { firstKey }),
      ratePerSecond: cursor.number('rate') ?? 200,
      mix,
      ...(transactions !== undefined && { transactions }),
      ...(cursor.text('arrivals') === 'steady' && { isSteady: true }),
      hot: cursor.number('hot') ?? 0,
      spread: cursor.text('spread') === 'zipf' ? 'zipf' : 'even',
      hasOnceKeys: (cursor.text('once') ?? ('keys' in cursor.options() ? 'off' : 'on')) === 'on' && mode.load?.hasOwnWorkload !== true,
      ...parseValueSize(cursor),
      ...parseRetries(cursor, mix),
      deadlineMs: cursor.number('deadline') ?? DEFAULT_DEADLINE_MS,
      timeoutMs: cursor.number('timeout') ?? 3000,
    },
  }
}

function parseValueSize(cursor: ArgumentCursor): { readonly valueBytes?: number } {
  const text = cursor.text('size')
  if (text === undefined) return {}
  const valueBytes = parseSize(text)
  if (valueBytes === null || valueBytes > MAX_SIZE) reject(`size= takes a size of at most 60kb, such as 100b or 10kb, not "${text}"`, 1)
  return { valueBytes }
}

function parseRetries(
  cursor: ArgumentCursor,
  mix: Readonly<Record<string, number>>,
): { readonly retries?: { readonly count: number; readonly budget?: number } } {
  const [count, budget] = [cursor.number('retries'), cursor.number('retry-budget')]
  if (count === undefined && budget !== undefined) reject('retry-budget= needs retries=, as in "retries=2 retry-budget=10%"', 1)
  if (count === undefined || count === 0) return {}
  if ((mix.txn ?? 0) > 0) reject('retries= cannot be used with mix=txn, because a checker needs each element to be appended only once', 1)
  return { retries: { count, ...(budget !== undefined && { budget }) } }
}
