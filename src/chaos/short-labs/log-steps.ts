/** Finds the steps of an action in what the servers logged during it, and for each step a text that `await log` can wait for. */
import type { ServerLogLine } from '../../drivers/driver.ts'
import { signatureOf } from '../../protocol/fatal-line.ts'

/** The lab needs about this long to see a line and inject a fault, so lines of one node that are closer together are one step. */
const SAME_STEP_NS = 10e6
/** Words with a digit may be ids, counts or times. Quotes and brackets end the fields of structured logs, and `*` is a wildcard. */
const VARIABLE_PART = /[^\s"{}[\](),=]*\d[^\s"{}[\](),]*|["{}[\]()*\t]/
/** A name of several parts, such as `calm-red-fox`, is one word, since another run may have some of its parts by chance. */
const WORD = /[^\s"{}[\](),=]+/g
const MAX_PHRASE_CHARACTERS = 90
const MIN_PHRASE_CHARACTERS = 4

export interface LogStep extends Pick<ServerLogLine, 'node' | 'atNs'> {
  /** A part of the step's line, which no earlier line of the node has. */
  readonly phrase: string
}

export interface ObservedLogs {
  /** What all nodes logged without the action, under the same load. */
  readonly usual: readonly ServerLogLine[]
  /** What they logged from the start of the action on, in order. */
  readonly during: readonly ServerLogLine[]
  /** What they logged during the same action on another cluster. A step has only text that both runs have. Null in the first run. */
  readonly otherRun: readonly ServerLogLine[] | null
  /** Removes secrets, which must not get into a lab file. */
  mask(text: string): string
}

/** Returns the lines that are distinct apart from numbers and times, and that are not usual. */
export function distinctLines({ usual, during }: Pick<ObservedLogs, 'usual' | 'during'>): ServerLogLine[] {
  const seen = new Set(usual.map(({ text }) => signatureOf(text)))
  return during.filter(({ node, text }) => {
    const signature = signatureOf(text)
    const ofNode = `${node} ${signature}`
    if (seen.has(signature) || seen.has(ofNode)) return false
    seen.add(ofNode)
    return true
  })
}

/** Returns the steps in the order of their times. */
export function logStepsOf(logs: ObservedLogs): LogStep[] {
  const findPhrases = phraseFinder(logs)
  const steps = [...Map.groupBy(distinctLines(logs), ({ node }) => node).values()]
    .flatMap(burstsOf)
    .flatMap((burst) => stepOf(burst, logs, findPhrases) ?? [])
  return steps.sort((a, b) => a.atNs - b.atNs)
}

type PhraseFinder = (line: string) => string[]

type Burst = [ServerLogLine, ...ServerLogLine[]]

function burstsOf(lines: readonly ServerLogLine[]): Burst[] {
  const bursts: Burst[] = []
  for (const line of lines) {
    const last = bursts.at(-1)
    if (last !== undefined && line.atNs - last[0].atNs < SAME_STEP_NS) last.push(line)
    else bursts.push([line])
  }
  return bursts
}

/** Takes the phrase with the most words, since that is most likely the message itself, and not a name or an id without digits. */
function stepOf(burst: Burst, { usual, during }: ObservedLogs, findPhrases: PhraseFinder): LogStep | null {
  const [{ node, atNs }] = burst
  const earlier = [...usual, ...during.filter((line) => line.node === node && line.atNs < atNs)]
  const phrases = burst.flatMap(({ text }) => findPhrases(text).filter((phrase) => text.includes(phrase)))
  const phrase = phrases.sort((a, b) => wordCount(b) - wordCount(a)).find((one) => !earlier.some(({ text }) => text.includes(one)))
  return phrase === undefined ? null : { node, atNs, phrase }
}

/** A word that the other run lacks ends a phrase, as a number does. */
function phraseFinder({ otherRun, mask }: ObservedLogs): PhraseFinder {
  if (otherRun === null) return (line) => phrasesOf(mask(line))
  const words = new Set(otherRun.flatMap(({ text }) => text.match(WORD) ?? []))
  return (line) => {
    const common = mask(line).replace(WORD, (word) => (words.has(word) ? word : '*'))
    return phrasesOf(common).filter((phrase) => otherRun.some(({ text }) => text.includes(phrase)))
  }
}

function phrasesOf(line: string): string[] {
  const phrases = line.split(VARIABLE_PART).map((part) => shortened(part.replace(/^\P{L}+/u, '')))
  return phrases.filter(({ length }) => length >= MIN_PHRASE_CHARACTERS)
}

/** Ends a phrase at a letter, and a long one at the end of a word. */
function shortened(phrase: string): string {
  const wordEnd = phrase.length > MAX_PHRASE_CHARACTERS ? phrase.lastIndexOf(' ', MAX_PHRASE_CHARACTERS) : phrase.length
  return phrase.slice(0, Math.max(0, wordEnd)).replace(/\P{L}+$/u, '')
}

function wordCount(phrase: string): number {
  return phrase.match(/\p{L}+/gu)?.length ?? 0
}
