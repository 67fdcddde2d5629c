/** Generates the text of `help TOPIC` from the command table and the glossary. */

import { modesSharing } from '../modes/mode-table.ts'
import type { GlossaryEntry, Mode } from '../protocol/mode.ts'
import { commandNameOfLine } from './command-classification.ts'
import { commandMeantBy } from './command-synonyms.ts'
import { COMMAND_GROUPS, type CommandSpec, offeredOptions } from './commands/command-spec.ts'
import { builtInName, commandsOf, hasCommand } from './commands/command-table.ts'
import { faultRefusal } from './commands/refused-faults.ts'
import { type CourseTerm, findTerm, NO_LESSON } from './glossary-entry.ts'
import { HEALTH_HELP, HEALTH_TOPIC } from './health-help.ts'
import { OPTIONS_HEADING, SETTING_HEADING, wrapHelpLine } from './help-layout.ts'
import { describePlaceholders, formatOption, longValueLists } from './help-placeholders.ts'
import { offersSubject, withOfferedChecks } from './offered-subjects.ts'
import { offeredCommands, offersAll } from './offers.ts'
import type { LanguageContext } from './parse-context.ts'
import { describedChecks, liveCheckNames, modesOf, otherModeHint } from './parse-context.ts'
import { parseLine } from './parser/command-parser.ts'
import { commonSubjectsOf } from './parser/expectation-parser.ts'
import { setWordsOf } from './parser/node-set-parser.ts'
import { subjectUsage } from './parser/subject-call-parser.ts'
import { withModeRoleNames } from './role-names.ts'
import { definitionsInModes, findScreenTerms, glossaryOf } from './screen-glossary.ts'
import { allSettings } from './setting-parser.ts'
import { nearestWord } from './spelling-suggestions.ts'

export type HelpResult =
  { readonly ok: true; readonly lines: readonly string[] } | { readonly ok: false; readonly message: string; readonly nearest?: string }

/** The topic that lists every command. */
export const ALL_COMMANDS = 'all'
const OTHER_TOPICS = [ALL_COMMANDS, 'settings', 'expect', 'sets', 'faults', 'words', HEALTH_TOPIC] as const
const FAULT_GROUPS: readonly string[] = ['processes', 'network', 'clock and disk', 'chaos and load']
/** Topics whose help pages exist only in the TUI. */
const SCREEN_TOPICS: readonly string[] = ['keys', 'signs', 'views']

export function offeredCommandsOf({ mode, offers }: LanguageContext): readonly CommandSpec[] {
  return offeredCommands(commandsOf(mode), offers)
}

export function helpTopics(context: LanguageContext): string[] {
  const groups = groupsOf(context).map((group) => group.replaceAll(' ', '-'))
  const checks = describedChecks(withOfferedChecks(context))
  const words = [...glossaryTermsOf(context).map(({ word }) => word), ...checks.map(({ name }) => name)]
  const others = (context.courseTerms ?? []).flatMap(({ also = [] }) => also)
  return [...new Set([...offeredCommandsOf(context).map(({ name }) => name), ...groups, ...OTHER_TOPICS, ...words, ...others])]
}

/** Returns the help for a topic, or the overview if the topic is null. */
export function helpFor(topic: string | null, context: LanguageContext): HelpResult {
  const page = unwrappedHelp(topic, context)
  return page.ok ? { ok: true, lines: page.lines.flatMap(wrapHelpLine) } : page
}

