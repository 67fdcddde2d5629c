/** Parses the first word of commands such as `chaos start` and `load stop`. */
import type { ArgumentCursor } from '../parser/argument-cursor.ts'
import { reject } from '../parser/parse-errors.ts'

/** Rejects an option that the subcommand does not take. */
export function parseSubcommand<W extends string>(cursor: ArgumentCursor, choices: readonly W[]): W {
  const column = cursor.column
  const what = cursor.oneOf(choices)
  const allowed = cursor.spec.subcommandOptions?.get(what)
  if (allowed !== undefined && Object.keys(cursor.options()).some((name) => !allowed.includes(name))) {
    const options = allowed.length === 0 ? 'no options' : `only ${allowed.map((name) => `${name}=`).join(', ')}`
    reject(`${cursor.spec.name} ${what} takes ${options}`, column)
  }
  return what
}
