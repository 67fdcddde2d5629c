/** Keeps help, completion and key hints to what works where the lab is shown. The parser still knows everything, for precise errors. */
import type { CommandSpec } from './commands/command-spec.ts'

/**
 * Whether the user may be told to type this: a command (`save`), an option (`file=`), a setting's value (`mode=etcd`), a lesson
 * (`play log/figure-8`) or a key (`ctrl-d`).
 */
export type Offers = (input: string) => boolean

export const offersAll: Offers = () => true

/** Removes the commands and options that are not offered, and the forms and examples that need them. */
export function offeredCommands(commands: readonly CommandSpec[], offers: Offers = offersAll): readonly CommandSpec[] {
  if (offers === offersAll) return commands
  const keepIfOffered = (text: string, option: string): string => (offers(option) ? text : '')
  const isOffered = (line: string): boolean => (line.match(/[\w-]+=/g) ?? []).every(offers)
  return commands
    .filter(({ name }) => offers(name))
    .map((command) => ({
      ...command,
      usage: command.usage.map((form) => form.replace(/ \[([\w-]+=)\w+\]/g, keepIfOffered)).filter(isOffered),
      help: command.help.replace(/, ([\w-]+=)/g, keepIfOffered),
      options: command.options.filter(({ name }) => offers(`${name}=`)),
      examples: command.examples.filter((line) => offers(line) && isOffered(line)),
    }))
}
