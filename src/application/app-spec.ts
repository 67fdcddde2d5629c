/**
 * The user's application, of which the lab runs copies beside real servers. It is stored as the settings `app` and `app-…`, so flags,
 * `reset` and `save` treat it like any other setting. `app-description.ts` converts the nested form of files and the API.
 */

import { RequestError } from '../protocol/answer-statements.ts'
import type { EndpointId } from '../protocol/machine.ts'
import type { HttpRequestTemplate, ReadDescription, SettingSpec, Settings } from '../protocol/mode.ts'
import { VARIABLE_NAME } from '../protocol/program-environment.ts'
import { isRecord, parseJson } from '../util/json-path.ts'
import { parseDuration, parseOpsRate } from '../util/units.ts'
import { withWatchedJobs } from './background-jobs.ts'
import { parseRead, parseWrite } from './http-requests.ts'
import { type LoginStep, parseLogin } from './login-steps.ts'
import { STORES, type Store } from './stores.ts'

/** One of the programs of a copy, such as its web server or its worker. */
export interface AppCommand {
  /** Null if `start` is a single command without a name. */
  readonly name: string | null
  /** The command line as the user wrote it; null for a list. */
  readonly line: string | null
  /** The program and its arguments. A command line has become `sh -c LINE`. */
  readonly argv: readonly string[]
}

export interface AppSpec {
  /** At least one. */
  readonly commands: readonly AppCommand[]
  /** Runs once to its end before the first copy starts, such as a migration. */
  readonly setup: readonly string[] | null
  /** The working directory. */
  readonly dir: string
  /** A file or folder, relative to `dir`, without which the application counts as not installed. */
  readonly needs: string | null
  /** The command that creates `needs`. It is shown to the user, and never run. */
  readonly install: string | null
  readonly copies: number
  readonly env: Readonly<Record<string, string>>
  /** The stores that the user has named. `otherStoresOf` adds those that `env` refers to. */
  readonly stores: readonly Store[]
  /** `port`: PORT accepts a connection. `none`: the application does not listen. A path: GET is answered with a 2xx status. */
  readonly ready: string
  /** How long a copy may take to become ready. */
  readonly withinMs: number
  /** Whether a command that ends by itself is started again. */
  readonly isSupervised: boolean
  /** Whether the write only adds a job, and the read lists the finished jobs. Undefined if the user has not said. */
  readonly hasWorker: boolean | undefined
  /** The recovery point objective: a failover may lose the writes of this long before it. Null if it may lose none. */
  readonly rpoMs: number | null
  /** The writes a second that replace the rate of every load; 0 for no limit. Null if each load keeps its own. */
  readonly ratePerSecond: number | null
  /** What runs once the application is ready. Empty if it needs no login. */
  readonly login: readonly LoginStep[]
  readonly write: HttpRequestTemplate | null
  readonly read: ReadDescription | null
}

/** A mistake in the description of an application. `key` is the key under `app` that has it, if there is one. */
export class AppSpecError extends Error {
  readonly key: string | undefined

  constructor(message: string, key?: string) {
    super(message)
    this.key = key
  }
}

export const MAX_APP_COPIES = 9
const NONE = 'none'
export const MAX_APP_START_MS = 600_000
const COMMAND_NAME = /^[A-Za-z][\w-]{0,31}$/

function textSetting(name: string, help: string, defaultValue = NONE): SettingSpec {
  return { name, kind: 'text', defaultValue, live: false, help }
}

