/** Reads and edits lab files and submissions in their own encoding. Text that is not UTF-8 or UTF-16 is read as Windows-1252. */

import { writeFileAtomically } from '../util/io/atomic-write.ts'
import { readBounded } from '../util/io/bounded-read.ts'
import { decodeText, encodeText, SAVE_AS_UTF8, withBom } from '../util/io/text-decoding.ts'

/** Enough for the 2 million characters that a lab may have, in any encoding. */
export const MAX_TEXT_BYTES = 8 * 2 ** 20

export interface TextFile {
  /** The file's text, including any byte-order mark, because grading tables identify a submission by a fingerprint of the whole text. */
  readonly text: string
  /** Whether the file is in a single-byte encoding. The exact one is unknown, so non-ASCII characters may have been decoded wrongly. */
  readonly foreign: boolean
}

/** Reads a file and detects its encoding. Throws BadText if the file is not text, or is too large. */
export function readTextFile(path: string): TextFile {
  const decoded = decodeText(readBounded(path, MAX_TEXT_BYTES), 'windows-1252')
  return { text: withBom(decoded), foreign: decoded.encoding === 'windows-1252' }
}

/** Edits a file, keeping all other bytes. Throws if it no longer holds `expectedText` or cannot encode the new text. */
export function editTextFile(path: string, expectedText: string, change: (text: string) => string): void {
  const before = decodeText(readBounded(path, MAX_TEXT_BYTES), 'windows-1252')
  if (withBom(before) !== expectedText) throw new Error(`${path} was changed while the lab ran, so it was not updated; run --update again`)
  const text = change(before.text)
  if (text === before.text) return
  const bytes = encodeText({ ...before, text })
  if (bytes === null) throw new Error(`${path} was not updated, because its encoding cannot store the new text: ${SAVE_AS_UTF8}`)
  writeFileAtomically(path, bytes)
}
