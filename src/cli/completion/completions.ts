/** The answer to a request for completion, and the kinds of answer that several flags share. */
import type { Command } from 'commander'
import type { Setting } from '../../language/setting-parser.ts'
import type { ModeEntry } from '../../modes/mode-table.ts'
import type { Mode } from '../../protocol/mode.ts'
import { choicesOf } from '../flags/setting-flags.ts'

export interface Completions {
  readonly candidates: readonly { readonly word: string; readonly help?: string }[]
  readonly includesFiles?: boolean
}

export interface Position {
  readonly command: Command
  readonly mode: Mode
  readonly settings: readonly Setting[]
  /** The words between the subcommand and the current word. */
  readonly before: readonly string[]
  /** The part of the word that is typed. */
  readonly current: string
}

export function withPrefix(prefix: string, completions: Completions): Completions {
  return { ...completions, candidates: completions.candidates.map((one) => ({ ...one, word: prefix + one.word })) }
}

export function oneOf(words: readonly string[]): Completions {
  return { candidates: words.map((word) => ({ word })) }
}

export function fileOr(words: readonly string[]): Completions {
  return { ...oneOf(words), includesFiles: true }
}

/** Returns the finished items of a comma-separated list, with the last comma. */
export function listedIn(word: string): string {
  return word.slice(0, word.lastIndexOf(',') + 1)
}

export function modeNames(modes: readonly ModeEntry[], word: string): Completions {
  return withPrefix(listedIn(word), { candidates: modes.map(({ name, summary }) => ({ word: name, help: summary })) })
}

/** Completes `NAME=`, and then its value. Settings of several modes may share a name. */
export function settingAssignments(settings: readonly Setting[], word: string): Completions {
  if (!word.includes('=')) return { candidates: settings.map(({ name, help }) => ({ word: `${name}=`, help })) }
  const prefix = word.slice(0, word.indexOf('=') + 1)
  return withPrefix(listedIn(word) || prefix, oneOf(settings.filter(({ name }) => `${name}=` === prefix).flatMap(choicesOf)))
}
