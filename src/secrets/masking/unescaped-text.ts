/**
 * Removes the escapes and quotes that URLs, forms, JSON, YAML and shells add to a text. A secret and its quoted forms give the same
 * result, so one literal search finds them all.
 */

/** A range of a text. `end` is exclusive. */
export interface Span {
  readonly start: number
  readonly end: number
}

interface Rewrite {
  readonly pattern: RegExp
  replace(match: string): string
}

/** A percent sign, which may itself have been encoded. */
const PERCENT = '%(?:25)*'
const QUOTING = /[\s'"+\\]/

const PERCENT_ESCAPES: Rewrite = {
  pattern: new RegExp(String.raw`${PERCENT}[c-f][\da-f](?:${PERCENT}[89ab][\da-f]){1,3}|${PERCENT}[\da-f]{2}`, 'gi'),
  replace: (character) => percentDecoded(character.replace(/%(?:25)+(?=[\da-f]{2})/gi, '%')),
}

/** White space goes too, since YAML folds lines and a form writes `+` for a space. */
const QUOTES: Rewrite = {
  pattern: /\\+u[\da-fA-F]{4}|\\+[nrtf]?|[\s'"+]+/g,
  replace: (match) => {
    if (!match.includes('u')) return ''
    const character = String.fromCharCode(Number.parseInt(match.slice(-4), 16))
    return QUOTING.test(character) ? '' : character
  },
}

export function unescaped(text: string): string {
  return rewritten(rewritten(text, PERCENT_ESCAPES), QUOTES)
}

/** Converts spans of `unescaped(text)` to spans of `text`. */
export function spansBeforeUnescaping(text: string, spans: readonly Span[]): Span[] {
  if (spans.length === 0) return []
  const ofDecoded = sourceSpans(rewritten(text, PERCENT_ESCAPES), QUOTES, spans)
  return sourceSpans(text, PERCENT_ESCAPES, ofDecoded)
}

/** Decodes the percent escapes of a text; a malformed text stays as it is. */
export function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

function rewritten(text: string, { pattern, replace }: Rewrite): string {
  return text.replace(pattern, replace)
}

function sourceSpans(source: string, { pattern, replace }: Rewrite, spans: readonly Span[]): Span[] {
  // Element i of each array says where character i of the rewritten text came from.
  const starts: number[] = []
  const ends: number[] = []
  let copied = 0
  const copyUpTo = (end: number): void => {
    for (; copied < end; copied++) {
      starts.push(copied)
      ends.push(copied + 1)
    }
  }
  for (const { 0: match, index } of source.matchAll(pattern)) {
    copyUpTo(index)
    copied += match.length
    for (let left = replace(match).length; left > 0; left--) {
      starts.push(index)
      ends.push(copied)
    }
  }
  copyUpTo(source.length)
  return spans.map(({ start, end }) => ({ start: starts[start] ?? 0, end: ends[end - 1] ?? source.length }))
}
