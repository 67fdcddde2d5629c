/**
 * Parses and formats the fields of rows and queries, such as `101 Remi "Tel Aviv" null` or `city=Oslo show=fname`. Commands, storage and
 * histories share this syntax.
 */

export interface RowField {
  /** The name before `=`; null for a positional value. */
  readonly name: string | null
  /** The field's value; null if the text is an unquoted `null`. */
  readonly value: string | null
}

const FIELD_PATTERN = /(?:([A-Za-z][\w-]*)=)?(?:"((?:[^"\\]|\\.)*)"|([^\s"]*))/y
const BARE = /^[^\s"\\=]+$/

export function parseRowFields(text: string): readonly RowField[] {
  const fields: RowField[] = []
  for (let at = skipBlanks(text, 0); at < text.length; at = skipBlanks(text, at)) {
    FIELD_PATTERN.lastIndex = at
    const [all = '', name = null, quoted, bare = ''] = FIELD_PATTERN.exec(text) ?? []
    // A quote that is never closed is treated as an ordinary character.
    const taken = all === '' ? text.charAt(at) : all
    at += taken.length
    if (quoted !== undefined) fields.push({ name, value: unescaped(quoted) })
    else if (all === '') fields.push({ name, value: taken })
    else fields.push({ name, value: bare === 'null' ? null : bare })
  }
  return fields
}

/** Parses fields and normalises their values to Unicode NFC, as tables store them. A single `ë` then equals `e` plus an accent. */
export function parseNormalizedFields(text: string): readonly RowField[] {
  return parseRowFields(text).map(({ name, value }) => ({ name, value: value?.normalize('NFC') ?? null }))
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

export function formatFieldValue(value: string | null): string {
  if (value === null) return 'null'
  return BARE.test(value) && value !== 'null' ? value : JSON.stringify(value)
}

export function formatRowFields(fields: Iterable<readonly [name: string, value: string | null]>): string {
  return [...fields].map(([name, value]) => `${name}=${formatFieldValue(value)}`).join(' ')
}
