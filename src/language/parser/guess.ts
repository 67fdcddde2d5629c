/** A guess at what a refused command was meant to be, and the tests of words that the guesses share. */
import type { LanguageContext } from '../parse-context.ts'
import { parseSet } from './node-set-parser.ts'
import { tryParse } from './parse-errors.ts'

export interface Guess {
  /** The rewritten command. It may need further guesses. */
  readonly words: readonly string[]
  /** Replaces the parser's message, if the guess explains the mistake better. */
  readonly message?: string
}

/** Whether the word selects nodes or clients, or is another spelling of a node, such as `node-2`. */
export function isNodeWord(word: string, context: LanguageContext): boolean {
  const token = { kind: 'word', text: word, start: 0, end: word.length } as const
  return (
    /^(?:(?:pod|node)\/)?(?:n|node|server)[-_]?\d+$/i.test(word) ||
    tryParse(() => parseSet(word, [token], 1, { context, clients: true, rest: true })).ok
  )
}

export function isOptionWord(word: string): boolean {
  return /^[a-z][a-z\d-]*=/i.test(word)
}
