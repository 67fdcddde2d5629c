/** Labs and solutions as files. Prose that is not UTF-8 or UTF-16 is read as Windows-1252, and `foreign` tells callers that need exact letters. */
import { readFileSync, writeFileSync } from 'node:fs'
import { decodeText, encodeText, SAVE_AS_UTF8, withBom } from '../../util/text-decoding.ts'

export interface TextFile {
  /** With its byte-order mark, if it has one: the fingerprints in tables of marks include it. */
  readonly text: string
  /** The file is in some one-byte encoding, so letters outside ASCII are a guess. */
  readonly foreign: boolean
}

/** Throws BadText for a file that is no text. */
export function readTextFile(path: string): TextFile {
  const decoded = decodeText(readFileSync(path), 'windows-1252')
  return { text: withBom(decoded), foreign: decoded.encoding === 'windows-1252' }
}

/**
 * Writes the file with `change` made to its text, and every byte that the change does not touch as it was. Throws if the file no longer reads as
 * `was`, or if its encoding lacks a letter of the new text.
 */
export function changeText(path: string, was: string, change: (text: string) => string): void {
  const before = decodeText(readFileSync(path), 'windows-1252')
  if (withBom(before) !== was) throw new Error(`${path} was changed while it ran, and stays as it is; run --update again`)
  const text = change(before.text)
  if (text === before.text) return
  const bytes = encodeText({ ...before, text })
  if (bytes === null) throw new Error(`${path} stays as it is: ${SAVE_AS_UTF8}`)
  writeFileSync(path, bytes)
}
