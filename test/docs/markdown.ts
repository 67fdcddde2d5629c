/** Helpers for the Markdown of the generated reference pages. */

/** Writes a help text as Markdown that shows it literally. */
export function text(help: string): string {
  return help.replace(/[\\*_<[]/g, '\\$&')
}

export function code(word: string): string {
  return `\`${word}\``
}

export function capitalised(words: string): string {
  return words.charAt(0).toUpperCase() + words.slice(1)
}

export function sentence(help: string): string {
  return `${capitalised(text(help))}${/[.?]$/.test(help) ? '' : '.'}`
}

export function list(items: readonly string[]): string {
  return items.map((item) => `- ${item}`).join('\n')
}

/** Joins paragraphs, and leaves out the empty ones. */
export function paragraphs(parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join('\n\n')
}

export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`
  return [line(head), `|${'---|'.repeat(head.length)}`, ...rows.map(line)].join('\n')
}
