/** Chooses what a bug report quotes of the time line: what came last before the failure, within a number of lines. */

import { plural } from '../../../util/plural.ts'
import type { FailureSite } from './failure-site.ts'
import { linesBeforeFailure, logsToQuote, MAX_LOGS } from './log-excerpts.ts'
import { hasWord } from './recorded-actions.ts'
import { MAX_LINE_CHARACTERS, render, type Section } from './report-section.ts'
import { type Entry, formatEntries, logEntries, type TimeLine } from './time-line.ts'

const LINES_OF_LOG = 30
/** Of the lines for all logs, that of the node which is most likely to have failed may take this share. */
const FIRST_LOG_SHARE = 0.6
/** For each kind of entry: faults, actions, requests and other events. Without logs, the report has room for more. */
const LINES_OF_KIND = { withLogs: 10, alone: 20 }
/** For all logs, and for all other entries. The report gives up its lab before it gives up these. */
const LEAST_LINES = { logs: 30, entries: 16 }
/** The lines of an action's output, after that of its command. */
const MAX_OUTPUT_LINES = 3
/** The heading, the fences and the empty lines of a section, and its paragraph of one line. */
const FRAME_LINES = 7

const ABOUT_SOURCES = "A command stands at its beginning, a request at its answer, and a line of a node's log where the lab noticed it."

export interface ExcerptInput {
  readonly timeLine: TimeLine
  readonly site: FailureSite
  /** The key of the proof, or the name of an action. The actions with such a word come first. */
  readonly words: readonly string[]
  /** The fatal line as the masked log has it. */
  readonly fatalLine: string | undefined
}

export class TimeLineExcerpt {
  /** How many faults and actions precede the failure. */
  readonly #earlier: { readonly faults: number; readonly actions: number }
  /** For faults, actions, requests and other events: the entries, the most wanted first. */
  readonly #kinds: readonly (readonly Entry[])[]
  readonly #logs: readonly { readonly id: string; readonly lines: ReturnType<typeof linesBeforeFailure> }[]

  constructor({ timeLine, site, words, fatalLine }: ExcerptInput) {
    const { faults, actions, requests, others, logs } = timeLine
    const before = (entries: readonly Entry[]): Entry[] => lastBefore(entries, site.momentsNs)
    const ofWords = actions.filter(({ text }) => words.some((word) => hasWord(text, word)))
    const atNodes = actions.filter(({ action }) => action.nodes.some((id) => site.nodes.slice(0, MAX_LOGS).includes(id)))
    const countEarlier = (entries: readonly Entry[]): number => entries.filter(({ timeNs }) => timeNs <= Math.max(...site.momentsNs)).length
    this.#earlier = { faults: countEarlier(faults), actions: countEarlier(actions) }
    this.#logs = logsToQuote(logs, site).map((log) => ({ id: log.id, lines: linesBeforeFailure(log, fatalLine).slice(0, LINES_OF_LOG) }))
    const most = this.#logs.length === 0 ? LINES_OF_KIND.alone : LINES_OF_KIND.withLogs
    this.#kinds = [before(faults), inTurns([ofWords, atNodes, actions].map(before)), before(requests), before(others)].map((entries) =>
      entries.slice(0, most).map((entry) => ({ ...entry, text: abridged(entry.text, words) })),
    )
  }

  /** The number of lines below which the excerpt would lose too much. */
  get leastLines(): number {
    const { logs, entries } = this.#wanted()
    return Math.min(sum(logs), LEAST_LINES.logs) + Math.min(sum(entries), LEAST_LINES.entries) + this.#frameLines()
  }

  lines(room: number): string[] {
    const { logs, entries } = this.#wanted()
    const inner = room - this.#frameLines()
    const forLogs = Math.max(inner - sum(entries), Math.min(LEAST_LINES.logs, inner - Math.min(sum(entries), LEAST_LINES.entries)))
    const [ofFirst = 0, ...ofRest] = logs
    const reserved = Math.min(ofFirst, Math.max(Math.ceil(FIRST_LOG_SHARE * forLogs), forLogs - sum(ofRest)))
    const ofLogs = [reserved, ...fairShares(ofRest, forLogs - reserved)]
    const ofKinds = fairShares(entries, inner - sum(ofLogs))
    const kinds = this.#kinds.map((ranked, at) => firstWithin(ranked, ofKinds[at] ?? 0).sort((a, b) => a.timeNs - b.timeNs))
    const quoted = this.#logs.map(({ id, lines }, at) => ({ id, lines: lines.slice(0, ofLogs[at]).sort((a, b) => a.at - b.at) }))
    const timed = [...kinds.flat(), ...quoted.flatMap(({ id, lines }) => logEntries(id, lines))]
    const untimed = quoted.flatMap(({ id, lines }) => lines.flatMap(({ text, timeNs }) => (timeNs === null ? `${id}  ${text}` : [])))
    const sections: Section[] = [
      { heading: 'Time line', about: `${this.#describeChoice(kinds)} ${ABOUT_SOURCES}`, lines: formatEntries(timed) },
      {
        heading: 'Logs',
        about: "The lab has no times for these lines. They precede a fatal line, or else are a log's last.",
        lines: untimed,
      },
    ]
    return sections.flatMap((section) => render(section, section.lines.length))
  }

  #wanted(): { readonly logs: number[]; readonly entries: number[] } {
    return { logs: this.#logs.map(({ lines }) => lines.length), entries: this.#kinds.map((entries) => sum(entries.map(heightOf))) }
  }

  #frameLines(): number {
    return FRAME_LINES * (this.#logs.some(({ lines }) => lines[0]?.timeNs === null) ? 2 : 1)
  }

  #describeChoice([shownFaults = [], shownActions = []]: readonly (readonly Entry[])[]): string {
    const { faults, actions } = this.#earlier
    const leftOut = [
      ...(shownActions.length < actions ? [`${actions - shownActions.length} of ${plural(actions, 'earlier action')}`] : []),
      ...(shownFaults.length < faults ? [`${faults - shownFaults.length} of ${faults} earlier faults and repairs`] : []),
    ]
    return `These are the last lines before the failure.${leftOut.length === 0 ? '' : ` Left out are ${leftOut.join(', and ')}.`}`
  }
}

