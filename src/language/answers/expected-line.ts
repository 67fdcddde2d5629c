/** The syntax of one expected line in a lab file: alternatives, wildcards, exact data, and a status with its code. */
import { escapeControls, unicodeEscape } from '../../util/control-characters.ts'
import { compileGlob } from '../../util/glob.ts'
import { quote, unquote } from '../../util/quoted-text.ts'
import { normalizeForComparison } from '../parser/unicode-normalizer.ts'

const OR = ' OR '
const EXACTLY = 'exactly '
/**
 * A pattern that asks for a failure: a status, then a wildcard or an error code. Most codes have a hyphen, and the others that a read or a
 * program can end with are listed. `unknown user` is therefore a value.
 */
const FAILURE =
  /^(?:(?:fail|unknown)(?: ?\*| (?:\w+-[\w-]+|timeout|conflict|exit|error|failed|refused|expired|partial|overloaded|busy|interrupted)(?![\w ]))|refused(?::| ?\*))/
/** The start of a line that a lab block would not read as an expected answer. */
const BLOCK_SYNTAX = /^(?:>|`{3}|~{3})/

/** One line of an answer, as it is compared. */
export interface ActualLine {
  /** The line as it is printed, and any other wordings of it. */
  readonly texts: readonly string[]
  /** Set on the first line of an answer. */
  readonly head?: Head
}

export interface Head {
  readonly isFailure: boolean
  /** The pattern that names this answer without its sentence, such as `fail no-leader` or `ok *`. Null if the answer is data. */
  readonly facts: string | null
  /** The stored value, if it is printed in quotes. A pattern with a wildcard may have been written for the value itself. */
  readonly unquoted?: string
}

export type LinePattern = (line: ActualLine) => boolean

export function isAnyLines(pattern: string): boolean {
  return pattern.trim() === '*'
}

/**
 * Returns the alternatives of an expected line. An editor may have put no-break spaces or invisible characters into it, so it also counts
 * in normalized form. The answer is never normalized: that would make different values equal.
 */
export function alternativesOf(pattern: string): string[] {
  const split = (text: string): string[] => (exactText(text.trim()) === null ? text.split(OR) : [text])
  return [...new Set([pattern, normalizeForComparison(pattern)].flatMap(split).map((text) => text.trim()))]
}

export function compileLine(pattern: string): LinePattern {
  const alternatives = alternativesOf(pattern).map(compileAlternative)
  return (line) => alternatives.some((matches) => matches(line))
}

function compileAlternative(pattern: string): LinePattern {
  const exact = exactText(pattern)
  if (exact !== null) return ({ texts, head }) => head?.isFailure !== true && texts[0] === exact
  const glob = compileGlob(pattern)
  const asksForFailure = FAILURE.test(pattern)
  const hasWildcard = /(?<!\\)\*/.test(pattern)
  return ({ texts, head }) => {
    if (asksForFailure && head?.isFailure === false) return false
    if (pattern === head?.facts || (pattern === 'refused' && head?.facts === 'refused: *')) return true
    if (hasWildcard && head?.unquoted !== undefined && glob(head.unquoted)) return true
    // The author may have pasted a line as it was displayed, with its control characters escaped.
    return texts.some((text) => glob(text.trim()) || glob(escapeControls(text).trim()))
  }
}

function exactText(pattern: string): string | null {
  return pattern.startsWith(EXACTLY) ? unquote(pattern.slice(EXACTLY.length)) : null
}

/** Returns the expected line that matches `line` and no other data. A blank line, which a lab block cannot hold, is also written exactly. */
export function asPattern(line: string): string {
  const plain = line.replaceAll('*', '\\*')
  const isMisread =
    line.trim() === '' ||
    BLOCK_SYNTAX.test(line.trim()) ||
    FAILURE.test(plain.trim()) ||
    line.trim().startsWith(EXACTLY) ||
    / OR(?: |$)/.test(line)
  const isVisible = !/[\0-\x08\n-\x1f]/.test(line) && escapeControls(line) === line && normalizeForComparison(line) === line
  if (!isMisread && isVisible) return plain.trimEnd()
  return `${EXACTLY}${isVisible ? quote(line) : quote(line).replace(/[^ -~]/g, unicodeEscape)}`
}

/** Joins patterns into one line of alternatives. */
export function eitherOf(patterns: readonly string[]): string {
  return patterns.length === 1 ? patterns.join('') : patterns.map((pattern) => pattern.replace(/ (?=OR )/g, unicodeEscape)).join(OR)
}
