/** Shortens the commands and settings that a user gives to other programs, for a file that is shared. Their arguments may be secrets. */
import { isRecord, parseJson } from '../../util/json-path.ts'
import { OMITTED } from '../../util/quotation.ts'

/** The first word behind the assignments. An assignment that a shell would expand hides where it ends, so it does not match. */
const PROGRAM = /^\s*(?:[\w-]+=(?:[^\s"'`$\\]*|"[^"`$\\]*"|'[^']*')\s+)*(?:[\w./-]*\/)?([\w.-]+)(?=\s|$)/
const PLAIN_REQUEST = /^[A-Z]+ \/[^\s?]*$/
/** These match anywhere in a command, since `after`, `at` and `every` stand before it. */
const WITH_ARGUMENTS = /\b(exec|reset)\s+(.+)/is
const WITH_OUTPUT = /(?:^|\s)(?:exec|act|stderr)\s/i
const SHELL_WORD = String.raw`(?:'[^']*'|\\.|[^\s'\\])+`
const SETTING_FLAG = new RegExp(String.raw`(?<=\s)(--([\w-]+) |--set ([\w-]+)=)(?!--)(${SHELL_WORD})`, 'g')
/** Maelstrom's nodes get the words behind `--`. */
const NODE_ARGUMENTS = /(?<= -- ).+/s

const SHORTENERS: ReadonlyMap<string, (value: string) => string> = new Map(
  Object.entries({
    app: programsOf,
    'app-setup': programsOf,
    'app-install': programsOf,
    'app-env': variableNamesOf,
    'app-login': () => OMITTED,
    'app-write': plainRequestOf,
    'app-read': plainRequestOf,
    args: () => OMITTED,
  }),
)

export function sharedSetting(name: string, value: string): string {
  const isUnset = value === 'none' || value === '[]'
  return isUnset ? value : (SHORTENERS.get(name)?.(value) ?? value)
}

/** Takes a command line of ours that repeats a run. */
export function sharedCommandLine(line: string): string {
  const shorten = (whole: string, flag: string, option: string | undefined, setting: string | undefined, word: string): string => {
    const name = option ?? setting ?? ''
    const value = word.replace(/^'|'$/g, '')
    if (name === 'matrix' && hasShortenedSetting(value)) return `${flag}${OMITTED}`
    const shown = sharedSetting(name, value)
    return shown === value ? whole : `${flag}'${shown}'`
  }
  return line.replace(SETTING_FLAG, shorten).replace(NODE_ARGUMENTS, OMITTED)
}

/** Returns the part of a lab's command that has another program's arguments, and what stands for it. Null if it has none. */
export function foreignPartOf(command: string): { readonly whole: string; readonly shown: string } | null {
  const [whole, name = '', rest = ''] = WITH_ARGUMENTS.exec(command.trim()) ?? []
  if (whole === undefined) return null
  if (name.toLowerCase() === 'exec') return { whole, shown: `exec ${programOf(rest)}` }
  return hasShortenedSetting(rest) ? { whole, shown: `reset ${OMITTED}` } : null
}

/** Whether the answer of a lab's command is the output of another program. */
export function answersWithOutput(command: string): boolean {
  return WITH_OUTPUT.test(command.trim())
}

function hasShortenedSetting(text: string): boolean {
  return [...SHORTENERS.keys()].some((name) => text.includes(`${name}=`))
}

function programOf(line: string): string {
  const name = PROGRAM.exec(line)?.[1]
  if (name === undefined) return OMITTED
  return name === line.trim() ? name : `${name} ${OMITTED}`
}

/** The setting is a shell line, or JSON with a list of words or a map of commands. */
function programsOf(setting: string): string {
  const parsed = parseJson(setting) ?? setting
  const commands = isRecord(parsed) ? Object.values(parsed) : [parsed]
  return commands.map((command) => programOf([command].flat().join(' '))).join(', ')
}

function variableNamesOf(setting: string): string {
  const parsed = parseJson(setting)
  const names = isRecord(parsed) ? Object.keys(parsed) : (/^\w+(?==)/.exec(setting) ?? [])
  return names.map((name) => `${name}=${OMITTED}`).join(' ') || OMITTED
}

/** A query, a header or a body may hold a key. */
function plainRequestOf(setting: string): string {
  return PLAIN_REQUEST.test(setting) ? setting : OMITTED
}
