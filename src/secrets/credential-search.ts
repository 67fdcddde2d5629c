/** Finds the passwords, keys and tokens in what a user has written: settings, service files, commands and environment variables. */

import type { Settings } from '../protocol/mode.ts'
import { attempt } from '../util/attempt.ts'
import { membersOf, parseJson } from '../util/json-path.ts'
import { LIKELY_NAME } from './masking/credential-names.ts'
import { commandPasswordsIn, SHELL_VARIABLE, schemeCredentialsIn } from './masking/credential-shapes.ts'
import { percentDecoded } from './masking/unescaped-text.ts'

/** Decides whether a value is secret, from the name of its variable, header, field or option. */
export type IsCredential = (name: string, value: string) => boolean

const CREDENTIAL_NAME = new RegExp(LIKELY_NAME, 'i')
const QUOTED = String.raw`\\"(.*?)\\"|"((?:[^"\\]|\\.)*)"|'([^']*)'`
/** A placeholder, or a value that ODBC or JDBC quotes with braces. */
const BRACED = String.raw`\$?\{[^\s{}"':]+\}`
const VALUE = String.raw`(?:${QUOTED}|(${BRACED}|[^\s&"',;)}]+))`
/** In a command, a comma does not end a word. */
const ARGUMENT = String.raw`(?:${QUOTED}|(${BRACED}|[^\s&"';)]+))`
/** A name and its value: in JSON, GraphQL, a form, a query or a shell line. The value is looked ahead at, since it may hold more fields. */
const FIELD = new RegExp(String.raw`(?<![\w%[\]-])([\w%[\]-]+)\\?["']?\s*[:=]\s*(?=${VALUE})`, 'g')
const OPTION = new RegExp(String.raw`(?<!\S)--?([\w-]+)\s+(?!-)${ARGUMENT}`, 'g')
/** A line of a configuration file, such as Redis's `requirepass hunter2`. */
const DIRECTIVE = new RegExp(String.raw`^[ \t]*([\w.-]+)[ \t]+(?!--)${VALUE}[ \t;\r]*$`, 'gm')
const IN_TEXTS = [FIELD, OPTION, DIRECTIVE]
/** The first word of a list is a program, such as `valkey-server`, and no directive. */
const IN_LISTS = [FIELD, OPTION]
/** A setting of a configuration file, or an XML element, also if it is commented out. */
const FILE_SETTING = /^[ \t#]*["<]?([\w.-]+)[">:= \t]+(.+)/gm
/** What may follow the value of such a setting. */
const AFTER_SETTING = /[ \t]#.*|<\/.*|[,;]\s*$/
const CURL_USER = /(?:-u|--user)\s+["']?[^\s:]+:([^\s"']+)/g
/** A URL without its scheme, up to its last `@`. What follows may have placeholders or several hosts, which `URL` refuses. */
const URL_WITH_USER = /:\/\/(?:(?!:\/\/)[^\s"])+@/g
/** The user and password of an address without a scheme, such as MySQL's `user:password@tcp(host)/db`. */
const BARE_USER = /(?<![^\s"'=,])[\w.@-]+:(?!\/\/)([^\s"]{1,512})@/g
/** A longer user's name without a password is taken for a token. */
const MAX_USER_LENGTH = 15
/** A shorter item of a list or pair, such as the user in `admin:password`, is no secret by itself. */
const MIN_ITEM_LENGTH = 6
const SCHEME = /^(?:Basic|Bearer|Token) +/i
/** A program may print the credential of `ApiKey c2hvcA` without its scheme. */
const AFTER_ANY_SCHEME = /^[A-Za-z][\w-]* +(\S+)$/
const PLACEHOLDER = /\{[\w.]+\}/
/** A placeholder only names a secret. */
const NO_SECRET = /^(\$?\{[\w.]+\}|true|false|null|none|Basic|Bearer|Token)$/i
const ONLY_VARIABLE = new RegExp(`^${SHELL_VARIABLE.source}$`)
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
  if (typeof value === 'string') return secretsOfCommand(value, isCredential)
  const members = membersOf(value)
  if (key === 'env') return members.flatMap(([name, text]) => secretsOfVariable(name, String(text), isCredential))
  if (key === 'headers') return members.flatMap(([name, text]) => secretsOfTemplate(name, String(text), isCredential))
  const ofFiles = key === 'files' ? members.flatMap(([, text]) => secretsOfFile(String(text), isCredential)) : []
  // In a command that is a list, a password follows its option as the next word.
  const isCommand = Array.isArray(value) && value.every((word) => typeof word === 'string')
  const ofCommand = isCommand ? secretsOfCommand(value.map(quotedWord).join(' '), isCredential, IN_LISTS) : []
  return [...ofFiles, ...ofCommand, ...members.flatMap(([name, member]) => secretsIn(name, member, isCredential))]
}

function quotedWord(word: string): string {
  return /[\s&"';)]/.test(word) ? JSON.stringify(word) : word
}

/** In a configuration file, a value reaches to the end of its line. */
function secretsOfFile(text: string, isCredential: IsCredential): string[] {
  return [...text.matchAll(FILE_SETTING)].flatMap(([, name = '', rest = '']) => {
    const written = rest.replace(AFTER_SETTING, '').trim()
    const value = written.replace(/^'|["']$/g, '')
    return ONLY_VARIABLE.test(value) ? [] : secretsOfTemplate(name, value, isCredential)
  })
}

/** A value with a placeholder, such as `order-{id}` or `{dir}/key.pem`, is no secret as a whole. */
function secretsOfTemplate(name: string, text: string, isCredential: IsCredential): string[] {
  return PLACEHOLDER.test(text) ? secretsOfText(text, isCredential) : secretsOfVariable(name, text, isCredential)
}

/** A shell may expand a variable here, which then only names a secret. */
function secretsOfCommand(text: string, isCredential: IsCredential, patterns = IN_TEXTS): string[] {
  return secretsOfText(text, isCredential, patterns).filter((secret) => !ONLY_VARIABLE.test(secret))
}

/** No shell expands the value of a variable or a header, so a `$` is part of it. */
function secretsOfVariable(name: string, text: string, isCredential: IsCredential): string[] {
  const value = text.replace(SCHEME, '')
  const isSecret = isCredential(name, value) && !NO_SECRET.test(value)
  const afterScheme = AFTER_ANY_SCHEME.exec(value)?.slice(1) ?? []
  const named = isSecret ? [text, value, ...afterScheme, ...itemsOf(value)] : []
  return [...named.filter((secret) => !NO_SECRET.test(secret)), ...secretsOfText(text, isCredential)]
}

/** A program may print one key of a list, or the password of a pair. */
function itemsOf(value: string): string[] {
  const parsed = parseJson(value)
  if (Array.isArray(parsed)) return parsed.filter((item) => typeof item === 'string')
  if (value.includes('://') || parsed !== undefined) return []
  return value.split(/\s*[,;:]\s*/).filter(({ length }) => length >= MIN_ITEM_LENGTH)
}

function secretsOfText(text: string, isCredential: IsCredential, patterns = IN_TEXTS): string[] {
  const isForm = /^[^\s={]+=\S*$/.test(text)
  const matches = patterns.flatMap((pattern) => [...text.matchAll(pattern)])
  const ofForm = isForm ? text.split('&').map((field) => field.split(/=(.*)/)) : []
  const fields = [...ofForm, ...matches.map(([, name, ...values]) => [name, values.find(Boolean)])]
  const written = fields.flatMap(([name = '', value]) => (value && isCredential(name, value) ? [value] : []))
  const decoded = written.map((value) => (isForm ? percentDecoded(value.replaceAll('+', ' ')) : String(parseJson(`"${value}"`) ?? value)))
  const afterScheme = [...schemeCredentialsIn(text), ...commandPasswordsIn(text)].map(({ start, end }) => text.slice(start, end))
  const afterName = [/authorization: *\w+ +([^\s"']+)/gi, CURL_USER, BARE_USER].flatMap((pattern) => [...text.matchAll(pattern)])
  const ofUrls = (text.match(URL_WITH_USER) ?? []).flatMap(secretsOfUrl)
  const found = [...written, ...decoded, ...afterScheme, ...afterName.map(([, value = '']) => value), ...ofUrls]
  return found.filter((secret) => !NO_SECRET.test(secret))
}

function secretsOfUrl(upToHost: string): string[] {
  const url = attempt(() => new URL(`scheme${upToHost}host`))
  // A password with a raw `/` or `#` makes no valid URL, but some clients accept it.
  if (url === undefined) return /^:\/\/[^:]*:(.+)@$/.exec(upToHost)?.slice(1) ?? []
  const secret = url.password === '' && url.username.length > MAX_USER_LENGTH ? url.username : url.password
  return secret === '' ? [] : [percentDecoded(secret)]
}
