/** Finds the passwords, keys and tokens in what a user has written: settings, service files, commands and environment variables. */
import { percentDecoded } from '../../util/secrets.ts'
import type { Settings } from '../mode.ts'
import { membersOf, parseJson } from './json-path.ts'

/** Decides whether a value is secret, from the name of its variable, header, field or option. */
export type IsCredential = (name: string, value: string) => boolean

export const CREDENTIAL_NAME =
  /pass|pwd|(?<![a-z])(?:pw|pin|otp|sid)(?![a-z])|secret|token|key|auth(?!or(?!i))|credential|session|cookie|[cx]srf|jwt|nonce|bearer/i
const VALUE = String.raw`(?:\\"(.*?)\\"|"((?:[^"\\]|\\.)*)"|'([^']*)'|([^\s&"',;)}]+))`
/** A name and its value: in JSON, GraphQL, a form, a query or a shell line. The value is looked ahead at, since it may hold more fields. */
const FIELD = new RegExp(String.raw`(?<![\w%[\]-])([\w%[\]-]+)\\?["']?\s*[:=]\s*(?=${VALUE})`, 'g')
const OPTION = new RegExp(String.raw`(?<!\S)--?([\w-]+)\s+(?!-)${VALUE}`, 'g')
/** A line of a configuration file, such as Redis's `requirepass hunter2`. */
const DIRECTIVE = new RegExp(String.raw`^[ \t]*([\w.-]+)[ \t]+${VALUE}[ \t;\r]*$`, 'gm')
/** A password after a user's name, in a URL or in curl's option, or a token in place of both. */
const USER_AND_PASSWORD = /:\/\/[^\s:/@]*:([^\s/]+)@|(?:-u|--user)\s+["']?[^\s:]+:([^\s"']+)|:\/\/([^\s:/@]{16,})@/g
const SCHEME = /^(?:Basic|Bearer|Token) +/i
/** A placeholder or a variable only names a secret. */
const NO_SECRET = /^(\{[\w.]+\}|\$\{?\w+\}?|\{[\w.]*|\$\{\w*|true|false|null|none|Basic|Bearer|Token)$/i
/** The keys of a login or a service file whose values test an answer, and are never sent. */
const CONDITIONS = ['keep', 'success', 'expired']

export function isCredentialName(name: string): boolean {
  return CREDENTIAL_NAME.test(name)
}

export function loginSecretsOf({ 'app-login': login = '' }: Settings): string[] {
  return secretsIn('login', parseJson(login) ?? login, isCredentialName)
}

/** Searches the value that a description, such as an application's, has under this key. */
export function secretsIn(key: string, value: unknown, isCredential: IsCredential): string[] {
  if (CONDITIONS.includes(key)) return []
  if (typeof value === 'string') return secretsOfText(value, isCredential)
  const members = membersOf(value)
  if (key === 'headers' || key === 'env') return members.flatMap(([name, text]) => secretsOfVariable(name, String(text), isCredential))
  // In a command that is a list, a password follows its option as the next word.
  const isCommand = Array.isArray(value) && value.every((word) => typeof word === 'string')
  const ofCommand = isCommand
    ? secretsOfText(value.map((word) => (/\s/.test(word) ? JSON.stringify(word) : word)).join(' '), isCredential)
    : []
  return [...ofCommand, ...members.flatMap(([name, member]) => secretsIn(name, member, isCredential))]
}

function secretsOfVariable(name: string, text: string, isCredential: IsCredential): string[] {
  const value = text.replace(SCHEME, '')
  const isWhole = isCredential(name, value) && !/\{[\w.]+\}/.test(value) && !NO_SECRET.test(value)
  return [...(isWhole ? [value] : []), ...secretsOfText(text, isCredential)]
}

function secretsOfText(text: string, isCredential: IsCredential): string[] {
  const isForm = /^[^\s={]+=\S*$/.test(text)
  const matches = [FIELD, OPTION, DIRECTIVE].flatMap((pattern) => [...text.matchAll(pattern)])
  const ofForm = isForm ? text.split('&').map((field) => field.split(/=(.*)/)) : []
  const fields = [...ofForm, ...matches.map(([, name, ...values]) => [name, values.find(Boolean)])]
  const written = fields.flatMap(([name = '', value]) => (value && isCredential(name, value) ? [value] : []))
  const decoded = written.map((value) => (isForm ? percentDecoded(value.replaceAll('+', ' ')) : String(parseJson(`"${value}"`) ?? value)))
  const afterScheme = [...text.matchAll(/authorization: *\w+ +([^\s"']+)/gi), ...text.matchAll(USER_AND_PASSWORD)]
  const found = [...written, ...decoded, ...afterScheme.map(([, ...values]) => values.find(Boolean) ?? '')]
  return found.filter((secret) => !NO_SECRET.test(secret))
}
