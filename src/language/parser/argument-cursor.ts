/** Reads and validates the arguments and options of one command. */

import type { Mode } from '../../protocol/mode.ts'
import { MAX_DECIMAL_CHARS, normalizeDecimal } from '../../util/decimal.ts'
import { quote } from '../../util/quoted-text.ts'
import { parseCount, parseDuration, parseSkew } from '../../util/units.ts'
import type { ArgValue, LinkExpr, SetExpr } from '../command-ast.ts'
import type { CommandSpec } from '../commands/command-spec.ts'
import { faultRefusal } from '../commands/refused-faults.ts'
import { transactionOptionRefusal } from '../commands/transaction-support.ts'
import { type LanguageContext, otherModeHint } from '../parse-context.ts'
import { joinWithOr } from '../setting-parser.ts'
import { nearestWord } from '../spelling-suggestions.ts'
import { parseSet, type SetRules, variableName } from './node-set-parser.ts'
import { type OptionToken, readOption } from './option-values.ts'
import { reject, rejectIfDurationTooLong, rejectIfUnavailable } from './parse-errors.ts'
import type { Token, TokenizedLine } from './tokenizer.ts'
import { normalizeKey, toAsciiPunctuation } from './unicode-normalizer.ts'

export const MAX_KEY_BYTES = 256
export const MAX_VALUE_BYTES = 64 * 1024

const utf8Encoder = new TextEncoder()

/** A cursor over a command's positional tokens. Options are parsed up front. Every method throws LanguageError on invalid input. */
export class ArgumentCursor {
  readonly line: TokenizedLine
  readonly context: LanguageContext
  readonly spec: CommandSpec
  /** Options that the spec does not declare; `set` and `reset` read them as settings. */
  readonly settings: readonly OptionToken[]
  readonly #words: readonly Token[]
  readonly #options = new Map<string, ArgValue>()
  #at = 0

  /** `tokens` are those after the command's name. If the spec reads `free`, undeclared options are collected in `settings` instead of rejected. */
  constructor(line: TokenizedLine, tokens: readonly Token[], spec: CommandSpec, context: LanguageContext) {
    const free = spec.reads === 'free'
    this.line = line
    this.context = context
    this.spec = spec
    this.#words = tokens.filter(({ kind }) => kind !== 'option')
    const given = tokens.filter((token) => token.kind === 'option')
    const isOwn = (token: OptionToken): boolean => spec.options.some(({ name }) => name === token.name)
    this.settings = free ? given.filter((token) => !isOwn(token)) : []
    for (const token of given) if (!free || isOwn(token)) this.#readOption(token)
  }

  #readOption(token: OptionToken): void {
    const { spec } = this
    const option = spec.options.find(({ name }) => name === token.name)
    if (option === undefined) this.#unknownOption(token)
    if (this.#options.has(token.name)) reject(`${token.name}= is given twice`, token.start + 1)
    this.#options.set(token.name, readOption(option, token, this.line.source, this.#rules(false, false)))
  }

  #unknownOption(token: OptionToken): never {
    const { spec } = this
    const refusal =
      faultRefusal(this.context.mode, spec.name === 'link' ? token.name : `${spec.name} ${token.name}`) ??
      transactionOptionRefusal(this.context, spec.name, token.name)
    rejectIfUnavailable(refusal ?? this.#dataOptionElsewhere(token.name, `${token.name}=`), token.start + 1)
    const names = spec.options.map(({ name }) => name)
    const near = nearestWord(token.name, names)
    const typed = this.line.source.slice(token.start, token.end)
    const text = spec.args.some(({ kind }) => kind === 'value') && typed.length < 60 ? `; as a text it needs quotes: ${quote(typed)}` : ''
    reject(`${spec.name} has no option ${token.name}=${text}`, token.start + 1, near === undefined ? undefined : `${near}=`)
  }

  /** Returns an option's value, or undefined if it was not given. Use the accessor that matches the option's kind in the spec. */
  number(name: string): number | undefined {
    const value = this.#options.get(name)
    return typeof value === 'number' ? value : undefined
  }

  text(name: string): string | undefined {
    const value = this.#options.get(name)
    return typeof value === 'string' ? value : undefined
  }

  list(name: string): readonly string[] | undefined {
    const value = this.#options.get(name)
    return Array.isArray(value) ? value : undefined
  }

  weights(name: string): Readonly<Record<string, number>> | undefined {
    const value = this.#options.get(name)
    return typeof value === 'object' && !Array.isArray(value) && !('items' in value)
      ? (value as Readonly<Record<string, number>>)
      : undefined
  }

  nodeOption(name: string): SetExpr | undefined {
    const value = this.#options.get(name)
    return typeof value === 'object' && 'items' in value ? (value as SetExpr) : undefined
  }

