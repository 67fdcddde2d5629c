/** Matches a text against a pattern in which `*` is any text, and `\*` a star. */

export function globMatches(pattern: string, text: string): boolean {
  return compileGlob(pattern)(text)
}

/** Each literal part takes its earliest place in the text, so the matcher never backtracks. */
export function compileGlob(pattern: string): (text: string) => boolean {
  const [first = '', ...middle] = pattern.split(/(?<!\\)\*/).map((part) => part.replaceAll('\\*', '*'))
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
