import { type ArgumentKind, argumentsOf, isFlag, type ModeCommandSpec, type TypedOption } from '../../protocol/mode-commands.ts'
import { type Json, stringifyExact } from '../../util/exact-json.ts'
import { quote } from '../../util/quoted-text.ts'
import { formatDuration, parseNumber } from '../../util/units.ts'
import type { CommandBody, SetExpr, TypedArguments } from '../command-ast.ts'
import type { CommandEffect } from '../command-effect.ts'
import { type ArgumentCursor, abbreviate } from '../parser/argument-cursor.ts'
import { parseJsonArgument } from '../parser/json-argument.ts'
import { reject } from '../parser/parse-errors.ts'
import type { Token } from '../parser/tokenizer.ts'
import { readSetting } from '../setting-parser.ts'
import type { CommandDefinition } from './command-definition.ts'
import type { ArgKind, ArgSpec, OptionSpec } from './command-spec.ts'
import { CLIENT_OPTIONS, OPTIONS_WITHOUT_VIA, parseDataOptions } from './data-syntax.ts'

const GROUPS = { view: 'look', action: 'data', operation: 'data', administration: 'members' } as const

export function toCommandDefinition(spec: ModeCommandSpec): CommandDefinition {
  const { name, usage, help, examples, kind, options = [] } = spec
  const flags = options.filter(isFlag).map((option) => option.name)
  const takesWords = Object.values(spec.args ?? {}).includes('words')
  const args = argumentsOf(spec).map(
    (arg): ArgSpec => ({ kind: argKindOf(arg.name, arg.kind, spec), ...(arg.isOptional && { optional: true, choices: flags }) }),
  )
  return {
    name,
    effect: effectOf(spec),
    usage,
    help,
    examples,
    group: GROUPS[kind],
    args: [
      ...(kind === 'action' ? [{ kind: 'node' } as const] : []),
      ...args,
      ...flags.map((): ArgSpec => ({ kind: 'word', choices: flags, optional: true })),
    ],
    options: [...options.filter((option) => !isFlag(option)).map(toOptionSpec), ...clientOptionsOf(spec, takesWords)],
    ...(takesWords && { reads: 'free' }),
    parse: (cursor, { tokens }) => parseModeCommand(spec, cursor, tokens),
  }
}

function effectOf(spec: ModeCommandSpec): CommandEffect {
  if (spec.kind === 'view') return 'look'
  if (spec.kind === 'administration') return 'membership'
  return spec.kind === 'operation' && (spec.readOnly === true || spec.name === 'get') ? 'read' : 'write'
}

/** Returns the kind by which help and completion treat the argument. */
function argKindOf(name: string, kind: ArgumentKind, { isValidated }: ModeCommandSpec): ArgKind {
  if (kind === 'numbers') return 'number'
  if (kind === 'words') return 'value'
  if (kind !== 'text' && kind !== 'json') return kind
  return name === 'key' ? 'key' : kind === 'text' && isValidated ? 'word' : 'value'
}

function clientOptionsOf(spec: ModeCommandSpec, takesWords: boolean): readonly OptionSpec[] {
  if (spec.kind === 'view' || spec.kind === 'action') return []
  if (spec.kind === 'operation' && spec.duration !== undefined)
    return [{ name: 'for', kind: 'duration', min: 1, help: spec.duration.help }, ...CLIENT_OPTIONS]
  return takesWords ? OPTIONS_WITHOUT_VIA : CLIENT_OPTIONS
}

function toOptionSpec({ name, kind, choices, help, defaultValue }: TypedOption): OptionSpec {
  const allowed = kind === 'on-off' ? ['on', 'off'] : choices
  const common = { name, help: defaultValue === '' ? help : `${help}; ${defaultValue} by default` }
  if (kind === 'count' || kind === 'number') return { ...common, kind: 'text', shownAs: 'count' }
  if (kind === 'duration') return { ...common, kind: 'text', shownAs: kind }
  return allowed === undefined ? { ...common, kind: 'text' } : { ...common, kind: 'choice', choices: allowed }
}

function parseModeCommand(spec: ModeCommandSpec, cursor: ArgumentCursor, tokens: readonly Token[]): CommandBody {
  const { column } = cursor
  const process = spec.kind === 'action' && { nodes: cursor.nodesWord() }
  const typed = parseArguments(cursor, spec, tokens)
  if (spec.kind !== 'operation') {
    const key = typed.values[argumentsOf(spec).find(({ kind }) => kind === 'key')?.name ?? '']
    const options = spec.kind === 'administration' && { options: parseDataOptions(cursor) }
    return {
      name: 'mode-command',
      word: spec.name,
      kind: spec.kind,
      typed,
      ...process,
      ...options,
      ...(typeof key === 'string' && { key }),
    }
  }
  const operation = { name: 'mode-data', word: spec.name, options: parseDataOptions(cursor) } as const
  if (spec.structured !== undefined) {
    const request = spec.structured.toRequest(typed.values)
    if (typeof request === 'string') reject(request, column)
    // The arguments are kept as JSON text in which no number is rounded.
    return { ...operation, key: request.key, value: stringifyExact(typed.values) }
  }
  if (spec.hasNamedArguments) return { ...operation, ...toKeyAndValue(typed.values), typed }
  const [key = '', value = spec.duration?.defaultValue ?? null] = Object.values(typed.values).map(String)
  const forMs = cursor.number('for')
  return { ...operation, key, ...(forMs === undefined ? { value } : { value: formatDuration(forMs), leaseMs: forMs }) }
}

