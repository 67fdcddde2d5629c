/** The text format of a schedule, which docs/guides/simulator.md#schedule-files describes. */
import { isClient, isNode } from '../../protocol/endpoint-ids.ts'
import { STREAMS } from '../../protocol/machine.ts'
import { escapeJsonControls } from '../../util/control-characters.ts'
import * as is from '../../util/schema.ts'
import { ellipsize, printable } from '../../util/text-width.ts'
import type { Choice, Schedule } from './schedule.ts'

export const MAX_SCHEDULE_BYTES = 64 * 2 ** 20
export const MAX_CHOICES = 500_000
const MAX_PROCESSES = 128
/** About 11 days. A later time is a typing mistake, and would lose precision on a drifting clock. */
const MAX_TIME_US = 1e12
const MAGIC = 'splitbrain schedule'
const VERSION = 1

export interface ScheduleFile {
  /** A built-in mode's name, or a protocol's path relative to the file. */
  readonly mode: string
  readonly bug: string
  /** The rule that the run violated when it was saved. */
  readonly violates: string | null
  readonly schedule: Schedule
  /** Set if shrinking was ended by its time limit or by the user. */
  readonly shrinkingStopped?: boolean | undefined
  /** For each choice, what it did when it was saved, as lines of text. Empty or absent if that was not recorded. */
  readonly outcomes: readonly (readonly string[])[]
}

export interface ParsedScheduleFile extends ScheduleFile {
  /** The line number of each choice. */
  readonly lines: readonly number[]
}

export class ScheduleFileError extends Error {
  static override readonly name = 'ScheduleFileError'
  /** Makes the CLI exit with the code for a usage error. */
  readonly code = 'usage'
}

/** What a value must be: a test, and its description for an error. */
type Rule = readonly [test: is.TypePredicate, wanted: string]

const matching =
  (test: (text: string) => boolean): is.TypePredicate =>
  (value) =>
    typeof value === 'string' && test(value)
const idList =
  (test: (id: string) => boolean, least: number): is.TypePredicate =>
  (value) =>
    is.list(matching(test), MAX_PROCESSES)(value) && (value as []).length >= least && new Set(value as []).size === (value as []).length

const TEXT: Rule = [is.text, 'a text']
const PROCESS: Rule = [matching((id) => /^[a-z]\d{1,4}$/.test(id)), 'a process, such as n1']
const TIME: Rule = [(value) => typeof value === 'number' && value >= 0 && value <= MAX_TIME_US, 'a number of microseconds, from 0 to 1e12']
const NODES: Rule = [idList(isNode, 1), 'a list of different nodes, such as ["n1","n2"]']
const FLAG: Rule = [(value) => value === true, 'written without a value']
const isRequest = is.fields({
  ...{ f: is.text, key: is.text, via: is.optional(is.text), options: is.optional(is.recordOf(is.text)) },
  value: is.nullable((value) => is.text(value) || is.list(is.nullable(is.text), 2)(value)),
})

type FieldOf<C> = C extends unknown ? Exclude<keyof C, 'does'> : never

const CHOICE_FIELDS: Readonly<Record<FieldOf<Choice>, Rule>> = {
  ...{ from: PROCESS, to: PROCESS, node: PROCESS, client: PROCESS, type: TEXT, name: TEXT, value: TEXT },
  ...{ atUs: TIME, timeoutUs: TIME, batched: FLAG, unsynced: FLAG, once: FLAG },
  nth: [(value) => is.isCount(value) && value > 0, 'a whole number of at least 1'],
  stream: [is.oneOf(...STREAMS), STREAMS.join(' or ')],
  request: [isRequest, 'a request, such as {"f":"put","key":"x","value":"1"}'],
  args: [is.isObject, 'an object, such as {}'],
  survives: [is.recordOf(is.isCount), 'the bytes of each stream, such as {"log":40}'],
  rate: [(value) => typeof value === 'number' && value >= 0.001 && value <= 1_000, 'a number from 0.001 to 1000'],
  jumpMs: [is.number, 'a number of milliseconds'],
  ...{ quorum: NODES, down: NODES, asleep: NODES },
  cut: [is.list(is.tuple(PROCESS[0], PROCESS[0]), MAX_PROCESSES ** 2), 'a list of links, such as [["n1","n2"]]'],
  how: [is.nullable(is.text), 'the name of a lie (a Byzantine fault), or null'],
}

type Field = keyof typeof CHOICE_FIELDS
const MESSAGE = ['from', 'to', 'type', 'nth'] as const
const TURN = ['batched', 'unsynced', 'once'] as const

/** For each choice, its required values in order, and its named options besides `atUs`. */
const CHOICE_SYNTAX: Readonly<Record<Choice['does'], readonly [values: readonly Field[], options?: readonly Field[]]>> = {
  deliver: [MESSAGE, TURN],
  drop: [MESSAGE],
  duplicate: [MESSAGE],
  timer: [['node'], ['name', ...TURN]],
  sync: [['node', 'stream'], TURN],
  invoke: [['client', 'request', 'timeoutUs'], TURN],
  restart: [['node'], TURN],
  set: [['node', 'name', 'value'], TURN],
  act: [['node', 'name', 'args'], TURN],
  'give-up': [['node'], TURN],
  'keep-waiting': [['node']],
  kill: [['node'], ['survives']],
  'power-cut': [['node'], ['survives']],
  wipe: [['node']],
  clock: [['node', 'rate', 'jumpMs']],
  lie: [['node', 'how']],
  recover: [[], ['quorum', 'down', 'asleep', 'cut']],
}

