/** Checks a protocol's definition at run time, because no type checker has seen the file. */
import { isHelper, isNode } from '../protocol/endpoint-ids.ts'
import { HISTORY_CHECK, INVARIANTS_CHECK } from '../protocol/mode-checks.ts'
import type { Definition, Guarantee, Recovers, Role } from '../protocol/public/types.ts'
import { copyPlain, isPlainObject } from './plain-data.ts'
import { type Locate, ProtocolMistake, suggest } from './protocol-errors.ts'

/** Handler names that have a special meaning. Any other handler of a role is named after the message type that it handles. */
export const RESERVED_HANDLERS: readonly string[] = ['start', 'timers', 'request', 'row']

/**
 * The checkers that a protocol can name. This layer may not import the checkers, so their names are repeated here, and a test verifies the
 * list.
 */
export const BUILT_IN_CHECKS: readonly string[] = `linearizable nothing-lost versions sessions set set-full counter staleness pbs
  fresh-reads availability available locks queue`.split(/\s+/)

type Keys = readonly string[]
type Check = (value: unknown, keys: Keys) => void

/** An error in a protocol's definition. `subject`, the offending function or path of keys, is used to find the source line. */
class WrongDefinition extends Error {
  readonly subject: object

  constructor(subject: object, message: string) {
    super(message)
    this.subject = subject
  }
}

function refuse(keys: Keys, problem: string): never {
  throw new WrongDefinition(keys, `${keys.join('.') || 'the definition'} ${problem}`)
}

function show(value: unknown): string {
  if (typeof value === 'function') return 'a function'
  if (typeof value === 'object' && value !== null) return Array.isArray(value) ? 'an array' : 'an object'
  return typeof value === 'string' ? JSON.stringify(value.slice(0, 40)) : String(value)
}

const must =
  (what: string, holds: (value: unknown) => boolean): Check =>
  (value, keys) => {
    if (!holds(value)) refuse(keys, `must be ${what}, not ${show(value)}`)
  }
const object = must('an object', isPlainObject)
const text = must('a non-empty string', (value) => typeof value === 'string' && value !== '')
const flag = must('true or false', (value) => typeof value === 'boolean')
const number = must('a number', Number.isFinite)
const wholeNumber = must('a whole number', Number.isInteger)
const count = (min: number): Check => must(`a whole number of at least ${min}`, (value) => Number.isInteger(value) && Number(value) >= min)
const word: Check = (value, keys) => {
  if (typeof value !== 'string' || !/^[a-z][\w-]*$/i.test(value))
    refuse(keys, `has the invalid name ${show(value)}. A name must be a word of letters, digits and dashes, and begin with a letter`)
}
const scalar = must('a number, a string, true or false', (value) => ['string', 'boolean'].includes(typeof value) || Number.isFinite(value))

const oneOf =
  (choices: Keys): Check =>
  (value, keys) => {
    if (!choices.includes(value as string))
      refuse(keys, `cannot be ${show(value)}. ${suggest(String(value), choices, `Choose from ${choices.join(', ')}`)}`)
  }

const synchronous: Check = (value, keys) => {
  if (typeof value !== 'function') refuse(keys, `must be a function, not ${show(value)}`)
  const kind = value.constructor.name
  const advice = 'send a message, and continue in the handler of the reply'
  const alternative = keys[0] === 'roles' ? '. To keep async code, use p.objectRole' : ''
  if (kind === 'AsyncFunction')
    throw new WrongDefinition(value, `${keys.join('.')} is async. Remove async and await: ${advice}${alternative}`)
  if (kind.endsWith('GeneratorFunction'))
    throw new WrongDefinition(value, `${keys.join('.')} is a generator. Remove * and yield: ${advice}`)
}

const listOf =
  (check: Check): Check =>
  (value, keys) => {
    if (!Array.isArray(value)) refuse(keys, `must be an array, not ${show(value)}`)
    for (const item of value) check(item, keys)
  }

const tableOf =
  (check: Check, checkName?: Check): Check =>
  (value, keys) => {
    object(value, keys)
    for (const [name, item] of Object.entries(value as object)) {
      checkName?.(name, keys)
      check(item, [...keys, name])
    }
  }

