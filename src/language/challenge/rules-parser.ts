/** Parses the block `lab challenge`, whose lines have the form `goal: TEXT`. An indented line continues the one above it. */

import { leaderLabelsOf } from '../../protocol/leader-labels.ts'
import { parseDuration } from '../../util/units.ts'
import type { ParsedCommand, SettingChange } from '../command-ast.ts'
import type { ProblemReporter } from '../lab-file/front-matter.ts'
import { type Fence, readMarkdown } from '../lab-file/lab-file-splitter.ts'
import type { ChallengeRules } from '../lab-file/lab-file-types.ts'
import { parseMatrix } from '../lab-file/matrix.ts'
import type { LanguageContext } from '../parse-context.ts'
import { parseLine } from '../parser/command-parser.ts'
import { type ParseOutcome, reject, tryParse } from '../parser/parse-errors.ts'
import { normalizeForComparison } from '../parser/unicode-normalizer.ts'
import { allSettings, checkSetting, completeSettings, findSettingsConflict } from '../setting-parser.ts'
import { nearestWord } from '../spelling-suggestions.ts'
import { MAX_MOVES, repairNameOf, whyNeverMove } from './challenge-rules.ts'
import { examplesOf, type MovePattern, parseMovePattern } from './move-pattern.ts'

const KEYS = ['goal', 'best', 'pause', 'move', 'hint', 'repair']
const REQUIRED = { goal: 'Make a client read a stale value.', best: '3', move: 'kill NODE' }
const MAX_ENTRIES = 100
const PAUSE_MS = { least: 250, usual: 1_000, most: 10_000 }

interface Entry {
  readonly line: number
  readonly key: string
  text: string
}

export function isRulesFence({ info }: Fence): boolean {
  return /^lab\s+challenge$/.test(info.trim())
}

/** Returns the line `best` of a challenge without parsing its commands, for lists. Undefined for another lab. */
export function statedBestOf(text: string): number | undefined {
  const fences = text.includes('challenge') ? readMarkdown(text).filter((piece) => piece.kind === 'fence') : []
  const entries = fences.filter(isRulesFence).flatMap((fence) => entriesOf(fence, () => {}))
  return Number(entries.find(({ key }) => key === 'best')?.text) || undefined
}

/** `given` has the settings of the lab's front matter. */
export function readRules(
  fence: Fence,
  language: LanguageContext,
  given: readonly SettingChange[],
  report: ProblemReporter,
): ChallengeRules {
  const entries = entriesOf(fence, report)
  const all = <T>(key: string, parse: (text: string) => T): T[] =>
    entries
      .filter((entry) => entry.key === key)
      .flatMap(({ line, text }) => {
        const parsed = tryParse(() => (text === '' ? reject('its text is missing', 1) : parse(text)))
        if (!parsed.ok) report(line, `${key}: ${parsed.error.message}`, parsed.error.nearest)
        return parsed.ok ? [parsed.value] : []
      })
  const one = <T>(key: string, parse: (text: string) => T): T | undefined => {
    const [, second] = entries.filter((entry) => entry.key === key)
    if (second !== undefined) report(second.line, `a challenge has only one line "${key}:". Remove this one`)
    return all(key, parse)[0]
  }
  for (const [key, example] of Object.entries(REQUIRED))
    if (!entries.some((entry) => entry.key === key)) report(fence.line, `this challenge needs a line such as "${key}: ${example}"`)
  const repairs = all('repair', (text) => parseRepairs(text, language, given)).flat()
  return {
    line: fence.line,
    goal: one('goal', String) ?? '',
    best: one('best', parseBest) ?? 0,
    pauseMs: one('pause', parsePause) ?? PAUSE_MS.usual,
    moves: all('move', (text) => parseMove(text, language)),
    leader: leaderLabelsOf(language.mode).lead,
    hints: all('hint', String),
    repairs: [...new Map(repairs.map((settings) => [repairNameOf(settings), settings])).values()],
  }
}

function entriesOf({ body, bodyLine }: Fence, report: ProblemReporter): readonly Entry[] {
  const entries: Entry[] = []
  for (const [at, written] of body.entries()) {
    const source = normalizeForComparison(written)
    const [, word = '', text = ''] = /^(\w+) ?:(.*)$/s.exec(source.trim()) ?? []
    const [key, line, last] = [word.toLowerCase(), bodyLine + at, entries.at(-1)]
    if (source.trim() === '') continue
    if (KEYS.includes(key)) entries.push({ line, key, text: text.trim() })
    else if (last !== undefined && /^\s/.test(source)) last.text += `${last.text === '' ? '' : ' '}${source.trim()}`
    else report(line, `begin this line with one of ${KEYS.join(': ')}: or indent it to continue the line above`, nearestWord(key, KEYS))
  }
  const [excess] = entries.splice(MAX_ENTRIES)
  if (excess !== undefined) report(excess.line, `a challenge can have at most ${MAX_ENTRIES} such lines`)
  return entries
}

function parseBest(text: string): number {
  const isValid = /^[1-9]\d*$/.test(text) && Number(text) <= MAX_MOVES
  return isValid ? Number(text) : reject(`write the number of moves of your solution, from 1 to ${MAX_MOVES}`, 1)
}

function parsePause(text: string): number {
  const { least, most } = PAUSE_MS
  const ms = parseDuration(text) ?? 0
  return ms >= least && ms <= most ? ms : reject(`write a duration from ${least}ms to ${most / 1_000}s`, 1)
}

function parseMove(text: string, language: LanguageContext): MovePattern {
  const pattern = parseMovePattern(text)
  for (const example of examplesOf(pattern, language.nodes ?? [])) {
    const why = whyNeverMove(parseExample(example, language))
    if (why !== null) reject(why, 1)
  }
  return pattern
}

function parseExample(example: string, language: LanguageContext): ParsedCommand {
  const parsed = parseLine(example, language)
  return parsed.ok ? parsed.command : reject(`"${example}" is no command: ${parsed.error.message}`, 1, parsed.error.nearest)
}

function parseRepairs(text: string, { mode }: LanguageContext, given: readonly SettingChange[]): (readonly SettingChange[])[] {
  if (!/^[\w-]+=/.test(text) || /(?:^|\s)(?:mode|seed)=|;/.test(text))
    reject('write a setting with the values to offer, as in r=2,3. The mode and the seed cannot change', 1)
  return orReject(parseMatrix(text)).map(({ settings: written }) => {
    const settings = written.map(({ name, value }) => ({ name, value: orReject(checkSetting(allSettings(mode), name, value)) }))
    const conflict = findSettingsConflict(mode, orReject(completeSettings(mode, [...given, ...settings])))
    return conflict === null ? settings : reject(conflict, 1)
  })
}

function orReject<T>(outcome: ParseOutcome<T>): T {
  return outcome.ok ? outcome.value : reject(outcome.error.message, 1, outcome.error.nearest)
}
