/** Syntax and help of the option `for=`, which ends what a command began. */
import type { ArgumentCursor } from '../parser/argument-cursor.ts'
import { reject } from '../parser/parse-errors.ts'
import type { CommandEntry, CommandForm } from './command-definition.ts'
import { TIME_LIMIT_OPTION } from './command-spec.ts'

/** Adds `for=` to a command. `help` says what happens when the time is over. */
export function withTimeLimitOption(entry: CommandEntry, help = 'ends this fault after this time'): CommandEntry {
  return {
    ...entry,
    options: [...(entry.options ?? []), { name: TIME_LIMIT_OPTION, kind: 'duration', min: 1, help }],
    parse(cursor, inner) {
      const body = entry.parse(cursor, inner)
      const forMs = cursor.number(TIME_LIMIT_OPTION)
      if (forMs === undefined) return body
      const why = whyNoTimeLimit(body)
      if (why !== null) reject(`for= cannot be used here, because ${why}`, optionColumn(cursor))
      return { ...body, forMs }
    },
  }
}

/** Returns the names of the options that were given, except `for=`. */
export function optionsBesidesTimeLimit(cursor: ArgumentCursor): readonly string[] {
  return Object.keys(cursor.options()).filter((name) => name !== TIME_LIMIT_OPTION)
}

function optionColumn({ line, column }: ArgumentCursor): number {
  const token = line.tokens.find((given) => given.kind === 'option' && given.name === TIME_LIMIT_OPTION)
  return token === undefined ? column : token.start + 1
}

/** Returns why this form of a command has nothing that could end later, or null. */
function whyNoTimeLimit(command: CommandForm): string | null {
  if (command.effect === 'repair') return 'this command ends a fault. To run it later, put "after 5s" before it'
  if (command.name === 'disconnect' && command.closes) return 'as=close happens only once'
  const isOneOff = command.name === 'disk' && !['slow', 'full', 'fail'].includes(command.change.kind)
  return isOneOff ? `"disk ${command.change.kind}" happens only once` : null
}
