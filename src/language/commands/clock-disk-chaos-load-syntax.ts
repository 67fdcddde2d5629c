/** Syntax and help of `clock`, `chaos`, `load`, `recover` and `reset`. */

import { MAX_TRANSACTION_KEYS, WHOLE_TRANSACTIONS } from '../../models/transactions.ts'
import { namesMode } from '../../modes/mode-table.ts'
import type { Mode } from '../../protocol/mode.ts'
import {
  BACKGROUND_KINDS,
  CRASH_KINDS,
  FAILOVER_TIME_MS,
  FAULT_KINDS,
  type FaultKind,
  HELD_KINDS,
  VICTIM_CHOICES,
} from '../../protocol/mode-chaos.ts'
import { CHAOS_FAULTS, type CommandBody, DEFAULT_CHAOS_FAULTS } from '../command-ast.ts'
import { modesOf } from '../parse-context.ts'
import type { ArgumentCursor } from '../parser/argument-cursor.ts'
import { requireKnownZone } from '../parser/node-set-parser.ts'
import { reject } from '../parser/parse-errors.ts'
import { allSettings, MAX_NODES, readSetting, requireMode } from '../setting-parser.ts'
import { whyUnknownAction } from './action-syntax.ts'
import { type CommandDefinition, type CommandForm, inGroup, plainCommand } from './command-definition.ts'
import { type ArgSpec, type OptionSpec, TIME_LIMIT_OPTION } from './command-spec.ts'
import { diskCommand } from './disk-syntax.ts'
import { allowedChaosFaults } from './refused-faults.ts'
import { optionsBesidesTimeLimit, withTimeLimitOption } from './time-limit-syntax.ts'
import { isolationOption } from './transaction-syntax.ts'

export const MAX_LOAD_CLIENTS = 64

const NODES: ArgSpec = { kind: 'nodes' }
const AUTO_OPTIONS = ['kinds', 'with', 'victims', 'failover', 'actions']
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
  help: 'while all clients wait, further ones send up to 10 writes a second',
}

/** Adapts the help of `load` to a mode whose driver chooses the operations and keys. */
function withDriverLoad(command: CommandDefinition, clients: number): CommandDefinition {
  return {
    ...command,
    usage: [`load start [clients=${clients}] [rate=200/s] [timeout=3s]`, 'load set rate=50/s', 'load stop'],
    help: `runs the workload's operations continuously, until you type "load stop"`,
    examples: ['load start', 'load start clients=10 rate=20/s', 'load set rate=50/s', 'load stop'],
    options: command.options
      .filter(({ name }) => ['clients', 'rate', 'timeout', TIME_LIMIT_OPTION].includes(name))
      .map((option) => (option.name === 'clients' ? { ...option, help: `number of clients; ${clients} by default` } : option)),
  }
}

