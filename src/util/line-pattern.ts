/** Whether the line has the pattern's text anywhere. In a pattern, `*` stands for any characters. */
export function hasPattern(line: string, pattern: string): boolean {
  let from = 0
  for (const part of pattern.split('*')) {
    const at = line.indexOf(part, from)
    if (at === -1) return false
    from = at + part.length
  }
  return true
}
