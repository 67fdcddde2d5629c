/** Converts full-width letters, typographic dashes and arrows in keywords to ASCII. User data such as keys and values is unchanged. */
import type { ArgKind, CommandSpec } from '../commands/command-spec.ts'
import { type NormalizedLine, toAsciiPunctuation } from './unicode-normalizer.ts'

const TIMING_COMMANDS = ['at', 'after', 'every']
const USER_TEXT_KINDS: readonly ArgKind[] = ['key', 'value', 'file', 'topic', 'word']
const COMPARISONS: Readonly<Record<string, string>> = { '≠': '!=', '≤': '<=', '≥': '>=', '＝': '=', '＜': '<', '＞': '>', '！＝': '!=' }

export function normalizeKeywords(line: NormalizedLine, specOf: (name: string) => CommandSpec | undefined): NormalizedLine {
  if (/^[\t\x20-\x7e]*$/.test(line.text)) return line
  const normalizeWord = createWordNormalizer(specOf)
  let text = ''
  const from: number[] = []
  for (const found of line.text.matchAll(/"(?:\\.|[^"\\])*"?|\s+|[^\s"]+/gs)) {
    const piece = found[0]
    const ascii = /^[\s"]/.test(piece) ? piece : normalizeWord(piece)
    for (let i = 0; i < ascii.length; i++) from.push(found.index + Math.min(i, piece.length - 1))
    text += ascii
  }
  const columnOf = (column: number): number => line.columnOf((from[column - 1] ?? line.text.length) + 1)
  return { text, columnOf }
}

/**
 * Returns a function that converts a line's keywords to ASCII. Call it on each word in order, since the command's name determines which
 * later words are keywords.
 */
function createWordNormalizer(specOf: (name: string) => CommandSpec | undefined): (word: string) => string {
  let spec: CommandSpec | undefined
  let place: 'command' | 'duration' | 'inside' = 'command'
  let compared = false
  return (word) => {
    const ascii = toAsciiPunctuation(word)
    if (place === 'duration') {
      place = 'command'
      return ascii
    }
    if (place === 'command') {
      spec = specOf(ascii)
      place = TIMING_COMMANDS.includes(ascii) ? 'duration' : 'inside'
      return spec === undefined ? word : ascii
    }
    if (spec === undefined) return word
    if (spec.args.some(({ kind }) => kind === 'expectation' || kind === 'binding')) {
      if (compared) return word
      compared = Object.hasOwn(COMPARISONS, word) || /[=<>]/.test(word)
      return COMPARISONS[word] ?? word.replace(/[（），]/g, toAsciiPunctuation)
    }
    const option = /^([A-Za-z][A-Za-z0-9-]*)=/.exec(ascii)?.[1]
    const holdsText = spec.args.some(({ kind }) => USER_TEXT_KINDS.includes(kind))
    return !holdsText || spec.options.some(({ name }) => name === option) ? ascii : word
  }
}