/** Returns the entries that precede any of the moments, the nearest first. */
function lastBefore(entries: readonly Entry[], momentsNs: readonly number[]): Entry[] {
  return inTurns(momentsNs.map((momentNs) => entries.filter(({ timeNs }) => timeNs <= momentNs).reverse()))
}

/** Takes the first of each list, then the second, and so on. An entry that several lists have is taken once. */
function inTurns(lists: readonly (readonly Entry[])[]): Entry[] {
  const turns = Array.from({ length: LINES_OF_KIND.alone }, (_, at) => lists.flatMap((list) => list[at] ?? []))
  return [...new Set(turns.flat())]
}

/** Keeps the first line of an entry. Of the others it keeps those with one of the words, and the last ones. */
function abridged(text: string, words: readonly string[]): string {
  const [first = '', ...rest] = text.split('\n').filter((line) => line.trim() !== '')
  if (rest.length <= MAX_OUTPUT_LINES) return [first, ...rest].join('\n')
  const places = [...rest.keys()]
  const withWord = places.filter((at) => words.some((word) => hasWord(rest[at]?.slice(0, MAX_LINE_CHARACTERS) ?? '', word)))
  const kept = [...new Set([...withWord, ...places.toReversed()])].slice(0, MAX_OUTPUT_LINES - 1)
  return [first, `… ${rest.length - kept.length} lines are left out`, ...rest.filter((_, at) => kept.includes(at))].join('\n')
}

function firstWithin(entries: readonly Entry[], room: number): Entry[] {
  let used = 0
  return entries.filter((entry) => {
    used += heightOf(entry)
    return used <= room
  })
}

/** Divides the room evenly. What one does not want goes to the others, and a remainder to the first ones. */
function fairShares(wants: readonly number[], room: number): number[] {
  const shares = wants.map(() => 0)
  for (let left = Math.min(room, sum(wants)), at = 0; left > 0; at = (at + 1) % wants.length) {
    if (shares[at] === wants[at]) continue
    shares[at] = (shares[at] ?? 0) + 1
    left--
  }
  return shares
}

function heightOf({ text }: Entry): number {
  return text.split('\n').length
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, one) => total + one, 0)
}
