/** Matches a text against a pattern in which `*` is any text, and `\*` a star. */

export function globMatches(pattern: string, text: string): boolean {
  return compileGlob(pattern)(text)
}

/** Whether a part of the text matches. */
export function containsGlob(pattern: string, text: string): boolean {
  return matcherOf(['', ...literalPartsOf(pattern), ''])(text)
}

export function compileGlob(pattern: string): (text: string) => boolean {
  return matcherOf(literalPartsOf(pattern))
}

function literalPartsOf(pattern: string): string[] {
  return pattern.split(/(?<!\\)\*/).map((part) => part.replaceAll('\\*', '*'))
}

/** Each literal part takes its earliest place in the text, so the matcher never backtracks. */
function matcherOf([first = '', ...middle]: readonly string[]): (text: string) => boolean {
  const last = middle.pop()
  if (last === undefined) return (text) => text === first
  return (text) => {
    if (!text.startsWith(first) || !text.endsWith(last)) return false
    let end = first.length
    for (const part of middle) {
      const at = text.indexOf(part, end)
      if (at < 0) return false
      end = at + part.length
    }
    return end <= text.length - last.length
  }
}
