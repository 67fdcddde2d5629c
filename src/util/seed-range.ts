/** Parses `A..B` or `A` to an inclusive range of seeds. Returns null for invalid text. */
export function parseSeedRange(text: string): readonly [number, number] | null {
  const found = /^(\d{1,9})(?:\.\.(\d{1,9}))?$/.exec(text)
  if (found === null) return null
  const [from, to] = [Number(found[1]), Number(found[2] ?? found[1])]
  return from <= to ? [from, to] : null
}
