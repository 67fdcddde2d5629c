/** Lists what programs may read from a `.env` file. Node, dotenv, python-dotenv, Docker and shells all differ in quotes and comments. */
import { expandDefaults, readingsWithDefaults } from './variable-defaults.ts'
import type { WithheldValue } from './withheld-values.ts'

const ASSIGNMENT = /^[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*[=:](.*)/gm
/** A backslash hides a quote from some readers, and not from others. */
const QUOTED = [/^(["'`])((?:\\.|(?!\1)[^\\])*)\1/, /^(["'`])(.*?)\1/]

export function envFileValues(text: string): WithheldValue[] {
  const assigned = [...text.matchAll(ASSIGNMENT)].map(([, name = '', rest = '']) => ({ name, value: rest.trim() }))
  // A program may print a default without the rest of its value, such as the password of a URL.
  const withDefaults = assigned.flatMap((variable) => [variable, ...expandDefaults(variable.value).defaults])
  return withDefaults.flatMap(({ name, value: raw }) => readingsOf(raw).map((value) => ({ name, value })))
}

function readingsOf(raw: string): string[] {
  const quoted = QUOTED.flatMap((pattern) => pattern.exec(raw)?.[2] ?? [])
  const uncommented = [/\s#/, /#/].map((start) => raw.split(start, 1)[0] ?? '')
  // A secret is also found in quotes, so a value that they enclose stands for its raw form.
  const bare = [raw, ...uncommented, ...quoted].map((value) => value.trim().replace(/^(["'`])(.*)\1$/, '$2'))
  const written = bare.flatMap((value) => [value, ...readingsWithDefaults(value)])
  const unescaped = written.map((value) => value.replace(/\\(.)/g, '$1'))
  const inShell = written.map((value) => value.replace(/["']/g, ''))
  const expanded = written.map((value) => value.replace(/\$\{\w+\}|\$\w+/g, ''))
  return [...new Set([...written, ...unescaped, ...inShell, ...expanded])]
}