  options(): Readonly<Record<string, ArgValue>> {
    return Object.fromEntries(this.#options)
  }

  get atEnd(): boolean {
    return this.#at >= this.#words.length
  }

  /** The column of the next token, or just past the end of the line. */
  get column(): number {
    const token = this.#words[this.#at]
    return token === undefined ? this.line.end + 1 : token.start + 1
  }

  next(what: string): Token {
    const token = this.#words[this.#at]
    if (token === undefined) reject(`${what} is missing. Usage: ${this.spec.usage.join(', or ')}`, this.column)
    this.#at += 1
    return token
  }

  takeWord(text: string): boolean {
    const token = this.#words[this.#at]
    if (token?.kind !== 'word' || token.text !== text) return false
    this.#at += 1
    return true
  }

  oneOf<W extends string>(choices: readonly W[]): W {
    const column = this.column
    const token = this.next(joinWithOr(choices))
    const found = token.kind === 'word' ? choices.find((item) => item === token.text) : undefined
    if (found === undefined) {
      reject(`${this.spec.name} takes ${joinWithOr(choices)} here, not ${quoteToken(token)}`, column, nearestWord(textOf(token), choices))
    }
    return found
  }

  key(): string {
    const token = this.wordToken('a key')
    return checkedKey(token.text, token.start + 1)
  }

  /** Returns the value of an option of the kind `text` as a key, or undefined if it was not given. */
  keyOption(name: string): string | undefined {
    const token = this.line.tokens.find((own): own is OptionToken => own.kind === 'option' && own.name === name)
    return token === undefined ? undefined : checkedKey(token.value, token.valueStart + 1)
  }

  /** Reads the next value. Returns null for the unquoted word `none`, which stands for an absent value. */
  valueOrNone(what: string): string | null {
    const token = this.wordToken(what)
    if (token.kind === 'word' && token.text === 'none') return null
    const size = utf8Encoder.encode(token.text).length
    if (size > MAX_VALUE_BYTES) reject(`the value has ${size} bytes; the limit is 64 kB (${MAX_VALUE_BYTES})`, token.start + 1)
    return token.text
  }

  value(): string {
    const column = this.column
    const value = this.valueOrNone('a value')
    if (value === null) reject('none means no value; to store the word itself, put it in quotes: "none"', column, 'del K')
    return value
  }

  decimal(): string {
    const token = this.wordToken('a number')
    if (token.text.length > MAX_DECIMAL_CHARS)
      reject(`the number has ${token.text.length} characters; the limit is ${MAX_DECIMAL_CHARS}`, token.start + 1)
    const decimal = normalizeDecimal(toAsciiPunctuation(token.text))
    if (decimal === null) reject(`"${abbreviate(token.text)}" is not a decimal number of at most six places`, token.start + 1)
    return decimal
  }

  durationWord(): number {
    const column = this.column
    const token = this.next('a duration')
    if (token.kind === 'word') rejectIfDurationTooLong(token.text, column)
    const ms = token.kind === 'word' ? parseDuration(token.text) : null
    if (ms === null) reject(`${quoteToken(token)} is not a duration; write 250ms, 3s or 2m`, column)
    return ms
  }

  skew(): number {
    const column = this.column
    const token = this.next('a clock offset')
    if (token.kind === 'word') rejectIfDurationTooLong(token.text, column)
    const ms = token.kind === 'word' ? parseSkew(token.text) : null
    if (ms === null) reject(`${quoteToken(token)} is not a clock offset; write +60s or -250ms`, column)
    return ms
  }

  count(min = 0): number {
    const { text, start } = this.wordToken('a number')
    const count = parseCount(text)
    if (count !== null && count >= min) return count
    const shown = `"${abbreviate(text)}"`
    if (count !== null || /^-\d+$/.test(text)) reject(`${shown} is too small; write a whole number of at least ${min}`, start + 1)
    reject(/^\d+$/.test(text) ? `${shown} is too large; write at most 15 digits` : `${shown} is not a whole number`, start + 1)
  }

  client(): string {
    const token = this.wordToken('a client')
    if (token.kind === 'quoted' || !/^[cl]\d{1,3}$/.test(token.text))
      reject(`${quoteToken(token)} is not a client; clients are c0, c1 …`, token.start + 1)
    return token.text
  }

  /** Reads a word or a quoted text. The token tells which of the two it was. */
  wordToken(what: string): Token & { kind: 'word' | 'quoted' } {
    const token = this.next(what)
    if (token.kind === 'operator') reject(`unexpected ${token.text}; to use it as text, put the text in quotes`, token.start + 1)
    if (token.kind === 'option') reject(`unexpected option ${token.name}=`, token.start + 1)
    if (token.kind === 'word' && /^\$[A-Za-z]/.test(token.text)) {
      reject(
        `${abbreviate(token.text)} is a variable, which cannot be used as ${what}. If you mean the text itself, write ${quote(abbreviate(token.text))}`,
        token.start + 1,
      )
    }
    // Reject a lone surrogate: UTF-8 encoding would change it, and the checkers would then report a value that no client wrote.
    if (!token.text.isWellFormed()) reject(`half a character (a lone surrogate) is not allowed in ${what}`, token.start + 1)
    return token
  }

  word(what: string): string {
    return this.wordToken(what).text
  }

  /** Parses a node set up to the next operator, one of the `stops`, or the end of the line. */
  nodes(stops: readonly string[] = []): SetExpr {
    return this.#takeSet({ ...this.#rules(false, false), after: stops }, stops)
  }

  /** Parses a set that may also name services, up to the end of the line. */
  nodesAndServices(): SetExpr {
    return this.#takeSet({ ...this.#rules(false, false), services: true }, [])
  }

  nodesWord(): SetExpr {
    const { column } = this
    return parseSet(this.line.source, [this.next('a node')], column, this.#rules(false, false))
  }

  variable(): string | null {
    const token = this.#words[this.#at]
    if (token?.kind !== 'word' || !/^\$[A-Za-z]/.test(token.text)) return null
    this.#at += 1
    return variableName(token.text, token.start + 1, this.context)
  }

  /** Parses one side of a link or one partition group. Clients and `rest` are allowed. */
  group(): SetExpr {
    const after = this.spec.args.flatMap(({ choices }) => choices ?? [])
    return this.#takeSet({ ...this.#rules(true, true), services: true, after }, [])
  }

  /** Parses `A | B` (both directions) or `A -> B` (one direction). */
  link(): LinkExpr {
    const from = this.group()
    const token = this.next('| or ->')
    if (token.kind !== 'operator') reject(`${this.spec.name} takes ${this.spec.usage.join(', or ')}`, token.start + 1)
    const to = this.group()
    return { from, to, oneWay: token.text === '->' }
  }

  finish(): void {
    const token = this.#words[this.#at]
    if (token === undefined) return
    const column = token.start + 1
    const { spec } = this
    const text = textOf(token)
    rejectIfUnavailable(token.kind === 'word' ? this.#dataOptionElsewhere(text, text) : undefined, column)
    if (token.kind === 'operator') reject(`unexpected ${text}; to use it as text, put the text in quotes`, column)
    const before = this.#words[this.#at - 1]
    const hint = spec.args.at(-1)?.kind === 'value' && before !== undefined ? quote(`${textOf(before)} ${text}`) : undefined
    const advice = hint === undefined || hint.length > 60 ? '' : `; a value with spaces needs quotes: ${hint}`
    const flags = spec.args.flatMap(({ choices = [], optional }) => (optional === true ? choices : []))
    const near = flags.includes(text) ? undefined : nearestWord(text, flags)
    reject(`"${abbreviate(text)}" is one word too many. Usage: ${spec.usage.join(', or ')}${advice}`, column, near)
  }

  /** Returns a hint such as `"r=" needs another mode (dynamo)` for a data option that only other modes have. */
  #dataOptionElsewhere(name: string, written: string): string | undefined {
    const has = ({ data: { options: dataOptions = [] } = {} }: Mode): boolean => dataOptions.some((item) => item.name === name)
    if (this.spec.group !== 'data' || has(this.context.mode)) return undefined
    return otherModeHint(this.context, written, has)
  }

  #takeSet(rules: SetRules, stops: readonly string[]): SetExpr {
    const column = this.column
    const taken: Token[] = []
    for (;;) {
      const token = this.#words[this.#at]
      if (token === undefined || token.kind === 'operator' || (token.kind === 'word' && stops.includes(token.text))) break
      taken.push(token)
      this.#at += 1
    }
    return parseSet(this.line.source, taken, column, rules)
  }

  #rules(clients: boolean, rest: boolean): SetRules {
    return { context: this.context, clients, rest }
  }
}

function checkedKey(text: string, column: number): string {
  const key = normalizeKey(text)
  const size = utf8Encoder.encode(key).length
  if (size === 0) reject('a key may not be empty', column)
  if (size > MAX_KEY_BYTES) reject(`the key has ${size} bytes; the limit is ${MAX_KEY_BYTES}`, column)
  if (/[\u0000-\u001f\u007f]/.test(key)) reject('a key may not hold control characters', column)
  return key
}

function textOf(token: Token): string {
  return token.kind === 'option' ? `${token.name}=${token.value}` : token.text
}

function quoteToken(token: Token): string {
  return `"${abbreviate(textOf(token))}"`
}

/** Shortens user input and strips its control characters, so that an error message that quotes it stays on one line. */
export function abbreviate(text: string): string {
  const plain = text.replace(/[\u0000-\u001f\u007f]/g, ' ')
  return plain.length > 40 ? `${plain.slice(0, 39)}…` : plain
}
