/** Filters a view's rows: `/vote n3 !append` keeps rows with `vote` and `n3` but no `append`. Ids match whole words: `n1` is not `n12`. */

interface FilterTerm {
  readonly word: string
  readonly not: boolean
  readonly name: boolean
}

export type RowFilter = (names: readonly string[], text: string) => boolean

const MAX_WORDS = 16

/** Returns a case-insensitive predicate on a row's endpoints and text, or null for an empty filter. */
export function parseRowFilter(typed: string): RowFilter | null {
  const terms = typed
    .toLowerCase()
    .split(/\s+/)
    .map((word): FilterTerm => {
      const not = word.startsWith('!')
      const bare = not ? word.slice(1) : word
      return { word: bare, not, name: /^[a-z]\d+$/.test(bare) }
    })
    .filter(({ word }) => word !== '')
    .slice(0, MAX_WORDS)
  if (terms.length === 0) return null
  return (names, text) => {
    const lowerText = text.toLowerCase()
    return terms.every(
      ({ word, not, name }) => (name ? names.includes(word) || mentions(lowerText, word) : lowerText.includes(word)) !== not,
    )
  }
}

/** Whether the text contains `name` as a whole word: `cut n1 -> n3` mentions n3, but `n31` does not. */
export function mentions(text: string, name: string): boolean {
  for (let at = text.indexOf(name); at !== -1; at = text.indexOf(name, at + 1)) {
    if (!isWordChar(text[at - 1]) && !isWordChar(text[at + name.length])) return true
  }
  return false
}

function isWordChar(char: string | undefined): boolean {
  return char !== undefined && /[a-z0-9]/.test(char)
}

export function filterLabel(typed: string): string {
  return typed.trim() === '' ? '' : `only /${typed.trim()}`
}
