/** Reworded phrases in the answers of the built-in commands. */
import type { PhraseChange } from './phrase-rewriter.ts'

export const LAB_PHRASES: readonly PhraseChange[] = [['ok changed the clock of ', 'ok bent the clock of ']]
