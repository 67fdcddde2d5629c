/** Replaces reworded phrases in a line of output with their earlier wording. */

/** A phrase and its earlier wording. `{1}` to `{9}` stand for values, which are carried over. */
export type PhraseChange = readonly [today: string, before: string]

const PLACEHOLDER = /\{\d\}/g
/** Each phrase found in a line doubles its wordings. This allows every combination of six. */
const MAX_WORDINGS = 64

/**
 * Returns the line, then its earlier wordings; the last has every phrase replaced. Combinations are needed
 * because a phrase that is new in one message may always have been part of another.
 */
export function rewritePhrases(line: string, changes: readonly PhraseChange[]): readonly string[] {
  let wordings = [line]
  for (const change of changes) {
    const start = change[0].split(PLACEHOLDER).find((literal) => literal !== '') ?? ''
    if (!wordings.some((text) => text.includes(start))) continue
    const sources = wordings.length < MAX_WORDINGS ? wordings : wordings.slice(-1)
    const older = sources.map((text) => replacePhrase(text, change))
    wordings = [...new Set([...wordings, ...older])]
  }
  return wordings
}

/** Replaces every occurrence. A value ends where the phrase continues; a value at either end takes the rest of the line. */
function replacePhrase(line: string, [today, before]: PhraseChange): string {
  const [first = '', ...literals] = today.split(PLACEHOLDER)
  const names = today.match(PLACEHOLDER) ?? []
  let result = ''
  let rest = line
  while (rest !== '' && rest.includes(first)) {
    const start = rest.indexOf(first)
    const values = new Map<string, string>()
    let at = start + first.length
    for (const [index, name] of names.entries()) {
      const literal = literals[index] ?? ''
      const end = literal === '' ? rest.length : rest.indexOf(literal, at)
      if (end < 0) return result + rest
      values.set(name, rest.slice(at, end))
      at = end + literal.length
    }
    result += rest.slice(0, start) + before.replace(PLACEHOLDER, (name) => values.get(name) ?? name)
    rest = rest.slice(at)
  }
  return result + rest
}
