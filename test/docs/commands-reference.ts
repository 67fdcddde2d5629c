/** Generates the reference of the prompt's commands from the table that drives `help`. */
import { COMMAND_GROUPS, type CommandSpec, type OptionSpec } from '../../src/language/commands/command-spec.ts'
import { commandsOf } from '../../src/language/commands/command-table.ts'
import type { Mode } from '../../src/protocol/mode.ts'
import { capitalised, code, list, paragraphs, sentence, text } from './markdown.ts'

/** A command as one mode has it. */
interface Entry {
  readonly mode: string
  readonly spec: CommandSpec
}

/** An option that this many commands have is explained once, at the top of the page. */
const MIN_COMMANDS_OF_SHARED_OPTION = 4

const PAPERS_INTRODUCTION =
  'Each of these modes has commands of its own, which its page explains. Borg has its own `why`, so the usual one is `lab-why` there.'

export function commandsReference(modes: readonly Mode[], paperModes: readonly Mode[], service: Mode): string {
  const entries = modes.flatMap((mode) => commandsOf(mode).map((spec): Entry => ({ mode: mode.name, spec })))
  const sharedOptions = [...optionsOf(entries)].filter(
    ([, users]) => new Set(users.map(({ spec }) => spec.name)).size >= MIN_COMMANDS_OF_SHARED_OPTION,
  )
  const shared = new Set(sharedOptions.map(([option]) => option))
  const sharedRows = sharedOptions.map(([option, users]) => sharedRow(option, users, entries))
  // The terms of `act` only list the actions of one service file.
  const ofService = commandsOf(service)
    .filter(({ name, group }) => name === 'exec' || group === 'members' || group === 'processes')
    .map(({ terms: _, ...spec }): Entry => ({ mode: service.name, spec }))
  const commands = [...groupBy([...entries, ...ofService], ({ spec }) => [spec.name])]
  const groups = COMMAND_GROUPS.flatMap((group) => [
    `## ${capitalised(group)}`,
    ...commands.filter(([, own]) => own[0]?.spec.group === group).map(([name, own]) => section(name, own, entries, shared)),
  ])
  const ownCommands = paperModes.map((mode) => {
    const own = commandsOf(mode).filter((spec) => !entries.some((entry) => entry.spec.name === spec.name && entry.spec.help === spec.help))
    return `[${mode.name}](../modes/${mode.name}.md#commands): ${own.map(({ name }) => code(name)).join(' ')}`
  })
  return paragraphs([
    '## Shared options',
    list(sharedRows),
    ...groups,
    '## Systems from the papers',
    PAPERS_INTRODUCTION,
    list(ownCommands),
  ])
}

function sharedRow(option: string, users: readonly Entry[], all: readonly Entry[]): string {
  const commands = new Set(users.map(({ spec }) => code(spec.name)))
  return `${option}${modeNote(users, all)}. It is an option of ${[...commands].join(', ')}`
}

/** A command has one paragraph for each of its meanings, since modes may give one name to different things. */
function section(name: string, own: readonly Entry[], all: readonly Entry[], shared: ReadonlySet<string>): string {
  const meanings = [...groupBy(own, ({ spec }) => [spec.help])].flatMap(([help, entries]) => {
    const words = [...termsOf(entries), ...optionsOf(entries)].filter(([word]) => !shared.has(word))
    const further = [...groupBy(entries, ({ spec }) => (spec.also === undefined ? [] : [spec.also]))]
    return [
      `${formsOf(entries).map(code).join(', ')}${modeNote(entries, all)}: ${text(help)}${help.endsWith('?') ? '' : '.'}`,
      ...further.map(([also, users]) => sentence(`also${modeNote(users, entries)}: ${also}`)),
      list(words.map(([word, users]) => `${word}${modeNote(users, entries)}`)),
    ]
  })
  return paragraphs([`### ${name}`, ...meanings])
}

/** The first mode's forms, and those of other modes that differ in more than their options. */
function formsOf(entries: readonly Entry[]): string[] {
  const withoutOptions = (form: string): string => form.replace(/ \S+=\S*/g, '')
  const forms = [...(entries[0]?.spec.usage ?? [])]
  for (const form of entries.flatMap(({ spec }) => spec.usage))
    if (!forms.some((known) => withoutOptions(known) === withoutOptions(form))) forms.push(form)
  return forms
}

/** The keywords and placeholders of a command's forms, with their meanings. */
function termsOf(entries: readonly Entry[]): Map<string, Entry[]> {
  return groupBy(entries, ({ spec }) => Object.entries(spec.terms ?? {}).map(([term, meaning]) => `${code(term)}: ${text(meaning)}`))
}

/** An option without choices exists only to be refused with a reason. */
function optionsOf(entries: readonly Entry[]): Map<string, Entry[]> {
  const usable = ({ kind, choices }: OptionSpec): boolean => kind !== 'choice' || choices?.length !== 0
  return groupBy(entries, ({ spec }) => spec.options.filter(usable).map((option) => `${code(optionForm(option))}: ${text(option.help)}`))
}

function optionForm({ name, kind, choices = [] }: OptionSpec): string {
  return kind === 'choice' ? `${name}=${choices.join('|')}` : `${name}=`
}

/** Names the modes of `some`, or those that it lacks if they are fewer. Empty if it has all the modes of `all`. */
function modeNote(some: readonly Entry[], all: readonly Entry[]): string {
  const having = new Set(some.map(({ mode }) => mode))
  const lacking = new Set(all.map(({ mode }) => mode).filter((mode) => !having.has(mode)))
  if (lacking.size === 0) return ''
  return lacking.size < having.size ? ` (not ${[...lacking].join(', ')})` : ` (${[...having].join(', ')})`
}

function groupBy(entries: readonly Entry[], keysOf: (entry: Entry) => readonly string[]): Map<string, Entry[]> {
  const groups = new Map<string, Entry[]>()
  for (const entry of entries) for (const key of keysOf(entry)) groups.set(key, [...(groups.get(key) ?? []), entry])
  return groups
}
