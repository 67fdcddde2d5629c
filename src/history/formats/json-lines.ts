import { BadHistory } from '../bad-history-error.ts'
import type { ChunkParser } from './chunk-parser.ts'
import { lineParser } from './chunk-parser.ts'
import type { HistoryBuilder } from './history-builder.ts'
import { mayHoldLongNumber } from './syntax/exact-number.ts'
import { BadForm, JsonEdnReader, MAX_NESTING_DEPTH, Unfinished } from './syntax/json-edn-reader.ts'

export function jsonLinesParser(builder: HistoryBuilder, file: string): ChunkParser {
  return lineParser(file, (text, line, ended) => {
    if (text.trim() === '') return
    let value: unknown
    try {
      value = JSON.parse(text)
      // Reparse with JsonEdnReader, which keeps long numbers exact and rejects excessive nesting.
      if (needsExactReader(text, value)) value = new JsonEdnReader(`${text}\n`, 'json').value()
    } catch (error) {
      if (error instanceof BadForm) throw new BadHistory(line, error.message, file)
      if (ended || !isUnfinished(text)) throw new BadHistory(line, 'not JSON', file)
      builder.addTruncated(text, line)
      return
    }
    builder.add(value, line)
  })
}

function needsExactReader(text: string, value: unknown): boolean {
  // Scanning the text for numbers is slow. Without a fraction or a negative exponent, only a huge number is rounded, which the value shows.
  return isTooDeepOrHuge(value, MAX_NESTING_DEPTH) || ((text.includes('.') || text.includes('-')) && mayHoldLongNumber(text))
}

/** Whether a value nests deeper than `levels`, or holds a number beyond the safe integers. */
function isTooDeepOrHuge(value: unknown, levels: number): boolean {
  if (levels < 0) return true
  if (typeof value === 'number') return Math.abs(value) > Number.MAX_SAFE_INTEGER
  if (typeof value !== 'object' || value === null) return false
  if (!Array.isArray(value)) {
    // A for-in loop allocates nothing, unlike Object.values.
    for (const name in value) if (isTooDeepOrHuge((value as Record<string, unknown>)[name], levels - 1)) return true
    return false
  }
  for (let at = 0; at < value.length; at++) {
    const item: unknown = value[at]
    const isSmallInteger = typeof item === 'number' && (item | 0) === item
    if ((levels === 0 || !isSmallInteger) && isTooDeepOrHuge(item, levels - 1)) return true
  }
  return false
}

function isUnfinished(text: string): boolean {
  try {
    new JsonEdnReader(text, 'json').value()
    return false
  } catch (error) {
    return error instanceof Unfinished
  }
}
