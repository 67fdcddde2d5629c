/** Rejects a user's commands and settings whose names clash with the lab's built-in ones. */

import { argumentsOf } from '../protocol/mode-commands.ts'
import type { CommandSyntax } from '../protocol/public/types.ts'
import { ProtocolMistake } from './protocol-errors.ts'
import type { Program } from './resolved-definition.ts'
import { kebabCase } from './settings.ts'

/** This list must not grow, because a protocol may already use a new command's name. See `builtInName`. */
export const RESERVED_COMMANDS: readonly string[] = `after always at await before chaos check clock cut disk events every expect heal help
  hold isolate kill learn let link links load log mark metrics nodes offset ops partition peek play powercut quit recover
  release report reset restart run save set sleep state status stderr wait wake wipe`.split(/\s+/)

/** Names that a user's setting may not have: the settings common to all modes, other front matter keys, and command-line flags. */
export const RESERVED_SETTINGS: readonly string[] =
  `bug bug-on checks folder help language latencies limit load-rate mode nodes plain preset resume seed sync
  tags theme title version zone-delay zones`.split(/\s+/)

/** The options that the lab gives every operation. */
const CLIENT_OPTIONS: readonly string[] = ['as', 'via', 'timeout']
const FLAG_SYNTAX = /^[a-z][a-z\d]*(-[a-z\d]+)*$/

function checkCommands({ operations, definition: { queries = {}, actions = {}, lies = {} } }: Program): void {
  // Only a protocol with lies has these two commands, so any other may use their names.
  const reserved = [...RESERVED_COMMANDS, ...(Object.keys(lies).length > 0 ? ['lie', 'honest'] : [])]
  const kinds = new Map<string, string>()
  for (const [kind, specs] of Object.entries({ operation: operations, query: queries, action: actions }))
    for (const [name, spec] of Object.entries<CommandSyntax>(specs)) {
      const subject = `the ${kind} "${name}"`
      if (reserved.includes(name))
        throw new ProtocolMistake(`${subject} has the same name as a built-in command. Rename it, for example to ${name}Value`)
      if (kinds.has(name)) throw new ProtocolMistake(`${subject} has the name of the ${kinds.get(name)} "${name}". Rename one of them`)
      kinds.set(name, kind)
      const taken = [...(kind === 'operation' ? CLIENT_OPTIONS : []), ...argumentsOf(spec).map((argument) => kebabCase(argument.name))]
      for (const option of Object.keys(spec.options ?? {})) {
        const flag = kebabCase(option)
        if (!FLAG_SYNTAX.test(flag)) throw new ProtocolMistake(`${subject} cannot have the option "${option}". Use letters and digits`)
        if (taken.includes(flag)) throw new ProtocolMistake(`${subject} already has an argument or option "${flag}". Rename your option`)
        taken.push(flag)
      }
    }
}

export function checkNames(program: Program): void {
  checkCommands(program)
  const { settings } = program
  const seen = new Map<string, string>()
  for (const name of Object.keys(settings)) {
    const flag = kebabCase(name)
    if (!FLAG_SYNTAX.test(flag))
      throw new ProtocolMistake(
        `the setting "${name}" has a name that cannot become a command-line flag. Use only letters and digits, as in heartbeatMs`,
      )
    if (RESERVED_SETTINGS.includes(flag))
      throw new ProtocolMistake(`Splitbrain already has a setting or flag named "${flag}". Rename your setting`)
    if (flag.startsWith('no-'))
      throw new ProtocolMistake(
        `the setting "${name}" would become a --no-… flag, which turns an option off. Remove "no" from the name, and invert its default`,
      )
    if (seen.has(flag))
      throw new ProtocolMistake(`the settings "${seen.get(flag)}" and "${name}" would both become the flag --${flag}. Rename one of them`)
    seen.set(flag, name)
  }
}