/** Reads all arguments, and gives every option a value. `tokens` are the command's tokens, which place an option's error in the line. */
function parseArguments(cursor: ArgumentCursor, spec: ModeCommandSpec, tokens: readonly Token[]): TypedArguments {
  const { options = [] } = spec
  const values: Record<string, Json> = {}
  const nodes: Record<string, SetExpr> = {}
  const flags = new Set<TypedOption>()
  const hasMoreAfterFlags = (): boolean => {
    for (;;) {
      const flag = options.find((option) => isFlag(option) && !flags.has(option) && cursor.takeWord(option.name))
      if (flag === undefined) return !cursor.atEnd
      flags.add(flag)
    }
  }
  const args = argumentsOf(spec)
  for (const [at, { name, kind, isOptional }] of args.entries()) {
    if (isOptional && !hasMoreAfterFlags()) break
    if (kind === 'nodes' && at === args.length - 1) nodes[name] = cursor.nodes()
    else if (kind === 'node' || kind === 'nodes') nodes[name] = cursor.nodesWord()
    else if (kind !== 'numbers') values[name] = parseArgument(cursor, spec, name, kind)
    else {
      const numbers: Json[] = []
      do numbers.push(parseArgument(cursor, spec, name, 'number'))
      while (hasMoreAfterFlags())
      values[name] = numbers
    }
  }
  hasMoreAfterFlags()
  for (const option of options) values[option.field] = option.toValue(flags.has(option) ? 'on' : optionText(option, tokens))
  return { values, nodes }
}

function optionText(option: TypedOption, tokens: readonly Token[]): string {
  const token = tokens.find((given) => given.kind === 'option' && given.name === option.name)
  if (token?.kind !== 'option') return option.defaultValue
  return readSetting([{ ...option, live: true }], token.name, token.value, token.start + 1, token.valueStart + 1).value
}

function parseArgument(cursor: ArgumentCursor, spec: ModeCommandSpec, name: string, kind: ArgumentKind): Json {
  if (kind === 'key' || (kind === 'text' && name === 'key')) return cursor.key()
  if (kind === 'count') return cursor.count()
  if (kind === 'word') return cursor.word(spec.hints?.[name] ?? name)
  if (kind === 'words') return restOfLine(cursor)
  if (kind === 'value') return labelledValue(cursor, spec.valueLabel)
  if (kind === 'json' && 'structured' in spec) return parseJsonArgument(cursor, name)
  const { column } = cursor
  const shown = name.toUpperCase()
  const text = cursor.valueOrNone(shown) ?? 'none'
  if (kind === 'text') return text
  if (kind === 'number') return parseNumber(text) ?? reject(`${shown} is a number, not "${abbreviate(text)}"`, column)
  try {
    return JSON.parse(text, (_, item) => (item === Infinity || item === -Infinity ? reject('the number is too large', column) : item))
  } catch {
    reject(`${shown} must be valid JSON, but got ${abbreviate(text)}. Examples: 7, [1,2] or ${quote('{"a":1}')}`, column)
  }
}

/** Reads a value. It may be pasted from the lab's output with its label and colon: `receipt 2.2:` is read as `2.2`. */
function labelledValue(cursor: ArgumentCursor, label: string | undefined): string {
  if (label === undefined) return cursor.value()
  cursor.takeWord(label)
  return cursor.value().replace(/:$/, '')
}

/** Returns the remaining tokens in their original order. Quotes are preserved, so that "null" differs from null. */
function restOfLine(cursor: ArgumentCursor): string {
  const words: Token[] = []
  while (!cursor.atEnd) words.push(cursor.wordToken('a value'))
  return [...words, ...cursor.settings]
    .toSorted((a, b) => a.start - b.start)
    .map((token) => asTyped(cursor.line.source, token))
    .join(' ')
}

function asTyped(source: string, token: Token): string {
  if (token.kind === 'option') return `${token.name}=${source.charAt(token.valueStart) === '"' ? quote(token.value) : token.value}`
  return token.kind === 'quoted' ? quote(token.text) : token.text
}

/** Encodes the arguments of a protocol's operation as the lab's key and value. */
export function toKeyAndValue(args: Readonly<Record<string, Json>>): { readonly key: string; readonly value: string | null } {
  const key = typeof args.key === 'string' ? args.key : (JSON.stringify(args.key) ?? '')
  return { key, value: Object.keys(args).length === 0 ? null : JSON.stringify(args) }
}
