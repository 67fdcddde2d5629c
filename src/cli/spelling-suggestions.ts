/** "Did you mean" suggestions for mistyped commands, modes and models. */
import { nearestWord } from '../language/spelling-suggestions.ts'

export function suggestWord(word: string, words: readonly string[]): string | null {
  // Try anagrams first: swapped letters are the most common typo, but count as two edits in Levenshtein distance.
  const letters = [...word].sort().join('')
  const swapped = words.find((candidate) => [...candidate].sort().join('') === letters)
  return swapped ?? nearestWord(word, words) ?? null
}

export function unknownWordMessage(kind: string, word: string, words: readonly string[]): string {
  const suggestion = suggestWord(word, words)
  return `unknown ${kind} "${word}"${suggestion === null ? '' : `, did you mean ${suggestion}?`}`
}
