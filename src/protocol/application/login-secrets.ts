/** Finds the passwords and keys that the user has written into a login, so that recorded settings and quoted logs can mask them. */
import { percentDecoded, Secrets } from '../../util/secrets.ts'
import type { Settings } from '../mode.ts'
import { membersOf, parseJson } from './json-path.ts'

const CREDENTIAL_NAME =
  /pass|pwd|(?<![a-z])(pw|pin|otp|sid)(?![a-z])|secret|token|key|auth(?!or(?!i))|credential|session|cookie|[cx]srf|jwt|nonce|bearer/i
const VALUE = String.raw`(?:\\"(.*?)\\"|"((?:[^"\\]|\\.)*)"|'([^']*)'|([^\s&"',;)}]+))`
/** A name and its value: in JSON, GraphQL, a form, a query or a shell line. The value is looked ahead at, since it may hold more fields. */
const FIELD = new RegExp(String.raw`(?<![\w%[\]-])([\w%[\]-]+)\\?["']?\s*[:=]\s*(?=${VALUE})`, 'g')
const OPTION = new RegExp(String.raw`(?<!\S)--([\w-]+)\s+(?!-)${VALUE}`, 'g')
/** A password after a user's name: in a URL, or in curl's option. */
const USER_AND_PASSWORD = /(?::\/\/[^\s:/@]+:([^\s@/]+)@|(?:-u|--user)\s+["']?[^\s:]+:([^\s"']+))/g
const SCHEME = /^(?:Basic|Bearer|Token) +/i

export function isCredentialName(name: string): boolean {
  return CREDENTIAL_NAME.test(name)
}

export function writtenSecretsOf({ 'app-login': login = '' }: Settings): string[] {
  const found = secretsIn('', parseJson(login) ?? login)
  // A placeholder or a variable only names a secret.
  return found.filter((secret) => !/^(\{\w+\}|\$\{?\w+\}?|\{\w*|\$\{\w*|true|false|null|Basic|Bearer|Token)$/i.test(secret))
}

/** Returns the settings as they may be shown and recorded. */
export function withMaskedLogin(settings: Settings): Settings {
  const login = settings['app-login']
  return login === undefined ? settings : { ...settings, 'app-login': new Secrets(null, writtenSecretsOf(settings)).mask(login) }
}

/** Masks the secrets from the key `login` to the end of a lab's front matter. Its commands must stay as they are. */
export function labWithMaskedLogin(text: string, settings: Settings): string {
  const secrets = new Secrets(null, writtenSecretsOf(settings))
  return text.replace(/login["']?\s*:[\s\S]*?^---/m, (login) => login.replace(/^(?!mode:).*$/gm, (line) => secrets.mask(line)))
}

function secretsIn(key: string, value: unknown): string[] {
  if (['keep', 'success', 'expired'].includes(key)) return []
  if (key === 'headers') return membersOf(value).flatMap(([name, text]) => secretsOfHeader(name, String(text)))
  return typeof value === 'string' ? secretsOfText(value) : membersOf(value).flatMap(([name, member]) => secretsIn(name, member))
}

function secretsOfHeader(name: string, text: string): string[] {
  return isCredentialName(name) && !/\{\w+\}/.test(text) ? [text.replace(SCHEME, '')] : []
}

function secretsOfText(text: string): string[] {
  const isForm = /^[^\s={]+=\S*$/.test(text)
  const fields = isForm
    ? text.split('&').map((field) => field.split(/=(.*)/))
    : [...text.matchAll(FIELD), ...text.matchAll(OPTION)].map(([, name, ...values]) => [name, values.find(Boolean)])
  const written = fields.flatMap(([name = '', value]) => (value && isCredentialName(name) ? [value] : []))
  const decoded = written.map((value) => (isForm ? percentDecoded(value.replaceAll('+', ' ')) : String(parseJson(`"${value}"`) ?? value)))
  const afterScheme = [...text.matchAll(/authorization: *\w+ +([^\s"']+)/gi), ...text.matchAll(USER_AND_PASSWORD)]
  return [...written, ...decoded, ...afterScheme.map(([, first, second]) => first ?? second ?? '')]
}