export const APP_SETTINGS: readonly SettingSpec[] = [
  textSetting('app', 'the command that starts your application, such as "npm start", or a JSON object of named commands'),
  {
    name: 'app-copies',
    kind: 'count',
    max: MAX_APP_COPIES,
    defaultValue: '1',
    live: false,
    help: 'how many copies of the application run: a1, a2, …',
  },
  {
    ...textSetting(
      'app-dir',
      'the working directory of the application; auto is the folder of the file that defines the application',
      'auto',
    ),
    isPath: true,
  },
  textSetting('app-setup', 'a command that runs once before the application starts, such as a migration'),
  textSetting('app-needs', 'a required file or folder, such as node_modules/pg; if it is missing, the lab is skipped'),
  textSetting('app-install', 'the command to suggest if the path in app-needs is missing, such as "npm ci"'),
  textSetting('app-env', 'environment variables of the application: "POOL=5 MODE=test", or a JSON object'),
  textSetting(
    'app-stores',
    'the stores that the application needs, such as postgres,redis; each that the mode does not run is one server without faults',
  ),
  textSetting(
    'app-ready',
    'how to check that the application is ready: port (connect to PORT), a URL path such as /health, or none',
    'port',
  ),
  {
    name: 'app-within',
    kind: 'duration',
    max: MAX_APP_START_MS,
    defaultValue: '30s',
    live: false,
    help: 'how long the application may take to start',
  },
  textSetting('app-login', 'the HTTP request that logs in once the application is ready, or JSON with its steps and the values to keep'),
  textSetting('app-write', 'the HTTP request that writes, such as "POST /orders/{id}"'),
  textSetting('app-read', 'the HTTP request that lists the written ids, such as "GET /orders"'),
  textSetting('app-rate', 'the writes a second, such as 10/s, in place of the rate of every load; auto keeps those rates', 'auto'),
  {
    name: 'app-restart',
    kind: 'choice',
    choices: ['no', 'always'],
    defaultValue: 'no',
    live: false,
    help: 'always: a copy that crashes is started again, as by a supervisor. The crash is counted, and does not fail the lab',
  },
  {
    name: 'app-worker',
    kind: 'choice',
    choices: ['auto', 'true', 'false'],
    defaultValue: 'auto',
    live: false,
    help: 'true: the write only adds a job to a queue, and the read lists the finished jobs; auto: the lab looks for evidence',
  },
  {
    name: 'app-rpo',
    kind: 'duration',
    keyword: NONE,
    defaultValue: NONE,
    live: false,
    help: 'the recovery point objective: a failover of PostgreSQL or Redis may lose the writes of this long before it',
  },
]

/** The error for one of these settings in any other mode. */
export const NEEDS_REAL_SERVERS = 'an application needs real servers to call. Choose the mode postgres, redis or etcd, or a service file'

export function isAppSetting(name: string): boolean {
  return APP_SETTINGS.some((setting) => setting.name === name)
}

export function hasApp({ app = NONE }: Settings): boolean {
  return app !== NONE
}

/** Returns the ids of the application's copies; none without an application. */
export function appIds(settings: Settings): EndpointId[] {
  return hasApp(settings) ? Array.from({ length: Number(settings['app-copies'] ?? 1) }, (_, at) => `a${at + 1}`) : []
}

/** Whether the id is that of a copy of the application. This holds only in modes with real servers. */
export function isAppCopy(id: EndpointId): boolean {
  return /^a\d+$/.test(id)
}

/** Returns the application of complete settings, or null if they name none. Throws AppSpecError, unless the settings were validated. */
export function appSpecOf(settings: Settings): AppSpec | null {
  if (!hasApp(settings)) return null
  const { app = '', 'app-setup': setup = NONE, 'app-dir': dir = 'auto', 'app-ready': ready = 'port' } = settings
  const { 'app-needs': needs = NONE, 'app-install': install = NONE } = settings
  if (!/^(port|none|\/[!-~]*)$/.test(ready))
    throw new AppSpecError(`app-ready must be port, none or a path such as /health, not "${ready}"`, 'ready')
  const worker = readChoice('worker', settings) ?? 'auto'
  const login = readRequest('login', parseLogin, settings['app-login'] ?? NONE) ?? []
  const hasValues = login.length > 0 || setup !== NONE
  return {
    commands: readCommands(app),
    setup: setup === NONE ? null : readArgv(listOrLine(setup), 'setup', 'app-setup'),
    dir: dir === 'auto' ? '.' : dir,
    needs: needs === NONE ? null : needs,
    install: install === NONE ? null : install,
    copies: appIds(settings).length,
    env: readEnvironment(settings['app-env'] ?? NONE),
    stores: readStores(settings['app-stores'] ?? NONE),
    ready,
    withinMs: Number.parseFloat(settings['app-within'] ?? '30000ms'),
    isSupervised: readChoice('restart', settings) === 'always',
    hasWorker: worker === 'auto' ? undefined : worker === 'true',
    rpoMs: readRpo(settings['app-rpo'] ?? NONE),
    ratePerSecond: readRate(settings['app-rate'] ?? 'auto'),
    login,
    write: readRequest('write', (given) => parseWrite(given, hasValues), settings['app-write'] ?? NONE),
    read: readRequest('read', (given) => parseRead(given, hasValues), settings['app-read'] ?? NONE),
  }
}

function readChoice(key: string, settings: Settings): string | undefined {
  const name = `app-${key}`
  const value = settings[name]
  const choices = APP_SETTINGS.find((setting) => setting.name === name)?.choices ?? []
  if (value === undefined || choices.includes(value)) return value
  throw new AppSpecError(`${name} must be ${choices.join(' or ')}, not "${value}"`, key)
}

