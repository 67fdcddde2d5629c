/** The lines that a challenge answers although they need not be commands. */

export type GameLine = { readonly kind: 'hint' | 'solution' | 'rules' } | { readonly kind: 'repair'; readonly settings: string }

const REPAIR_START = /^(?:(?:re)?set\s+|(?=[\w-]+=))/i

/** Returns null for any other line. */
export function parseGameLine(line: string): GameLine | null {
  const text = line.trim()
  if (/^hint$/i.test(text)) return { kind: 'hint' }
  if (/^solution$/i.test(text)) return { kind: 'solution' }
  if (/^(?:help|moves)$/i.test(text)) return { kind: 'rules' }
  return REPAIR_START.test(text) ? { kind: 'repair', settings: text.replace(REPAIR_START, '') } : null
}