/** Builds a validator for an object that may have only these fields, all optional unless listed in `required`. */
const fields =
  (checks: Readonly<Record<string, Check>>, ...required: Keys): Check =>
  (value, keys) => {
    const known = Object.keys(checks).filter((name) => name !== 'kind' || keys.length > 0)
    tableOf((item, at) => {
      const name = at.at(-1) ?? ''
      if (!Object.hasOwn(checks, name)) refuse(at, `is unknown. ${suggest(name, known, `The keys here are ${known.join(', ')}`)}`)
      if (item !== undefined) checks[name]?.(item, at)
    })(value, keys)
    for (const name of required) if ((value as Record<string, unknown>)[name] === undefined) refuse(keys, `needs ${name}`)
  }

const namesOr =
  (check: Check, checkName: Check = word): Check =>
  (value, keys) =>
    Array.isArray(value) ? listOf(checkName)(value, keys) : tableOf(check, checkName)(value, keys)

const data: Check = (value, keys) => {
  try {
    copyPlain(value, keys)
  } catch (error) {
    throw error instanceof ProtocolMistake ? new WrongDefinition(keys, error.message) : error
  }
}

const initialData: Check = (value, keys) => {
  data(value, keys)
  object(value, keys)
}

const isRole = (value: unknown): value is Role => isPlainObject(value) && value.kind === 'role'

const callable = must('a function', (value) => typeof value === 'function')
const immediate = must('a function that is not async', (value) => typeof value === 'function' && value.constructor.name === 'Function')
const objectHandlers = fields(
  { create: callable, receive: callable, serve: callable, accept: callable, request: callable, show: immediate, row: immediate },
  'create',
)

const role: Check = (value, keys) => {
  if (!isRole(value)) refuse(keys, `must be a role, not ${show(value)}. Write p.role({ disk: {}, memory: {} }, { …handlers })`)
  const usage = value.holdsObject ? 'p.objectRole({ disk: {} }, { create, … })' : 'p.role({ disk: {}, memory: {} }, { …handlers })'
  if (!isPlainObject(value.state) || !isPlainObject(value.handlers)) refuse(keys, `needs its state and its handlers: ${usage}`)
  fields({ disk: initialData, memory: initialData })(value.state, keys)
  if (value.holdsObject) return objectHandlers(value.handlers, keys)
  for (const [name, handler] of Object.entries(value.handlers)) {
    const at = [...keys, name]
    if (name.startsWith('$')) refuse(at, 'is reserved, like every name that begins with $. Choose another')
    if (name === 'timers') tableOf(synchronous, timerName)(handler, at)
    else if (isPlainObject(handler)) refuse(at, `must be a function. ${suggest(name, ['timers'], 'State belongs in disk or memory')}`)
    else synchronous(handler, at)
  }
}

const timerName: Check = (name, keys) => {
  if (/^(?:\$|__)/.test(String(name)))
    refuse(keys, `has a timer named ${show(name)}, but names that begin with $ or __ are reserved. Rename the timer`)
}

const roleId: Check = (id, keys) => {
  if (id !== 'n' && !isNode(String(id)) && !isHelper(String(id)))
    refuse(
      [...keys, String(id)],
      'is not a process id. Use the key "n" for all nodes, "n1" for one node, or a key such as "v0" for a helper',
    )
}

const client: Check = (value, keys) => {
  if (!isRole(value)) return fields({ route: synchronous, delivery: oneOf(['at-most-once', 'at-least-once']) })(value, keys)
  if (value.holdsObject) refuse(keys, 'cannot be an object role. Use p.role, or keep the object in a node or a helper such as v0')
  role(value, keys)
  if (Object.keys(value.state.disk ?? {}).length > 0) refuse(keys, 'cannot have a disk. Keep its state in memory')
  if (!Object.hasOwn(value.handlers, 'request')) refuse(keys, 'needs the handler request(me, op), which sends the operation to a node')
}

const setting: Check = (value, keys) => {
  if (!isPlainObject(value)) return scalar(value, keys)
  const kind = oneOf(['count', 'duration'])
  fields({ default: scalar, help: text, choices: listOf(text), min: number, max: number, kind, fixed: flag }, 'default')(value, keys)
  if (value.kind !== undefined) (value.kind === 'count' ? wholeNumber : number)(value.default, [...keys, 'default'])
  const { default: given, choices, min = given, max = given } = value as { default: number; choices?: Keys; min?: number; max?: number }
  if (choices !== undefined) oneOf(choices)(given, [...keys, 'default'])
  if (given < min || given > max) refuse([...keys, 'default'], 'must be between the "min" and "max" of this setting')
}

