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
      if (mayHoldLongNumber(text) || (text.length > 2 * MAX_NESTING_DEPTH && isDeeper(value, MAX_NESTING_DEPTH)))
        value = new JsonEdnReader(`${text}\n`, 'json').value()
    } catch (error) {
      if (error instanceof BadForm) throw new BadHistory(line, error.message, file)
      if (ended || !isUnfinished(text)) throw new BadHistory(line, 'not JSON', file)
      builder.addTruncated(text, line)
      return
    }
    builder.add(value, line)
  })
}

function isDeeper(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return levels < 0
  return levels < 0 || (Array.isArray(value) ? value : Object.values(value)).some((inner) => isDeeper(inner, levels - 1))
}

function isUnfinished(text: string): boolean {
  try {
    new JsonEdnReader(text, 'json').value()
    return false
  } catch (error) {
    return error instanceof Unfinished
  }
}
