/** The settings of jobs mode, how they read as text, and what they become. Times are microseconds. */
import type { SettingSpec, Settings } from '../mode.ts'
import { rpcAlways } from '../rpc.ts'
import { parseChoice, parseCount, parseDuration, parseSwitch } from '../setting-values.ts'

export const POLICIES = ['round-robin', 'random', 'weighted', 'least', 'two-choices', 'ewma', 'pull'] as const
export type PolicyName = (typeof POLICIES)[number]
const ORDERS = ['blocks', 'smooth'] as const
const COUNTS = ['own', 'told'] as const
const COORDINATORS = ['one', 'raft'] as const
export const MOST_BALANCERS = 8
const MOST_WEIGHT = 100

export const settings: readonly SettingSpec[] = [
  {
    name: 'policy',
    kind: 'choice',
    choices: POLICIES,
    fallback: 'round-robin',
    live: true,
    help: 'how a balancer chooses the server for a job',
  },
  {
    name: 'weights',
    kind: 'counts',
    max: MOST_WEIGHT,
    fallback: '1',
    live: true,
    help: 'policy=weighted: the share of each server, 3,1; the last number is for all others',
  },
  {
    name: 'order',
    kind: 'choice',
    choices: ORDERS,
    fallback: 'blocks',
    live: true,
    help: 'policy=weighted with 3,1: blocks gives n1 n1 n1 n2, smooth gives n1 n1 n2 n1',
  },
  {
    name: 'work',
    kind: 'durations',
    fallback: '20ms',
    live: true,
    help: 'how long a job takes at each server, 20ms,60ms; the last time is for all others',
  },
  {
    name: 'vary',
    kind: 'on-off',
    fallback: 'off',
    live: true,
    help: 'some jobs are short and some are long (exponential); work is the mean',
  },
  { name: 'slots', kind: 'count', max: 64, fallback: '1', live: true, help: 'how many jobs a server does at the same time' },
  {
    name: 'queue',
    kind: 'count',
    min: 0,
    max: 10_000,
    fallback: '100',
    live: true,
    help: 'how many jobs may wait at a server; it refuses more',
  },
  {
    name: 'balancers',
    kind: 'count',
    max: MOST_BALANCERS,
    fallback: '1',
    live: false,
    help: 'how many load balancers there are: b0, b1 …',
  },
  {
    name: 'dispatch',
    kind: 'duration',
    word: 'off',
    fallback: 'off',
    live: true,
    help: 'how long a balancer works to pass on one job; off: no time',
  },
  {
    name: 'counts',
    kind: 'choice',
    choices: COUNTS,
    fallback: 'own',
    live: true,
    help: 'what a balancer goes by. own: the jobs that it sent itself; told: what servers told it last',
  },
  {
    name: 'told-every',
    kind: 'duration',
    fallback: '400ms',
    live: true,
    help: 'counts=told: how often servers tell how many jobs they have',
  },
  { name: 'tries', kind: 'count', max: 128, fallback: '2', live: true, help: 'at how many servers a balancer tries a job' },
  {
    name: 'silence',
    kind: 'duration',
    fallback: '1s',
    live: true,
    help: 'a server or balancer that is silent for so long counts as down',
  },
  {
    name: 'broken',
    kind: 'nodes',
    choices: ['none'],
    fallback: 'none',
    live: true,
    help: 'servers on which every job fails at once',
  },
  {
    name: 'failures',
    kind: 'choice',
    choices: ['ignore', 'count'],
    fallback: 'ignore',
    live: true,
    help: 'count: a job that failed counts as open for one second more',
  },
  rpcAlways('at-least-once', 'a job without an answer goes to another server, which does not know whether it was done'),
  {
    name: 'coordinator',
    kind: 'choice',
    choices: COORDINATORS,
    fallback: 'one',
    live: false,
    stored: true,
    help: 'who gives out the tasks of a job with lines= or files=: one process, q0, or three on Raft, of which one may die',
  },
  {
    name: 'backups',
    kind: 'on-off',
    fallback: 'on',
    live: true,
    help: 'a task that takes much longer than the others is given to a second server too',
  },
]

export interface JobsOptions {
  readonly policy: PolicyName
  readonly weights: readonly number[]
  readonly order: (typeof ORDERS)[number]
  readonly workUs: readonly number[]
  readonly vary: boolean
  readonly slots: number
  readonly queue: number
  readonly balancers: number
  readonly dispatchUs: number
  readonly counts: (typeof COUNTS)[number]
  readonly toldEveryUs: number
  readonly tries: number
  readonly silenceUs: number
  readonly broken: readonly string[]
  readonly countsFailures: boolean
  readonly coordinator: (typeof COORDINATORS)[number]
  readonly backups: boolean
}

/** Missing settings take their defaults. Throws RangeError, naming the setting, for text that does not parse. */
export function readOptions(given: Settings): JobsOptions {
  const text = (name: string): string => given[name] ?? settings.find((spec) => spec.name === name)?.fallback ?? ''
  const list = (name: string): readonly string[] => text(name).split(',')
  return {
    policy: parseChoice('policy', text('policy'), POLICIES),
    weights: list('weights').map((one) => parseCount('weights', one)),
    order: parseChoice('order', text('order'), ORDERS),
    workUs: list('work').map((one) => parseDuration('work', one)),
    vary: parseSwitch('vary', text('vary')),
    slots: parseCount('slots', text('slots')),
    queue: parseCount('queue', text('queue'), 0),
    balancers: parseCount('balancers', text('balancers')),
    dispatchUs: text('dispatch') === 'off' ? 0 : parseDuration('dispatch', text('dispatch')),
    counts: parseChoice('counts', text('counts'), COUNTS),
    toldEveryUs: parseDuration('told-every', text('told-every')),
    tries: parseCount('tries', text('tries')),
    silenceUs: parseDuration('silence', text('silence')),
    broken: text('broken') === 'none' ? [] : list('broken'),
    countsFailures: parseChoice('failures', text('failures'), ['ignore', 'count']) === 'count',
    coordinator: parseChoice('coordinator', text('coordinator'), COORDINATORS),
    backups: parseSwitch('backups', text('backups')),
  }
}

/** Why a cluster of so many servers cannot have these settings; null if it can. */
export function refuse(given: Settings, nodes: number): string | null {
  const stranger = readOptions(given).broken.find((id) => Number(id.slice(1)) > nodes)
  return stranger === undefined ? null : `broken names ${stranger}; the nodes are n1 to n${nodes}`
}

/** The value of the server at this place, counted from 0: the last one is for all others. */
export function eachHas<T>(values: readonly T[], place: number): T {
  return values[Math.min(place, values.length - 1)] as T
}

/** Settings of one machine, which `set` may change while it runs. A value that does not parse changes nothing. */
export class LiveOptions {
  #given: Settings
  now: JobsOptions

  constructor(given: Settings) {
    this.#given = given
    this.now = readOptions(given)
  }

  set(name: string, value: string): void {
    const next = { ...this.#given, [name]: value }
    try {
      this.now = readOptions(next)
    } catch {
      return
    }
    this.#given = next
  }
}
