/** Shell-style patterns for the option `files=`: `*`, `?`, `[a-z]`, `[!a]` and `{a,b}`. `input-files.ts` handles folders and `**`. */

const MAX_ALTERNATIVES = 1_000

export function isGlobPattern(text: string): boolean {
  return /[*?]|\[.+\]|\{.*,.*\}/s.test(text)
}

export function splitAtCommas(text: string): string[] {
  const parts = ['']
  const lastClosing = text.lastIndexOf('}')
  let depth = 0
  for (let i = 0; i < text.length; i++) {
    const character = text[i] as string
    if (character === '{' && i < lastClosing) depth++
    else if (character === '}' && depth > 0) depth--
    if (character === ',' && depth === 0) parts.push('')
    else parts[parts.length - 1] += character
  }
  return parts
}

/** Expands braces: `a.{txt,md}` becomes `a.txt` and `a.md`. Braces without a comma are ordinary characters. */
export function expandBraces(pattern: string): string[] {
  const expanded: string[] = []
  const pending = [pattern]
  for (let text = pending.pop(); text !== undefined; text = pending.pop()) {
    const innermost = /\{([^{},]*,[^{}]*)\}/.exec(text)
    if (innermost === null) expanded.push(text)
    else {
      const [before, after] = [text.slice(0, innermost.index), text.slice(innermost.index + innermost[0].length)]
      for (const choice of (innermost[1] as string).split(',').reverse()) pending.push(before + choice + after)
    }
    if (expanded.length + pending.length > MAX_ALTERNATIVES)
      throw new Error(`the braces in files= expand to more than ${MAX_ALTERNATIVES} names: use a pattern with * instead`)
  }
  return [...new Set(expanded)]
}

/** Matches one file name (no slashes) in O(pattern length × name length). A wildcard does not match a leading dot. */
export function nameMatcher(pattern: string): (name: string) => boolean {
  const tokens = pattern.normalize('NFC').match(/\[[!^]?.[^\]]*\]|./gsu) ?? []
  return (name) => {
    if (name.startsWith('.') && !pattern.startsWith('.')) return false
    const characters = [...name.normalize('NFC')]
    // `star` is the position of the latest `*` in the pattern. On a mismatch, matching backtracks to that star and lets it take one more
    // character. Earlier stars never need to be revisited.
    let [star, starEnd, at] = [-1, 0, 0]
    for (let i = 0; i < characters.length;) {
      const token = tokens[at]
      if (token === '*') [star, starEnd] = [at++, i]
      else if (token !== undefined && accepts(token, characters[i] as string)) [at, i] = [at + 1, i + 1]
      else if (star >= 0) [at, i] = [star + 1, ++starEnd]
      else return false
    }
    return tokens.slice(at).every((token) => token === '*')
  }
}

function accepts(token: string, character: string): boolean {
  if (token.length < 3) return token === '?' || token === character
  const isNegated = /^\[[!^]./su.test(token.slice(0, -1))
  const members = token.slice(isNegated ? 2 : 1, -1).matchAll(/(.)(?:-(.))?/gsu)
  return isNegated !== [...members].some(([, first = '', last = first]) => first <= character && character <= last)
}
