/** Rows and questions as text: `101 Rubi Boim "Tel Aviv" null`, `city="Tel Aviv" show=fname`. So they are typed, stored, and written in the history. */

export interface Word {
  /** Of `city=Haifa`; null for a word without one. */
  readonly name: string | null
  /** Null is the word null without quotes. */
  readonly value: string | null
}

const WORD = /(?:([A-Za-z][\w-]*)=)?(?:"((?:[^"\\]|\\.)*)"|([^\s"]*))/y
const BARE = /^[^\s"\\=]+$/

export function readWords(text: string): readonly Word[] {
  const words: Word[] = []
  for (let at = skipBlanks(text, 0); at < text.length; at = skipBlanks(text, at)) {
    WORD.lastIndex = at
    const [all = '', name = null, quoted, bare = ''] = WORD.exec(text) ?? []
    // A quote that is never closed is an ordinary sign.
    const taken = all === '' ? text.charAt(at) : all
    at += taken.length
    if (quoted !== undefined) words.push({ name, value: unescaped(quoted) })
    else if (all === '') words.push({ name, value: taken })
    else words.push({ name, value: bare === 'null' ? null : bare })
  }
  return words
}

/** The words with their values in the composed form (NFC), in which tables store and compare text: the two spellings of ë are one value. */
export function readValues(text: string): readonly Word[] {
  return readWords(text).map(({ name, value }) => ({ name, value: value?.normalize('NFC') ?? null }))
}

function skipBlanks(text: string, from: number): number {
  let at = from
  while (at < text.length && /\s/.test(text.charAt(at))) at++
  return at
}

function unescaped(text: string): string {
  try {
    return String(JSON.parse(`"${text}"`))
  } catch {
    return text
  }
}

/** As it is typed: in quotes only where it must be. */
export function valueText(value: string | null): string {
  if (value === null) return 'null'
  return BARE.test(value) && value !== 'null' ? value : JSON.stringify(value)
}

/** `city="Tel Aviv" account=Normal` */
export function fieldsText(fields: Iterable<readonly [name: string, value: string | null]>): string {
  return [...fields].map(([name, value]) => `${name}=${valueText(value)}`).join(' ')
}
