/** A mode's settings on the command line: `--set NAME=VALUE` always, and `--NAME VALUE` unless the command has that flag. */

import { existsSync } from 'node:fs'
import { type Command, InvalidArgumentError, type Option } from 'commander'
import type { SettingChange } from '../../language/command-ast.ts'
import { addsUp, checkSetting, type Setting } from '../../language/setting-parser.ts'
import { isZoneSetting } from '../../language/zone-settings.ts'
import { uniteNames } from '../../protocol/program-environment.ts'
import { setFlag } from '../../util/io/command-hint.ts'
import { unknownWordMessage } from '../spelling-suggestions.ts'

/** More choices than this would widen the column of flags in the help, so they go in the description. */
const MAX_CHOICES_BESIDE_FLAG = 3

export interface ResolvedWords {
  readonly argv: readonly string[]
  /** One sentence for each flag that may have been meant as a setting. */
  readonly warnings: readonly string[]
}

interface SettingFlagOptions {
  /** Passes the values on as they were typed. */
  readonly defersCheck?: boolean
  /** The settings of the mode whose values come from the seed, unless they are among those that may be set. */
  readonly drawn?: readonly Setting[] | undefined
}

export class SettingFlags {
  readonly #command: Command
  readonly settings: readonly Setting[]
  /** The command's own options that have the name of a setting. */
  readonly #clashes = new Set<Option>()
  readonly #drawn: readonly Setting[]
  readonly #given = new Map<string, string>()

  /** Adds the flags, so the command must already have all its own. */
  constructor(command: Command, settings: readonly Setting[], { defersCheck = false, drawn = [] }: SettingFlagOptions = {}) {
    this.#drawn = drawn
    this.#command = command
    this.settings = settings
    const change = (name: string, text: string): SettingChange => ({ name, value: defersCheck ? text : this.#normalise(name, text) })
    this.#add('--set <name=value>', 'change a setting of the mode; needed if a flag has the same name (repeatable)', (text) => {
      const { name, value } = this.#splitAssignment(text)
      return change(name, value)
    })
    for (const setting of settings) {
      const own = findOption(command, `--${setting.name}`)
      const { syntax, help } = describeFlag(setting)
      if (own === undefined) this.#add(syntax, help, (text) => change(setting.name, text))
      else this.#clashes.add(own)
    }
  }

  /** The parsed settings in the order of their declaration, or undefined if there are none. */
  get values(): Record<string, string> | undefined {
    const entries = this.settings.flatMap(({ name }) => (this.#given.has(name) ? [[name, this.#given.get(name)]] : []))
    return entries.length === 0 ? undefined : Object.fromEntries(entries)
  }

  /**
   * Rewrites `--NAME VALUE` to `--set NAME=VALUE` where the command's own flag of that name cannot be meant, so that a new flag does
   * not break older command lines. `excluded` lists the own flags that the rest of the line rules out.
   */
  resolveClashes(typed: readonly string[], excluded: readonly string[] = []): ResolvedWords {
    const argv: string[] = []
    const warnings: string[] = []
    const rest = [...typed]
    while (rest[0] !== undefined && rest[0] !== '--') {
      const [flag, attached] = splitAtEquals(rest[0])
      const option = findOption(this.#command, flag)
      const takesNext = option !== undefined && attached === undefined && this.#takesValue(option, rest[1])
      const value = takesNext ? rest[1] : attached
      let words = rest.splice(0, takesNext ? 2 : 1)
      if (option !== undefined && value !== undefined && this.#clashes.has(option)) {
        const name = option.name()
        const fitsFlag = !excluded.includes(flag) && accepts(option, value)
        const fitsSetting = checkSetting(this.settings, name, value).ok
        const isSetToo = typed.some((word) => word.replace(/^--set=/, '').startsWith(`${name}=`))
        if (!option.required || (fitsSetting && !fitsFlag)) words = ['--set', `${name}=${value}`]
        else if (fitsFlag === fitsSetting && !isSetToo) warnings.push(this.#clashWarning(name, value))
      }
      argv.push(...words)
    }
    return { argv: [...argv, ...rest], warnings }
  }

  #clashWarning(name: string, value: string): string {
    const clash = `--${name} is both a flag of ${this.#command.name()} and a setting of this mode`
    return `${clash}. It is read as the flag. For the setting, write ${setFlag(name, value)}`
  }

  /** The word after a switch can only be a setting's value, unless it is a flag or a file that the command takes as its argument. */
  #takesValue(option: Option, next: string | undefined): boolean {
    if (option.required) return true
    if (!this.#clashes.has(option) || next === undefined || /^-\D/.test(next)) return false
    return this.#command.registeredArguments.length === 0 || !existsSync(next)
  }

  /** A listener records the value, because `accepts` calls the parser on trial. */
  #add(syntax: string, help: string, parse: (text: string) => SettingChange): void {
    const option = this.#command.createOption(syntax, help).argParser(parse)
    this.#command.addOption(option).on(`option:${option.name()}`, (text: string) => {
      const { name, value } = parse(text)
      this.#given.set(name, addsUp(this.settings, name) ? uniteNames(this.#given.get(name), value) : value)
    })
  }

  #splitAssignment(text: string): SettingChange {
    const [name, value] = splitAtEquals(text)
    if (name === '' || value === undefined) throw new InvalidArgumentError('expected NAME=VALUE, such as quorum=2.')
    const names = this.settings.map((setting) => setting.name)
    if (names.includes(name)) return { name, value }
    if (findOption(this.#command, `--${name}`) !== undefined) throw new InvalidArgumentError(`${name} is a flag: write --${name}.`)
    if (isZoneSetting(name))
      throw new InvalidArgumentError(`${this.#command.name()} has no zones for this mode. Use "splitbrain chaos --set ${text}".`)
    if (this.#drawn.some((setting) => setting.name === name))
      throw new InvalidArgumentError(
        `each seed has its own settings in this mode, so ${this.#command.name()} cannot set ${name}. Use "splitbrain chaos" with --set ${text}.`,
      )
    if (names.length === 0) throw new InvalidArgumentError(`${this.#command.name()} takes no settings for this mode.`)
    throw new InvalidArgumentError(unknownWordMessage('setting', name, names))
  }

  #normalise(name: string, text: string): string {
    const checked = checkSetting(this.settings, name, text)
    if (!checked.ok) throw new InvalidArgumentError(checked.error.message)
    return checked.value
  }
}

function findOption({ options }: Command, flag: string): Option | undefined {
  return options.find(({ long }) => long === flag)
}

function splitAtEquals(text: string): [string, string?] {
  const at = text.indexOf('=')
  return at < 0 ? [text] : [text.slice(0, at), text.slice(at + 1)]
}

function accepts(option: Option, value: string): boolean {
  try {
    option.parseArg?.(value, option.defaultValue)
    return true
  } catch (error) {
    if (error instanceof InvalidArgumentError) return false
    throw error
  }
}

export function choicesOf({ kind, choices = [] }: Setting): readonly string[] {
  return kind === 'on-off' ? ['on', 'off'] : choices
}

function describeFlag(setting: Setting): { syntax: string; help: string } {
  const { name, kind, defaultValue, help } = setting
  const values = choicesOf(setting)
  const isShort = values.length > 0 && values.length <= MAX_CHOICES_BESIDE_FLAG
  const list = isShort || values.length === 0 ? '' : `: ${values.join(', ')}`
  return { syntax: `--${name} <${isShort ? values.join('|') : kind}>`, help: `${help}${list} (default: ${defaultValue})` }
}