export function withModeLoadMix(command: CommandDefinition, mode: Mode): CommandDefinition {
  if (mode.load?.clients !== undefined) {
    const load = withDriverLoad(command, mode.load.clients)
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

export const disturbanceCommands: readonly CommandDefinition[] = [
  ...inGroup('clock and disk', [
    withTimeLimitOption({
      name: 'clock',
      effect: 'fault',
      endedBy: ['clock'],
      usage: ['clock S +60s', 'clock S drift=1%', 'clock S ok'],
      help: 'shifts clocks, or makes them run fast or slow; the argument "ok" resets them',
      examples: ['clock n1 +60s', 'clock leader drift=-1%', 'clock all ok'],
      args: [NODES, { kind: 'skew', choices: ['ok'], optional: true }],
      options: [{ name: 'drift', kind: 'signed-percent', help: 'the clock runs this much faster, or slower if the value is negative' }],
      parse: parseClock,
    }),
    withTimeLimitOption(diskCommand, 'ends the fault slow=, full or fail after this time'),
  ]),
  ...inGroup('chaos and load', [
    withTimeLimitOption(
      {
        name: 'chaos',
        effect: 'chaos',
        usage: [
          'chaos start faults=auto [kinds=kill,sleep] [with=delay] [victims=all|each|majority] [hold=30s]',
          'chaos start [faults=kill,sleep,cut,one-way,loss,delay] [every=2s] [hold=3s] [keep=majority|none]',
          'chaos stop',
        ],
        help: 'injects random faults until you type "chaos stop"',
        examples: ['chaos start faults=auto', 'chaos start faults=kill,cut every=2s hold=3s keep=majority', 'chaos stop'],
        args: [{ kind: 'word', choices: ['start', 'stop'] }],
        subcommandOptions: new Map([['stop', []]]),
        options: [
          {
            name: 'faults',
            kind: 'choices',
            choices: ['auto', ...CHAOS_FAULTS],
            help: 'auto: partitions and more, aimed at leaders; or a list of faults for single random nodes',
          },
          { name: 'kinds', kind: 'choices', choices: FAULT_KINDS, help: 'for faults=auto: the only kinds of fault to use, in this order' },
          { name: 'with', kind: 'choices', choices: BACKGROUND_KINDS, help: 'for faults=auto: the kinds that accompany the other faults' },
          {
            name: 'victims',
            kind: 'choice',
            choices: VICTIM_CHOICES,
            help: 'for kinds=: all processes crash at once, each node gets the fault in turn, or a wipe hits a node while another is cut off',
          },
          { name: 'failover', kind: 'duration', ...FAILOVER_TIME_MS, help: 'for faults=auto: the failover time, which the faults follow' },
          { name: 'actions', kind: 'text', help: 'for faults=auto: the actions of the service file that run meanwhile' },
          { name: 'every', kind: 'duration', min: 50, help: 'time between faults; 2s by default' },
          {
            name: 'hold',
            kind: 'duration',
            min: 50,
            help: 'duration of a fault; 3s by default, or drawn with faults=auto',
          },
          {
            name: 'keep',
            kind: 'choice',
            choices: ['majority', 'none'],
            help: 'majority: a majority of the nodes always stays up; none: no such limit',
          },
        ],
        parse: parseChaos,
      },
      'stops chaos after this time',
    ),
    withTimeLimitOption(
      {
        name: 'load',
        effect: 'load',
        usage: [
          'load start [clients=3] [keys=10] [rate=200/s] [mix=put:40,get:50,cas:10] [hot=50%] [spread=zipf] [timeout=3s]',
          'load set rate=50/s',
          'load stop',
        ],
        help: 'sends requests continuously, with unique values, until you type "load stop"',
        examples: ['load start', 'load start clients=3 keys=10 rate=200/s mix=put:40,get:50,cas:10', 'load set rate=50/s', 'load stop'],
        terms: { set: 'changes the rate of the running load. Each client waits for its answer, so a high rate needs many clients' },
        args: [{ kind: 'word', choices: ['start', 'set', 'stop'] }],
        subcommandOptions: new Map([
          ['set', ['rate']],
          ['stop', []],
        ]),
        options: [
          {
            name: 'clients',
            kind: 'count',
            min: 1,
            max: MAX_LOAD_CLIENTS,
            help: 'number of clients; 3 by default, and more if the distances between zones need them',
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
          { name: 'timeout', kind: 'duration', min: 1, max: 600_000, help: 'timeout of a request; 3s by default' },
        ],
        parse: parseLoad,
      },
      'stops the load after this time',
    ),
  ]),
  ...inGroup('recovery', [
    plainCommand(
      'undo',
      { effect: 'repair', isHostWork: true },
      'reverses your last fault that is still active; repeat it for earlier ones',
    ),
    plainCommand('recover', { effect: 'repair' }, 'undoes every fault and waits until the cluster is healthy'),
    {
      name: 'reset',
      effect: 'reset',
      isHostWork: true,
      usage: ['reset [nodes=N] [mode=M] [NAME=VALUE …]'],
      help: 'starts a new cluster with an empty history; NAME=VALUE changes settings',
      examples: ['reset', 'reset nodes=3'],
      args: [{ kind: 'setting', optional: true }],
      reads: 'free',
      parse: parseReset,
    },
  ]),
]

function parseClock(cursor: ArgumentCursor): CommandForm {
  const nodes = cursor.nodes(clockStopWords(cursor))
  const drift = cursor.number('drift')
  if (drift !== undefined) return { name: 'clock', nodes, change: { kind: 'drift', fraction: drift } }
  if (cursor.takeWord('ok')) return { name: 'clock', nodes, change: { kind: 'ok' }, effect: 'repair' }
  return { name: 'clock', nodes, change: { kind: 'skew', ms: cursor.skew() } }
}

/** Returns the words that end the node set of `clock`: `ok`, and any word that starts with + or -. */
function clockStopWords(cursor: ArgumentCursor): string[] {
  const signed = cursor.line.tokens.filter((token) => token.kind === 'word' && /^[+-]/.test(token.text))
  return ['ok', ...signed.map((token) => (token.kind === 'word' ? token.text : ''))]
}

function parseSubcommand<W extends string>(cursor: ArgumentCursor, choices: readonly W[]): W {
  const column = cursor.column
  const what = cursor.oneOf(choices)
  const allowed = cursor.spec.subcommandOptions?.get(what)
  if (allowed !== undefined && Object.keys(cursor.options()).some((name) => !allowed.includes(name))) {
    const options = allowed.length === 0 ? 'no options' : `only ${allowed.map((name) => `${name}=`).join(', ')}`
    reject(`${cursor.spec.name} ${what} takes ${options}`, column)
  }
  return what
}

function parseChaos(cursor: ArgumentCursor): CommandBody {
  if (parseSubcommand(cursor, ['start', 'stop']) === 'stop') return { name: 'chaos', change: { kind: 'stop' } }
  const wanted = cursor.list('faults') ?? allowedChaosFaults(cursor.context.mode, DEFAULT_CHAOS_FAULTS)
  if (wanted.includes('auto')) return parseAutoChaos(cursor, wanted)
  const misplaced = AUTO_OPTIONS.find((name) => name in cursor.options())
  if (misplaced !== undefined) reject(`${misplaced}= needs faults=auto`, 1)
  return {
    name: 'chaos',
    change: {
      kind: 'start',
      faults: CHAOS_FAULTS.filter((fault) => wanted.includes(fault)),
      everyMs: cursor.number('every') ?? 2000,
      holdMs: cursor.number('hold') ?? 3000,
      keep: cursor.text('keep') === 'none' ? 'none' : 'majority',
    },
  }
}

function parseAutoChaos(cursor: ArgumentCursor, faults: readonly string[]): CommandBody {
  const others = optionsBesidesTimeLimit(cursor).filter((name) => !['faults', 'hold', ...AUTO_OPTIONS].includes(name))
  if (faults.length > 1 || others.length > 0)
    reject(
      'faults=auto chooses the faults and their times itself, and takes only kinds=, with=, victims=, hold=, failover=, actions= and for=',
      1,
      'chaos start faults=auto',
    )
  // The parser has compared both lists with their choices.
  const kinds = cursor.list('kinds') as readonly FaultKind[] | undefined
  const alongside = cursor.list('with') as readonly FaultKind[] | undefined
  if (kinds?.every((kind) => BACKGROUND_KINDS.includes(kind)))
    reject(`kinds= needs a main kind, such as kill. ${BACKGROUND_KINDS.join(', ')} only accompany one`, 1)
  const victims = VICTIM_CHOICES.find((choice) => choice === cursor.text('victims'))
  if (victims !== undefined && kinds === undefined) reject('victims= needs kinds=, as in "kinds=kill victims=all"', 1)
  if (victims === 'all' && !kinds?.every((kind) => CRASH_KINDS.includes(kind)))
    reject(`victims=all works only with the kinds ${CRASH_KINDS.join(' and ')}`, 1)
  if (victims === 'majority' && kinds?.join() !== 'wipe') reject('victims=majority works only with kinds=wipe', 1)
  const holdMs = cursor.number('hold')
  if (holdMs !== undefined && (kinds?.every((kind) => HELD_KINDS.includes(kind)) !== true || (victims ?? alongside) !== undefined))
    reject(`with faults=auto, hold= needs kinds= from ${HELD_KINDS.join(', ')}, and takes neither with= nor victims=`, 1)
  const failoverMs = cursor.number('failover')
  const actions = cursor.text('actions')?.split(',')
  const whyNoAction = whyUnknownAction(cursor.context.mode, actions ?? [])
  if (whyNoAction !== null) reject(whyNoAction, 1)
  const chosen = { ...(kinds && { kinds }), ...(alongside && { alongside }), ...(victims && { victims }), ...(holdMs && { holdMs }) }
  return {
    name: 'chaos',
    change: { kind: 'start', faults: 'auto', ...chosen, ...(failoverMs && { failoverMs }), ...(actions && { actions }) },
  }
}

function parseLoad(cursor: ArgumentCursor): CommandForm {
  const kind = parseSubcommand(cursor, ['start', 'set', 'stop'])
  if (kind === 'stop') return { name: 'load', change: { kind: 'stop' } }
  const { mode } = cursor.context
  if (mode.data?.unsupported?.load !== undefined) reject(mode.data?.unsupported.load, 1)
  if (kind === 'set') {
    const ratePerSecond = cursor.number('rate') ?? reject('load set needs a rate, as in "load set rate=50/s"', cursor.column)
    return { name: 'load', change: { kind, ratePerSecond }, effect: 'setting' }
  }
  const unused = ['mix', 'keys', 'first-key', 'hot', 'spread'].find(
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
      timeoutMs: cursor.number('timeout') ?? 3000,
    },
  }
}

function parseReset(cursor: ArgumentCursor): CommandBody {
  const { context } = cursor
  const modeToken = cursor.settings.find(({ name }) => name === 'mode')
  const toLoad = modeToken !== undefined && namesMode(modeToken.value) ? modeToken.value : null
  const isUnloaded = toLoad !== null && context.protocolAt === undefined && !modesOf(context).some(({ name }) => name === toLoad)
  const mode =
    modeToken === undefined || isUnloaded
      ? context.mode
      : requireMode(modesOf(context), modeToken.value, modeToken.valueStart + 1, context.protocolAt)
  const settings = allSettings(mode, modesOf(context))
  const changes = cursor.settings.map(({ name, value, start, valueStart }) =>
    name === 'mode' || (isUnloaded && name !== 'nodes') ? { name, value } : readSetting(settings, name, value, start + 1, valueStart + 1),
  )
  const nodes = changes.find(({ name }) => name === 'nodes')
  return {
    name: 'reset',
    nodes: nodes === undefined ? null : Math.min(Number(nodes.value), MAX_NODES),
    mode: modeToken === undefined ? null : isUnloaded ? toLoad : (mode.source?.path ?? mode.name),
    settings: changes.filter(({ name }) => name !== 'nodes' && name !== 'mode'),
  }
}
