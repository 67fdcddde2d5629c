/** Rejects a user's operations and settings whose names clash with the lab's built-in ones. A test keeps the lists complete. */
import { ProtocolMistake } from './protocol-errors.ts'
import type { Program } from './resolved-definition.ts'
import { kebabCase } from './settings.ts'

export const RESERVED_COMMANDS: readonly string[] = `after always at await before chaos check clock cut disk events every expect heal help
  hold isolate kill learn let link links load log mark metrics nodes offset ops partition peek play powercut quit recover
  release report reset restart run save set sleep state status stderr wait wake wipe`.split(/\s+/)

/** Names that a user's setting may not have: the settings common to all modes, other front matter keys, and command-line flags. */
export const RESERVED_SETTINGS: readonly string[] = `bug bug-on checks folder help language limit mode nodes plain preset resume seed sync
  tags theme title version`.split(/\s+/)

export function checkNames({ operations, settings }: Program): void {
  for (const name of Object.keys(operations))
    if (RESERVED_COMMANDS.includes(name))
      throw new ProtocolMistake(`the operation "${name}" has the name of a command of the lab. Rename it, for example to ${name}Value`)
  const seen = new Map<string, string>()
  for (const name of Object.keys(settings)) {
    const flag = kebabCase(name)
    if (!/^[a-z][a-z\d]*(-[a-z\d]+)*$/.test(flag))
      throw new ProtocolMistake(`the setting "${name}" cannot be a flag. Use letters and digits, such as heartbeatMs`)
    if (RESERVED_SETTINGS.includes(flag))
      throw new ProtocolMistake(`the lab has a setting or flag "${flag}" of its own. Rename your setting`)
    if (flag.startsWith('no-'))
      throw new ProtocolMistake(`the setting "${name}" would be a negated flag. Drop "no", and invert its default`)
    if (seen.has(flag)) throw new ProtocolMistake(`the settings "${seen.get(flag)}" and "${name}" are both --${flag}. Rename one`)
    seen.set(flag, name)
  }
}
