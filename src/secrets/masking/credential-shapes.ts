/** Finds the credentials that nobody has told the lab about, by the words before them. */
import { CERTAIN_NAME } from './credential-names.ts'
import type { Span } from './unescaped-text.ts'

/** Only capitals count as a variable's name, since a word such as `$ecret123` is more likely a password. */
export const SHELL_VARIABLE = /\$[A-Z_][A-Z\d_]*\b/

/** In each pattern, the credential is the last group that has matched, and ends the match. */
const AFTER_SCHEME = [
  /authorization[\\"']*[:=]\s{0,8}[\\"'[]*(?:basic|bearer|token) +([\w.~+/=-]+)/gi,
  // A plain word stays, as in "Basic authentication failed".
  /\b(?:Basic|Bearer|bearer) +(?![A-Z]?[a-z]{1,14}\.?(?![\w.~+/=-]))([\w.~+/=-]{4,})/g,
]

/** The shell's `PWD` holds a path. */
const NAME = String.raw`(?!pwd[\\"':= ]{1,6}/)${CERTAIN_NAME}`
const UNQUOTED = String.raw`[^\s&"'\\,;()}[\]]`
/** A closing brace ends an unquoted value, unless the value has opened it, as `{noop}hunter2` does. */
const VALUE = String.raw`(?:"([^"\\\n]{4,})|'([^'\n]{4,})|(\$?\{${UNQUOTED}{2,}\}${UNQUOTED}*|${UNQUOTED}{4,}))`
const IN_LOGS = [
  ...AFTER_SCHEME,
  new RegExp(String.raw`${NAME}\\?["']? ?[:=] ?\\?${VALUE}`, 'gi'),
  // Under any other name of a key, only a long value with a digit, so that `cache_key: orders` stays.
  /[_-]key\\?["']? ?[:=] ?\\?["']?(?=[\w+/.=-]{0,200}\d)([\w+/.=-]{12,})/gi,
  /cookie\\?["']? ?[:=] ?\[? ?\\?["']?([\w.-]+=[^"'\\\n]+)/gi,
  /:\/\/[^\s:/]{0,256}:([^\s/]{4,256})(?=@)/g,
]
/** A placeholder, a variable or a JSON path only names a secret. */
const REFERENCE = new RegExp(String.raw`^(?:\$?\{[\w.]+\}|\$\.[\w.]+|${SHELL_VARIABLE.source})$`)
const NO_SECRET = /^(?:true|false|null|none|undefined|Basic|Bearer|SECRET|PASSWORD)$/i

/** Redis's `AUTH [user] password`, as a line or as a list of texts, and `>password` in a rule of its ACL. */
const IN_COMMANDS = [
  /\bAUTH +(?:[^\s\\"'`]+ +)?([^\s\\"'`]+)(?= *(?:$|\\[rn]|["'`]))/gm,
  /["']AUTH["'], *(?:[^,\n]{1,80}, *)?["']([^"'\n]+)(?=["'] *[\])])/gi,
  />(?<=\b(?:set)?user \S{1,80} (?:\S{1,200} ){0,20}>)(?![/&>=])([^\s\\"']+)/gim,
]

export function commandPasswordsIn(text: string): Span[] {
  return spansOf(text, IN_COMMANDS).filter(({ start }) => text[start] !== '$')
}

/** Returns what follows `Basic` or `Bearer`. */
export function schemeCredentialsIn(text: string): Span[] {
  return spansOf(text, AFTER_SCHEME)
}

/** Also returns the password of a URL, and the value of a field such as `password` or `API_KEY`. */
export function loggedCredentialsIn(text: string): Span[] {
  return spansOf(text, IN_LOGS)
}

function spansOf(text: string, patterns: readonly RegExp[]): Span[] {
  const matches = patterns.flatMap((pattern) => [...text.matchAll(pattern)])
  return matches.flatMap((match) => {
    const value = match.findLast((group) => group !== undefined) ?? ''
    const end = match.index + match[0].length
    return REFERENCE.test(value) || NO_SECRET.test(value) ? [] : { start: end - value.length, end }
  })
}