const HEADER: Readonly<Record<string, Rule>> = {
  mode: TEXT,
  bug: TEXT,
  violates: TEXT,
  seed: [Number.isSafeInteger, 'a whole number'],
  shrinking: [is.oneOf('stopped'), 'the word "stopped"'],
}
const NUMBERS: Rule = [is.recordOf(is.number), 'an object of numbers']

/** The parts of the start state that a replay reads. Other parts of a scenario only steer the random faults, and are taken unchecked. */
const START: Readonly<Record<string, Rule>> = {
  nodes: [idList(isNode, 1), `a list of 1 to ${MAX_PROCESSES} different nodes, such as ["n1","n2"]`],
  spares: [idList(isNode, 0), `a list of at most ${MAX_PROCESSES} different nodes`],
  clients: [idList(isClient, 0), `a list of at most ${MAX_PROCESSES} different clients, such as ["c1"]`],
  settings: [is.recordOf(is.text), 'an object of strings, such as {"fanout":"2"}'],
  ...{ directed: TEXT, timeoutUs: TIME, timerLateUs: TIME, network: NUMBERS, faults: NUMBERS },
  syncUs: [is.tuple(TIME[0], TIME[0]), 'two numbers of microseconds'],
  clockSpreadMs: [is.upTo(1e9), 'a whole number of milliseconds'],
  clocks: [is.oneOf('separate', 'shared'), 'separate or shared'],
  draws: [
    is.recordOf(is.list((value) => typeof value === 'number' && value >= 0 && value < 1)),
    'lists of numbers below 1, such as {"n1":[0.5]}',
  ],
  livenessRules: [(value) => [1, 2, 3, 4, 5].includes(value as number), 'a number from 1 to 5'],
  exploredAfter: CHOICE_FIELDS.nth,
  sendsToSelf: [is.boolean, 'true or false'],
  lossless: [is.boolean, 'true or false'],
  calm: [is.boolean, 'true or false'],
  rareWrites: [is.boolean, 'true or false'],
  idleRecovery: [is.oneOf('first'), 'the word "first"'],
  finalDraw: [is.upTo(1e9), 'a whole number'],
}

const BARE_WORD = /^(?!(?:true|false|null)$)[A-Za-z_./][\w./:+-]*$/

export function formatScheduleFile({ mode, bug, violates, schedule, outcomes, shrinkingStopped }: ScheduleFile): string {
  const shrinking = shrinkingStopped === true ? 'stopped' : undefined
  const header = Object.entries({ mode, bug, seed: schedule.seed, violates: violates ?? undefined, shrinking })
  const start = Object.entries(schedule.changes ?? {}).map(([name, value]) => [`start ${name}`, value] as const)
  return [
    `${MAGIC} ${VERSION}`,
    ...[...header, ...start].flatMap(([name, value]) => (value === undefined ? [] : [`${name} ${formatWord(value)}`])),
    '',
    ...schedule.choices.flatMap((choice, at) => [formatChoice(choice), ...(outcomes[at] ?? []).map((line) => `  > ${line}`)]),
    'end\n',
  ].join('\n')
}

export function formatChoice(choice: Choice): string {
  const [values, options = []] = CHOICE_SYNTAX[choice.does]
  const fields: Readonly<Partial<Record<Field | 'does', unknown>>> = choice
  const named = [...options, 'atUs' as const].flatMap((name) =>
    fields[name] === undefined ? [] : [fields[name] === true ? name : `${name}=${formatWord(fields[name])}`],
  )
  return [choice.does, ...values.map((name) => formatWord(fields[name])), ...named].join(' ')
}

function formatWord(value: unknown): string {
  return typeof value === 'string' && BARE_WORD.test(value) ? value : escapeJsonControls(JSON.stringify(value))
}

/** Throws ScheduleFileError, whose message begins with `name` and the line. */
export function parseScheduleFile(text: string, name: string): ParsedScheduleFile {
  const parser = new Parser(name)
  for (const line of text.split(/\r\n?|\n/)) parser.read(line.trim())
  return parser.finish()
}

class Parser {
  readonly #name: string
  readonly #header = new Map<string, unknown>()
  readonly #start = new Map<string, unknown>()
  readonly #choices: Choice[] = []
  readonly #outcomes: string[][] = []
  readonly #lines: number[] = []
  #line = 0
  #place: 'before' | 'inside' | 'after' = 'before'

  constructor(name: string) {
    this.#name = name
  }

