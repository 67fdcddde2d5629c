/**
 * The credentials that the user has given to a run of external programs. Whatever leaves the run as an event, a result or a report passes
 * `mask`. The programs themselves, and the comparison of a lab's answers, get the real values.
 */
import { patternOf, SECRET_MASK } from '../../util/secrets.ts'
import type { Mode, Settings } from '../mode.ts'
import { CREDENTIAL_NAME, loginSecretsOf, secretsIn } from './credential-search.ts'
import { isRecord, parseJson } from './json-path.ts'

export type Variables = Readonly<Record<string, string | undefined>>

const SECRET_NAME = new RegExp(`${CREDENTIAL_NAME.source}|(?<![a-z])(?:pat|sig|salt)(?![a-z])|signature|webhook`, 'i')
/** Names that say where a credential is or how it is used. */
const DESCRIBING_NAME = /(?:^|[_-])(?:files?|path|dir|sock|prefix|suffix|mode|type|class|name|header|store|ttl|timeout|length|size|count)$/i
/** The variables of the shell, the desktop and npm that only look like credentials. */
const SYSTEM_VARIABLE = /^(?:OLD)?PWD$|^(?:XDG|DBUS|DESKTOP|npm_package)_|^SPLITBRAIN_SECRETS$/
/** In a store's tool or request, a short `key` is that of a record. */
const MIN_BARE_KEY_LENGTH = 16
/** A secret such as `postgres` or `1234` also occurs in the lab's own text. */
const ORDINARY_WORD = /^(?:[a-z]{1,11}|\d{1,11}|.{1,5})$/s
/** The fields that programs read as codes and paths. */
const CODE_FIELDS = new Set(['type', 'name', 'mode', 'status', 'verdict', 'code', 'node', 'seed', 'file', 'folder', 'earlier'])
/** The commands that hand text to a program. */
const PROGRAM_COMMAND = /\b(?:exec|reset) /

export class Credentials {
  readonly #values = new Set<string>()
  /** The further names that the user has listed, in lower case. */
  readonly #names: readonly string[]
  readonly #isEnabled: boolean
  #pattern: RegExp | null = null

  /** `run` is absent for a text that belongs to no run. A mode of our own starts no program that could use a credential. */
  constructor(inherited: Variables, run?: { readonly mode: Mode; readonly settings: Settings }) {
    this.#isEnabled = run === undefined || run.mode.driver !== undefined
    this.#names = (inherited.SPLITBRAIN_SECRETS ?? '').toLowerCase().match(/[\w.-]+/g) ?? []
    if (!this.#isEnabled) return
    // Of other inherited variables only URLs and connection strings are searched, since a commit message may read like `session: timeout`.
    for (const [name, value = ''] of Object.entries(inherited))
      if (this.#isCredential(name, value) && !SYSTEM_VARIABLE.test(name)) this.#search('env', { [name]: value })
      else for (const text of value.match(/^[\w ]+=[^;\n]*;.*|:\/\/\S+/g) ?? []) this.#search('text', text)
    if (run === undefined) return
    const { mode, settings } = run
    this.#add(loginSecretsOf(settings))
    for (const [name, text] of Object.entries(settings))
      if (name === 'app-env')
        this.#search('env', parseJson(text) ?? Object.fromEntries(text.split(/\s+/).map((pair) => pair.split(/=(.*)/))))
      else if (name.startsWith('app')) this.#search(name, parseJson(text) ?? text)
    if (mode.driver === 'service') this.#search('service', parseJson(mode.source?.compiled ?? ''))
  }

  get values(): readonly string[] {
    return [...this.#values]
  }

  addFrom(text: string): void {
    if (this.#isEnabled) this.#search('text', text)
  }

  addFromCommand(text: string): void {
    if (PROGRAM_COMMAND.test(text)) this.addFrom(text)
  }

  /** Returns a text, or a copy of plain data, without the credentials. */
  mask<Data>(data: Data): Data {
    return this.#pattern === null ? data : (masked(data, this.#pattern) as Data)
  }

  #search(key: string, value: unknown): void {
    this.#add(secretsIn(key, value, (name, text) => this.#isCredential(name, text)))
  }

  #isCredential(name: string, value: string): boolean {
    if (this.#names.includes(name.toLowerCase())) return true
    return SECRET_NAME.test(name) && !DESCRIBING_NAME.test(name) && (!/^keys?$/i.test(name) || value.length >= MIN_BARE_KEY_LENGTH)
  }

  #add(found: readonly string[]): void {
    const { size } = this.#values
    for (const value of found) this.#values.add(value)
    if (this.#values.size === size) return
    const [words, others] = [true, false].map((isWord) => patternOf(this.values.filter((value) => ORDINARY_WORD.test(value) === isWord)))
    const names = [SECRET_NAME.source, ...this.#names].join('|')
    // An ordinary word is masked only behind a credential's name, or a user's name.
    const label = String.raw`(?:${names})[\w%\]-]{0,40}[\s\\"':=]{1,8}|(?:://|-u |--user )[^\s:/]{0,80}:`
    this.#pattern = new RegExp(`${others}|(?=${words})(?<=${label})(?:${words})`, 'gi')
  }
}

/** Masks an error that quotes an application's settings or a service file. Other errors may quote a setting such as `tokens=8`. */
export function maskedError(message: string, inherited: Variables): string {
  if (!/\bapp\b|\.ya?ml\b/.test(message)) return message
  const credentials = new Credentials(inherited)
  credentials.addFrom(message)
  return credentials.mask(message)
}

function masked(data: unknown, pattern: RegExp): unknown {
  if (typeof data === 'string') return data.replace(pattern, SECRET_MASK)
  if (Array.isArray(data)) return data.map((item) => masked(item, pattern))
  if (!isRecord(data) || Object.getPrototypeOf(data) !== Object.prototype) return data
  return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, CODE_FIELDS.has(key) ? value : masked(value, pattern)]))
}
