/** Finds the passwords among the arguments of the database clients whose options the lab knows. */

import { isRecord } from '../util/json-path.ts'
import { SHELL_VARIABLE } from './masking/credential-shapes.ts'
import { readingsWithDefaults } from './variable-defaults.ts'
import type { WithheldValue } from './withheld-values.ts'

interface Tool {
  /** The options whose value is the next word. */
  readonly separate: readonly string[]
  /** The options whose value is the rest of their own word. */
  readonly attached: readonly string[]
}

/** From `redis-cli --help` and `valkey-cli --help`. Their `-p` is a port. */
const REDIS_CLI: Tool = { separate: ['-a', '--pass'], attached: [] }
const TOOLS: ReadonlyMap<string, Tool> = new Map([
  ['redis-cli', REDIS_CLI],
  ['valkey-cli', REDIS_CLI],
  // From `mysql --help`. `-p` alone asks for the password, and the next word is a database.
  ['mysql', { separate: [], attached: ['-p', '--password='] }],
  // From mongosh's `arg-parser.ts`, which turns off groups of short options, and so refuses `-pVALUE`.
  ['mongosh', { separate: ['-p', '--password'], attached: ['-p=', '--password='] }],
])
const TOOL_NAME = new RegExp(String.raw`\b(?:${[...TOOLS.keys()].join('|')})\b`)

/** An operator that ends a command, or a word with its quotes, escapes and expansions. */
const SHELL_TOKEN = /[;&|()`\n]|(?:"(?:[^"\\]|\\.){0,4096}"|'[^']{0,4096}'|\\.|\$\{[^}\n]{0,4096}\}|[^\s;&|()`<>])+/gs
const OPERATOR = /^[;&|()`\n]$/
const QUOTING = /'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)/gs
const PLACEHOLDER = /^\$?\{[\w.]+\}$/
const ONLY_VARIABLE = new RegExp(`^${SHELL_VARIABLE.source}$`)
/** A word that ends in a variable or has a substitution, outside single quotes. */
const EXPANDED = /^[^'\\]*\$(?:\w+"?$|\()/

interface Word {
  readonly text: string
  /** Whether a shell replaces a `$` in it. */
  readonly isExpanded: boolean
}

/** Searches a line for the shell, a command as a list of words, or a description that holds these. The name of each value is its option. */
export function passwordArgumentsIn(data: unknown, key = ''): WithheldValue[] {
  // An action such as `mysql-flush` may pass its arguments to the tool through a script.
  const tool = TOOLS.get(TOOL_NAME.exec(key)?.[0] ?? '')
  if (typeof data === 'string') return tool !== undefined || TOOL_NAME.test(data) ? passwordsOfLine(data, tool) : []
  if (isRecord(data)) return Object.entries(data).flatMap(([name, member]) => passwordArgumentsIn(member, tool === undefined ? name : key))
  if (!Array.isArray(data)) return []
  if (!data.every((word) => typeof word === 'string')) return data.flatMap((member) => passwordArgumentsIn(member, key))
  return passwordsOfCommand(
    data.map((text) => ({ text, isExpanded: false })),
    tool,
  )
}

function passwordsOfLine(line: string, tool: Tool | undefined): WithheldValue[] {
  const commands: Word[][] = [[]]
  for (const token of line.replace(/\\\r?\n/g, '').match(SHELL_TOKEN) ?? []) {
    if (OPERATOR.test(token)) commands.push([])
    else commands.at(-1)?.push({ text: unquoted(token), isExpanded: EXPANDED.test(token) })
  }
  // A word that is the whole line is no script inside it, and searching it again would never end.
  return commands.flatMap((words) => (words[0]?.text === line ? [] : passwordsOfCommand(words, tool)))
}

function unquoted(token: string): string {
  return token.replace(QUOTING, (_all, single?: string, double?: string, escaped?: string) => {
    return single ?? double?.replace(/\\([$`"\\])/g, '$1') ?? escaped ?? ''
  })
}

/** The tool need not be the first word, as in `timeout 5 redis-cli`. */
function passwordsOfCommand(words: readonly Word[], given: Tool | undefined): WithheldValue[] {
  const found: WithheldValue[] = []
  let tool = given
  for (const [at, word] of words.entries()) {
    const previous = words[at - 1]?.text ?? ''
    const prefix = tool?.attached.find((option) => word.text.startsWith(option))
    if (tool?.separate.includes(previous)) found.push(...valuesOf(previous, word))
    else if (prefix !== undefined) found.push(...valuesOf(prefix, { ...word, text: word.text.slice(prefix.length) }))
    // The word may be a script, as behind `sh -c`.
    else if (/\s/.test(word.text)) found.push(...passwordArgumentsIn(word.text))
    else tool = TOOLS.get(word.text.slice(word.text.lastIndexOf('/') + 1)) ?? tool
  }
  return found
}

function valuesOf(name: string, { text, isExpanded }: Word): WithheldValue[] {
  if (isExpanded || PLACEHOLDER.test(text) || ONLY_VARIABLE.test(text)) return []
  return readingsWithDefaults(text).flatMap((value) => (value === '' ? [] : { name, value }))
}