  read(line: string): void {
    this.#line++
    if (line === '' || line.startsWith('#')) return
    if (this.#place === 'before') this.#readVersion(line.replace(/\s+/g, ' '))
    else if (this.#place === 'after') this.#fail('only comments can follow the line "end"')
    else if (line === 'end') this.#place = 'after'
    else if (line.startsWith('>')) (this.#outcomes.at(-1) ?? this.#fail('an outcome (>) must follow a choice')).push(line.slice(1).trim())
    else {
      const [first = '', ...words] = splitWords(line)
      if (Object.hasOwn(CHOICE_SYNTAX, first)) this.#readChoice(first as Choice['does'], words)
      else if (Object.hasOwn(HEADER, first)) this.#readOnce(this.#header, HEADER, first, words)
      else if (first === 'start' && words[0] !== 'seed') this.#readOnce(this.#start, START, words[0] ?? first, words.slice(1))
      else this.#fail(`${quote(first)} is not a choice. Available: ${Object.keys(CHOICE_SYNTAX).join(', ')}`)
    }
  }

  finish(): ParsedScheduleFile {
    if (this.#place === 'before') this.#fail('the file is empty. Save a schedule with sim --minimise --save FILE', 1)
    if (this.#place === 'inside') this.#fail('the last line must be "end". The file may have been cut off')
    for (const name of ['mode', 'seed']) if (!this.#header.has(name)) this.#fail(`the line "${name} …" is missing`, 1)
    const { mode, bug = 'none', seed, violates = null } = Object.fromEntries(this.#header)
    const schedule = { seed, ...(this.#start.size > 0 && { changes: Object.fromEntries(this.#start) }), choices: this.#choices }
    const stopped = this.#header.has('shrinking') && { shrinkingStopped: true }
    return { mode, bug, violates, schedule, ...stopped, outcomes: this.#outcomes, lines: this.#lines } as ParsedScheduleFile
  }

  #readVersion(line: string): void {
    const version = line.startsWith(MAGIC) ? Number(line.slice(MAGIC.length)) : Number.NaN
    if (version > VERSION) this.#fail(`the file has version ${version}, but this Splitbrain reads version ${VERSION}. Update Splitbrain`)
    if (version !== VERSION) this.#fail(`this is not a schedule file: it must begin with "${MAGIC} ${VERSION}"`)
    this.#place = 'inside'
  }

  #readOnce(values: Map<string, unknown>, rules: Readonly<Record<string, Rule>>, name: string, words: readonly string[]): void {
    if (values.has(name)) this.#fail(`${quote(name)} is given twice`)
    if (words.length !== 1) this.#fail(`${quote(name)} takes one value. Put a value with spaces in double quotes`)
    values.set(name, this.#valueOf(name, words[0] ?? '', (Object.hasOwn(rules, name) && rules[name]) || [is.anything, 'JSON']))
  }

  #readChoice(does: Choice['does'], words: readonly string[]): void {
    if (this.#choices.length === MAX_CHOICES) this.#fail(`a schedule can have at most ${MAX_CHOICES.toLocaleString('en-US')} choices`)
    if (this.#choices.at(-1)?.does === 'recover') this.#fail('"recover" must be the last step of a schedule')
    const [values, own = []] = CHOICE_SYNTAX[does]
    const options: readonly Field[] = [...own, 'atUs']
    if (words.length < values.length) this.#fail(`a value is missing. Write: ${does} ${values.join(' ').toUpperCase()}`)
    const fields = words.map((word, at) => {
      const name = values[at] ?? options.find((option) => word === option || word.startsWith(`${option}=`))
      if (name === undefined) return this.#fail(`${does} has no option ${quote(word)}. Available options: ${options.join(', ')}`)
      const text = at < values.length ? word : word === name ? 'true' : word.slice(name.length + 1)
      return [name, this.#valueOf(name, text, CHOICE_FIELDS[name])]
    })
    this.#choices.push({ does, ...Object.fromEntries(fields) })
    this.#outcomes.push([])
    this.#lines.push(this.#line)
  }

  #valueOf(name: string, word: string, [test, wanted]: Rule): unknown {
    const value = parseWord(word)
    return value !== undefined && test(value) ? value : this.#fail(`${name} must be ${wanted}, not ${quote(word)}`)
  }

  #fail(why: string, line = this.#line): never {
    throw new ScheduleFileError(`${this.#name}:${line}: ${why}`)
  }
}

/** Splits at the white space outside JSON strings, lists and objects. */
function splitWords(line: string): string[] {
  const words: string[] = []
  let [start, depth, isQuoted] = [0, 0, false]
  for (let at = 0; at < line.length; at++) {
    const char = line.charAt(at)
    if (char === '"') isQuoted = !isQuoted
    else if (isQuoted) at += Number(char === '\\')
    else if ('[{]}'.includes(char)) depth += '[{'.includes(char) ? 1 : -1
    else if (depth === 0 && char.trim() === '') {
      if (at > start) words.push(line.slice(start, at))
      start = at + 1
    }
  }
  return [...words, line.slice(start)]
}

function parseWord(word: string): unknown {
  if (BARE_WORD.test(word)) return word
  try {
    return JSON.parse(word)
  } catch {
    return undefined
  }
}

function quote(word: string): string {
  return `"${ellipsize(printable(word.slice(0, 200)), 40)}"`
}
