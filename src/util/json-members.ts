/** Reads the top level of a JSON object whose end may be missing, which `JSON.parse` cannot. */

const TOKEN = /"(?:[^"\\]|\\.)*"?|[{}[\]:,]|[^\s"{}[\]:,]+/g

/**
 * Maps each key to the text of its value, without white space between tokens. The last value may be incomplete. The map is empty if the
 * text does not begin with an object, or goes on after it.
 */
export function jsonMembersOf(text: string): ReadonlyMap<string, string> {
  const members = new Map<string, string>()
  let depth = 0
  let key: string | null = null
  for (const [at, token] of (text.match(TOKEN) ?? []).entries()) {
    if (depth === 0 && (at > 0 || token !== '{')) return new Map()
    if (token === '}' || token === ']') depth--
    if (depth === 0 || (depth === 1 && token === ',')) key = null
    else if (key === null) key = token.slice(1, -1)
    else if (depth === 1 && token === ':') members.set(key, '')
    else members.set(key, (members.get(key) ?? '') + token)
    if (token === '{' || token === '[') depth++
  }
  return members
}