const textOrNull = must('a string or null', (value) => value === null || typeof value === 'string')
const request = fields({ f: word, key: textOrNull, value: textOrNull, expected: textOrNull, args: initialData }, 'f')
const rules = tableOf(synchronous)
const bugName: Check = (name, keys) =>
  name === 'none' ? refuse(keys, 'cannot contain a bug named "none", because that name means "no bug". Rename the bug') : word(name, keys)

const bug: Check = (value, keys) => (isPlainObject(value) ? fields({ breaks: text, caughtBy: text }, 'breaks') : text)(value, keys)
const routineMessage: Check = (value, keys) =>
  (isPlainObject(value) ? fields({ type: text, flag: text }, 'type', 'flag') : text)(value, keys)

const lie: Check = (value, keys) =>
  (isPlainObject(value) ? fields({ help: text, validate: synchronous }, 'help', 'validate') : text)(value, keys)

const commandArguments: Check = (value, keys) => {
  const name: Check = (given, at) => word(String(given).replace(/\?$/, ''), at)
  tableOf(oneOf(['text', 'number', 'json', 'node', 'numbers']), name)(value, keys)
  const entries = Object.entries(value as object)
  for (const [index, [given, type]] of entries.slice(0, -1).entries()) {
    if (type === 'numbers') refuse([...keys, given], 'takes all remaining words, so it must be the last argument')
    if (given.endsWith('?') && entries[index + 1]?.[0].endsWith('?') === false)
      refuse([...keys, given], 'is optional, so it must come after the required arguments')
  }
}

const COMMAND = {
  help: text,
  args: commandArguments,
  keyName: text,
  options: tableOf(setting, word),
  examples: listOf(text),
  validate: synchronous,
}
const runnableCommands = tableOf(fields({ ...COMMAND, run: synchronous }, 'run'), word)

const guarantee: Check = (value, keys) => {
  fields({ help: text, safety: synchronous, liveness: synchronous, withinMs: count(1) }, 'help')(value, keys)
  const { safety, liveness } = value as Guarantee
  if (safety === undefined && liveness === undefined) refuse(keys, 'checks nothing. Add a "safety" or a "liveness" function')
}

const guaranteeName: Check = (name, keys) => {
  word(name, keys)
  if ([...BUILT_IN_CHECKS, HISTORY_CHECK, INVARIANTS_CHECK].includes(String(name)))
    refuse([...keys, String(name)], 'has the same name as a built-in check. Choose another name')
}

const threeCommands: Check = (value, keys) => {
  listOf(text)(value, keys)
  if ((value as Keys).length !== 3) refuse(keys, 'must be three commands: a write, a fault and a read')
}

const quorum: Check = must(
  "'majority', a whole number from 1, or a function",
  (value) => value === 'majority' || typeof value === 'function' || (Number.isInteger(value) && Number(value) >= 1),
)

const upToAnHour = must(
  'a number of milliseconds from 1 to 3600000 (an hour)',
  (value) => typeof value === 'number' && value >= 1 && value <= 3_600_000,
)
const allOrSome = must('true, false or an array of operations', (value) => typeof value === 'boolean' || Array.isArray(value))

