/** Normalizes typographic quotes, unusual spaces and invisible characters in pasted commands. Text inside quotes is preserved. */

export interface NormalizedLine {
  readonly text: string
  /** Maps a column of `text` to the column in the original line; both start at 1. */
  columnOf(column: number): number
}

/** Matches every non-ASCII Unicode space. */
const BLANK = /[\u00a0\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000]/
/** Matches invisible characters: byte-order mark, soft hyphen, line-break hints and direction marks. */
const INVISIBLE = /[\u00ad\u061c\u180e\u200b\u200e\u200f\u202a-\u202e\u2060-\u2064\u2066-\u2069\ufeff]/
/** Matches the zero-width joiner and non-joiner, which are meaningful in some scripts and in emoji, but not next to ASCII. */
const JOINER = /[\u200c\u200d]/
/** The closing quotes for each opening one: English “x”, German „x“, Swedish ”x”, French «x», Danish »x«, Finnish »x», full-width. */
const CLOSING_QUOTES: Readonly<Record<string, string>> = {
  '“': '”',
  '„': '“”',
  '‟': '”',
  '”': '”',
  '«': '»',
  '»': '«»',
  '＂': '＂',
}
const BEFORE_QUOTE = /[\s(,=<>|]/
/** Matches a prompt character pasted from the TUI, a lab file or a shell. No command starts with one. */
const PROMPT = /^\s*(?:❯|[>$](?=\s))/

export function normalizeLine(source: string): NormalizedLine {
  if (/^[\t\x20-\x7e]*$/.test(source) && !PROMPT.test(source)) return { text: source, columnOf: (column) => column }
  return new LineNormalizer(source).normalize()
}

/** Converts full-width characters, dashes and arrows to ASCII: `ｋｉｌｌ`, `–250ms`, `n1→n2`. Do not apply it to keys or values. */
export function toAsciiPunctuation(word: string): string {
  return word
    .replace(/[！-～]/g, (symbol) => String.fromCharCode(symbol.charCodeAt(0) - 0xfee0))
    .replace(/[‐-―−]/g, '-')
    .replace(/[→⟶]/g, '->')
}

const INVISIBLE_ALL = new RegExp(INVISIBLE, 'g')
const BLANK_ALL = new RegExp(BLANK, 'g')

/** For comparison only: applies NFC, unifies spaces and removes invisible characters, so that lookalikes are equal. */
export function normalizeForComparison(text: string): string {
  return /^[\x00-\x7f]*$/.test(text) ? text : text.normalize('NFC').replace(INVISIBLE_ALL, '').replace(BLANK_ALL, ' ')
}

/**
 * Normalizes a key to NFC, so that two encodings of an accented letter do not give two keys that look the same. Values are not normalized.
 */
export function normalizeKey(text: string): string {
  return text.normalize('NFC')
}

export function survivesNormalization(word: string): boolean {
  return !/[“„‟”«»＂❯]/.test(word) && !BLANK.test(word) && !INVISIBLE.test(word) && !JOINER.test(word)
}

class LineNormalizer {
  readonly #source: string
  readonly #out: string[] = []
  readonly #sourceOffsets: number[] = []
  /** Caches the last position of each quote character, so that unclosed quotes do not cause repeated scans. */
  readonly #lastQuoteIndex = new Map<string, number>()
  #at = 0

  constructor(source: string) {
    this.#source = source
  }

  normalize(): NormalizedLine {
    for (let prompt = this.#promptEnd(); prompt > this.#at; prompt = this.#promptEnd()) this.#at = prompt
    while (this.#at < this.#source.length) this.#step()
    const from = this.#sourceOffsets
    return { text: this.#out.join(''), columnOf: (column) => (from[column - 1] ?? (column > from.length ? this.#source.length : 0)) + 1 }
  }

  #promptEnd(): number {
    let end = this.#at
    while (end < this.#source.length && (this.#isBlank(end) || INVISIBLE.test(this.#source.charAt(end)))) end += 1
    const symbol = this.#source.charAt(end)
    return symbol === '❯' || ((symbol === '>' || symbol === '$') && this.#isBlank(end + 1)) ? end + 1 : this.#at
  }

  #isBlank(at: number): boolean {
    const char = this.#source.charAt(at)
    return char === ' ' || char === '\t' || BLANK.test(char)
  }

  #step(): void {
    const char = this.#source.charAt(this.#at)
    if (char < '\x7f' && char !== '"' && char !== '#') {
      this.#put(char, this.#at++)
      return
    }
    const mayQuote = this.#out.length === 0 || BEFORE_QUOTE.test(this.#out.at(-1) ?? '')
    if (char === '#' && (this.#out.length === 0 || /\s/.test(this.#out.at(-1) ?? ''))) this.#copy(this.#source.length)
    else if (BLANK.test(char)) this.#put(' ', this.#at++)
    else if (INVISIBLE.test(char) || (JOINER.test(char) && this.#besideAscii())) this.#at += 1
    else if (mayQuote && (char === '"' || Object.hasOwn(CLOSING_QUOTES, char))) this.#quoted(char)
    else this.#put(char, this.#at++)
  }

  #besideAscii(): boolean {
    const before = this.#source.charAt(this.#at - 1)
    const after = this.#source.charAt(this.#at + 1)
    return before <= '\x7f' || after <= '\x7f'
  }

  #quoted(open: string): void {
    const start = this.#at
    const close = open === '"' ? this.#straightEnd(start) : this.#endOf(start, open)
    if (close < 0 && open !== '"' && (start + 1 === this.#source.length || this.#isBlank(start + 1))) {
      // A word that consists of one quote character opens no string, so it is kept as text.
      this.#put(open, this.#at++)
      return
    }
    // Pass an unclosed quote through, so that the tokenizer reports it.
    if (close < 0) {
      this.#put('"', start)
      this.#at += 1
      this.#copy(this.#source.length)
      return
    }
    this.#put('"', start)
    let at = start + 1
    // French typography puts a no-break space inside guillemets; it is not part of the text.
    let end = close
    if (open === '«' && /[\u00a0\u202f]/.test(this.#source.charAt(at)) && at < end) at += 1
    if (open === '«' && /[\u00a0\u202f]/.test(this.#source.charAt(end - 1)) && at < end) end -= 1
    for (; at < end; at++) {
      const char = this.#source.charAt(at)
      if (char === '\\' && at + 1 < end) this.#put(char, at++)
      else if (char === '"') this.#put('\\', at)
      this.#put(this.#source.charAt(at), at)
    }
    this.#put('"', close)
    this.#at = close + 1
  }

  /** Finds the end of a string opened by `"`. That is the next `"` or, if there is none, a typographic quote at the end of a word. */
  #straightEnd(open: number): number {
    const straight = this.#find(open, '"')
    if (straight >= 0) return straight
    for (const symbol of ['”', '“']) {
      const end = this.#find(open, symbol)
      if (end >= 0 && (end + 1 === this.#source.length || this.#isBlank(end + 1))) return end
    }
    return -1
  }

  /** Finds the matching closing quote. Quotes of the same kind may nest: `“say “hi” twice”`. */
  #endOf(open: number, symbol: string): number {
    const closing = CLOSING_QUOTES[symbol] ?? ''
    const last = Math.max(...[...closing].map((closingQuote) => this.#lastOf(closingQuote)))
    let depth = 0
    let found = -1
    for (let at = open + 1; at <= last; at++) {
      const char = this.#source.charAt(at)
      if (char === '\\') at += 1
      else if (closing.includes(char)) {
        found = at
        if (depth === 0) return at
        depth -= 1
      } else if (char === symbol) depth += 1
    }
    if (found >= 0) return found
    for (const closingQuote of closing) this.#lastQuoteIndex.set(closingQuote, open)
    return this.#find(open, '"')
  }

  #find(open: number, symbol: string): number {
    const last = this.#lastOf(symbol)
    for (let at = open + 1; at <= last; at++) {
      if (this.#source.charAt(at) === '\\') at += 1
      else if (this.#source.charAt(at) === symbol) return at
    }
    this.#lastQuoteIndex.set(symbol, open)
    return -1
  }

  #lastOf(symbol: string): number {
    return this.#lastQuoteIndex.getOrInsertComputed(symbol, () => this.#source.lastIndexOf(symbol))
  }

  #copy(end: number): void {
    for (; this.#at < end; this.#at++) this.#put(this.#source.charAt(this.#at), this.#at)
  }

  #put(char: string, from: number): void {
    this.#out.push(char)
    this.#sourceOffsets.push(from)
  }
}
