/** Help by topic, from the one table. Lines of at most about 100 columns. */
import type { Term } from '../../modes/mode.ts'
import type { LanguageContext, ModeWords } from './context.ts'
import { belongsElsewhere, checksOf, modesOf } from './context.ts'
import { COURSE_WORDS, type CourseWord, courseWord, NO_LESSON } from './course-words.ts'
import { COMMON_SUBJECTS } from './expect.ts'
import { glossaryOf, meaningsIn, termsOf } from './glossary.ts'
import { inWordsOf } from './lead-words.ts'
import { HABITS, nearest } from './nearest.ts'
import { parseLine } from './parse.ts'
import { setWordsOf } from './sets.ts'
import { allSettings } from './settings.ts'
import { type CommandSpec, GROUPS } from './spec.ts'
import { commandsOf, hasCommand } from './table.ts'

export type Help =
  | { readonly ok: true; readonly lines: readonly string[] }
  | { readonly ok: false; readonly message: string; readonly nearest?: string }

const OTHER_TOPICS = ['settings', 'expect', 'sets', 'faults', 'words'] as const
/** What can break, by group. */
const FAULT_GROUPS: readonly string[] = ['processes', 'network', 'clock and disk', 'chaos and load']
/** Pages of the help that the full screen shows, which are about that screen. */
const SCREEN_TOPICS: readonly string[] = ['keys', 'signs', 'views']

/** Every topic that `help TOPIC` knows. */
export function helpTopics(context: LanguageContext): string[] {
  const groups = groupsOf(context.mode).map((group) => group.replaceAll(' ', '-'))
  const words = [...wordsOf(context.mode).map(({ word }) => word), ...checksOf(context).map(({ name }) => name)]
  const others = [
    ...COURSE_WORDS.flatMap(({ also = [] }) => also),
    ...modesOf(context).flatMap(({ glossary = [] }) => glossary.map(({ word }) => word)),
  ]
  return [...new Set([...commandsOf(context.mode).map(({ name }) => name), ...groups, ...OTHER_TOPICS, ...words, ...others])]
}

/** Null is the overview. */
export function helpFor(topic: string | null, context: LanguageContext): Help {
  if (topic === null) return { ok: true, lines: overview(context.mode) }
  const word = topic.trim().toLowerCase()
  if (word === 'start') return { ok: true, lines: overview(context.mode) }
  if (word === 'faults') return { ok: true, lines: faultsHelp(context.mode) }
  if (SCREEN_TOPICS.includes(word))
    return {
      ok: true,
      lines: [
        `on the full screen, ? on an empty line shows ${word}: left and right turn the pages`,
        ...termsOf(context.mode, word).map(explained),
      ],
    }
  if (word === 'settings') return { ok: true, lines: settingsHelp(allSettings(context.mode, modesOf(context))) }
  if (word === 'sets' || word === 'nodesets' || word === 'node sets') return { ok: true, lines: setsHelp(context.mode) }
  const spec = commandsOf(context.mode).find(({ name }) => name === word)
  if (spec !== undefined)
    return {
      ok: true,
      lines:
        word === 'expect'
          ? [...commandHelp(spec, context), '', ...subjectsHelp(context)]
          : [...commandHelp(spec, context), ...asCourseWord(spec, context)],
    }
  const group = groupsOf(context.mode).find((one) => one === word || one.replaceAll(' ', '-') === word)
  if (group !== undefined) return { ok: true, lines: groupHelp(group, context.mode) }
  if (word === 'words') return { ok: true, lines: columns(wordsOf(context.mode).map(({ word, means }) => [word, means])) }
  const elsewhere = belongsElsewhere(context, word, (mode) => hasCommand(mode, word))
  const lines = [...(elsewhere === undefined ? [] : [elsewhere]), ...wordHelp(word, context)]
  if (lines.length > 0) return { ok: true, lines }
  const setting = allSettings(context.mode, modesOf(context)).filter(({ name }) => name === word)
  return setting.length > 0 ? { ok: true, lines: settingsHelp(setting) } : unknownTopic(word, context)
}

/** The meaning in this mode, else that of a course, else those in other modes; no lines for a word that nobody knows. */
function wordHelp(word: string, context: LanguageContext): readonly string[] {
  const course = courseWord(word)
  const own = termsOf(context.mode, word)
  const terms = own.length > 0 || course === undefined ? own : [course]
  const lines = [...terms.map(explained), ...(course === undefined ? [] : [exampleOf(course), lessonOf(course)])]
  const check = checksOf(context).find(({ name }) => name === word.replaceAll(' ', '-'))
  if (check === undefined) return lines.length > 0 ? lines : meaningsIn(modesOf(context), word)
  // A check says in its own words what it looks at; what the word means comes first.
  if (lines.length === 0) return [`${check.name}: ${check.help}`]
  if (check.name === 'linearizable') return [...lines, `check ${check.name} looks for this: ${check.help}`]
  // Other checks only share their name with the word: `availability` is a report, and `queue` is not about the column.
  return [...lines, 'a check has this name too', `${check.name}: ${check.help}`]
}

/** The words of the screen, and those of a course that are not among them. */
function wordsOf(mode: ModeWords): readonly Term[] {
  const terms = glossaryOf(mode)
  return [...terms, ...COURSE_WORDS.filter(({ word }) => !terms.some((term) => term.word === word))]
}

