/**
 * The one rule for characters that act on a display instead of appearing on it. Keys, values, titles and file names come from users, so every
 * output passes them through here: terminal, HTML, XML, CI logs.
 */

/**
 * C0 and C1 controls except tab and line feed; line and paragraph separators; bidirectional embeddings, overrides and isolates (UAX #9) and the
 * deprecated format characters behind them; and what XML cannot hold. Joiners and variation selectors stay: Persian and emoji need them.
 */
const CONTROLS = /[\x00-\x08\x0b-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u206f\ufff9-\ufffb\ufffe\uffff\p{Surrogate}]/gu
/** ALM, LRM and RLM. Each acts like one invisible letter: ordinary in Arabic or Hebrew text, and only a way to reorder digits elsewhere. */
const DIRECTION_MARKS = /[\u061c\u200e\u200f]/g
/** A letter from the blocks of right-to-left scripts. */
const RIGHT_TO_LEFT = /(?=\p{L})[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u
const PLAIN_ASCII = /^[\t\n -~]*$/

/** Control characters as `\x1b` and `\u202e`. Tabs and line feeds stay. */
export function escapeControls(text: string): string {
  return replaceControls(text, (char) => (char <= '\xff' ? `\\x${hex(char, 2)}` : unicodeEscape(char)))
}

/** The same in JSON text, which still parses to the same value. */
export function escapeJsonControls(json: string): string {
  return replaceControls(json, unicodeEscape)
}

/** One UTF-16 code unit as JSON and the command language write it. */
export function unicodeEscape(char: string): string {
  return `\\u${hex(char, 4)}`
}

function replaceControls(text: string, escaped: (char: string) => string): string {
  if (PLAIN_ASCII.test(text)) return text
  const shown = text.replace(CONTROLS, escaped)
  if (shown.search(DIRECTION_MARKS) < 0) return shown
  return shown.replace(/.+/g, (line) => (RIGHT_TO_LEFT.test(line) ? line : line.replace(DIRECTION_MARKS, escaped)))
}

function hex(char: string, digits: number): string {
  return char.charCodeAt(0).toString(16).padStart(digits, '0')
}