/** Takes a JSON list, or names with commas or spaces between them. */
function readStores(text: string): readonly Store[] {
  const given = text === NONE ? [] : listOrLine(text)
  const names: readonly unknown[] = Array.isArray(given) ? given : text.split(/[\s,]+/)
  const wrong = names.find((name) => !STORES.some((store) => store === name))
  if (wrong === undefined) return STORES.filter((store) => names.includes(store))
  throw new AppSpecError(
    `app-stores takes ${STORES.join(' and ')}, not ${JSON.stringify(wrong)}. In a file: stores: [postgres, redis]`,
    'stores',
  )
}

function readRpo(text: string): number | null {
  const ms = parseDuration(text)
  if (ms === null && text !== NONE) throw new AppSpecError(`app-rpo takes a duration like 1s, or none, not "${text}"`, 'rpo')
  return ms
}

function readRate(text: string): number | null {
  const rate = parseOpsRate(text)
  if (rate === null && text !== 'auto') throw new AppSpecError(`app-rate takes a rate like 10/s, max or auto, not "${text}"`, 'rate')
  return rate
}

function isTextMap(value: unknown): value is Readonly<Record<string, string>> {
  return isRecord(value) && Object.values(value).every((item) => typeof item === 'string')
}

/** A JSON list runs without a shell. Any other text is a command line, also one that begins with the shell's `[`. */
function listOrLine(text: string): unknown {
  const list = parseJson(text)
  return Array.isArray(list) ? list : text
}

/** A JSON object names several commands. */
function readCommands(text: string): readonly AppCommand[] {
  const named = parseJson(text)
  if (!isRecord(named)) return [readCommand(null, listOrLine(text))]
  const names = Object.keys(named)
  const wrong = names.find((name) => !COMMAND_NAME.test(name))
  if (names.length > 0 && wrong === undefined) return names.map((name) => readCommand(name, named[name]))
  const problem = wrong === undefined ? 'app is empty' : `${JSON.stringify(wrong)} cannot be the name of a command`
  throw new AppSpecError(
    `${problem}. Name each command with one short word, as in start: { web: node server.js, worker: node worker.js }. A text with { or [ needs quotes`,
    'start',
  )
}

function readCommand(name: string | null, given: unknown): AppCommand {
  const line = typeof given === 'string' ? given : null
  return {
    name,
    line,
    argv: readArgv(line === null ? given : withWatchedJobs(line), 'start', name === null ? 'app' : `the command "${name}"`),
  }
}

/** `label` names the command in an error. */
function readArgv(given: unknown, key: 'start' | 'setup', label: string): readonly string[] {
  const argv: unknown[] = Array.isArray(given) ? given : ['/bin/sh', '-c', given]
  if (given === '' || given === null || argv.length === 0 || argv[0] === '')
    throw new AppSpecError(`${label} is empty. Give a command, such as "npm run ${key}"`, key)
  if (argv.every((word) => typeof word === 'string' && !word.includes('\0'))) return argv as string[]
  throw new AppSpecError(`${label} must be a command line, or a list of strings without NUL characters`, key)
}

function readEnvironment(text: string): Readonly<Record<string, string>> {
  if (text === NONE || text === '') return {}
  const pairs = (): unknown => Object.fromEntries(text.split(/\s+/).map((pair) => /^([^=]*)=(.*)$/.exec(pair)?.slice(1) ?? [pair]))
  const env = text.startsWith('{') ? parseJson(text) : pairs()
  if (!isTextMap(env)) throw new AppSpecError('app-env takes names with one value each: POOL=5, or in a file env: { POOL: 5 }', 'env')
  for (const [name, value] of Object.entries(env)) {
    if (!VARIABLE_NAME.test(name) || value.includes('\0'))
      throw new AppSpecError(
        `app-env cannot set ${JSON.stringify(name)}: a name may have only letters, digits and _, and a value cannot contain NUL`,
        'env',
      )
    if (name === 'PORT') throw new AppSpecError('app-env cannot set PORT: the lab chooses a port for each copy of the application', 'env')
  }
  return env
}

function readRequest<T>(key: 'write' | 'read' | 'login', parse: (given: unknown) => T, text: string): T | null {
  if (text === NONE) return null
  try {
    return parse(/^[{[]/.test(text) ? parseJson(text) : text)
  } catch (error) {
    throw error instanceof RequestError ? new AppSpecError(`app-${key} ${error.message}`, key) : error
  }
}
