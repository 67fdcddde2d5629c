/** Parses and formats a matrix of configurations, such as `raft; dynamo r=1,2 w=1,2`. Front matter and `run --matrix` share the syntax. */
import type { SettingChange } from '../command-ast.ts'
import { type ParseOutcome, reject, tryParse } from '../parser/parse-errors.ts'

export interface Configuration {
  /** Null stands for each of the lab's modes. */
  readonly mode: string | null
  readonly settings: readonly SettingChange[]
}

export const MAX_CONFIGURATIONS = 256
export const TOO_MANY_CONFIGURATIONS = `a matrix can have at most ${MAX_CONFIGURATIONS} configurations; split it into several runs`
export const MATRIX_EXAMPLE = '"raft; dynamo r=1,2 w=2"'

/** Inside quotes, a doubled quote stands for itself. */
const QUOTED = /^(?:"(?:[^"]|"")*"|'(?:[^']|'')*')$/

/** Semicolons and line breaks separate rows. A row stands for the product of its comma-separated values. */
export function parseMatrix(text: string): ParseOutcome<readonly Configuration[]> {
  return tryParse(() => {
    const rows = splitOutsideQuotes(text, /[;\n]/).filter((row) => row.trim() !== '')
    if (rows.length === 0) reject(`the matrix is empty; write one like ${MATRIX_EXAMPLE}`, 1)
    const configurations = rows.flatMap(expandRow)
    if (configurations.length > MAX_CONFIGURATIONS) reject(TOO_MANY_CONFIGURATIONS, 1)
    return configurations
  })
}

/** Returns the name of a configuration, which is also the matrix that holds only it. */
export function formatConfiguration(mode: string, settings: readonly SettingChange[]): string {
  return [quote(mode), ...settings.map(({ name, value }) => `${name}=${quote(value)}`)].join(' ')
}

function expandRow(row: string): readonly Configuration[] {
  const names = new Set<string>()
  let product: readonly Configuration[] = [{ mode: null, settings: [] }]
  for (const word of splitOutsideQuotes(row, /\s/).filter((word) => word !== '')) {
    const assignment = /^([^="']+)=(.*)$/s.exec(word)
    if (assignment === null && names.size > 0) reject(`expected NAME=VALUE, not ${word}; a matrix looks like ${MATRIX_EXAMPLE}`, 1)
    const [, name = 'mode', list = word] = assignment ?? []
    if (names.has(name)) reject(`${name} is named twice in "${row.trim()}"; separate values with "," and configurations with ";"`, 1)
    names.add(name)
    const values = splitOutsideQuotes(list, /,/).map((value) => unquote(value, word))
    if (product.length * values.length > MAX_CONFIGURATIONS) reject(TOO_MANY_CONFIGURATIONS, 1)
    product = product.flatMap(({ mode, settings }) =>
      values.map((value) => (name === 'mode' ? { mode: value, settings } : { mode, settings: [...settings, { name, value }] })),
    )
  }
  return product
}

function splitOutsideQuotes(text: string, separator: RegExp): readonly string[] {
  const parts = ['']
  for (const [token] of text.matchAll(/"[^"]*"|'[^']*'|./gs)) {
    if (token === '"' || token === "'") reject(`the quote ${token} is never closed`, 1)
    if (token.length === 1 && separator.test(token)) parts.push('')
    else parts[parts.length - 1] += token
  }
  return parts
}

function unquote(value: string, word: string): string {
  const mark = value.charAt(0)
  if (QUOTED.test(value)) return value.slice(1, -1).replaceAll(mark + mark, mark)
  if (value === '') reject(`a value is missing in ${word}; write values without spaces, as in r=1,2`, 1)
  if (/["'=]/.test(value)) reject(`cannot read ${word}; put spaces between settings, and quotes around a whole value`, 1)
  return value
}

function quote(value: string): string {
  return /^[^\s,;="']+$/.test(value) ? value : `"${value.replaceAll('"', '""')}"`
}