function unwrappedHelp(topic: string | null, context: LanguageContext): HelpResult {
  if (topic === null) return { ok: true, lines: overview(context) }
  const word = topic.trim().toLowerCase()
  if (context.offers?.(word) === false) return { ok: true, lines: [`"${word}" does not work here. Type "help" to list the commands`] }
  if (word === 'start') return { ok: true, lines: overview(context) }
  if (word === ALL_COMMANDS) return { ok: true, lines: allCommands(context) }
  if (word === 'faults') return { ok: true, lines: faultsHelp(context) }
  const spec = offeredCommandsOf(context).find(({ name }) => name === word)
  if (SCREEN_TOPICS.includes(word))
    return {
      ok: true,
      lines: [
        ...(spec === undefined ? [] : commandHelp(spec, context)),
        `on the full screen, press ? on an empty line for help on ${word}. The left and right arrow keys turn the pages`,
        ...findScreenTerms(context.mode, word).map(formatTerm),
      ],
    }
  if (word === 'settings') {
    const command = spec === undefined ? [] : [...commandHelp(spec, context), '']
    return { ok: true, lines: [...command, ...settingsHelp(allSettings(context.mode, modesOf(context)))] }
  }
  if (word === 'sets' || word === 'nodesets' || word === 'node sets') return { ok: true, lines: setsHelp(context.mode) }
  if (spec?.name === 'expect') return { ok: true, lines: expectHelp(spec, withOfferedChecks(context)) }
  if (spec !== undefined) return { ok: true, lines: [...commandHelp(spec, context), ...glossaryLinesFor(spec, context)] }
  const group = groupsOf(context).find((item) => item === word || item.replaceAll(' ', '-') === word)
  if (group !== undefined) return { ok: true, lines: groupHelp(group, context) }
  if (word === 'words') return { ok: true, lines: twoColumns(glossaryTermsOf(context).map(({ word, means }) => [word, means])) }
  const elsewhere =
    faultRefusal(context.mode, word) ?? otherModeHint(context, word, (mode) => hasCommand(mode, word), undefined, modesSharing(word))
  const lines = [...(elsewhere === undefined ? [] : [elsewhere]), ...wordHelp(word, context)]
  const setting = allSettings(context.mode, modesOf(context)).filter(({ name }) => name === word)
  if (lines.length > 0) return { ok: true, lines: [...lines, ...settingLinesFor(word, context)] }
  if (setting.length > 0) return { ok: true, lines: settingsHelp(setting) }
  const subjects = subjectsNamed(word, context.mode)
  if (subjects.length > 0) return { ok: true, lines: [...subjects, '  the command "expect" tests this; see "help expect"'] }
  // This page comes last, because a user's protocol may have its own meaning for the word.
  return word === HEALTH_TOPIC ? { ok: true, lines: HEALTH_HELP } : unknownTopic(word, context)
}

/**
 * Returns the help of a setting that the page of a check or a term would hide: one with the name of a check, such as `tables`, which may
 * belong to another mode, or one of a user's protocol.
 */
function settingLinesFor(word: string, context: LanguageContext): readonly string[] {
  const isCheck = describedChecks(context).some(({ name }) => name === word)
  const modes = isCheck ? [context.mode, ...modesOf(context)] : context.mode.source === undefined ? [] : [context.mode]
  const owner = modes.find(({ settings }) => settings.some(({ name }) => name === word))
  if (owner === undefined) return []
  return [`${SETTING_HEADING} ${owner.name} mode:`, ...settingsHelp(owner.settings.filter(({ name }) => name === word))]
}

