/** Reads lab files and submissions, and edits them in their own encoding. */

import { writeFileAtomically } from '../util/io/atomic-write.ts'
import { readBounded } from '../util/io/bounded-read.ts'
import { decodeText, type Encoding, encodingOf } from '../util/io/text-decoding.ts'

/** Enough for the 2 million characters that a lab may have, in any encoding. */
export const MAX_TEXT_BYTES = 8 * 2 ** 20

/**
 * Throws TextDecodingError if the file is not text, or is too large. The text keeps its byte-order mark, because tables of marks identify
 * a submission by a fingerprint of the whole text.
 */
export function readTextFile(path: string): string {
  return decodeText(readBounded(path, MAX_TEXT_BYTES), { ignoreBOM: true })
}

/** Edits a file, keeping all other bytes. Throws if it no longer holds `expectedText`. */
export function editTextFile(path: string, expectedText: string, change: (text: string) => string): void {
  const bytes = readBounded(path, MAX_TEXT_BYTES)
  const before = decodeText(bytes, { ignoreBOM: true })
  if (before !== expectedText) throw new Error(`${path} was changed while the lab ran, so it was not updated; run --update again`)
  const after = change(before)
  if (after !== before) writeFileAtomically(path, encodeText(after, encodingOf(bytes)))
}

function encodeText(text: string, encoding: Encoding): Buffer {
  if (encoding === 'utf-8') return Buffer.from(text)
  const littleEndian = Buffer.from(text, 'utf16le')
  return encoding === 'utf-16le' ? littleEndian : littleEndian.swap16()
}