/** For a command whose name is a word of the course too. */
function asCourseWord({ name }: CommandSpec, context: LanguageContext): readonly string[] {
  const course = courseWord(name)
  if (course === undefined) return []
  // An example that can be typed stands among those of the command.
  const example = canBeTyped(course.example, context) ? [] : [exampleOf(course)]
  return [`the word ${explained(course)}`, ...example, lessonOf(course)]
}

function explained({ word, means }: Term): string {
  return `${word}: ${means}`
}

function exampleOf({ example }: CourseWord): string {
  return `  for example: ${example}`
}

function lessonOf({ lesson }: CourseWord): string {
  return lesson === null ? `  ${NO_LESSON}` : `  a lesson that shows it: play ${lesson}`
}

function canBeTyped(line: string, { mode, modes }: LanguageContext): boolean {
  return parseLine(line, modes === undefined ? { mode } : { mode, modes }).ok
}

function unknownTopic(word: string, context: LanguageContext): Help {
  const habit = Object.hasOwn(HABITS, word) ? HABITS[word] : undefined
  const near = habit ?? nearest(word, helpTopics(context))
  const message = `no help on "${word.slice(0, 40)}"; help lists all topics`
  return near === undefined ? { ok: false, message } : { ok: false, message, nearest: near }
}

function groupsOf(mode: ModeWords): string[] {
  const used = new Set(commandsOf(mode).map(({ group }) => group))
  return GROUPS.filter((group) => used.has(group))
}

function overview(mode: ModeWords): string[] {
  const rows = groupsOf(mode).map((group): [string, string] => {
    const names = commandsOf(mode).filter((spec) => spec.group === group)
    return [group, names.map(({ name }) => name).join(' ')]
  })
  return [
    ...columns(rows),
    '',
    'help COMMAND, help GROUP, help faults, help settings, help expect, help sets, help words',
    ...(mode.banner === undefined ? [] : [`Try: ${mode.banner.tries.join(' · ')}`]),
  ]
}

function groupHelp(group: string, mode: ModeWords): string[] {
  return columns(
    commandsOf(mode)
      .filter((spec) => spec.group === group)
      .flatMap((spec) => spec.usage.map((form, i): [string, string] => [form, i === 0 ? inWordsOf(mode, spec.help) : ''])),
  )
}

function faultsHelp(mode: ModeWords): string[] {
  const groups = groupsOf(mode).filter((group) => FAULT_GROUPS.includes(group))
  return groups.flatMap((group, at) => [...(at === 0 ? [] : ['']), ...groupHelp(group, mode)])
}

function commandHelp(spec: CommandSpec, context: LanguageContext): string[] {
  const { mode } = context
  const lines = [...spec.usage, `  ${inWordsOf(mode, spec.help)}`, ...(spec.also === undefined ? [] : [`  ${spec.also}`])]
  if (spec.options.length > 0) lines.push(...columns(spec.options.map((option): [string, string] => [`${option.name}=`, option.help])))
  const course = courseWord(spec.name)
  // `kill leader` is none where nobody leads.
  const examples = [...spec.examples, ...(course === undefined ? [] : [course.example])]
    .map((line) => inWordsOf(mode, line))
    .filter((line) => canBeTyped(line, context))
  if (examples.length > 0) lines.push('for example', ...examples.map((line) => `  ${line}`))
  return lines
}

function subjectsHelp(context: LanguageContext): string[] {
  const own = context.mode.subjects.map(({ name, args, help }): [string, string] => [args === 'node' ? `${name}(S)` : name, help])
  const { keySubjects = [], liveChecks = [] } = context.mode
  const keys = keySubjects.map(({ name, help }): [string, string] => [`${name}(K)`, help])
  const live = liveChecks.map(({ name, help }): [string, string] => [name, `${help}; asked again until it is so`])
  const checks = (context.checkers ?? []).map(({ name, help }): [string, string] => [name, help])
  return columns([...COMMON_SUBJECTS.map(([name, help]): [string, string] => [name, help]), ...own, ...keys, ...live, ...checks])
}

function setsHelp(mode: ModeWords): string[] {
  const rows: [string, string][] = [
    ['n1, 1', 'a node; several: n1 n2, or n1,n2'],
    ...setWordsOf(mode).map(([word, help]): [string, string] => [word, help]),
    ['$NAME', 'what let NAME = … named'],
  ]
  return columns(rows)
}

function settingsHelp(settings: ReturnType<typeof allSettings>): string[] {
  const rows = settings.map((setting): [string, string] => {
    const choices = setting.choices === undefined || setting.choices.length > 8 ? '' : ` (${setting.choices.join(' ')})`
    return [`${setting.name}=${setting.fallback}`, `${setting.help}${choices}${setting.live ? ' · live' : ''}`]
  })
  return [...columns(rows), '', 'live ones: set NAME=VALUE; the others: reset NAME=VALUE']
}

const WIDEST = 28

/** Two columns; a first cell that is too wide gets a line of its own. */
function columns(rows: readonly (readonly [string, string])[]): string[] {
  const width = Math.min(WIDEST, Math.max(...rows.map(([left]) => left.length)))
  return rows.flatMap(([left, right]) => {
    if (right === '') return [`  ${left}`]
    return left.length <= width ? [`  ${left.padEnd(width)}  ${right}`] : [`  ${left}`, `  ${' '.repeat(width)}  ${right}`]
  })
}