/** Defines the subjects of `expect` that have this name. */
function subjectsNamed(word: string, mode: Mode): readonly string[] {
  const nameOf = (usage: string): string => usage.replace(/[( ].*/, '')
  return [...commonSubjectsOf(mode), ...mode.subjects.map((subject) => [subjectUsage(subject), subject.help] as const)]
    .filter(([usage]) => nameOf(usage) === nameOf(word))
    .map(([usage, help]) => `${usage}: ${help}`)
}

/** Explains a term from the mode's glossary, else from the course glossary, else from other modes. Returns no lines for an unknown term. */
function wordHelp(word: string, context: LanguageContext): readonly string[] {
  const course = courseTermOf(word, context)
  const own = findScreenTerms(context.mode, word)
  const terms = own.length > 0 || course === undefined ? own : [course]
  const lines = [...terms.map(formatTerm), ...(course === undefined ? [] : [exampleOf(course), ...lessonOf(course, context)])]
  const check = describedChecks(context).find(({ name }) => name === word.replaceAll(' ', '-'))
  if (check === undefined) return lines.length > 0 ? lines : definitionsByMode(word, context)
  // The word names a check, so show the check's description, after the glossary entry if there is one.
  if (lines.length === 0) return [`${check.name}: ${check.help}`]
  if (check.name === 'linearizable') return [...lines, `check ${check.name} looks for this: ${check.help}`]
  // Here the check is unrelated to the glossary term and only shares its name, as with `availability` and `queue`.
  return [...lines, 'there is also an unrelated check with the same name:', `${check.name}: ${check.help}`]
}

/** Returns the definitions of other modes. The current mode comes first if it has a subject of that name, such as a column. */
function definitionsByMode(word: string, context: LanguageContext): readonly string[] {
  const { mode } = context
  const others = definitionsInModes(modesOf(context), word)
  const subject = mode.subjects.find(({ name }) => name === word)
  if (subject === undefined || others.length === 0) return others
  return [`${word} in ${mode.name} mode: ${subject.help}`, ...others]
}

function courseTermOf(word: string, { mode, courseTerms = [] }: LanguageContext): CourseTerm | undefined {
  // The course must not hide the help for a setting of a user's protocol, such as `fanout`.
  if (mode.source !== undefined && mode.settings.some(({ name }) => name === word)) return undefined
  const term = findTerm(courseTerms, word)
  return term && { ...term, ...term.inMode?.[mode.name] }
}

function glossaryTermsOf({ mode, courseTerms = [] }: LanguageContext): readonly GlossaryEntry[] {
  const terms = glossaryOf(mode)
  return [...terms, ...courseTerms.filter(({ word }) => !terms.some((term) => term.word === word))]
}

function glossaryLinesFor({ name }: CommandSpec, context: LanguageContext): readonly string[] {
  const course = courseTermOf(name, context)
  if (course === undefined) return []
  // If the glossary's example is a valid command, omit it here: it is already listed among the command's examples.
  const example = canBeTyped(course.example, context) ? [] : [exampleOf(course)]
  return [`meaning of ${formatTerm(course)}`, ...example, ...lessonOf(course, context)]
}

function formatTerm({ word, means }: GlossaryEntry): string {
  return `${word}: ${means}`
}

function exampleOf({ example }: CourseTerm): string {
  return `  for example: ${example}`
}

function lessonOf({ lesson }: CourseTerm, { offers = offersAll }: LanguageContext): readonly string[] {
  if (lesson === null) return [`  ${NO_LESSON}`]
  return offers(`play ${lesson}`) ? [`  a lesson that shows it: play ${lesson}`] : []
}

function canBeTyped(line: string, { mode, modes }: LanguageContext): boolean {
  return parseLine(line, modes === undefined ? { mode } : { mode, modes }).ok
}

function unknownTopic(word: string, context: LanguageContext): HelpResult {
  const otherModes = modesOf(context).flatMap(({ display: { glossary = [] } = {} }) => glossary.map(({ word }) => word))
  const near = commandMeantBy(word) ?? nearestWord(word, [...helpTopics(context), ...otherModes])
  const message = `no help on "${word.slice(0, 40)}". Type "help" to list the topics`
  return near === undefined || context.offers?.(near) === false ? { ok: false, message } : { ok: false, message, nearest: near }
}

function groupsOf(context: LanguageContext): string[] {
  const used = new Set(offeredCommandsOf(context).map(({ group }) => group))
  return COMMAND_GROUPS.filter((group) => used.has(group))
}

/** The commands that a newcomer needs first, each as a line to type. */
const FIRST_COMMANDS: readonly (readonly [line: string, does: string])[] = [
  ['put city Oslo', 'stores a value'],
  ['get city', 'reads it'],
  ['kill n1', 'crashes a node'],
  ['sleep n1 for=5s', 'freezes a node; for= ends a fault after a time'],
  ['partition n1 | rest', 'splits the network'],
  ['check', 'checks the answers so far against the guarantees'],
  ['reset nodes=3', 'starts a new cluster, with other settings or mode='],
  ['learn', 'lists the lessons'],
  ['help kill', 'explains a command, a setting or a word'],
  ['quit', 'stops the cluster and quits'],
]

function overview(context: LanguageContext): string[] {
  const offered = offeredCommandsOf(context).map(({ name }) => name)
  const rows = FIRST_COMMANDS.filter(([line]) => offered.includes(commandNameOfLine(line)) && canBeTyped(line, context))
  return [
    ...twoColumns(rows),
    '',
    `"${builtInName(context.mode, 'recover')}" ends all faults. "help ${ALL_COMMANDS}" lists all commands and topics`,
    ...suggestedLines(context.mode),
  ]
}

function suggestedLines({ display: { banner } = {} }: Mode): string[] {
  return banner === undefined ? [] : [`Try: ${banner.tries.join(' · ')}`]
}

function allCommands(context: LanguageContext): string[] {
  const rows = groupsOf(context).map((group): [string, string] => {
    const names = offeredCommandsOf(context).filter((spec) => spec.group === group)
    return [group, names.map(({ name }) => name).join(' ')]
  })
  return [
    ...twoColumns(rows),
    '',
    'help COMMAND, help GROUP, help faults, help settings, help expect, help sets, help words',
    ...suggestedLines(context.mode),
  ]
}

function groupHelp(group: string, context: LanguageContext): string[] {
  const { mode } = context
  return twoColumns(
    offeredCommandsOf(context)
      .filter((spec) => spec.group === group)
      .flatMap((spec) => spec.usage.map((form, i): [string, string] => [form, i === 0 ? withModeRoleNames(mode, spec.help) : ''])),
  )
}

function faultsHelp(context: LanguageContext): string[] {
  const groups = groupsOf(context).filter((group) => FAULT_GROUPS.includes(group))
  return groups.flatMap((group, at) => [...(at === 0 ? [] : ['']), ...groupHelp(group, context)])
}

function commandHelp(spec: CommandSpec, context: LanguageContext): string[] {
  const { mode } = context
  const lines = [...spec.usage, `  ${withModeRoleNames(mode, spec.help)}`, ...(spec.also === undefined ? [] : [`  ${spec.also}`])]
  lines.push(...Object.entries(spec.terms ?? {}).map(([term, meaning]) => `  - ${term}: ${meaning}`))
  const options = offeredOptions(spec)
  if (options.length > 0)
    lines.push(OPTIONS_HEADING, ...twoColumns(options.map((option): [string, string] => [formatOption(option), option.help])))
  lines.push(...longValueLists(spec.options), ...describePlaceholders(spec.usage))
  const course = courseTermOf(spec.name, context)
  // Omit examples that do not parse in this mode, such as `kill leader` in a leaderless one.
  const examples = [...spec.examples, ...(course === undefined ? [] : [course.example])]
    .map((line) => withModeRoleNames(mode, line))
    .filter((line) => canBeTyped(line, context))
  if (examples.length > 0) lines.push('for example', ...examples.map((line) => `  ${line}`))
  return lines
}

function expectHelp(spec: CommandSpec, context: LanguageContext): string[] {
  const live = liveCheckNames(context.mode)
  const subjects = twoColumns([
    ...commonSubjectsOf(context.mode).filter(([usage]) => offersSubject(context.mode, usage)),
    ...context.mode.subjects.map((subject) => [subjectUsage(subject), subject.help] as const),
    ...describedChecks(context).map(({ name, help }) => [name, live.includes(name) ? `${help}; retried until it holds` : help] as const),
  ])
  return [...commandHelp(spec, context), '', ...subjects]
}

function setsHelp(mode: Mode): string[] {
  return twoColumns([
    ['n1, 1', 'one node, by name or number; for several nodes, write "n1 n2" or "n1,n2"'],
    ...setWordsOf(mode),
    ['$NAME', 'the nodes that you saved with "let NAME = …"'],
  ])
}

function settingsHelp(settings: ReturnType<typeof allSettings>): string[] {
  const rows = settings.flatMap(({ name, defaultValue, help, choices, live }): [string, string][] => {
    const values = choices === undefined || choices.length > 8 ? '' : ` [values: ${choices.join(', ')}]`
    const notes = `${values}${live ? ' [can be set while running]' : ''}`
    const setting = `${name}=${defaultValue}`
    if (notes === '' || help.length + notes.length <= MAX_SECOND_COLUMN_WIDTH) return [[setting, `${help}${notes}`]]
    return [
      [setting, help],
      ['', notes.trimStart()],
    ]
  })
  return [
    ...twoColumns(rows),
    '',
    'Defaults are shown. "settings" lists the running values',
    '"set NAME=VALUE" changes a setting while running; "reset NAME=VALUE" starts a new cluster with any setting',
  ]
}

const MAX_FIRST_COLUMN_WIDTH = 28
/** With the first column and the margins, a line has at most 140 columns. */
const MAX_SECOND_COLUMN_WIDTH = 108

/** Formats two columns. A first cell that is too wide gets its own line. */
function twoColumns(rows: readonly (readonly [string, string])[]): string[] {
  const width = Math.min(MAX_FIRST_COLUMN_WIDTH, Math.max(...rows.map(([left]) => left.length)))
  return rows.flatMap(([left, right]) => {
    if (right === '') return [`  ${left}`]
    return left.length <= width ? [`  ${left.padEnd(width)}  ${right}`] : [`  ${left}`, `  ${' '.repeat(width)}  ${right}`]
  })
}
