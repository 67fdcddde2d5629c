/**
 * Finds the credentials in a file that a bug report includes. A wrong mask would break the file, so the names are fewer than in a
 * service file: in a client, `key` and `session` are ordinary words.
 */

import { NAME_IN_FILES } from './masking/credential-names.ts'
import { commandPasswordsIn } from './masking/credential-shapes.ts'
import { isHarmless, privateKeyLinesIn, secretLikePartsOf } from './withheld-values.ts'

/** A program has its secrets in string literals. A shell script has them in any word, but also has code where a value may stand. */
export type FileSyntax = 'program' | 'shell' | 'configuration'

const NAME = `${NAME_IN_FILES}(?![a-z_-])`
const LITERAL = String.raw`"(?<double>[^"\n]{1,500})"|'(?<single>[^'\n]{1,500})'|\x60(?<template>[^\x60\n]{1,500})\x60`
const WORD = String.raw`(?<word>[^\s"'\x60;,]{1,500})`
const patterns = (...sources: string[]): RegExp[] => sources.map((source) => new RegExp(source, 'gim'))

const IN_ALL = patterns(
  // An assignment, perhaps with a type or as the default of a variable.
  String.raw`${NAME}["']?\]?[ \t]{0,9}[:=](?!=)[^\n"'\x60,;({[]{0,80}(?:${LITERAL})`,
  // The second argument, as in get("PASSWORD", "default"), or the last one of auth().
  String.raw`(?:${NAME}(?<!["']auth)["'], ?|auth ?[=(]{1,2}(?:["'][^"'\n]{0,80}["'], ?)?|identified by )(?:${LITERAL})`,
  String.raw`://[^\s:/]{0,80}:(?<word>[^\s/@]{1,500})@`,
  String.raw`(?:#|//)[\w \t-]{0,40}${NAME} ?[:=] ?${WORD}[ \t]{0,9}$`,
)
const IN_WORDS = patterns(`${NAME}=${WORD}`, String.raw`--[\w-]{0,40}${NAME} +(?!-)(?:${LITERAL}|${WORD})`)
const IN_SETTINGS = patterns(String.raw`^[ \t#"]{0,40}[\w.-]{0,80}${NAME}"?[ \t:=]{1,40}(?:${LITERAL}|${WORD})`)
const PATTERNS: Readonly<Record<FileSyntax, readonly RegExp[]>> = {
  program: IN_ALL,
  shell: [...IN_ALL, ...IN_WORDS],
  configuration: [...IN_ALL, ...IN_WORDS, ...IN_SETTINGS],
}

/** A variable, its name, a placeholder, a substitution, a path or a switch. */
const NO_SECRET = /^[$/]|\$[({]|#\{|%s|^\{[\w.]*\}$|^\.{1,2}\/|^[A-Z]+(?:_[A-Z\d]+)+$|^(?:true|false|null|none|yes|no|on|off)$/
const MAX_REST_LENGTH = 200
const LITERALS = new RegExp(LITERAL, 'g')

export function credentialsInFile(text: string, syntax: FileSyntax): string[] {
  const matches = PATTERNS[syntax].flatMap((pattern) => [...text.matchAll(pattern)])
  const named = matches.flatMap(({ groups = {} }) => Object.values(groups).find(Boolean) ?? []).filter((value) => !NO_SECRET.test(value))
  const ofCommands = commandPasswordsIn(text).map(({ start, end }) => text.slice(start, end))
  const further = syntax === 'configuration' ? matches.flatMap((match) => furtherWordsOf(text, match)) : []
  return [...named, ...ofCommands, ...further, ...(syntax === 'program' ? secretLikeLiteralsOf(text) : secretLikePartsOf(text))]
}

/** The first value of a setting may be a user, and a later one the password. */
function furtherWordsOf(text: string, { 0: matched, index, groups = {} }: RegExpExecArray): string[] {
  if (NO_SECRET.test(Object.values(groups).find(Boolean) ?? '')) return []
  const end = index + matched.length
  const [rest = ''] = text.slice(end, end + MAX_REST_LENGTH).split(/\n|\s#/)
  const words = rest.match(/(?<=\s["']?)\w[^\s"',;:=]+(?=["',;]*(?:\s|$))/g) ?? []
  return words.filter((word) => !NO_SECRET.test(word) && !isHarmless(word))
}

/** A word that also stands outside the literals is an identifier, such as `readInt32BE`. */
function secretLikeLiteralsOf(text: string): string[] {
  const identifiers = new Set(text.replace(LITERALS, ' ').match(/\w+/g))
  const literals = (text.match(LITERALS) ?? []).filter((literal) => !literal.includes('${'))
  return [...literals.flatMap(secretLikePartsOf).filter((word) => !identifiers.has(word)), ...privateKeyLinesIn(text)]
}
