/** Parses a command's argument as JSON. Its strings may be written without quotes. */
import { type Json, parseExact } from '../../util/exact-json.ts'
import { type ArgumentCursor, abbreviate } from './argument-cursor.ts'
import { reject } from './parse-errors.ts'

const BARE_WORD = /[^\s,:[\]{}]+/g
const LITERAL = /^(?:true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?)$/

/** Reads `7` as a number, `Oslo` as a string, `none` as null, and `[r,1,null]` as `["r",1,null]`. No number is rounded. */
export function parseJsonArgument(cursor: ArgumentCursor, name: string): Json {
  const { column } = cursor
  const text = cursor.valueOrNone(name.toUpperCase()) ?? 'null'
  if (!LITERAL.test(text) && !/^["[{]/.test(text)) return text
  try {
    return parseExact(text.includes('"') ? text : text.replace(BARE_WORD, (word) => (LITERAL.test(word) ? word : JSON.stringify(word))))
  } catch {
    reject(`${name.toUpperCase()} is not valid JSON: ${abbreviate(text)}; write it like [1,2] or {a:1}, without spaces`, column)
  }
}
