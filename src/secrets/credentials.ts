/**
 * The credentials that the user has given to a run of external programs. Whatever leaves the run as an event, a result or a report passes
 * `mask`. The programs themselves, and the comparison of a lab's answers, get the real values.
 */

import type { Mode, Settings } from '../protocol/mode.ts'
import { namedValues, passedNames, spelledNames, type Variables } from '../protocol/program-environment.ts'
import { isRecord, membersOf, parseJson, textsIn } from '../util/json-path.ts'
import { isCredentialName, loginSecretsOf, secretsIn } from './credential-search.ts'
import { credentialsInFile, type FileSyntax } from './file-credentials.ts'
import { LIKELY_NAME } from './masking/credential-names.ts'
import { commandPasswordsIn, schemeCredentialsIn } from './masking/credential-shapes.ts'
import { SecretIndex, withMasks } from './masking/secret-index.ts'
import { passwordArgumentsIn } from './password-arguments.ts'
import { expandDefaults } from './variable-defaults.ts'
import { isHarmless, isTokenLike, secretLikePartsOf, tokensIn, type WithheldValue, withheldArguments } from './withheld-values.ts'

export type { Variables }

/** Names that say where a credential is or how it is used. They excuse only a harmless value, or a path. */
const DESCRIBING_NAME = /(?:^|[_-])(?:files?|path|dir|sock|prefix|suffix|mode|type|class|name|header|store|ttl|timeout|length|size|count)$/i
const PLACE_NAME = /(?:files?|path|dir|sock)$/i
const PATH = /^[~.]{0,2}\/|^[\w./-]+\.[a-z]{2,4}$/
const SWITCH = /^(?:true|false|null|none)$/i
/** What closes the quotes and brackets of a line. */
const LINE_END = /["'`)\]};, \r]*$/
const MAX_CLOSERS = 12
/** The variables of the shell, the desktop and npm that only look like credentials. */
const SYSTEM_VARIABLE = /^(?:OLD)?PWD$|^(?:XDG|DBUS|DESKTOP|npm_package)_|^SPLITBRAIN_SECRETS$/
/** In a search path, `/auth:/bin` is no field. */
const PATH_VARIABLE = /^(?:\w*_|CLASS|MAN|PYTHON)?PATH$/
const URL_OR_FIELD = /:\/\/|=/
/** In a store's tool or request, a short `key` is that of a record. */
const MIN_BARE_KEY_LENGTH = 16
/** A secret such as `postgres` or `1234` also occurs in other texts, so it is masked only behind a name. */
const ORDINARY_WORD = /^(?:[a-z]{1,11}|\d{1,11}|.{1,5})$/s
/** The fields that programs read as codes and paths. */
const CODE_FIELDS = new Set([
  'type',
  'name',
  'mode',
  'status',
  'verdict',
  'code',
  'node',
  'seed',
  'file',
  'folder',
  'earlier',
  'source',
  'maskedSettings',
])
export const EXEC_COMMAND = /\bexec\s/
/** The commands that hand text to a program. */
const PROGRAM_COMMAND = /\b(?:exec|reset) /

/** What may stand between a name and its value: in a command, JSON, YAML or a line of a log. */
const SEPARATING = String.raw`[\s\\"':=,+>|-]`
const SEPARATOR = `(?: is)?${SEPARATING}{1,40}$`

export class Credentials {
  readonly index = new SecretIndex()
  /** Maps each command that has a mask to its real text. */
  readonly maskedCommands = new Map<string, string>()
  /** The `.env` files whose values are not known, each with the reason. */
  readonly unreadFiles = new Map<string, string>()
  /** The further names that the user has listed, in lower case. */
  readonly #names: readonly string[]
  /** Matches a text that ends in a credential's name, in a user's name before a password, or in `${NAME:-`. */
  readonly #label: RegExp
  readonly #isEnabled: boolean
  readonly #own: Variables

  /** `run` is absent for a text that belongs to no run. A mode of our own starts no program that could use a credential. */
  constructor(inherited: Variables, run?: { readonly mode: Mode; readonly settings: Settings }) {
    this.#isEnabled = run === undefined || run.mode.driver !== undefined
    this.#own = inherited
    this.#names = (inherited.SPLITBRAIN_SECRETS ?? '').toLowerCase().match(/[\w.-]+/g) ?? []
    const names = [LIKELY_NAME, ...this.#names].join('|')
    const afterUser = String.raw`(?:://|-u |--user )[^\s:/]{0,80}:$|\bauth [^\s]{1,80} $`
    const asDefault = String.raw`\$\{\w{1,80}:?[-=+]["']?$`
    this.#label = new RegExp(String.raw`(?:${names})[\w%\]-]{0,40}(?: is)?[\s\\"':=]{1,8}$|${afterUser}|${asDefault}`, 'i')
    if (!this.#isEnabled) return
    this.#search('env', Object.fromEntries(Object.entries(inherited).filter(([name, value = '']) => this.#isSearched(name, value))))
    if (run === undefined) return
    const { mode, settings } = run
    this.#addNamed(passedNames(settings))
    this.#add(loginSecretsOf(settings))
    for (const [name, text] of Object.entries(settings)) if (name.startsWith('app')) this.#addFromSetting(name, text)
    if (mode.driver !== 'service') return
    const service = JSON.parse(mode.source?.compiled ?? 'null', withoutHexProbes)
    this.#search('service', service)
    this.#addFromCommands(service)
    this.#add(textsIn(service).flatMap(secretLikePartsOf))
  }

  addFrom(text: string): void {
    if (!this.#isEnabled) return
    this.#search('text', text)
    this.#addFromCommands(text)
  }

  /** Takes the variables of an application. A program may print a value without its name, so it is masked wherever it stands. */
  addVariables(values: readonly WithheldValue[]): void {
    for (const { name, value } of values) {
      this.#search('env', { [name]: value })
      this.#add(tokensIn(value))
      if (!isHarmless(value)) this.index.add(value)
    }
  }

  /** In a `.env` file, a credential is masked wherever it stands even if it is an ordinary word. */
  addFromEnvFile(values: readonly WithheldValue[]): void {
    this.addVariables(values)
    for (const { name, value } of values) if (this.#isCredential(name, value) && !SWITCH.test(value)) this.index.add(value)
  }

  addFromFile(text: string, syntax: FileSyntax): void {
    this.#add(credentialsInFile(text, syntax))
    if (syntax === 'shell') this.#addFromCommands(text)
  }

  /** Any command may get a mask, as `act n1 test` does from the password `test`, and a replay needs its real text. */
  addFromCommand(text: string): void {
    if (PROGRAM_COMMAND.test(text)) this.addFrom(text)
    if (this.#isEnabled && EXEC_COMMAND.test(text)) this.#addNamed(spelledNames(text))
    const shown = this.mask(text)
    if (shown !== text) this.maskedCommands.set(shown, text)
  }

  /** Returns a text, or a copy of plain data, without the credentials. */
  mask<Data>(data: Data): Data {
    if (!this.#isEnabled) return data
    return masked(data, (text) => withMasks(text, [...this.index.spansIn(text), ...schemeCredentialsIn(text)])) as Data
  }

  /** Also masks the rest of each line that has a credential, since a mask beside a password would make the line look safe. */
  maskFile(text: string): string {
    const spans = [...this.index.spansIn(text), ...schemeCredentialsIn(text), ...commandPasswordsIn(text)]
    const extended = spans.map(({ start, end }) => {
      const lineEnd = text.indexOf('\n', end)
      const last = lineEnd === -1 ? text.length : lineEnd
      const closers = LINE_END.exec(text.slice(Math.max(end, last - MAX_CLOSERS), last))?.[0] ?? ''
      return { start, end: last - closers.length }
    })
    return withMasks(text, extended)
  }

  /** Returns those of the settings that `mask` changes, with their real values. */
  maskedAmong(settings: Settings): Settings {
    const shown = this.mask(settings)
    return Object.fromEntries(Object.entries(settings).filter(([name, value]) => shown[name] !== value))
  }

  /** Adds the exact value of each variable that the user has named for a program. */
  #addNamed(names: readonly string[]): void {
    for (const value of namedValues(this.#own, names)) this.index.add(value)
  }

  #addFromSetting(name: string, text: string): void {
    if (name === 'app-env') {
      const variables = parseJson(text) ?? Object.fromEntries(text.split(/\s+/).map((pair) => pair.split(/=(.*)/)))
      this.addVariables(membersOf(variables).map(([name, value = '']) => ({ name, value: String(value) })))
      return
    }
    this.#search(name, parseJson(text) ?? text)
    this.#addFromCommands(parseJson(text) ?? text)
    if (name === 'app-setup') this.#withhold(withheldArguments(text))
    // The command that starts the application says what was tested, so it loses only what reads like a key.
    if (name === 'app') this.#withhold(withheldArguments(text).filter(({ value }) => isTokenLike(value)))
  }

  /** Adds the passwords of the known tools, and the default of each variable that has a credential's name. */
  #addFromCommands(data: unknown): void {
    for (const { name: option, value } of passwordArgumentsIn(data)) {
      this.#add([value])
      if (ORDINARY_WORD.test(value)) this.index.add(value, new RegExp(String.raw`(?<![\w-])${option}${SEPARATING}{0,40}$`))
    }
    const defaults = textsIn(data).flatMap((text) => expandDefaults(text).defaults)
    const literal = defaults.filter(({ value }) => !/^"?\$|^\{/.test(value))
    for (const { name, value } of literal) this.#search('env', { [name]: value.replace(/^(["'])(.*)\1$/, '$2') })
  }

  #withhold(values: readonly WithheldValue[]): void {
    for (const { name, value } of values) {
      // A long word, such as a quoted script, is known by its end.
      const escapedName = name.slice(-40).replace(/\W/g, '\\$&')
      this.index.add(value, isTokenLike(value) ? undefined : new RegExp(escapedName + SEPARATOR))
      this.#add(tokensIn(value))
    }
  }

  #search(key: string, value: unknown): void {
    this.#add(secretsIn(key, value, (name, text) => this.#isCredential(name, text)))
  }

  #isListed(name: string): boolean {
    return this.#names.includes(name.toLowerCase())
  }

  /** Whether an inherited variable may hold a credential. */
  #isSearched(name: string, value: string): boolean {
    if (this.#isListed(name)) return true
    return PATH_VARIABLE.test(name) ? URL_OR_FIELD.test(value) : !SYSTEM_VARIABLE.test(name)
  }

  #isCredential(name: string, value: string): boolean {
    if (this.#isListed(name)) return true
    const words = name.replace(/(?<=[a-z])(?=[A-Z])|\./g, '_')
    const bare = value.replace(/["']/g, '')
    const describes = DESCRIBING_NAME.test(words) && (isHarmless(bare) || (PLACE_NAME.test(words) && PATH.test(bare)))
    return isCredentialName(name) && !describes && (!/^keys?$/i.test(name) || value.length >= MIN_BARE_KEY_LENGTH)
  }

  #add(found: readonly string[]): void {
    for (const value of found) this.index.add(value, ORDINARY_WORD.test(value) ? this.#label : undefined)
  }
}

/** Masks an error that quotes an application's settings or a service file. Other errors may quote a setting such as `tokens=8`. */
export function maskedError(message: string, inherited: Variables): string {
  if (!/\bapp\b|\.ya?ml\b/.test(message)) return message
  const credentials = new Credentials(inherited)
  credentials.addFrom(message)
  return credentials.mask(message)
}

/** The bytes of a probe read like a token, and a bug report needs them to run. */
function withoutHexProbes(key: string, value: unknown): unknown {
  return (key === 'send' || key === 'contains') && isRecord(value) && 'hex' in value ? undefined : value
}

function masked(data: unknown, maskText: (text: string) => string): unknown {
  if (typeof data === 'string') return maskText(data)
  if (Array.isArray(data)) return data.map((item) => masked(item, maskText))
  if (!isRecord(data) || Object.getPrototypeOf(data) !== Object.prototype) return data
  return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, CODE_FIELDS.has(key) ? value : masked(value, maskText)]))
}
