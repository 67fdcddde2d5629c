/**
 * Reads the text that an expansion such as `${NAME:-default}` gives. A POSIX shell has the operators `-`, `=` and `+`, each with or
 * without a colon. Compose and dotenv-expand have `-` and `+`, and python-dotenv has `:-`.
 */
import type { WithheldValue } from './withheld-values.ts'

/** An expansion that holds no other. */
const INNERMOST = /\$\{(\w+)(?::?[-=+]((?:(?!\$\{)[^}\n])*))?\}/g
/** In a shell, a brace in quotes or behind a backslash does not end the default. */
const WHOLE = /^\$\{(\w+):?[-=+](.*["'\\].*)\}$/
/** dotenv-expand 10 also reads a default without braces. */
const UNBRACED = /^\$(\w+):-(.*)$/
/** These limits keep the time linear in the length of the text. */
const MAX_DEPTH = 8
const MAX_WHOLE_LENGTH = 1_000

export interface Expansion {
  /** The text with each default in place of its variable. A variable without a default is left out. */
  readonly text: string
  /** Each default, with the name of its variable. */
  readonly defaults: readonly WithheldValue[]
}

export function expandDefaults(written: string): Expansion {
  const defaults: WithheldValue[] = []
  const defaultOf = (_expansion: string, name: string, value = ''): string => {
    if (value !== '') defaults.push({ name, value })
    return value
  }
  let text = written
  for (let depth = 0; depth < MAX_DEPTH && text.includes('${'); depth++) text = text.replace(INNERMOST, defaultOf)
  return { text, defaults }
}

/** Returns what the readers make of a value when none of its variables is set. */
export function readingsWithDefaults(value: string): string[] {
  const wholes = value.length > MAX_WHOLE_LENGTH ? [] : [WHOLE, UNBRACED].flatMap((pattern) => pattern.exec(value)?.[2] ?? [])
  return [value, ...wholes].map((reading) => expandDefaults(reading).text)
}