const DEFINITION: Readonly<Record<keyof Definition | 'kind', Check>> = {
  kind: text,
  name: text,
  roles: tableOf(role, roleId),
  nodes: count(1),
  client,
  resendMs: count(1),
  operations: namesOr(fields({ ...COMMAND, readOnly: flag, timeoutMs: count(1), format: synchronous })),
  queries: runnableCommands,
  actions: runnableCommands,
  subjects: tableOf(
    fields({ help: text, args: listOf(text), selects: flag, read: synchronous, whyNone: synchronous }, 'help', 'read'),
    word,
  ),
  settings: tableOf(setting, word),
  validate: synchronous,
  bugs: namesOr(bug, bugName),
  lies: tableOf(lie, word),
  guarantees: tableOf(guarantee, guaranteeName),
  configure: synchronous,
  scenarios: tableOf(fields({ nodes: count(1), settings: tableOf(scalar), run: synchronous }, 'run')),
  always: rules,
  sometimes: rules,
  atEnd: rules,
  checks: listOf(oneOf(BUILT_IN_CHECKS)),
  history: rules,
  workload: synchronous,
  faults: fields({
    ...{ crash: flag, pause: flag, partition: flag, loss: flag, duplicate: flag, clock: flag, wipe: flag },
    long: flag,
    longestMs: upToAnHour,
    liars: synchronous,
    settings: tableOf(text),
  }),
  recovers: (value, keys) =>
    (isPlainObject(value)
      ? fields({ oldClients: flag, eachNode: flag, mustAnswer: allOrSome, mayWait: listOf(text), withinMs: upToAnHour })
      : flag)(value, keys),
  progress: fields({ quorum, partialPartitions: flag, except: listOf(text), eachOperation: flag }, 'quorum'),
  probe: (value, keys) => (value === false ? undefined : request(value, keys)),
  answerCodes: listOf(text),
  view: synchronous,
  picture: synchronous,
  summary: synchronous,
  describe: synchronous,
  about: fields({
    claim: text,
    alone: text,
    tries: threeCommands,
    helpers: tableOf(text),
    glossary: tableOf(text),
    routineMessages: listOf(routineMessage),
  }),
  explore: fields({
    nodes: count(1),
    clients: count(0),
    operations: (value, keys) => (Array.isArray(value) ? listOf(listOf(request)) : count(0))(value, keys),
    crashes: count(0),
    timers: count(0),
    depth: count(1),
    prune: synchronous,
  }),
}

/** Checks that the definition's roles, nodes, client and operations fit together. */
function checkRoles({ roles, nodes, client = {}, operations = ['put', 'get'] }: Definition): void {
  const numbers = Object.keys(roles).flatMap((id) => (isNode(id) ? [Number(id.slice(1))] : []))
  const last = Math.max(1, ...numbers)
  if (nodes !== undefined && nodes < last)
    refuse(['nodes'], `is ${nodes}, but "roles" assigns a role to n${last}. Set "nodes" to ${last} or more`)
  if (roles.n === undefined)
    for (let i = 1; i <= (nodes ?? last); i++)
      if (!numbers.includes(i)) refuse(['roles'], `has no role for n${i}. Add the key "n${i}", or the key "n" for all nodes`)
  if ('kind' in client || Object.keys(operations).length === 0) return
  const servers = Object.entries(roles).filter(([id]) => client.route !== undefined || !isHelper(id))
  if (!servers.some(([, { handlers }]) => Object.hasOwn(handlers, 'request')))
    refuse(
      ['roles'],
      'has no node with the handler request(me, op). Add that handler, or set "client" to your own client role, or write operations: [] if there are no clients',
    )
}

/** Checks that `recovers` and `progress` fit together, and name operations that exist. */
function checkLiveness({ recovers, progress, operations = ['put', 'get'] }: Definition): void {
  if (progress !== undefined && recovers === false) refuse(['progress'], 'conflicts with recovers: false. Remove one of them')
  const names = listOf(oneOf(Array.isArray(operations) ? operations : Object.keys(operations)))
  names(progress?.except ?? [], ['progress', 'except'])
  const { mustAnswer, mayWait = [] }: Recovers = typeof recovers === 'object' ? recovers : {}
  const required: Keys = Array.isArray(mustAnswer) ? mustAnswer : []
  names(required, ['recovers', 'mustAnswer'])
  names(mayWait, ['recovers', 'mayWait'])
  const both = mayWait.find((f) => required.includes(f))
  if (both !== undefined) refuse(['recovers', 'mayWait'], `names ${both}, which mustAnswer names too. Remove it from one of them`)
}

/** Validates a user's protocol definition. Throws ProtocolMistake if it is wrong. */
export function checkDefinition(definition: Definition, locate: Locate): void {
  if (!isPlainObject(definition) || isRole(definition))
    throw new ProtocolMistake('the file exports no protocol. End it with: export default p.define({ roles: { n: server } })')
  try {
    fields(DEFINITION, 'roles')(definition, [])
    checkRoles(definition)
    checkLiveness(definition)
  } catch (error) {
    if (!(error instanceof WrongDefinition)) throw error
    const place = locate(error.subject)
    throw new ProtocolMistake(place === undefined ? error.message : `${place}: ${error.message}`)
  }
}
