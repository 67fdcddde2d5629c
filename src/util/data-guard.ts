/** Keeps a user's data unchanged while the sentence around it is reworded. */

/** Returns the wordings of a text. */
export type Rewrite = (text: string) => readonly string[]

/** Unicode's private use area, whose characters stand for the data while a line is rewritten. */
const MASKS = { first: 0xe000, count: 6400, pattern: /[\ue000-\uf8ff]/g }
/** Several words, or a long one. Masking `a` or `n1` would hide the lab's own sentences from the rules. */
const REWRITABLE = /\S\s+\S|^\p{L}{4,}$/u

/** Returns a function that wraps a rewrite, so that it cannot see or change the data in `output`. */
export function dataGuard(output: string, data: readonly string[]): (rewrite: Rewrite) => Rewrite {
  const texts = [...new Set(data.map((text) => text.trim()))]
    .filter((text) => REWRITABLE.test(text) && output.includes(text))
    .sort((a, b) => b.length - a.length)
    .slice(0, MASKS.count)
  const mask = (line: string): string =>
    texts.reduce((masked, text, at) => replaceWords(masked, text, String.fromCharCode(MASKS.first + at)), line)
  const unmask = (line: string): string => line.replace(MASKS.pattern, (char) => texts[char.charCodeAt(0) - MASKS.first] ?? char)
  return (rewrite) => (line) => rewrite(mask(line)).map(unmask)
}

/** Replaces `words` wherever it is not part of a longer word. */
function replaceWords(line: string, words: string, replacement: string): string {
  const isLetter = (at: number): boolean => /\p{L}/u.test(line.charAt(at))
  return line.replaceAll(words, (found, at: number) => (isLetter(at - 1) || isLetter(at + found.length) ? found : replacement))
}
