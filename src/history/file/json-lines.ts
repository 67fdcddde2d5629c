import { BadHistory } from '../bad-history.ts'
import { mayHoldLongNumber } from './exact-number.ts'
import { BadForm, FormReader, MAX_DEPTH, Unfinished } from './forms.ts'
import type { Gathered } from './gathered.ts'
import { Lines } from './lines.ts'
import type { Reading } from './reading.ts'

/** An entry a line. */
export function jsonLines(gathered: Gathered, file: string): Reading {
  return new Lines(file, (text, line, ended) => {
    if (text.trim() === '') return
    let value: unknown
    try {
      value = JSON.parse(text)
      // FormReader keeps long numbers exact, and refuses what is too deep.
      if (mayHoldLongNumber(text) || (text.length > 2 * MAX_DEPTH && isDeeper(value, MAX_DEPTH)))
        value = new FormReader(`${text}\n`, 'json').value()
    } catch (error) {
      if (error instanceof BadForm) throw new BadHistory(line, error.message, file)
      if (ended || !isUnfinished(text)) throw new BadHistory(line, 'not JSON', file)
      gathered.cut(text, line)
      return
    }
    gathered.add(value, line)
  })
}

function isDeeper(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return levels < 0
  return levels < 0 || (Array.isArray(value) ? value : Object.values(value)).some((inner) => isDeeper(inner, levels - 1))
}

function isUnfinished(text: string): boolean {
  try {
    new FormReader(text, 'json').value()
    return false
  } catch (error) {
    return error instanceof Unfinished
  }
}
