/** A history of any of the tools that write one: JSON Lines, a JSON list, EDN, or operations as Jepsen prints them. */
import { BadHistory } from '../bad-history.ts'
import type { LoadedHistory } from '../read.ts'
import { FormStream, type Rest } from './form-stream.ts'
import type { Dialect } from './forms.ts'
import { Gathered } from './gathered.ts'
import type { Draft } from './in-order.ts'
import { jsonLines } from './json-lines.ts'
import { PrintedLines } from './printed-lines.ts'
import type { Reading } from './reading.ts'
import { textOf } from './text.ts'

export interface AnyHistory extends Omit<LoadedHistory, 'events'> {
  readonly events: readonly Draft[]
  /** How the file was read where that is not plain: what was left out, and in which order its lines are. A sentence each. */
  readonly notes: readonly string[]
}

/** How much of a text must be there to tell its notation, and how many blanks may stand before it. Characters. */
const ENOUGH = 4096
const MOST_BLANKS = 1_000_000

/** Reads the bytes as a stream. `file`: how messages call them. Rejects with BadHistory, which names the line, rather than leave out what it does not understand. */
export async function readAnyHistory(bytes: AsyncIterable<Buffer | string>, file: string): Promise<AnyHistory> {
  const gathered = new Gathered(file)
  let reading: Reading | null = null
  let begun = ''
  for await (const piece of textOf(bytes, file)) {
    if (reading !== null) {
      reading.push(piece)
      continue
    }
    begun += piece
    if (begun.length < MOST_BLANKS && begun.trim().length < ENOUGH) continue
    reading = readingOf(begun, gathered, file)
    reading.push(begun)
  }
  if (reading === null) {
    reading = readingOf(begun, gathered, file)
    reading.push(begun)
  }
  reading.end()
  return gathered.finish()
}

function readingOf(begun: string, gathered: Gathered, file: string): Reading {
  const text = begun.trimStart()
  if (/^[^[({#;]/.test(text)) return new PrintedLines(gathered, file)
  if (/^(?:[[(]\s*)?\{\s*(?:"(?:[^"\\]|\\.)*"\s*:|\}\s*(?:$|[,\]]))/.test(text)) {
    return text.startsWith('{') && isObject(text.split(/[\r\n]/, 1)[0] ?? '')
      ? jsonLines(gathered, file)
      : new Document('json', gathered, file)
  }
  return new Document('edn', gathered, file)
}

function isObject(text: string): boolean {
  try {
    return typeof JSON.parse(text) === 'object'
  } catch {
    // A first line beyond what we have seen of it is no document that somebody laid out to be read.
    return text.length >= ENOUGH
  }
}

/** Entries in a list, or one after the other, whatever the lines. */
class Document implements Reading {
  readonly #forms: FormStream
  readonly #gathered: Gathered
  readonly #file: string

  constructor(dialect: Dialect, gathered: Gathered, file: string) {
    this.#gathered = gathered
    this.#file = file
    this.#forms = new FormStream(dialect, file, (value, line) => gathered.add(value, line))
  }

  push(piece: string): void {
    this.#forms.push(piece)
  }

  end(): void {
    const { cut, open }: Rest = this.#forms.end()
    if (cut === null) {
      if (open) this.#gathered.note('the list of entries has no end, so the file may have been cut off')
      return
    }
    // A bracket that is missing further up would take the rest of the file with it.
    if ([...cut.text.matchAll(/\bprocess\b/g)].length > 1)
      throw new BadHistory(cut.line, 'the entry that begins here has no end', this.#file)
    this.#gathered.cut(cut.text, cut.line)
  }
}
