/** Syntax and help of `clock`, `chaos`, `recover` and `reset`. */

import { namesMode } from '../../modes/mode-table.ts'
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
import { reject } from '../parser/parse-errors.ts'
import { allSettings, MAX_NODES, readSetting, requireMode } from '../setting-parser.ts'
import { whyUnknownAction } from './action-syntax.ts'
import { type CommandDefinition, type CommandForm, inGroup, plainCommand } from './command-definition.ts'
import type { ArgSpec } from './command-spec.ts'
import { diskCommand } from './disk-syntax.ts'
import { loadCommand } from './load-syntax.ts'
import { allowedChaosFaults } from './refused-faults.ts'
import { parseSubcommand } from './subcommands.ts'
import { optionsBesidesTimeLimit, withTimeLimitOption } from './time-limit-syntax.ts'

const NODES: ArgSpec = { kind: 'nodes' }
const AUTO_OPTIONS = ['kinds', 'with', 'victims', 'failover', 'actions']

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
    loadCommand,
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
