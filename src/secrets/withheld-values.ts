/** Finds the arguments of an application's commands that may be secrets, and the words that read like keys. */

import { isRecord, parseJson } from '../util/json-path.ts'
import { isCredentialName } from './credential-search.ts'

/** A value, and the word before it: the name of its variable, or the previous word of its command. */
export interface WithheldValue {
  readonly name: string
  readonly value: string
}

/** Such as `500`, `2.5s` or `127.0.0.1`. A longer number may be a PIN or an account. */
const NUMBER = /^-?\d{1,6}(?:\.\d{1,3}){0,3}[a-zA-Z%]{0,3}$/
/** Such as `production`, `INFO` or `utf-8`. */
const PLAIN_WORD = /^(?:[A-Z]?[a-z]{1,11}|[A-Z]{1,11})(?:-?\d)?$/
const PLACEHOLDER = /\$?\{[\w.-]+\}/g
const FILE_NAME = /^[\w./-]+\.[a-z]{1,4}$|^\.{1,2}\/[\w./-]*$/
/** A longer word with one dash may be an option and its value, as in `mysql -psecret`. */
const OPTION = /^(?:--[a-z-]*|-[a-zA-Z]{1,2})$/
const WORD = /(?:"(?:[^"\\]|\\.)*"|'[^']*'|[^\s"']|["'])+/g
const MIN_TOKEN_LENGTH = 12
/** A run of at least ten characters that no usual syntax uses as a separator. It does not begin with the dash of an option. */
const PASSWORD_WORD = /\w[\w!#%*+?@^~-]{9,}/g
/** Such as `java.net.preferIPv4Stack=`, which only reads like a password. */
const PROPERTY_NAME = /(?<![\w.])\w+(?:\.\w+)+=(?=\w)/g
/** A value up to the next separator of any usual syntax, with the padding of Base64. */
const WHOLE_VALUE = /[^\s"'`=,;:@&?\\<>(){}[\]]+(?:={1,2}(?![\w{$]))?/g
/** The body of a PEM block (RFC 7468). */
const PRIVATE_KEY = /PRIVATE KEY-----([^-]+)/g

/** `setting` is a command line, or JSON with a list of words or a map of commands. */
export function withheldArguments(setting: string): WithheldValue[] {
  const parsed = parseJson(setting) ?? setting
  const commands = isRecord(parsed) ? Object.values(parsed) : [parsed]
  return commands.flatMap((command) => withheldWords(Array.isArray(command) ? command.map(String) : wordsOf(String(command))))
}

/** Whether a value reads like a generated key. Such a value is part of no other text, so it can be masked wherever it stands. */
export function isTokenLike(value: string): boolean {
  const isOneWord = /^\w[\w+/.~-]*={0,2}$/.test(value) && !FILE_NAME.test(value)
  return isOneWord && value.length >= MIN_TOKEN_LENGTH && /\d/.test(value) && /[a-z]/i.test(value)
}

/** Returns the parts of a text that read like generated keys: long runs of letters and digits, with both. */
export function tokensIn(text: string): string[] {
  const runs = text.match(/[A-Za-z\d]+/g) ?? []
  return runs.filter(isTokenLike)
}

/**
 * Returns what reads like a key or a password in a text of unknown syntax, such as a configuration file. Most rules for passwords demand
 * a capital, a small letter and a digit, which few other words have.
 */
export function secretLikePartsOf(whole: string): string[] {
  const text = whole.replace(PROPERTY_NAME, ' ')
  // A key in Base64 may have a `/` or `+` anywhere, and what stands before that sign is secret too.
  const values = (text.match(WHOLE_VALUE) ?? []).filter((value) => !value.startsWith('-') && keysAndPasswordsIn(value).length > 0)
  return [...new Set([...keysAndPasswordsIn(text), ...values, ...privateKeyLinesIn(text)])]
}

function keysAndPasswordsIn(text: string): string[] {
  const words = text.match(PASSWORD_WORD) ?? []
  const passwords = words.filter((word) => [/[A-Z]/, /[a-z]/, /\d/].every((kind) => kind.test(word)))
  return [...tokensIn(text), ...passwords]
}

export function privateKeyLinesIn(text: string): string[] {
  return [...text.matchAll(PRIVATE_KEY)].flatMap(([, body = '']) => body.match(/\S+/g) ?? [])
}

export function isHarmless(value: string): boolean {
  const written = value.replace(PLACEHOLDER, '')
  return written === '' || NUMBER.test(written) || PLAIN_WORD.test(written)
}

export function wordsOf(line: string): string[] {
  return (line.match(WORD) ?? []).map(unquoted)
}

function unquoted(word: string): string {
  return /^(["']).*\1$/s.test(word) ? word.slice(1, -1) : word
}

/** The value of an option may be a password, whatever it looks like. */
function withheldWords(words: readonly string[]): WithheldValue[] {
  return words.flatMap((word, at) => {
    const [, name, value = ''] = /^([\w-]+)=(.*)$/s.exec(word) ?? []
    if (name !== undefined) return isHarmless(unquoted(value)) ? [] : { name, value: unquoted(value) }
    const previous = words[at - 1]
    if (previous === undefined || OPTION.test(word) || word.replace(PLACEHOLDER, '') === '') return []
    const isPlain = !OPTION.test(previous) && !isCredentialName(previous) && (isHarmless(word) || FILE_NAME.test(word))
    return isPlain ? [] : { name: previous, value: word }
  })
}
